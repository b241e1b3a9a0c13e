package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.Sql;
import dev.corrosion.internal.BoundedMap;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.sql.WireNames;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A replicated table with its clock, and the SQL that writes remote changes to it. On the writer thread. */
final class UserTable {

    /** Number of column sets whose SQL is cached. */
    private static final int MAX_UPSERTS = 256;

    private final ReplicatedTable table;
    private final ClockTables clock;
    private final List<String> wireKey;
    private final String select;
    private final String delete;
    private final String selectCollected;
    private final TableChanges changes;
    private final Map<List<String>, String> upserts = BoundedMap.fifo(MAX_UPSERTS);
    private final Map<Integer, String> selectCells = new HashMap<>();
    private @Nullable String guard;

    /** @param statements prepared statements of the writer connection */
    UserTable(PreparedStatements statements, ReplicatedTable table) {
        this.table = table;
        this.clock = new ClockTables(table);
        this.wireKey = table.names().wire(table.key());
        this.select = select(table);
        this.delete = "DELETE" + fromRow(table);
        this.selectCollected = CollectedTombstones.select(clock);
        this.changes = new TableChanges(statements, table);
    }

    /** See {@link #select()}. */
    static String select(ReplicatedTable table) {
        return "SELECT " + (table.columns().isEmpty() ? "1" : Sql.names(table.columns())) + fromRow(table);
    }

    private static String fromRow(ReplicatedTable table) {
        return " FROM " + SqlNames.quote(table.name()) + " WHERE " + Sql.equalTo(table.key());
    }

    String name() {
        return table.name();
    }

    List<String> key() {
        return table.key();
    }

    boolean isUntyped(String column) {
        return table.untyped().contains(column);
    }

    List<String> columns() {
        return table.columns();
    }

    WireNames names() {
        return table.names();
    }

    /** Returns whether a change is about the row itself, or names a column of this table. */
    boolean knows(Change change) {
        return change.isSentinel() || clock.id(change.cid()) != null || wireKey.contains(change.cid());
    }

    ClockTables clock() {
        return clock;
    }

    /** Returns its changes as the running transaction sees them. */
    TableChanges changes() {
        return changes;
    }

    /** Returns the SQL that selects all columns of a row. */
    String select() {
        return select;
    }

    /** Returns the SQL that selects the value of one of the {@link #columns} in a row, the causal length, its column version and timestamp, and the value of one share. The packed key and the name of the share precede the key. */
    String selectCell(int index) {
        return selectCells.computeIfAbsent(index, absent -> {
            int id = table.columnIds().get(index);
            return "SELECT t." + SqlNames.quote(table.columns().get(index)) + " v, r.cl, coalesce(c.cv, iif(r.n > " + id
                    + ", r.cv, 0)) cv, coalesce(c.ts, iif(r.n > " + id + ", r.ts, '')) ts, p.val FROM " + clock.rows()
                    + " r CROSS JOIN "
                    + SqlNames.quote(table.name()) + " t ON " + clock.sameKey("r.", "t.") + " LEFT JOIN "
                    + clock.cells()
                    + " c ON " + clock.sameKeys("c.", "r.") + " AND c.col = " + id + " LEFT JOIN " + ParkedChanges.TABLE
                    + " p ON p.tbl = " + SqlNames.literal(table.name())
                    + " AND p.pk = ? AND p.cid = ? AND p.cl = r.cl WHERE " + clock.isKey("r.");
        });
    }

    /** Returns an UPDATE of a row that changes nothing, and makes SQLite test the constraints of its key and of these columns. */
    String check(List<String> columns) {
        return check(columns, Sql.equalTo(table.key()));
    }

    /** Returns the same for the rows that meet a condition. */
    String check(List<String> columns, String condition) {
        List<String> all = Stream.concat(table.key().stream(), columns.stream()).toList();
        return "UPDATE OR ABORT " + SqlNames.quote(table.name()) + " SET "
                + Sql.list(all, column -> SqlNames.quote(column) + " = " + SqlNames.quote(column)) + " WHERE "
                + condition;
    }

    String selectCollected() {
        return selectCollected;
    }

    String delete() {
        return delete;
    }

    /** Returns the SQL that creates {@link Triggers#ofHiddenRows} unless it exists. */
    String guardHiddenKeys() {
        if (guard == null) {
            guard = String.join("", Triggers.ofHiddenRows(table).values())
                    .replaceFirst("TRIGGER", "TRIGGER IF NOT EXISTS");
        }
        return guard;
    }

    /** Returns the statement that sets these values of a row, and creates the row if it does not exist. */
    PreparedStatement upsert(
            PreparedStatements statements, List<@Nullable Object> key, Map<String, @Nullable Object> values)
            throws SQLException {
        String sql = upserts.computeIfAbsent(List.copyOf(values.keySet()), this::makeUpsert);
        PreparedStatement upsert = statements.bound(sql, key);
        SqlValues.bindAll(upsert, key.size() + 1, values.values());
        return upsert;
    }

    private String makeUpsert(List<String> columns) {
        // SQLite checks NOT NULL before it finds the conflict, so required columns that are not set get their present
        // values. In a new row those are NULL, which also keeps a local default from being applied.
        List<String> unchanged = Stream.concat(table.required().stream(), table.localDefaults().stream())
                .filter(column -> !columns.contains(column))
                .toList();
        String isRow = IntStream.range(0, table.key().size())
                .mapToObj(i -> SqlNames.quote(table.key().get(i)) + " = ?" + (i + 1))
                .collect(Collectors.joining(" AND ", " FROM " + SqlNames.quote(table.name()) + " WHERE ", ")"));
        // The alias keeps a table named "excluded" from hiding the row of that name. OR ABORT overrides the ON
        // CONFLICT clauses of the table, which would drop the row, change a value or end the transaction.
        StringBuilder sql = new StringBuilder("INSERT OR ABORT INTO ")
                .append(SqlNames.quote(table.name()))
                .append(" AS present (")
                .append(Sql.names(table.key()));
        columns.forEach(column -> sql.append(", ").append(SqlNames.quote(column)));
        unchanged.forEach(column -> sql.append(", ").append(SqlNames.quote(column)));
        sql.append(") VALUES (").append(Sql.placeholders(table.key().size() + columns.size()));
        unchanged.forEach(column ->
                sql.append(", (SELECT ").append(SqlNames.quote(column)).append(isRow));
        sql.append(") ON CONFLICT DO ");
        if (columns.isEmpty()) {
            return sql.append("NOTHING").toString();
        }
        return sql.append("UPDATE SET ")
                .append(Sql.list(columns, column -> SqlNames.quote(column) + " = excluded." + SqlNames.quote(column)))
                .toString();
    }
}
