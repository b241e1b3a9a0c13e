package dev.corrosion.sql;

import dev.corrosion.ActorId;
import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import reactor.core.publisher.Flux;

/**
 * Queries of the view {@code corrosion_members} that a node answers from memory, in {@code Corrosion.query} and {@code
 * Corrosion.live}. Their results stay current while the view cannot be written.
 *
 * <p>They are fixed texts of plain SQL, so they need no operation of their own between a client and its agent. An agent of an earlier
 * version reads them from the view.
 */
public final class MemberQueries {

    /** Clients of earlier versions send this text, so it must not change. */
    public static final Statement STATES = Statement.of("SELECT id, state, started_at, since FROM corrosion_members");

    public static final Statement DETAILS =
            Statement.of("SELECT id, state, started_at, since, name, region, host, port FROM corrosion_members");

    /** Fails at an agent of an earlier version, whose view lacks the column. */
    public static final Statement UNWRITABLE = Statement.of("SELECT id FROM corrosion_members WHERE NOT writable");

    /** The columns of {@link #DETAILS}. */
    public static final List<String> COLUMNS =
            List.of("id", "state", "started_at", "since", "name", "region", "host", "port");

    private static final List<String> STATE_COLUMNS = COLUMNS.subList(0, 4);

    private MemberQueries() {}

    public static boolean is(Statement statement) {
        return STATES.equals(statement) || DETAILS.equals(statement) || UNWRITABLE.equals(statement);
    }

    /** Returns the members that cannot write, which may include the node itself. Empty if the node does not tell. */
    public static Set<ActorId> unwritable(Corrosion corrosion) {
        try {
            return ids(Untraced.query(corrosion, UNWRITABLE));
        } catch (CorrosionException e) {
            return Set.of();
        }
    }

    /** Emits {@link #unwritable} now and after every change. Completes if the node does not tell. */
    public static Flux<Set<ActorId>> liveUnwritable(Corrosion corrosion) {
        return Untraced.live(corrosion, UNWRITABLE).map(MemberQueries::ids).onErrorComplete(CorrosionException.class);
    }

    private static Set<ActorId> ids(List<Row> rows) {
        return rows.stream()
                .map(row -> ActorId.parse(String.valueOf(row.get("id"))))
                .collect(Collectors.toSet());
    }

    /** Returns the result of one of these queries, given that of {@link #DETAILS} and the IDs of the members that cannot write. */
    public static List<Row> result(Statement query, List<Row> details, List<String> unwritable) {
        if (UNWRITABLE.equals(query)) {
            return unwritable.stream().map(id -> Row.of(List.of("id"), id)).toList();
        }
        return DETAILS.equals(query)
                ? details
                : details.stream()
                        .map(row -> Row.of(
                                STATE_COLUMNS,
                                row.values().subList(0, STATE_COLUMNS.size()).toArray()))
                        .toList();
    }
}
