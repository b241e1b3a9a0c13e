package dev.corrosion.crdt.replica;

import dev.corrosion.CorrosionException;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.TableOptions;
import dev.corrosion.crdt.TableReader;
import dev.corrosion.crdt.UnfitRowsException;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.WireNames;
import dev.corrosion.store.sqlite.PreparedStatements;
import dev.corrosion.store.sqlite.SqlErrors;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Replicated tables of the database. Changes made in a transaction are visible to its own thread at once, to others
 * after COMMIT.
 */
final class ReplicatedTables {

    private static final NodeLog log = new NodeLog(ReplicatedTables.class);

    /** Highest number of a removed table. It is not used again, since a reader may still know the old columns. */
    private static final String LAST_REMOVED = "last_removed_table";

    private volatile List<ReplicatedTable> committed = List.of();
    private final Map<String, ReplicatedTable> current = new LinkedHashMap<>();
    private final Map<Long, ReplicatedTable> byId = new HashMap<>();

    /** Whether the running transaction has changed the tables. */
    private boolean changed;

    /** Created on demand. */
    private final Map<String, UserTable> writable = new HashMap<>();

    /** Whether the schema is being changed, during which no trigger records. */
    private boolean suspended;

    private long self;

    /** Read on demand. */
    private @Nullable TableRoles roles;

    private final ForeignKeys foreignKeys;

    ReplicatedTables(ForeignKeys foreignKeys) {
        this.foreignKeys = foreignKeys;
    }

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
        ReplicatedTable known = byId.get(id);
        if (known == null) {
            throw new CorrosionException("there is no replicated table " + id);
        }
        return known;
    }

    /** Returns all tables as the running transaction sees them. */
    Collection<ReplicatedTable> current() {
        return current.values();
    }

    void commit() {
        if (changed) {
            committed = List.copyOf(current.values());
            changed = false;
        }
    }

    void rollBack() {
        suspended = false;
        if (roles != null && roles.hasChanged()) {
            roles = null;
        }
        if (changed) {
            replace(committed);
            changed = false;
        }
    }

    /**
     * Loads the tables, and makes their triggers and the view as this release has them.
     *
     * @param self number of this database among the actors
     */
    void load(Connection connection, long self) throws SQLException {
        this.self = self;
        replace(read(connection));
        resume(connection);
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
        Map<String, TableOptions> options = TableOptions.read(connection);
        String select = "SELECT id, name, name IN (SELECT name FROM sqlite_schema WHERE type = 'table')"
                + " FROM __corrosion_table ORDER BY id";
        PlainSql.forEach(connection, select, row -> {
            String name = row.getString(2);
            if (!row.getBoolean(3)) {
                log.warn("The replicated table {} does not exist any more; its changes cannot be merged", name);
            } else {
                try {
                    tables.add(TableReader.read(
                            connection, row.getLong(1), name, TableReader.columns(connection, name), options));
                } catch (CorrosionException e) {
                    failures.accept(e);
                }
            }
        });
        return tables;
    }

    /** Makes a table replicated, except for its triggers, see {@link #resume}. Returns null if it already is. */
    @Nullable ReplicatedTable add(Connection connection, String table, WireNames names) throws SQLException {
        if (current.containsKey(table)) {
            return null;
        }
        String insert = "INSERT INTO __corrosion_table (name, id)"
                + " VALUES (?, 1 + max(?, (SELECT coalesce(max(id), 0) FROM __corrosion_table))) ON CONFLICT DO NOTHING";
        if (PlainSql.update(connection, insert, table, lastRemoved(connection)) == 0) {
            throw new UnfitRowsException("the table " + table + " was replicated and has been dropped by another"
                    + " program, while other nodes still have its rows. To get them back, " + SqlErrors.START_ANEW);
        }
        ReplicatedTable added = put(connection, table, names);
        new ClockTables(added).create(connection, TableReader.keyAffinities(connection, added));
        return added;
    }

    /** Removes what names the columns of the tables, until {@link #resume}. */
    void suspend(Connection connection) throws SQLException {
        if (!suspended) {
            suspended = true;
            ChangesView.drop(connection);
            InstalledTriggers.suspend(connection);
        }
    }

    boolean isSuspended() {
        return suspended;
    }

    /** Updates the triggers and the view of all tables. Done once for many changes, because SQLite reads the whole schema again. */
    void resume(Connection connection) throws SQLException {
        ChangesView.create(connection, current.values());
        InstalledTriggers.install(connection, current.values(), self, foreignKeys);
        suspended = false;
    }

    /** Reads the columns of a table again. */
    void refresh(Connection connection, String table, WireNames names) throws SQLException {
        get(table);
        put(connection, table, names);
    }

    /** Removes a table. */
    void remove(Connection connection, String table) throws SQLException {
        ReplicatedTable gone = get(table);
        PlainSql.execute(connection, "DELETE FROM __corrosion_column WHERE tbl = " + gone.id());
        PlainSql.execute(connection, "DELETE FROM __corrosion_table WHERE id = " + gone.id());
        ClockTables.drop(connection, gone.id());
        WireNames.NONE.store(connection, gone.id());
        InternalTables.putMeta(connection, LAST_REMOVED, Math.max(gone.id(), lastRemoved(connection)));
        current.remove(table);
        byId.remove(gone.id());
        change();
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

    private ReplicatedTable put(Connection connection, String table, WireNames names) throws SQLException {
        long id = PlainSql.number(connection, "SELECT id FROM __corrosion_table WHERE name = ?", table);
        List<TableReader.Column> columns = TableReader.columns(connection, table);
        Map<String, String> existing = new HashMap<>();
        columns.forEach(column -> existing.put(column.name(), names.wire(column.name())));
        new WireNames(existing).store(connection, id);
        ReplicatedTable read = TableReader.read(connection, id, table, columns, TableOptions.read(connection));
        put(read);
        return read;
    }

    private void put(ReplicatedTable table) {
        current.put(table.name(), table);
        byId.put(table.id(), table);
        change();
    }

    private void replace(List<ReplicatedTable> tables) {
        current.clear();
        byId.clear();
        change();
        tables.forEach(this::put);
    }

    private void change() {
        changed = true;
        writable.clear();
        roles = null;
    }
}
