package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.Conflict;
import dev.corrosion.crdt.MergeException;
import dev.corrosion.crdt.MergeResult;
import dev.corrosion.crdt.PackedKey;
import dev.corrosion.crdt.RowState;
import dev.corrosion.crdt.TouchedRow;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes what other nodes have written into the tables. On the writer thread. */
public final class Merges {

    private final WriterConnection writer;
    private final ReplicatedTables catalog;
    private final LocalWrites local;
    private final Versions versions;
    private final OwnActor own;
    private final HiddenRows hidden;
    private final BrokenSums broken;
    private final Sums sums;
    private final DisputedCells disputed = new DisputedCells();
    private final MergedWrites merged = new MergedWrites();
    private final UnseenVersions unseen = new UnseenVersions();

    Merges(
            WriterConnection writer,
            ReplicatedTables catalog,
            LocalWrites local,
            Versions versions,
            OwnActor own,
            HiddenRows hidden,
            BrokenSums broken) {
        this.writer = writer;
        this.catalog = catalog;
        this.local = local;
        this.versions = versions;
        this.own = own;
        this.hidden = hidden;
        this.broken = broken;
        this.sums = new Sums(writer, catalog, own);
    }

    /**
     * Merges changes in the given order, inside the caller's transaction.
     *
     * @throws MergeException if a change is rejected; then none was merged, and the transaction may continue
     * @throws SQLException if SQLite fails; the transaction must be rolled back
     */
    public MergeResult merge(Connection connection, List<Change> changes) throws SQLException {
        return atomically(
                writer.statements(connection), changes, all -> apply(writer.statements(), all, false, versions.last()));
    }

    /** Returns the rows that {@link #applyVersions} would replace by raised ones. */
    public List<ReplacedRow> replacedBy(Connection connection, List<Change> changes) throws SQLException {
        return ReplacedRow.find(connection, catalog, changes);
    }

    /** Merges whole rows like {@link #applyVersions}, but none if a change is rejected; the transaction may then continue. */
    public MergeResult mergeRows(Connection connection, List<Change> changes) throws SQLException {
        return atomically(
                writer.statements(connection),
                changes,
                all -> applyVersions(connection, collectedTombstones(connection).remove(all)));
    }

    /** Merges versions read from another database. Rows that are incomplete there stay so (rule R6). */
    public MergeResult mergeVersions(Connection connection, Connection source, List<Change> changes)
            throws SQLException {
        return atomically(
                writer.statements(connection),
                changes,
                all -> applyVersions(
                        connection,
                        incompleteRows(connection)
                                .admitFrom(
                                        source, collectedTombstones(connection).remove(all))));
    }

    /**
     * Merges complete versions, or all that is left of them, as nodes send them. Changes of tables and columns that
     * this database does not have are stored and merged when {@link SchemaChanges} adds them (rule A2); a row that
     * exists again keeps nothing of its earlier life (rule D9); a row that does not fit is hidden (rule M16). Uses no
     * savepoint, for which SQLite would copy each page before it changes.
     *
     * @throws MergeException if a change is invalid; the transaction must be rolled back
     */
    public MergeResult applyVersions(Connection connection, List<Change> changes) throws SQLException {
        return apply(writer.statements(connection), changes, true, versions.last());
    }

    /**
     * Like {@link #applyVersions}, but the caller must {@link #applySums} before anything else reads or writes the tables.
     *
     * @param changes ones that this node has not merged before
     * @param conflicts takes each row in which a write is lost
     */
    public MergeResult applyWithoutSums(Connection connection, List<Change> changes, Consumer<Conflict> conflicts)
            throws SQLException {
        MergeResult result = mergeChanges(writer.statements(connection), changes, true, versions.last(), conflicts);
        return sums.isFull() ? withSums(result) : result;
    }

    /** Adds up the cells that have got increments, and returns the rows that this has changed. */
    public List<TouchedRow> applySums() throws SQLException {
        List<Change> changes = sums.take();
        return changes.isEmpty()
                ? List.of()
                : mergeChanges(writer.statements(), changes, true, Long.MAX_VALUE, null)
                        .rows();
    }

    public DisputedCells disputed() {
        return disputed;
    }

    public MergedWrites merged() {
        return merged;
    }

    public UnseenVersions unseen() {
        return unseen;
    }

    public BrokenSums broken() {
        return broken;
    }

    /**
     * Repairs a row, inside the caller's transaction, without creating or learning a version. For copies that differ
     * although both nodes have the same versions.
     *
     * @param from row as {@code RowReader} returns it in this transaction
     * @param to row as {@code RowComparison.merged} returns it
     * @throws MergeException if the table rejects it; then nothing was changed, and the transaction may continue
     */
    public void repair(Connection connection, String table, RowState from, RowState to) throws SQLException {
        PreparedStatements prepared = writer.statements(connection);
        UserTable writable = catalog.writable(prepared, table);
        if (writable == null) {
            throw new MergeException("there is no replicated table " + table + " here", null);
        }
        prepared.get("SAVEPOINT __corrosion_repair").execute();
        local.merging(true);
        try {
            new RowRepair(prepared, writer.actors(), broken, writable, to.key()).change(from, to);
            ParkedChanges.dropRow(prepared, table, to.key().packed(), to.cl() - 1);
            merged.forgetAll();
            own.noteVersion();
        } catch (SQLException | IllegalArgumentException e) {
            writer.actors().forget();
            if (e instanceof SQLException sql && !Merger.isFaultOfTheData(sql)) {
                throw sql; // ends the transaction, which SQLite may have rolled back already
            }
            prepared.get("ROLLBACK TO __corrosion_repair").execute();
            prepared.get("RELEASE __corrosion_repair").execute();
            throw new MergeException("the table " + table + " rejects a row: " + e.getMessage(), e);
        } finally {
            local.merging(false);
        }
        prepared.get("RELEASE __corrosion_repair").execute();
    }

    /**
     * Begins the merge of one large version, with the result of {@link #applyVersions}.
     *
     * @param minRows see {@link SetMerge#MIN_ROWS}
     */
    public SetMerge inSets(IncompleteRows incomplete, SetMerge.Target target, int minRows) {
        return new SetMerge(this, writer, catalog, local, own, incomplete, target, minRows);
    }

    /** Forgets the cached numbers of actors, after the caller has rolled back to a savepoint of its own. */
    public void mergeUndone() {
        writer.actors().forget();
    }

    /** Returns the rows that are not whole yet, for one transaction of the writer thread. */
    public IncompleteRows incompleteRows(Connection connection) throws SQLException {
        return new IncompleteRows(writer.statements(connection), catalog, writer.actors());
    }

    /** Returns the tombstones that must take part in no merge, for one transaction of the writer thread. */
    public CollectedTombstones collectedTombstones(Connection connection) {
        return new CollectedTombstones(writer.statements(connection), catalog, own);
    }

    /** Removes a row with all its records, as if it had been deleted and its tombstone collected. */
    public void forget(Connection connection, String table, byte[] pk, long cl) throws SQLException {
        PreparedStatements prepared = writer.statements(connection);
        UserTable writable = catalog.writable(prepared, table);
        RowClock clock = writable == null || writable.changes().hasOtherKey(pk)
                ? null
                : IncompleteRows.clock(prepared, writable.clock(), pk);
        if (writable != null && clock != null) {
            local.merging(true);
            try {
                prepared.bound(writable.delete(), PackedKey.unpack(pk)).executeUpdate();
            } finally {
                local.merging(false);
            }
            clock.delete();
            broken.review(writable, pk, false);
        }
        ParkedChanges.dropRow(prepared, table, pk, cl);
        hidden.remove(table, pk);
        incompleteRows(connection).remove(table, pk, List.of());
        own.noteVersion();
    }

    ParkedRows parked() {
        // M18 does not apply to changes that have been accepted before.
        return new ParkedRows(
                writer.statements(),
                catalog,
                writer.actors(),
                hidden,
                row -> atomically(
                        writer.statements(), row, all -> apply(writer.statements(), all, true, Long.MAX_VALUE)));
    }

    private MergeResult atomically(PreparedStatements prepared, List<Change> changes, ParkedRows.Merge merge)
            throws SQLException {
        prepared.get("SAVEPOINT __corrosion_merge").execute();
        MergeResult result;
        try {
            result = merge.apply(changes);
        } catch (MergeException e) {
            writer.actors().forget();
            prepared.get("ROLLBACK TO __corrosion_merge").execute();
            prepared.get("RELEASE __corrosion_merge").execute();
            throw e;
        }
        prepared.get("RELEASE __corrosion_merge").execute();
        return result;
    }

    private MergeResult apply(PreparedStatements prepared, List<Change> changes, boolean whole, long ownVersion)
            throws SQLException {
        return withSums(mergeChanges(prepared, changes, whole, ownVersion, null));
    }

    private MergeResult withSums(MergeResult result) throws SQLException {
        List<TouchedRow> summed = applySums();
        return summed.isEmpty()
                ? result
                : new MergeResult(
                        result.impact(),
                        Stream.concat(result.rows().stream(), summed.stream()).toList());
    }

    private MergeResult mergeChanges(
            PreparedStatements prepared,
            List<Change> changes,
            boolean whole,
            long ownVersion,
            @Nullable Consumer<Conflict> conflicts)
            throws SQLException {
        local.merging(true);
        try {
            ConflictWatch watch = new ConflictWatch(merged, unseen, own, conflicts);
            Merger merger = new Merger(
                    new MergeContext(prepared, writer.actors(), hidden, sums, disputed, broken, watch, whole),
                    catalog,
                    own.id(),
                    ownVersion);
            MergeResult result = merger.merge(changes);
            if (merger.hasReplacedOwn()) {
                own.noteVersion();
            }
            return result;
        } finally {
            local.merging(false);
        }
    }
}
