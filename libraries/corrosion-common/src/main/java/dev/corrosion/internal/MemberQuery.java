package dev.corrosion.internal;

import dev.corrosion.ActorId;
import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import reactor.core.publisher.Flux;

/**
 * Rows of the view {@code corrosion_members}, which includes the node itself. A node has them in memory, so they stay current while
 * the view cannot be written. Clients and agents know these queries by their SQL, which must not change.
 */
public enum MemberQuery {
    DETAILS("SELECT id, state, started_at, since, name, region, host, port FROM corrosion_members"),
    UNWRITABLE("SELECT id FROM corrosion_members WHERE NOT writable");

    /** The columns of {@link #DETAILS}. */
    public static final List<String> COLUMNS =
            List.of("id", "state", "started_at", "since", "name", "region", "host", "port");

    private final String sql;

    MemberQuery(String sql) {
        this.sql = sql;
    }

    public Statement statement() {
        return Statement.of(sql);
    }

    /** Returns the query that a client has sent to its agent as this statement. */
    public static Optional<MemberQuery> sentAs(Statement statement) {
        return Arrays.stream(values())
                .filter(query -> query.statement().equals(statement))
                .findAny();
    }

    public List<Row> read(Corrosion corrosion) {
        return NodeInternals.of(corrosion).memberRows(this);
    }

    public Flux<List<Row>> live(Corrosion corrosion) {
        return NodeInternals.of(corrosion).liveMemberRows(this);
    }

    /** Returns the members that cannot write. Empty if the query is refused. */
    public static Set<ActorId> unwritable(Corrosion corrosion) {
        try {
            return ids(UNWRITABLE.read(corrosion));
        } catch (CorrosionException e) {
            // An agent that waits for its data cannot check a restricted caller, who must still see the members.
            return Set.of();
        }
    }

    /** Emits {@link #unwritable} now and after every change. Completes if the node is closed. */
    public static Flux<Set<ActorId>> liveUnwritable(Corrosion corrosion) {
        return UNWRITABLE.live(corrosion).map(MemberQuery::ids).onErrorComplete(CorrosionException.class);
    }

    private static Set<ActorId> ids(List<Row> rows) {
        return rows.stream()
                .map(row -> ActorId.parse(String.valueOf(row.get("id"))))
                .collect(Collectors.toSet());
    }
}
