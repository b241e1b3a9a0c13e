package dev.corrosion.crdt.replica;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Changes of one version in the order of their seqs, merged from the ordered clocks of all tables, so that only a few
 * changes are in memory.
 */
final class VersionCursor implements AutoCloseable {

    private final long fromSeq;
    private final List<Source> all = new ArrayList<>();
    private final PriorityQueue<Source> sources = new PriorityQueue<>(Comparator.comparingLong(Source::lowest));
    private final PriorityQueue<Change> pending = new PriorityQueue<>(Comparator.comparingLong(Change::seq));
    private boolean fillsCells;
    private boolean namesInserts;
    private boolean hasNamedInsert;

    VersionCursor(Collection<TableChanges> tables, ActorId site, long actor, long version, long fromSeq)
            throws SQLException {
        this(tables, null, site, actor, version, fromSeq);
    }

    /** @param parked whether to include changes stored for unknown tables and columns */
    VersionCursor(
            Collection<TableChanges> tables,
            @Nullable PreparedStatements parked,
            ActorId site,
            long actor,
            long version,
            long fromSeq)
            throws SQLException {
        this.fromSeq = fromSeq;
        try {
            open(tables, parked, site, actor, version);
        } catch (Throwable e) {
            closeAfter(e);
            throw e;
        }
    }

    private void open(
            Collection<TableChanges> tables,
            @Nullable PreparedStatements parked,
            ActorId site,
            long actor,
            long version)
            throws SQLException {
        for (TableChanges table : tables) {
            add(new Source(table.rows(actor, version, fromSeq)) {
                @Override
                long lowestSeq() throws SQLException {
                    return table.rowSeq(rows) - 1; // it may apply to a sentinel recorded just before
                }

                @Override
                List<Change> changes() throws SQLException {
                    List<Change> changes = table.ofRow(rows, site, version);
                    Change insert = namesInserts && changes.isEmpty() ? table.ofInsert(rows, site, version) : null;
                    hasNamedInsert |= insert != null;
                    return insert == null ? changes : List.of(insert);
                }
            });
            add(new Source(table.cells(actor, version, fromSeq)) {
                @Override
                long lowestSeq() throws SQLException {
                    return table.cellSeq(rows);
                }

                @Override
                List<Change> changes() throws SQLException {
                    Change change = table.ofCell(rows, site, version);
                    fillsCells |= change != null && !change.isSentinel() && change.colVersion() == 1;
                    return change == null ? List.of() : List.of(change);
                }
            });
        }
        if (parked != null) {
            add(new Source(ParkedChanges.ofVersion(parked, actor, version, fromSeq)) {
                @Override
                long lowestSeq() throws SQLException {
                    return ParkedChanges.seq(rows);
                }

                @Override
                List<Change> changes() throws SQLException {
                    Change change = ParkedChanges.read(rows);
                    return isOfAnEarlierLife(tables, change) ? List.of() : List.of(change);
                }
            });
        }
    }

    /**
     * An earlier release stored a change of an unknown column even after its row was deleted; it must not bring the row back on other
     * nodes.
     */
    private static boolean isOfAnEarlierLife(Collection<TableChanges> tables, Change change) throws SQLException {
        for (TableChanges table : tables) {
            if (table.name().equals(change.table())) {
                return table.causalLength(change.pk()) > change.cl();
            }
        }
        return false;
    }

    private void add(Source source) throws SQLException {
        all.add(source);
        if (source.advance()) {
            sources.add(source);
        }
    }

    /** Makes the cursor read a sentinel for each insert whose cells are all overwritten (R8). */
    void nameInserts() {
        namesInserts = true;
    }

    boolean hasNamedInsert() {
        return hasNamedInsert;
    }

    /** Returns whether a cell read so far was written for the first time, and not together with its row. */
    boolean fillsCells() {
        return fillsCells;
    }

    /** Returns the next change, or null at the end. */
    @Nullable Change next() throws SQLException {
        while (!sources.isEmpty()
                && (pending.isEmpty() || pending.peek().seq() >= sources.peek().lowest())) {
            Source source = sources.poll();
            for (Change change : source.changes()) {
                if (change.seq() >= fromSeq) {
                    pending.add(change);
                }
            }
            if (source.advance()) {
                sources.add(source);
            }
        }
        return pending.poll();
    }

    /** An open result set would keep an interrupt active, and then nothing works, not even a rollback. */
    private void closeAfter(Throwable cause) {
        try {
            close();
        } catch (SQLException e) {
            cause.addSuppressed(e);
        }
    }

    @Override
    public void close() throws SQLException {
        SQLException failure = null;
        for (Source source : all) {
            try {
                source.rows.close();
            } catch (SQLException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    /** An ordered sequence of records with a current position. */
    private abstract static class Source {

        final ResultSet rows;
        private long lowest;

        Source(ResultSet rows) {
            this.rows = rows;
        }

        /** Returns a lower bound for the seqs of this record and all later ones. */
        abstract long lowestSeq() throws SQLException;

        /** Returns the changes of the current record. */
        abstract List<Change> changes() throws SQLException;

        long lowest() {
            return lowest;
        }

        boolean advance() throws SQLException {
            if (!rows.next()) {
                return false;
            }
            lowest = lowestSeq();
            return true;
        }
    }
}
