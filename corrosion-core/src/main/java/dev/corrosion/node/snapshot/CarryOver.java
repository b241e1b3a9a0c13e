package dev.corrosion.node.snapshot;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.MergeException;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.RowState.Cell;
import dev.corrosion.crdt.replica.DamagedRows;
import dev.corrosion.crdt.replica.RowLookup;
import dev.corrosion.crdt.replica.StoredRow;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.tombstones.HorizonAlignment;
import dev.corrosion.store.WriteTask;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Copies the rows that only a damaged database has into the database that replaces it, once the latter has caught up.
 * {@link RowTransferRule} decides which rows are copied, as after a snapshot (G5). Used once, on the writer thread.
 *
 * <p>All rows are recorded in a new version of this node. Their original version may be partly unreadable here, while
 * an absent node has all of it.
 */
public final class CarryOver implements WriteTask<CarryOver.Result> {

    /**
     * What was carried over.
     *
     * @param version in which the rows were recorded; 0 if there are none
     * @param unreadable rows that had to be carried over and could not
     * @param complete whether all records could be searched for such rows
     */
    public record Result(long version, long carried, long leftOut, long unreadable, boolean complete) {}

    private record Key(String table, ByteBuffer pk) {}

    private final Connection damaged;
    private final NodeContext context;
    private final HorizonAlignment horizons;
    private final LeftOutFiles leftOut;
    private final Consumer<Result> committed;

    /** Creates the task, which reports its result on the writer thread. */
    public CarryOver(
            Connection damaged,
            NodeContext context,
            HorizonAlignment horizons,
            LeftOutFiles leftOut,
            Consumer<Result> committed) {
        this.damaged = damaged;
        this.context = context;
        this.horizons = horizons;
        this.leftOut = leftOut;
        this.committed = committed;
    }

    @Override
    public Result run(Connection connection) throws SQLException {
        List<ReplicatedTable> tables = context.replica().tables();
        TransferSide there =
                new TransferSide(connection, tables, new TreeMap<>(context.committedVersions()), horizons.horizon());
        try (DamagedRows rows = new DamagedRows(damaged);
                RowLookup present = new RowLookup(connection, tables);
                LeftOutFile saved = leftOut.begin(connection, tables)) {
            Transfer transfer = new Transfer(rows, there, present, saved);
            // Write rules would refuse the whole version for one row of a table that this node may not write.
            boolean allAuthors = context.options().writeRules().isEmpty();
            ActorId owner = rows.owner();
            ActorId previous = rows.previousOwner();
            rows.forEachKey(
                    (actor, version) -> (allAuthors || actor.equals(owner) || actor.equals(previous))
                            && !there.of(actor).contains(version),
                    transfer::carry);
            if (allAuthors && !(rows.isComplete() && transfer.unreadable.isEmpty())) {
                rows.forEachRow(transfer::carryWithoutClocks);
            }
            leftOut.keep(saved);
            return new Result(
                    transfer.version, transfer.carried, saved.rows(), transfer.unreadable.size(), rows.isComplete());
        }
    }

    @Override
    public void committed(Result result) {
        committed.accept(result);
    }

    private final class Transfer {

        private final DamagedRows rows;
        private final TransferSide there;
        private final RowLookup present;
        private final LeftOutFile saved;
        private final RowTransferRule rule;

        /** Whether the damaged database may have missed deletions. */
        private final boolean behind;

        private final Set<Key> visited = new HashSet<>();
        private final Set<Key> withoutClocks = new HashSet<>();
        private final Set<Key> unreadable = new HashSet<>();
        private final Instant now = context.clock().instant();
        private long version;
        private long seq;
        private long carried;

        Transfer(DamagedRows rows, TransferSide there, RowLookup present, LeftOutFile saved) throws SQLException {
            this.rows = rows;
            this.there = there;
            this.present = present;
            this.saved = saved;
            Map<ActorId, ActorVersions> holds = rows.holds();
            // If the ledger of the damaged database is unreadable, assume that it had every version of the cluster.
            TransferSide here =
                    new TransferSide(damaged, rows.tables(), holds == null ? there.holds() : holds, rows.horizon());
            this.behind = holds == null || !there.horizon().isPassedBy(holds, here.horizon());
            this.rule = new RowTransferRule(
                    context.self(), here, there, context.options().tombstoneRetention());
        }

        void carry(String table, byte[] pk) throws SQLException {
            Key key = new Key(table, ByteBuffer.wrap(pk));
            if (!visited.add(key)) {
                return;
            }
            StoredRow mine = rows.find(table, pk);
            if (mine == null) {
                unreadable.add(key);
                return;
            }
            StoredRow theirs = rule.withoutCollected(table, present.find(table, pk));
            long decision = behind ? rule.decide(table, mine, theirs) : RowTransferRule.UNCHANGED;
            long cl = decision == RowTransferRule.UNCHANGED ? mine.cl() : decision;
            if (decision != RowTransferRule.DROPPED && cl >= theirs.cl()) {
                record(table, pk, cl, cl == theirs.cl() ? withoutKnownCells(mine) : mine, theirs);
            }
            if (behind && rule.isLost(mine, present.find(table, pk))) {
                saved.add(table, pk, mine);
            }
        }

        /**
         * Without its clocks, a row is new only to a cluster that has no record of its key. If that cluster has collected tombstones of
         * the table, it may have deleted the row, so the operator decides.
         */
        void carryWithoutClocks(String table, byte[] pk) throws SQLException {
            StoredRow mine = rows.withoutClocks(table, pk);
            Key key = new Key(table, ByteBuffer.wrap(pk));
            if (mine == null || !withoutClocks.add(key)) {
                return;
            }
            StoredRow theirs = present.find(table, pk);
            if (theirs.cl() > 0) {
                return;
            }
            unreadable.remove(key);
            if (there.floor(table) == 0) {
                record(table, pk, mine.cl(), mine, theirs);
            } else {
                saved.add(table, pk, mine);
            }
        }

        /** Removes the cells whose versions the new database has, since it got intact values for them from peers. */
        private StoredRow withoutKnownCells(StoredRow row) {
            Map<String, Cell> cells = new TreeMap<>(row.cells());
            cells.values().removeIf(cell -> there.holds(cell.stamp()));
            return new StoredRow(row.cl(), row.creation(), row.writers(), cells);
        }

        private void record(String table, byte[] pk, long cl, StoredRow mine, StoredRow theirs) throws SQLException {
            if (rule.record(table, pk, cl, mine, theirs, 1, 0, now).isEmpty()) {
                return;
            }
            if (version == 0) {
                version = context.replica().recorder().takeVersion();
            }
            List<Change> changes = rule.record(table, pk, cl, mine, theirs, version, seq, now);
            try {
                context.replica().merges().mergeRows(there.connection(), changes);
                seq += changes.size();
                carried++;
            } catch (MergeException e) {
                unreadable.add(new Key(table, ByteBuffer.wrap(pk))); // no intact database has such a row
            }
        }
    }
}
