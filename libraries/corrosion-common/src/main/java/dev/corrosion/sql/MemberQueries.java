package dev.corrosion.sql;

import dev.corrosion.ActorId;
import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.internal.ModuleSql;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import reactor.core.publisher.Flux;

/**
 * Queries of the view {@code corrosion_members} that a node answers from memory, in {@code Corrosion.query} and {@code
 * Corrosion.live}. Their results stay current while the view cannot be written.
 *
 * <p>They are fixed texts of plain SQL, which clients send to their agent. So the texts must not change.
 */
public final class MemberQueries {

    public static final Statement DETAILS =
            Statement.of("SELECT id, state, started_at, since, name, region, host, port FROM corrosion_members");

    public static final Statement UNWRITABLE = Statement.of("SELECT id FROM corrosion_members WHERE NOT writable");

    /** The columns of {@link #DETAILS}. */
    public static final List<String> COLUMNS =
            List.of("id", "state", "started_at", "since", "name", "region", "host", "port");

    private MemberQueries() {}

    public static boolean is(Statement statement) {
        return DETAILS.equals(statement) || UNWRITABLE.equals(statement);
    }

    /** Returns the members that cannot write, which may include the node itself. Empty if the query is refused. */
    public static Set<ActorId> unwritable(Corrosion corrosion) {
        try {
            return ids(ModuleSql.query(corrosion, UNWRITABLE));
        } catch (CorrosionException e) {
            return Set
                    .of(); // an agent that waits for its data cannot check a restricted caller, who must still see the
            // members
        }
    }

    /** Emits {@link #unwritable} now and after every change. Completes if the node is closed. */
    public static Flux<Set<ActorId>> liveUnwritable(Corrosion corrosion) {
        return ModuleSql.live(corrosion, UNWRITABLE).map(MemberQueries::ids).onErrorComplete(CorrosionException.class);
    }

    private static Set<ActorId> ids(List<Row> rows) {
        return rows.stream()
                .map(row -> ActorId.parse(String.valueOf(row.get("id"))))
                .collect(Collectors.toSet());
    }

    /** Returns the result of one of these queries, given that of {@link #DETAILS} and the IDs of the members that cannot write. */
    public static List<Row> result(Statement query, List<Row> details, List<String> unwritable) {
        return DETAILS.equals(query)
                ? details
                : unwritable.stream().map(id -> Row.of(List.of("id"), id)).toList();
    }
}
