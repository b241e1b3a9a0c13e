package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.MergeException;
import dev.corrosion.crdt.MergeResult;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.sql.SqlConsumer;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Objects;

/**
 * Moves changes with their clocks between replicated tables and {@link ParkedChanges}. A node passes on both alike, so
 * a change of its schema takes nothing from the versions in its ledger. On the writer thread, inside a transaction.
 */
public final class ParkedRows {

    /** Merges all changes, or none if it throws {@link MergeException}. */
    interface Merge {
        MergeResult apply(List<Change> changes) throws SQLException;
    }

    private final PreparedStatements statements;
    private final ReplicatedTables catalog;
    private final Actors actors;
    private final HiddenRows hidden;
    private final Merge merge;

    ParkedRows(PreparedStatements statements, ReplicatedTables catalog, Actors actors, HiddenRows hidden, Merge merge) {
        this.statements = statements;
        this.catalog = catalog;
        this.actors = actors;
        this.hidden = hidden;
        this.merge = merge;
    }

    /** Reads the changes that a table holds, without the parked ones. */
    public void forEachChange(String table, SqlConsumer<Change> visitor) throws SQLException {
        TableChanges changes = new TableChanges(statements, catalog.get(table));
        try (ResultSet versions = statements.query("SELECT actor, version FROM "
                + changes.clock().rows() + " WHERE actor IS NOT NULL UNION SELECT actor, version FROM "
                + changes.clock().cells() + " ORDER BY 1, 2")) {
            while (versions.next()) {
                long actor = versions.getLong(1);
                try (VersionCursor cursor =
                        new VersionCursor(List.of(changes), actors.actor(actor), actor, versions.getLong(2), 0)) {
                    for (Change change = cursor.next(); change != null; change = cursor.next()) {
                        visitor.accept(change);
                    }
                }
            }
        }
    }

    /** Parks the cells of all columns but those with these wire names, before the table loses them. */
    public void parkExcept(String table, Collection<String> staying) throws SQLException {
        if (!staying.containsAll(catalog.get(table).wireColumns())) {
            forEachChange(table, change -> {
                if (!change.isSentinel() && !staying.contains(change.cid())) {
                    ParkedChanges.keep(statements, actors, change);
                }
            });
        }
    }

    /** Parks all rows and tombstones of a table, before it is dropped. */
    public void parkAll(String table) throws SQLException {
        forEachChange(table, change -> ParkedChanges.keep(statements, actors, change));
    }

    /** Merges the parked changes for which the table has columns now, and hides the rows that do not fit. */
    void restore(ReplicatedTable table) throws SQLException {
        hidden.removeAll(table.name());
        UserTable target = Objects.requireNonNull(catalog.writable(statements, table.name()));
        for (List<Change> row = ParkedChanges.next(statements, table.name(), new byte[0]);
                !row.isEmpty();
                row = ParkedChanges.next(statements, table.name(), row.get(0).pk())) {
            if (IncompleteRows.contains(statements, table.name(), row.get(0).pk())) {
                continue;
            }
            for (Change change : row) {
                if (target.knows(change)) {
                    ParkedChanges.remove(statements, change);
                }
            }
            // Cells that stay parked make their row exist, too.
            mergeOrPark(row);
        }
    }

    private void mergeOrPark(List<Change> row) throws SQLException {
        Change first = row.get(0);
        try {
            merge.apply(row);
            if (first.isSentinel()) {
                ParkedChanges.dropRow(statements, first.table(), first.pk(), first.cl() - 1);
            }
        } catch (MergeException e) {
            // Nobody checks the keys of an unknown table (M15), and their versions are in the ledger.
            for (Change change : row) {
                hidden.keepWithOtherKey(change);
            }
        }
    }
}
