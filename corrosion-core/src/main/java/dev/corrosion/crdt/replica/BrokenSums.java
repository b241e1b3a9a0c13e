package dev.corrosion.crdt.replica;

import dev.corrosion.WriteException;
import dev.corrosion.crdt.PackedKey;
import dev.corrosion.crdt.Sql;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.internal.Texts;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.TableColumn;
import dev.corrosion.store.sqlite.PreparedStatements;
import dev.corrosion.store.sqlite.SqlErrors;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Rows that their table shows although the sum of an incremented cell breaks a CHECK (rule N6). A table of its own lists them, and each
 * write of a listed row tests it again. On the writer thread, and inside a merge unless a method says otherwise.
 */
public final class BrokenSums {

    private static final NodeLog log = new NodeLog(BrokenSums.class);

    private static final String TABLE = InternalTables.PREFIX + "broken_sum";

    static final String CREATE = "CREATE TABLE IF NOT EXISTS " + TABLE
            + " (tbl TEXT NOT NULL, pk BLOB NOT NULL, reason TEXT NOT NULL, PRIMARY KEY (tbl, pk)) WITHOUT ROWID";

    private static final String TABLES = "SELECT DISTINCT tbl FROM " + TABLE + " ORDER BY tbl";
    private static final String OF_ROW = " FROM " + TABLE + " WHERE tbl = ? AND pk = ?";
    private static final String KEYS = "SELECT pk FROM " + TABLE + " WHERE tbl = ?1";

    /** Writes rows. */
    interface Write {
        void run() throws SQLException;
    }

    private final WriterConnection writer;
    private final ReplicatedTables catalog;
    private final LocalWrites local;

    /** Tables that may have listed rows. The others pay for nothing but a look into this set. */
    private final Set<String> tables = new HashSet<>();

    private boolean changed;
    private volatile Map<String, String> warnings = Map.of();

    BrokenSums(WriterConnection writer, ReplicatedTables catalog, LocalWrites local) {
        this.writer = writer;
        this.catalog = catalog;
        this.local = local;
    }

    /** Returns a line for each table with such rows, as of the last commit. Any thread. */
    public List<String> warnings() {
        return List.copyOf(warnings.values());
    }

    /** Reads the list of a database that was opened or replaced. */
    void load() throws SQLException {
        tables.addAll(writer.statements().list(TABLES, row -> row.getString(1)));
        changed = true;
    }

    /**
     * Repeats the write of a row that the table has refused, if only its incremented cells can be the reason. The caller must {@link
     * #review} the row.
     *
     * @return false if the row has no such cell
     * @throws SQLException if the table refuses it for another reason; the row may have been written then
     */
    boolean write(UserTable table, List<@Nullable Object> key, RowClock row, Write write) throws SQLException {
        List<String> others = new ArrayList<>(table.columns());
        if (!others.removeAll(incremented(table, row))) {
            return false;
        }
        unchecked(write);
        writer.statements().bound(table.check(others), key).executeUpdate();
        return true;
    }

    private static List<String> incremented(UserTable table, RowClock row) {
        List<String> columns = new ArrayList<>();
        for (String column : table.columns()) {
            Stamp cell = row.cell(
                    Objects.requireNonNull(table.clock().id(table.names().wire(column))));
            if (cell != null && cell.ts().hasBase()) {
                columns.add(column);
            }
        }
        return columns;
    }

    private void unchecked(Write write) throws SQLException {
        writer.statements().update("PRAGMA ignore_check_constraints = ON");
        try {
            write.run();
        } finally {
            writer.statements().update("PRAGMA ignore_check_constraints = OFF");
        }
    }

    /**
     * Lists a written row, or takes it off the list.
     *
     * @param isSuspect whether it has needed {@link #write}
     */
    void review(UserTable table, byte[] pk, boolean isSuspect) throws SQLException {
        PreparedStatements statements = writer.statements();
        if (!isSuspect
                && !(tables.contains(table.name()) && statements.exists("SELECT 1" + OF_ROW, table.name(), pk))) {
            return;
        }
        String reason = violation(table, pk);
        if (reason == null) {
            changed |= statements.update("DELETE" + OF_ROW, table.name(), pk) > 0;
        } else {
            tables.add(table.name());
            String put = "INSERT INTO " + TABLE + " VALUES (?, ?, ?)"
                    + " ON CONFLICT DO UPDATE SET reason = excluded.reason WHERE reason <> excluded.reason";
            changed |= statements.update(put, table.name(), pk, RowList.shortened(reason)) > 0;
        }
    }

    /** Returns the constraint that a row breaks; null if it fits or is not in the table. */
    private @Nullable String violation(UserTable table, byte[] pk) throws SQLException {
        List<@Nullable Object> key = table.clock().fittingKey(pk);
        try {
            if (key != null) {
                writer.statements().bound(table.check(table.columns()), key).executeUpdate();
            }
            return null;
        } catch (SQLException e) {
            if (!SqlErrors.isCausedByRow(e)) {
                throw e;
            }
            return SqlErrors.reason(e);
        }
    }

    /** Tests the listed rows that a version has written. Outside of a merge. */
    void reviewVersion(String name, long actor, long version) throws SQLException {
        UserTable table = listed(name);
        if (table != null) {
            ClockTables clock = table.clock();
            String written = ofVersion(clock, clock.rows()) + " UNION " + ofVersion(clock, clock.cells());
            reviewEach(table, keys(KEYS + " AND pk IN (" + written + ")", name, actor, version));
        }
    }

    /** Refuses a local version that has given such a row another key. Its cells are no sums there, so other nodes would hide it. */
    void refuseMoved(String name, long actor, long version) throws SQLException {
        UserTable table = listed(name);
        if (table == null) {
            return;
        }
        String created = ofVersion(table.clock(), table.clock().rows()) + " AND cl % 2 = 1";
        List<byte[]> keys = keys(created, name, actor, version);
        unrecorded(() -> {
            for (byte[] pk : keys) {
                String reason = violation(table, pk);
                if (reason != null) {
                    throw new WriteException(
                            reason + " in a row of " + name + ": correct it before you change its key", -1, null);
                }
            }
        });
    }

    private static String ofVersion(ClockTables clock, String records) {
        return "SELECT " + Triggers.PACKED + "(" + clock.keys() + ") FROM " + records
                + " WHERE actor = ?2 AND version = ?3";
    }

    /** Tests all listed rows, since the schema has changed or an earlier release may have written the file. Outside of a merge. */
    void reviewAll() throws SQLException {
        for (String name : List.copyOf(tables)) {
            UserTable table = listed(name);
            if (table == null) {
                removeAll(name);
            } else {
                reviewEach(table, keys(KEYS, name));
            }
        }
    }

    private void reviewEach(UserTable table, List<byte[]> keys) throws SQLException {
        unrecorded(() -> {
            for (byte[] pk : keys) {
                review(table, pk, true);
            }
        });
    }

    void removeAll(String table) throws SQLException {
        changed |= writer.statements().update("DELETE FROM " + TABLE + " WHERE tbl = ?", table) > 0;
    }

    /**
     * Runs statements that copy or test all rows of a table, before its columns are read again. Only the listed sums may break a CHECK.
     * Outside of a merge.
     */
    void alter(Connection connection, String name, Write statements) throws SQLException {
        UserTable table = listed(name);
        if (table == null) {
            statements.run();
            return;
        }
        unchecked(statements);
        List<TableColumn> declared = TableColumn.read(connection, name);
        List<String> columns = declared.stream()
                .filter(column -> !column.generated() && column.key() == 0)
                .map(TableColumn::name)
                .toList();
        String isUnlisted = Triggers.PACKED + "(" + Sql.names(table.key()) + ") NOT IN (" + KEYS + ")";
        unrecorded(() -> {
            PlainSql.update(connection, table.check(columns, isUnlisted), name);
            for (byte[] pk : keys(KEYS, name)) {
                List<@Nullable Object> key = PackedKey.unpack(pk);
                List<String> others = new ArrayList<>(columns);
                others.removeAll(incremented(table, new RowClock(writer.statements(), table.clock(), key, true)));
                writer.statements().bound(table.check(others), key).executeUpdate();
            }
        });
    }

    private @Nullable UserTable listed(String table) {
        return tables.contains(table) ? catalog.writable(writer.statements(), table) : null;
    }

    private List<byte[]> keys(String select, Object... parameters) throws SQLException {
        return writer.statements().list(select, row -> row.getBytes(1), parameters);
    }

    /** A test is an UPDATE, which must be neither recorded nor seen by the triggers of the application. */
    private void unrecorded(Write tests) throws SQLException {
        local.merging(true);
        try {
            tests.run();
        } finally {
            local.merging(false);
        }
    }

    /** Reads the warnings again if the list may have changed. After a commit. */
    void publish() {
        if (!changed) {
            return;
        }
        try {
            Map<String, String> read = new LinkedHashMap<>();
            for (String table : writer.statements().list(TABLES, row -> row.getString(1))) {
                read.put(table, describe(table, RowList.read(writer.statements(), TABLE, table)));
                if (!warnings.containsKey(table)) {
                    log.warn("A sum breaks a constraint: {}", read.get(table));
                }
            }
            tables.retainAll(read.keySet());
            warnings = read;
            changed = false;
        } catch (SQLException e) {
            log.warn(
                    "Failed to count the rows whose sums break a CHECK; the next commit tries again: {}", e.toString());
        }
    }

    private static String describe(String table, RowList list) {
        return Texts.oneLine("the table " + table + " has " + list.rows() + (list.rows() == 1 ? " row" : " rows")
                + " in which increments add up to a value that it does not allow (" + String.join("; ", list.reasons())
                + "), such as " + String.join(", ", list.keys())
                + ". Queries see these rows. Write a valid value or delete them, on any node");
    }
}
