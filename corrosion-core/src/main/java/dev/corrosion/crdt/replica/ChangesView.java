package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The view {@code corrosion_changes} with all surviving changes, for people and tools. Written in plain SQL, so that
 * any program that opens the file can read it. The key is a JSON array of its values, with BLOBs as hexadecimal text;
 * the site is the hexadecimal id of the actor.
 */
final class ChangesView {

    static final String NAME = "corrosion_changes";

    /** SQLite allows 500 terms in a compound SELECT, and a table needs two. */
    private static final int MAX_TABLES = 240;

    private ChangesView() {}

    static void drop(Connection connection) throws SQLException {
        PlainSql.execute(connection, "DROP VIEW IF EXISTS " + NAME);
    }

    /** Creates or replaces the view. Tables beyond the limit are left out. */
    static void create(Connection connection, Collection<ReplicatedTable> tables) throws SQLException {
        PlainSql.keepView(connection, NAME, sql(tables));
    }

    private static String sql(Collection<ReplicatedTable> tables) {
        List<String> selects = new ArrayList<>();
        tables.stream().limit(MAX_TABLES).forEach(table -> {
            selects.add(cells(new ClockTables(table)));
            selects.add(sentinels(new ClockTables(table)));
        });
        if (selects.isEmpty()) {
            selects.add("SELECT NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL WHERE false");
        }
        return "CREATE VIEW " + NAME + " (\"table\", pk, cid, val, col_version, db_version, site_id, cl, seq, ts) AS "
                + String.join(" UNION ALL ", selects);
    }

    private static String cells(ClockTables clock) {
        ReplicatedTable table = clock.table();
        String value = IntStream.range(0, table.columns().size())
                .mapToObj(i -> " WHEN " + table.columnIds().get(i) + " THEN t."
                        + SqlNames.quote(table.columns().get(i)))
                .collect(Collectors.joining());
        return "SELECT " + SqlNames.literal(table.name()) + ", " + key(clock) + ", n.name, "
                + (value.isEmpty() ? "NULL" : "CASE n.id" + value + " END")
                + ", coalesce(c.cv, r.cv), coalesce(c.version, r.version), " + site("coalesce(c.actor, r.actor)")
                + ", r.cl, coalesce(c.seq, r.seq + n.id), CAST(coalesce(c.ts, r.ts) AS TEXT) FROM " + clock.rows()
                + " r JOIN __corrosion_column n ON n.tbl = " + table.id() + " AND n.name IS NOT NULL LEFT JOIN "
                + clock.cells() + " c ON " + clock.sameKeys("c.", "r.") + " AND c.col = n.id LEFT JOIN "
                + SqlNames.quote(table.name()) + " t ON " + clock.sameKey("r.", "t.")
                + " WHERE c.col IS NOT NULL OR r.n > n.id";
    }

    private static String sentinels(ClockTables clock) {
        return "SELECT " + SqlNames.literal(clock.table().name()) + ", " + key(clock) + ", "
                + SqlNames.literal(Change.SENTINEL)
                + ", NULL, r.cl, coalesce(c.version, r.version), " + site("coalesce(c.actor, r.actor)")
                + ", r.cl, coalesce(c.seq, r.seq - (r.n > 0)), CAST(coalesce(c.ts, r.ts) AS TEXT) FROM " + clock.rows()
                + " r LEFT JOIN " + clock.cells() + " c ON " + clock.sameKeys("c.", "r.") + " AND c.col = "
                + ClockTables.SENTINEL
                + " WHERE c.col IS NOT NULL OR (r.version IS NOT NULL AND (r.n = 0 OR r.cl > 1))";
    }

    private static String key(ClockTables clock) {
        return IntStream.range(0, clock.table().key().size())
                .mapToObj(i -> "r." + ClockTables.key(i))
                .map(part -> "CASE typeof(" + part + ") WHEN 'blob' THEN hex(" + part + ") ELSE " + part + " END")
                .collect(Collectors.joining(", ", "json_array(", ")"));
    }

    private static String site(String number) {
        return "(SELECT lower(hex(a.actor)) FROM __corrosion_actor a WHERE a.id = " + number + ")";
    }
}
