package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.HiddenTable;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.TableColumn;
import dev.corrosion.store.sqlite.PreparedStatements;
import dev.corrosion.store.sqlite.SqlErrors;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Rows that do not fit their table on this node (rules A3, M16). All changes of such a row are in {@link ParkedChanges}, so
 * they are passed on like others. Its clock keeps only the causal length ({@link RowClock#isHidden}), and a table of its own lists
 * the rows with the reason. On the writer thread.
 */
public final class HiddenRows {

    private static final NodeLog log = new NodeLog(HiddenRows.class);

    static final String TABLE = InternalTables.PREFIX + "hidden";

    static final String CREATE = "CREATE TABLE IF NOT EXISTS " + TABLE
            + " (tbl TEXT NOT NULL, pk BLOB NOT NULL, reason TEXT NOT NULL, PRIMARY KEY (tbl, pk)) WITHOUT ROWID";

    static final String OTHER_KEY = "their writer has another primary key";

    /** Earlier releases create this table whenever they open the file, and do not maintain {@link #TABLE}. */
    private static final String EARLIER = InternalTables.PREFIX + "unfit";

    private final WriterConnection writer;
    private final ReplicatedTables catalog;

    private boolean changed;
    private volatile List<HiddenTable> committed = List.of();

    HiddenRows(WriterConnection writer, ReplicatedTables catalog) {
        this.writer = writer;
        this.catalog = catalog;
    }

    /** Returns the tables that hide rows, as of the last commit. Any thread. */
    public List<HiddenTable> tables() {
        return committed;
    }

    static boolean exist(Connection connection, String table) throws SQLException {
        return PlainSql.numberOrNull(connection, "SELECT 1 FROM " + TABLE + " WHERE tbl = ? LIMIT 1", table) != null;
    }

    /**
     * Returns the tables of any database that hide rows although that is not expected. None if damage is in the way, since its node must
     * start in order to heal.
     */
    public static Set<String> tablesIn(Connection connection) throws SQLException {
        try {
            return TableColumn.read(connection, TABLE).isEmpty()
                    ? Set.of()
                    : Set.copyOf(PlainSql.texts(
                            connection, "SELECT tbl FROM " + TABLE + " EXCEPT " + TableRoles.TOLERATING));
        } catch (SQLException e) {
            if (!SqlErrors.isDamaged(e)) {
                throw e;
            }
            return Set.of();
        }
    }

    /** Stores a change whose key the table cannot hold (rule A3). Returns whether it won over what was stored. */
    boolean keepWithOtherKey(Change change) throws SQLException {
        PreparedStatements statements = writer.statements();
        if (!ParkedChanges.keep(statements, writer.actors(), change)) {
            return false;
        }
        if (change.cl() % 2 == 1) {
            add(change.table(), change.pk(), OTHER_KEY);
        } else {
            remove(change.table(), change.pk());
        }
        return true;
    }

    /** Removes and returns the changes of a hidden row, except those of unknown columns. The sentinel is the first. */
    List<Change> take(UserTable table, byte[] pk, long cl) throws SQLException {
        List<Change> taken = new ArrayList<>();
        for (Change change : ParkedChanges.ofRow(writer.statements(), table.name(), pk)) {
            if (table.knows(change)) {
                ParkedChanges.remove(writer.statements(), change);
                taken.add(change);
            }
        }
        taken.removeIf(change -> change.cl() < cl);
        taken.sort(Comparator.comparing(change -> !change.isSentinel()));
        remove(table.name(), pk);
        return taken;
    }

    /** Lists a row that has left its table, and makes sure that no local insert takes its key unknowingly (rule L22). */
    void add(UserTable table, byte[] pk, String reason) throws SQLException {
        writer.statements().get(table.guardHiddenKeys()).execute();
        add(table.name(), pk, reason);
    }

    private void add(String table, byte[] pk, String reason) throws SQLException {
        update("INSERT OR REPLACE INTO " + TABLE + " VALUES (?, ?, ?)", table, pk, RowList.shortened(reason));
    }

    void remove(String table, byte[] pk) throws SQLException {
        update("DELETE FROM " + TABLE + " WHERE tbl = ? AND pk = ?", table, pk);
    }

    void removeAll(String table) throws SQLException {
        update("DELETE FROM " + TABLE + " WHERE tbl = ?", table);
    }

    private void update(String sql, Object... parameters) throws SQLException {
        changed |= writer.statements().update(sql, parameters) > 0;
    }

    /** Returns the tables whose parked rows are to be tried again after a start or a change of the schema. */
    Set<String> takeDoubtful() throws SQLException {
        PreparedStatements statements = writer.statements();
        changed = true;
        boolean earlier = statements.exists("SELECT 1 FROM sqlite_schema WHERE name = ?", EARLIER);
        Set<String> tables = new TreeSet<>(statements.list(
                "SELECT DISTINCT tbl FROM " + TABLE + (earlier ? " UNION SELECT tbl FROM " + EARLIER : ""),
                row -> row.getString(1)));
        if (earlier) {
            statements.update("DROP TABLE " + EARLIER);
        }
        return tables;
    }

    /** Notes that the list or the roles of the tables have been changed by other means. */
    void changed() {
        changed = true;
    }

    /** Reads the tables again if they may have changed. After a commit, before anybody hears of its versions. */
    void publish() {
        if (!changed) {
            return;
        }
        try {
            List<HiddenTable> tables = new ArrayList<>();
            for (String table : writer.statements()
                    .list("SELECT DISTINCT tbl FROM " + TABLE + " ORDER BY tbl", row -> row.getString(1))) {
                tables.add(read(table));
            }
            tables.stream()
                    .filter(table ->
                            committed.stream().noneMatch(known -> known.name().equals(table.name())))
                    .forEach(table -> log.warn("Rows are hidden: {}", table.describe()));
            committed = List.copyOf(tables);
            changed = false;
        } catch (SQLException e) {
            log.warn("Failed to count the hidden rows; the next commit tries again: {}", e.toString());
        }
    }

    private HiddenTable read(String table) throws SQLException {
        PreparedStatements statements = writer.statements();
        RowList list = RowList.read(statements, TABLE, table);
        return new HiddenTable(
                table,
                list.rows(),
                list.reasons(),
                list.keys(),
                catalog.roles(statements).tolerates(table));
    }
}
