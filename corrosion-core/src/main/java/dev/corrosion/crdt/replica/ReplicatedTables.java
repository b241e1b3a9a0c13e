package dev.corrosion.crdt.replica;

import static dev.corrosion.sql.SqlNames.quote;

import dev.corrosion.CorrosionException;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.TableOptions;
import dev.corrosion.crdt.TableReader;
import dev.corrosion.crdt.TableReader.Column;
import dev.corrosion.crdt.UnfitRowsException;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.sqlite.PreparedStatements;
import dev.corrosion.store.sqlite.SqlErrors;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicated tables of the database. Changes made in a transaction are visible to its own thread at once, to others
 * after COMMIT.
 */
final class ReplicatedTables {

    private static final Logger log = LoggerFactory.getLogger(ReplicatedTables.class);

    /** Highest number of a removed table. It is not used again, since a reader may still know the old columns. */
    private static final String LAST_REMOVED = "last_removed_table";

    private volatile List<ReplicatedTable> committed = List.of();
    private Map<String, ReplicatedTable> current = Map.of();

    /** Created on demand. */
    private final Map<String, UserTable> writable = new HashMap<>();

    /** Tables added in this transaction that have no triggers yet. */
    private final Set<String> withoutTriggers = new HashSet<>();

    private long self;

    /** Read on demand. */
    private @Nullable TableRoles roles;

    TableRoles roles(PreparedStatements statements) throws SQLException {
        if (roles == null) {
            roles = new TableRoles(statements);
        }
        return roles;
    }

    /** Returns the committed tables. Any thread. */
    List<ReplicatedTable> committed() {
        return committed;
    }

    /** Returns the table for writing remote changes, or null if it is not replicated. */
    @Nullable UserTable writable(PreparedStatements statements, String table) {
        UserTable known = writable.get(table);
        ReplicatedTable found = known == null ? current.get(table) : null;
        if (found == null) {
            return known;
        }
        UserTable made = new UserTable(statements, found);
        writable.put(table, made);
        return made;
    }

    /** Returns the table with this number as the running transaction sees it. */
    ReplicatedTable get(long id) {
        return current.values().stream()
                .filter(table -> table.id() == id)
                .findFirst()
                .orElseThrow(() -> new CorrosionException("there is no replicated table " + id));
    }

    /** Returns all tables as the running transaction sees them. */
    Collection<ReplicatedTable> current() {
        return current.values();
    }

    void commit() {
        committed = List.copyOf(current.values());
    }

    void rollBack() {
        withoutTriggers.clear();
        change(byName(committed));
    }

    /**
     * Loads the tables and updates their triggers to the current version of the code.
     *
     * @param self number of this database among the actors
     */
    void load(Connection connection, long self) throws SQLException {
        this.self = self;
        List<ReplicatedTable> tables = read(connection);
        writeTriggers(connection, tables);
        change(byName(tables));
        commit();
    }

    /** Reads the tables. It writes only if another program has changed their columns. */
    static List<ReplicatedTable> read(Connection connection) throws SQLException {
        return read(connection, failure -> {
            throw failure;
        });
    }

    /** Leaves out each table that cannot be replicated, and reports it. */
    static List<ReplicatedTable> read(Connection connection, Consumer<CorrosionException> failures)
            throws SQLException {
        List<ReplicatedTable> tables = new ArrayList<>();
        Map<String, List<Column>> columns = TableReader.columnsByTable(connection, null);
        Map<String, TableOptions> options = TableOptions.read(connection);
        String select = "SELECT t.id, t.name, s.name FROM __corrosion_table t"
                + " LEFT JOIN sqlite_schema s ON s.type = 'table' AND s.name = t.name ORDER BY t.id";
        PlainSql.forEach(connection, select, row -> {
            String name = row.getString(2);
            if (row.getString(3) == null) {
                log.warn("The replicated table {} does not exist any more; its changes cannot be merged", name);
            } else {
                try {
                    tables.add(TableReader.read(
                            connection, row.getLong(1), name, columns.getOrDefault(name, List.of()), options));
                } catch (CorrosionException e) {
                    failures.accept(e);
                }
            }
        });
        return tables;
    }

    /** Makes a table replicated, except for its triggers, see {@link #writeTriggers}. Returns null if it already is. */
    @Nullable ReplicatedTable add(Connection connection, String table) throws SQLException {
        if (current.containsKey(table)) {
            return null;
        }
        String insert = "INSERT INTO __corrosion_table (name, id)"
                + " VALUES (?, 1 + max(?, (SELECT coalesce(max(id), 0) FROM __corrosion_table))) ON CONFLICT DO NOTHING";
        if (PlainSql.update(connection, insert, table, lastRemoved(connection)) == 0) {
            throw new UnfitRowsException("the table " + table + " was replicated and has been dropped by another"
                    + " program, while other nodes still have its rows. To get them back, " + SqlErrors.START_ANEW);
        }
        ReplicatedTable added = put(connection, table);
        new ClockTables(added).create(connection, TableReader.keyAffinities(connection, added));
        withoutTriggers.add(table);
        return added;
    }

    /**
     * Creates the triggers of all tables that were added. Done once for many tables, because SQLite searches the whole
     * schema for each new object.
     */
    void writeTriggers(Connection connection) throws SQLException {
        if (!withoutTriggers.isEmpty()) {
            writeTriggers(
                    connection,
                    current.values().stream()
                            .filter(table -> withoutTriggers.contains(table.name()))
                            .toList());
            withoutTriggers.clear();
        }
    }

    /** Reads the columns of a table again and updates its triggers. */
    void refresh(Connection connection, String table) throws SQLException {
        get(table);
        ReplicatedTable read = put(connection, table);
        writeTriggers(connection, read, presentTriggers(connection, read));
    }

    /** Removes a table. */
    void remove(Connection connection, String table) throws SQLException {
        ReplicatedTable gone = get(table);
        for (String trigger : presentTriggers(connection, gone).keySet()) {
            PlainSql.execute(connection, "DROP TRIGGER " + quote(trigger));
        }
        PlainSql.execute(connection, "DELETE FROM __corrosion_column WHERE tbl = " + gone.id());
        PlainSql.execute(connection, "DELETE FROM __corrosion_table WHERE id = " + gone.id());
        ClockTables.drop(connection, gone.id());
        InternalTables.putMeta(connection, LAST_REMOVED, Math.max(gone.id(), lastRemoved(connection)));
        Map<String, ReplicatedTable> changed = new LinkedHashMap<>(current);
        changed.remove(table);
        change(changed);
    }

    private static long lastRemoved(Connection connection) throws SQLException {
        return Objects.requireNonNullElse(InternalTables.meta(connection, LAST_REMOVED), 0L);
    }

    /** Returns a replicated table as the running transaction sees it. */
    ReplicatedTable get(String table) {
        ReplicatedTable known = current.get(table);
        if (known == null) {
            throw new CorrosionException("the table " + table + " is not replicated");
        }
        return known;
    }

    private ReplicatedTable put(Connection connection, String table) throws SQLException {
        long id = PlainSql.number(connection, "SELECT id FROM __corrosion_table WHERE name = ?", table);
        ReplicatedTable read = TableReader.read(connection, id, table);
        Map<String, ReplicatedTable> changed = new LinkedHashMap<>(current);
        changed.put(table, read);
        change(changed);
        return read;
    }

    private void change(Map<String, ReplicatedTable> changed) {
        current = changed;
        writable.clear();
        roles = null;
    }

    private void writeTriggers(Connection connection, List<ReplicatedTable> tables) throws SQLException {
        Map<String, Map<String, String>> present = triggersByTable(connection, null);
        for (ReplicatedTable table : tables) {
            writeTriggers(connection, table, present.getOrDefault(table.name(), Map.of()));
        }
    }

    private void writeTriggers(Connection connection, ReplicatedTable table, Map<String, String> present)
            throws SQLException {
        Map<String, String> wanted = Triggers.of(table, self, Tombstones.birth(connection, table.name()));
        if (HiddenRows.exist(connection, table.name())) {
            wanted.putAll(Triggers.ofHiddenRows(table));
        }
        if (wanted.equals(present)) {
            return;
        }
        for (String trigger : present.keySet()) {
            PlainSql.execute(connection, "DROP TRIGGER " + quote(trigger));
        }
        PlainSql.execute(connection, wanted.values());
    }

    private static Map<String, String> presentTriggers(Connection connection, ReplicatedTable table)
            throws SQLException {
        return triggersByTable(connection, table.name()).getOrDefault(table.name(), Map.of());
    }

    /**
     * Returns names and SQL of the recording triggers by table.
     *
     * @param table restricts the search to one table; null for all, because each search reads the whole schema
     */
    private static Map<String, Map<String, String>> triggersByTable(Connection connection, @Nullable String table)
            throws SQLException {
        Map<String, Map<String, String>> triggers = new HashMap<>();
        String select = "SELECT tbl_name, name, sql FROM sqlite_schema"
                + " WHERE type = 'trigger' AND tbl_name = coalesce(?, tbl_name) AND name LIKE ? ESCAPE '\\'";
        PlainSql.Action add = row -> triggers.computeIfAbsent(row.getString(1), name -> new LinkedHashMap<>())
                .put(row.getString(2), Objects.requireNonNullElse(row.getString(3), ""));
        PlainSql.forEach(connection, select, add, table, InternalTables.PREFIX.replace("_", "\\_") + "%");
        return triggers;
    }

    private static Map<String, ReplicatedTable> byName(List<ReplicatedTable> tables) {
        Map<String, ReplicatedTable> map = new LinkedHashMap<>();
        tables.forEach(table -> map.put(table.name(), table));
        return map;
    }
}
