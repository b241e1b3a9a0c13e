package dev.corrosion.sql;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import java.util.List;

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

    /** The columns of {@link #DETAILS}. */
    public static final List<String> COLUMNS =
            List.of("id", "state", "started_at", "since", "name", "region", "host", "port");

    private static final List<String> STATE_COLUMNS = COLUMNS.subList(0, 4);

    private MemberQueries() {}

    public static boolean is(Statement statement) {
        return STATES.equals(statement) || DETAILS.equals(statement);
    }

    /** Returns the result of one of these queries, given that of {@link #DETAILS}. */
    public static List<Row> result(Statement query, List<Row> details) {
        return DETAILS.equals(query)
                ? details
                : details.stream()
                        .map(row -> Row.of(
                                STATE_COLUMNS,
                                row.values().subList(0, STATE_COLUMNS.size()).toArray()))
                        .toList();
    }
}
