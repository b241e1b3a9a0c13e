package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.WireNames;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Starts, updates and ends the replication of tables while the schema changes. On the writer thread. */
public final class SchemaChanges {

    private final WriterConnection writer;
    private final ReplicatedTables catalog;
    private final LocalWrites local;
    private final OwnActor own;
    private final Merges merges;
    private final HiddenRows hidden;

    SchemaChanges(
            WriterConnection writer,
            ReplicatedTables catalog,
            LocalWrites local,
            OwnActor own,
            Merges merges,
            HiddenRows hidden) {
        this.writer = writer;
        this.catalog = catalog;
        this.local = local;
        this.own = own;
        this.merges = merges;
        this.hidden = hidden;
    }

    /**
     * Called before tables and columns are dropped, renamed or created, inside the caller's transaction, because SQLite
     * does not change objects that a view or a trigger refers to. No write is recorded until {@link #end}.
     */
    public void begin(Connection connection) throws SQLException {
        writer.statements(connection);
        catalog.suspend(connection);
    }

    /** Called after such changes. */
    public void end(Connection connection) throws SQLException {
        writer.statements(connection);
        catalog.resume(connection);
    }

    /**
     * Makes a table replicated, inside the caller's transaction. Existing rows become changes of this actor, so
     * recording must have started if there are any. Does nothing if the table is already replicated.
     */
    public void adopt(Connection connection, String table) throws SQLException {
        adopt(connection, table, WireNames.NONE);
    }

    /** Adopts a table that may have renamed columns. */
    public void adopt(Connection connection, String table, WireNames names) throws SQLException {
        ReplicatedTable added = catalog.add(connection, table, names);
        if (added != null) {
            Backfill.run(connection, added, local, own.number());
            parked().restore(added);
            finishSchema(connection);
        }
    }

    /**
     * Reads the columns of a replicated table again after ALTER TABLE, inside the caller's transaction. Records
     * nothing; records of dropped columns are deleted.
     */
    public void refresh(Connection connection, String table) throws SQLException {
        refresh(connection, table, names(table));
    }

    /** Refreshes a table whose columns have these wire names now. */
    public void refresh(Connection connection, String table, WireNames names) throws SQLException {
        List<String> dropped = new ArrayList<>(catalog.get(table).wireColumns());
        catalog.refresh(connection, table, names);
        dropped.removeAll(catalog.get(table).wireColumns());
        if (!dropped.isEmpty()) {
            own.noteVersion();
            DroppedShares.delete(writer.statements(), table, dropped);
        }
        parked().restore(catalog.get(table));
        finishSchema(connection);
    }

    /** Notes the new name of a column after ALTER TABLE, between {@link #begin} and {@link #end}. Its clocks stay. */
    public void rename(Connection connection, String table, String from, String to) throws SQLException {
        catalog.refresh(connection, table, names(table).with(to, names(table).wire(from)));
    }

    /** Returns the wire names of a replicated table in the running transaction. */
    public WireNames names(String table) {
        return catalog.get(table).names();
    }

    /**
     * Stops the replication of a table, inside the caller's transaction: deletes its records, tombstones and triggers.
     * The table itself stays, and later writes to it are local.
     */
    public void drop(Connection connection, String table) throws SQLException {
        own.noteVersion();
        DroppedShares.delete(writer.statements(), table, catalog.get(table).wireColumns());
        merges.broken().removeAll(table);
        writer.statements(connection).close();
        catalog.remove(connection, table);
        hidden.removeAll(table);
        finishSchema(connection);
    }

    /** Returns the tables that were replicated before this transaction. */
    public List<ReplicatedTable> tables() {
        return catalog.committed();
    }

    /** Returns whether a table is replicated in the running transaction. */
    public boolean isReplicated(String table) {
        return catalog.writable(writer.statements(), table) != null;
    }

    /** Runs statements that copy or test the rows of a table. Sums that already break a CHECK may go on doing so (N6). */
    public void alter(Connection connection, String table, List<String> sql) throws SQLException {
        merges.broken().alter(connection, table, () -> PlainSql.execute(connection, sql));
    }

    /** Returns the way between the tables and the changes that are stored beside them. */
    public ParkedRows parked() {
        return merges.parked();
    }

    /**
     * Tries the hidden rows of all tables again. An index or trigger that refused them may be gone, or an earlier release of
     * Corrosion may have written the file.
     */
    public void retryHidden() throws SQLException {
        merges.broken().reviewAll();
        for (String table : hidden.takeDoubtful()) {
            if (isReplicated(table)) {
                parked().restore(catalog.get(table));
            } else {
                hidden.removeAll(table);
            }
        }
    }

    /** Sets the tables in which hidden rows are expected, see {@link dev.corrosion.crdt.HiddenTable#tolerated}. */
    public void tolerateHidden(Set<String> tables) throws SQLException {
        roles().tolerate(tables);
        hidden.changed();
    }

    /** Returns the roles of the tables, valid until the schema changes. */
    public TableRoles roles() throws SQLException {
        return catalog.roles(writer.statements());
    }

    private void finishSchema(Connection connection) throws SQLException {
        if (!catalog.isSuspended()) {
            catalog.resume(connection);
        }
    }
}
