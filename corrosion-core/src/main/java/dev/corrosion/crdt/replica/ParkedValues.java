package dev.corrosion.crdt.replica;

import dev.corrosion.Row;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.PackedKey;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.Share;
import dev.corrosion.crdt.Sql;
import dev.corrosion.crdt.TableReader;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads the values that a file has beside a table, in {@link ParkedChanges}: those of columns that its node did not declare, and
 * of rows that it did not show. For a file that no node has open, such as a backup or one with rows that a snapshot has left out.
 */
public final class ParkedValues {

    /** Receives each existing row that has parked values. */
    public interface Visitor {
        /**
         * Receives a row.
         *
         * @param values the latest value of each column that has one, by its wire name in any case
         * @param isInTable whether the table may have a row with this key, which this one replaces
         */
        void accept(List<@Nullable Object> key, Map<String, @Nullable Object> values, boolean isInTable)
                throws SQLException;
    }

    /** The cell of a share has its value. */
    private static final String NO_SHARE = " AND NOT " + Share.isShareSql("cid");

    private final Connection connection;
    private final String name;
    private final @Nullable ReplicatedTable table;

    private ParkedValues(Connection connection, String name, @Nullable ReplicatedTable table) {
        this.connection = connection;
        this.name = name;
        this.table = table;
    }

    /** Returns the parked values of a table, whose name may be in another case; null if there are none. */
    public static @Nullable ParkedValues of(Connection connection, String table) throws SQLException {
        if (names(connection, "sqlite_schema", "name", ParkedChanges.TABLE).isEmpty()) {
            return null;
        }
        List<String> declared = names(connection, "sqlite_schema", "name", table);
        List<String> parked = names(connection, ParkedChanges.TABLE, "tbl", table);
        String name = !declared.isEmpty() ? declared.get(0) : parked.size() == 1 ? parked.get(0) : table;
        if (!parked.contains(name)) {
            return null;
        }
        Long id =
                names(connection, "sqlite_schema", "name", "__corrosion_table").isEmpty()
                        ? null
                        : PlainSql.numberOrNull(connection, "SELECT id FROM __corrosion_table WHERE name = ?", name);
        return new ParkedValues(connection, name, id == null ? null : TableReader.read(connection, id, name));
    }

    private static List<String> names(Connection connection, String from, String column, String name)
            throws SQLException {
        String select = "SELECT DISTINCT " + column + " FROM " + from + " WHERE " + column + " = ? COLLATE NOCASE";
        return PlainSql.list(connection, select, row -> row.getString(1), name);
    }

    /** Returns the wire names of the columns that have parked values. */
    public List<String> columns() throws SQLException {
        String select = "SELECT DISTINCT cid FROM " + ParkedChanges.TABLE + " WHERE tbl = ? AND cid <> ?" + NO_SHARE
                + " ORDER BY 1";
        return PlainSql.list(connection, select, row -> row.getString(1), name, Change.SENTINEL);
    }

    public void forEachRow(Visitor visitor) throws SQLException {
        String ofTable = " FROM " + ParkedChanges.TABLE + " WHERE tbl = ?" + NO_SHARE;
        try (PreparedStatements statements = new PreparedStatements(connection);
                RowLookup lookup = new RowLookup(connection, table == null ? List.of() : List.of(table));
                ResultSet keys = statements.query("SELECT DISTINCT pk" + ofTable + " ORDER BY pk", name)) {
            while (keys.next()) {
                byte[] pk = keys.getBytes(1);
                // A file of left-out rows has no authors, and the values do not depend on them.
                List<Change> parked = statements.list(
                        "SELECT cid, val, cv, cl" + ofTable + " AND pk = ?",
                        row -> new Change(
                                name,
                                pk,
                                row.getString(1),
                                SqlValues.read(row, 2),
                                row.getLong(3),
                                1,
                                RowAssembler.NOBODY,
                                row.getLong(4),
                                0,
                                ""),
                        name,
                        pk);
                StoredRow shown = lookup.inTable(name, pk);
                StoredRow row = shown.with(parked);
                if (!row.lives() || row.equals(shown)) {
                    continue;
                }
                List<@Nullable Object> key = PackedKey.unpack(pk);
                Map<String, @Nullable Object> values = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
                if (table != null && row.cl() == shown.cl()) {
                    readShown(statements, table, key, values); // with defaults and generated columns
                }
                row.cells().forEach((column, cell) -> values.put(column, cell.value()));
                visitor.accept(key, values, shown.lives());
            }
        }
    }

    private static void readShown(
            PreparedStatements statements,
            ReplicatedTable table,
            List<@Nullable Object> key,
            Map<String, @Nullable Object> values)
            throws SQLException {
        String select = "SELECT * FROM " + SqlNames.quote(table.name()) + " WHERE (" + Sql.names(table.key()) + ") = ("
                + Sql.placeholders(key.size()) + ")";
        try (ResultSet found = statements.query(select, key.toArray())) {
            if (found.next()) {
                Row row = PlainSql.row(found);
                for (int i = 0; i < row.columns().size(); i++) {
                    values.put(table.names().wire(row.columns().get(i)), row.get(i));
                }
            }
        }
    }
}
