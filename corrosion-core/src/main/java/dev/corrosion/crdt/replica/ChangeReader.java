package dev.corrosion.crdt.replica;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.ChangePage;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.ledger.VersionRange;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Reads the surviving changes of versions with the current values of the tables. Works on any connection, one thread at
 * a time; all calls must see the same snapshot.
 */
public final class ChangeReader implements AutoCloseable {

    private final PreparedStatements statements;
    private final List<ReplicatedTable> tables;

    /** Two for each table, in their order. */
    private final List<String> clocks = new ArrayList<>();

    private final Map<ReplicatedTable, TableChanges> changes = new HashMap<>();
    private final UnknownTableRecords unexplained;
    private final boolean parked;
    private boolean namesInserts;

    /** An actor has no record in a clock from one version until before another. */
    private record Skip(long actor, long from, long next) {}

    /** Last search in each clock, so that a version costs no query in the tables that it does not touch. */
    private final Map<String, Skip> skips = new HashMap<>();

    /** Two cursors and two searches per table; the rest are a few common ones and the probes for unknown tables. */
    private static final int STATEMENTS_PER_TABLE = 8;

    private ChangeReader(Connection connection, Collection<ReplicatedTable> tables, boolean all) throws SQLException {
        this.statements =
                new PreparedStatements(connection, PreparedStatements.CAPACITY + STATEMENTS_PER_TABLE * tables.size());
        this.tables = List.copyOf(tables);
        this.unexplained = all ? UnknownTableRecords.read(statements, tables) : new UnknownTableRecords(statements);
        clocks.addAll(ClockTables.names(tables.stream().map(ReplicatedTable::id).toList()));
        this.parked = statements.exists("SELECT 1 FROM " + ParkedChanges.TABLE + " LIMIT 1");
    }

    /**
     * Opens a reader on the snapshot of a connection; close it before the snapshot ends.
     *
     * @param tables replicated tables; records of others are left out, see {@link ChangePage#complete}
     */
    public static ChangeReader of(Connection connection, Collection<ReplicatedTable> tables) throws SQLException {
        return new ChangeReader(connection, tables, true);
    }

    /** Like {@link #of}, for a caller that needs only some tables, and does not ask whether a page is complete. */
    public static ChangeReader ofSome(Connection connection, Collection<ReplicatedTable> tables) throws SQLException {
        return new ChangeReader(connection, tables, false);
    }

    /** Makes this reader read a sentinel for each insert whose cells are all overwritten (R8). */
    public void nameInserts() {
        namesInserts = true;
    }

    /**
     * Reads the changes of one version in the order of their seqs, including those stored for tables and columns that
     * this database does not have. Holds one page in memory.
     *
     * @param fromSeq first seq
     * @param maxBytes limit of the total size by {@link Change#estimatedBytes}. The first change is always included,
     *     and changes with the same seq are never separated: the next page starts at the last seq plus one
     */
    public ChangePage read(ActorId site, long version, long fromSeq, int maxBytes) throws SQLException {
        Long actor = Actors.find(statements, site);
        if (actor == null) {
            return new ChangePage(List.of(), true, true);
        }
        boolean complete = unexplained.isNothingOf(actor, version);
        boolean stored = parked && nextSurviving(ParkedChanges.TABLE, actor, version, version) != 0;
        List<TableChanges> touched = new ArrayList<>();
        for (int i = 0; i < tables.size(); i++) {
            if (stored
                    || nextSurviving(clocks.get(2 * i), actor, version, version) != 0
                    || nextSurviving(clocks.get(2 * i + 1), actor, version, version) != 0) {
                touched.add(changes.computeIfAbsent(tables.get(i), table -> new TableChanges(statements, table)));
            }
        }
        try (VersionCursor cursor =
                new VersionCursor(touched, stored ? statements : null, site, actor, version, fromSeq)) {
            if (namesInserts) {
                cursor.nameInserts();
            }
            return page(cursor, maxBytes, complete);
        }
    }

    /** Reads the next page from a cursor. */
    static ChangePage page(VersionCursor cursor, int maxBytes, boolean complete) throws SQLException {
        List<Change> changes = new ArrayList<>();
        long bytes = 0;
        for (Change change = cursor.next(); change != null; change = cursor.next()) {
            bytes += change.estimatedBytes();
            if (bytes > maxBytes && !changes.isEmpty() && !sameSeq(changes, change)) {
                return new ChangePage(changes, false, complete, cursor.fillsCells(), cursor.hasNamedInsert());
            }
            changes.add(change);
        }
        return new ChangePage(changes, true, complete, cursor.fillsCells(), cursor.hasNamedInsert());
    }

    /**
     * Returns the lowest version of the site between two versions, inclusive, that has a surviving record in any table;
     * 0 if there is none. The cost does not depend on the number of overwritten versions in between. May return a
     * version of which nothing is left, if its rows exist but all their cells were overwritten one by one; reading it
     * reveals that.
     */
    public long nextSurviving(ActorId site, long from, long to) throws SQLException {
        Long actor = Actors.find(statements, site);
        long lowest = 0;
        if (actor != null) {
            List<String> clocks = new ArrayList<>(unexplained.clocks());
            if (parked) {
                clocks.add(ParkedChanges.TABLE);
            }
            clocks.addAll(this.clocks);
            for (String clock : clocks) {
                long next = nextSurviving(clock, actor, from, lowest == 0 ? to : lowest - 1);
                lowest = next == 0 ? lowest : next;
            }
        }
        return lowest;
    }

    private long nextSurviving(String clock, long actor, long from, long to) throws SQLException {
        Skip skip = skips.get(clock);
        if (skip == null || skip.actor() != actor || from < skip.from() || from > skip.next()) {
            Long next = statements.number(nextSurvivingSql(clock), actor, from, Long.MAX_VALUE);
            skip = new Skip(actor, from, next == null ? Long.MAX_VALUE : next);
            skips.put(clock, skip);
        }
        return skip.next() <= to && skip.next() != Long.MAX_VALUE ? skip.next() : 0;
    }

    /** Returns those versions of an actor of which some tables have no change, and can have had no tombstone that was collected. The set must not be empty. */
    public static RangeSet withoutChanges(
            PreparedStatements statements, List<Long> tables, ActorId site, RangeSet versions) throws SQLException {
        Long actor = Actors.find(statements, site);
        List<VersionRange> changing = new ArrayList<>();
        for (String clock : ClockTables.names(actor == null ? List.of() : tables)) {
            statements.forEach(
                    "SELECT DISTINCT version FROM " + clock + " WHERE actor = ? AND version >= ?",
                    row -> changing.add(new VersionRange(row.getLong(1), row.getLong(1))),
                    Objects.requireNonNull(actor),
                    versions.ranges().get(0).first());
        }
        Long horizon = statements.number("SELECT version FROM __corrosion_horizon WHERE actor = ?", site.bytes());
        RangeSet rest = horizon == null || horizon == 0 ? versions : versions.minus(1, horizon);
        return rest.minus(RangeSet.of(changing));
    }

    /** A single index lookup, however many versions without a record lie in between. */
    static String nextSurvivingSql(String clock) {
        return "SELECT version FROM " + clock + " INDEXED BY " + clock + "_version WHERE actor = ?"
                + " AND version BETWEEN ? AND ? ORDER BY version LIMIT 1";
    }

    private static boolean sameSeq(List<Change> changes, Change next) {
        return changes.get(changes.size() - 1).seq() == next.seq();
    }

    @Override
    public void close() throws SQLException {
        statements.close();
    }
}
