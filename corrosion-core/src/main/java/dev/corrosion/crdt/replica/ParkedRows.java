package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.MergeException;
import dev.corrosion.crdt.MergeResult;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.PreparedStatements;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Moves changes with their clocks between replicated tables and {@link DeferredChanges}. A node passes on both alike, so
 * a change of its schema takes nothing from the versions in its ledger. On the writer thread, inside a transaction.
 */
public final class ParkedRows {

    /** Keys of rows with parked changes that their table has refused. */
    static final String UNFIT = InternalTables.PREFIX + "unfit";

    private static final int MAX_COUNTED = 1000;

    /** Receives changes one by one. */
    public interface Visitor {
        void accept(Change change) throws SQLException;
    }

    /** Merges all changes, or none if it throws {@link MergeException}. */
    interface Merge {
        MergeResult apply(List<Change> changes) throws SQLException;
    }

    private final PreparedStatements statements;
    private final ReplicatedTables catalog;
    private final Actors actors;
    private final Merge merge;

    ParkedRows(PreparedStatements statements, ReplicatedTables catalog, Actors actors, Merge merge) {
        this.statements = statements;
        this.catalog = catalog;
        this.actors = actors;
        this.merge = merge;
    }

    /** Reads the changes that a table holds, without the parked ones. */
    public void forEachChange(String table, Visitor visitor) throws SQLException {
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

    /** Parks the cells of all other columns than these, before the table loses them. */
    public void parkExcept(String table, Collection<String> staying) throws SQLException {
        if (!staying.containsAll(catalog.get(table).columns())) {
            forEachChange(table, change -> {
                if (!change.isSentinel() && !staying.contains(change.cid())) {
                    DeferredChanges.keep(statements, actors, change);
                }
            });
        }
    }

    /** Parks all rows and tombstones of a table, before it is dropped. */
    public void parkAll(String table) throws SQLException {
        forEachChange(table, change -> DeferredChanges.keep(statements, actors, change));
    }

    /** Merges the parked changes for which the table has columns now. */
    void restore(ReplicatedTable table) throws SQLException {
        statements.update("DELETE FROM " + UNFIT + " WHERE tbl = ?", table.name());
        for (List<Change> row = DeferredChanges.next(statements, table.name(), new byte[0]);
                !row.isEmpty();
                row = DeferredChanges.next(statements, table.name(), row.get(0).pk())) {
            if (IncompleteRows.contains(statements, table.name(), row.get(0).pk())) {
                continue;
            }
            List<Change> known = row.stream()
                    .filter(change -> change.isSentinel() || table.columns().contains(change.cid()))
                    .toList();
            for (Change change : known) {
                DeferredChanges.remove(statements, change);
            }
            // Cells that stay parked make their row exist, too.
            mergeOrPark(row);
        }
    }

    /** Merges row by row, and parks the rows that these tables refuse (rule A3). */
    MergeResult mergeContested(List<Change> changes, Set<String> contested) throws SQLException {
        List<Boolean> impact = new ArrayList<>();
        Set<String> tables = new HashSet<>();
        for (int from = 0, to = 0; from < changes.size(); from = to) {
            Change first = changes.get(from);
            while (to < changes.size()
                    && changes.get(to).table().equals(first.table())
                    && Arrays.equals(changes.get(to).pk(), first.pk())) {
                to++;
            }
            List<Change> row = changes.subList(from, to);
            MergeResult merged = contested.contains(first.table()) ? mergeOrPark(row) : merge.apply(row);
            impact.addAll(merged.impact());
            tables.addAll(merged.tables());
        }
        return new MergeResult(impact, tables);
    }

    private MergeResult mergeOrPark(List<Change> row) throws SQLException {
        try {
            MergeResult merged = merge.apply(row);
            Change first = row.get(0);
            if (first.isSentinel()) {
                new ParkedTombstones(statements, actors).dropRow(first.table(), first.pk(), first.cl() - 1);
            }
            return merged;
        } catch (MergeException e) {
            List<Boolean> impact = new ArrayList<>();
            for (Change change : row) {
                impact.add(parkUnfit(statements, actors, change));
            }
            return new MergeResult(impact, Set.of());
        }
    }

    /** Parks a change that its table cannot hold. Returns whether it won over what was parked. */
    static boolean parkUnfit(PreparedStatements statements, Actors actors, Change change) throws SQLException {
        statements.update("INSERT OR IGNORE INTO " + UNFIT + " VALUES (?, ?)", change.table(), change.pk());
        return DeferredChanges.keep(statements, actors, change);
    }

    /** Returns a line for each table that does not show all of its rows; on any connection. */
    public static List<String> warnings(Connection connection) throws SQLException {
        List<String> lines = new ArrayList<>();
        String select = "SELECT name, (SELECT count(*) FROM (SELECT 1 FROM " + UNFIT
                + " u WHERE u.tbl = t.name AND EXISTS (SELECT 1 FROM " + DeferredChanges.TABLE
                + " p WHERE p.tbl = u.tbl AND p.pk = u.pk AND p.cl % 2 = 1) LIMIT " + MAX_COUNTED
                + ")) FROM __corrosion_table t ORDER BY name";
        PlainSql.forEach(connection, select, row -> {
            long rows = row.getLong(2);
            if (rows > 0) {
                lines.add("rows that do not fit the key or constraints of the table " + row.getString(1)
                        + " on this node: " + rows + (rows == MAX_COUNTED ? " or more" : "")
                        + ". Their changes are kept and passed on, but queries do not see them: declare the table as"
                        + " their writer does, or delete them there");
            }
        });
        return lines;
    }
}
