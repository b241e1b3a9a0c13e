package dev.corrosion.node.replication;

import dev.corrosion.WriteException;
import dev.corrosion.crdt.CellName;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.SiteStamp;
import dev.corrosion.crdt.replica.DisputedCells;
import dev.corrosion.crdt.replica.DisputedCells.Dispute;
import dev.corrosion.crdt.replica.Replica;
import dev.corrosion.crdt.replica.RowLookup;
import dev.corrosion.crdt.replica.StoredRow;
import dev.corrosion.feature.Feature;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.node.runtime.MemberView;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.security.WriteGuard;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.store.WriteTask;
import dev.corrosion.transport.Peer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Records the {@link DisputedCells} again while the cluster has a node that merges them otherwise. On the event loop. */
final class DisputeWriter implements MemberView.Listener {

    private static final NodeLog log = new NodeLog(DisputeWriter.class);

    /** Most cells are overwritten sooner, or recorded again by another node. */
    private static final Duration PAUSE = Duration.ofMillis(250);

    /** A node that has just been upgraded still has the cells of its last moments. */
    private static final Duration MEMORY = Duration.ofMinutes(10);

    private static final int MAX_CELLS = 1000;

    private final NodeContext context;
    private final WriteGuard guard;
    private final LongConsumer recorded;
    private final DisputedCells disputed;

    private boolean isRunning;
    private long lastHeard;

    /** @param recorded takes each new version, on the writer thread */
    DisputeWriter(NodeContext context, WriteGuard guard, LongConsumer recorded) {
        this.context = context;
        this.guard = guard;
        this.recorded = recorded;
        this.disputed = context.replica().merges().disputed();
    }

    @Override
    public void memberChanged(@Nullable MemberRecord before, MemberRecord after) {}

    @Override
    public void heard(Peer member) {
        if (!member.understands(Feature.INCREMENTS)) {
            lastHeard = context.loop().now();
            if (!isRunning) {
                pause();
            }
        }
    }

    private void pause() {
        isRunning = context.loop().now() - lastHeard < MEMORY.toNanos();
        if (isRunning) {
            context.loop().schedule(PAUSE, this::write);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the last stage handles both outcomes
    private void write() {
        if (!disputed.exist()) {
            pause();
            return;
        }
        Map<CellName, Dispute> cells = disputed.take(MAX_CELLS);
        context.database().writeInternal(new Task(cells)).whenComplete((version, failure) -> {
            if (failure != null) {
                log.debug("Failed to record cells for an older release; trying again: {}", failure.toString());
                disputed.restore(cells);
            }
            context.loop().execute(this::pause);
        });
    }

    private boolean mayWrite(String table) {
        try {
            guard.requireOwn(List.of(table));
            return true;
        } catch (WriteException e) {
            return false; // a node that may write it has seen the same changes
        }
    }

    private final class Task implements WriteTask<Long> {
        private final Map<CellName, Dispute> cells;

        Task(Map<CellName, Dispute> cells) {
            this.cells = cells;
        }

        @Override
        public Long run(Connection connection) throws SQLException {
            Replica replica = context.replica();
            String now = Long.toString(context.clock().millis());
            long version = 0;
            long seq = 0;
            try (RowLookup lookup = new RowLookup(connection, replica.tables())) {
                for (Map.Entry<CellName, Dispute> cell : cells.entrySet()) {
                    CellName name = cell.getKey();
                    StoredRow row = mayWrite(name.table())
                            ? lookup.find(name.table(), name.key().packed())
                            : StoredRow.NONE;
                    Dispute dispute = cell.getValue();
                    if (dispute.stands(name, row)) {
                        version = version == 0 ? replica.recorder().takeVersion() : version;
                        Change change =
                                dispute.settle(name, row, new SiteStamp(0, context.self(), version, seq++, now));
                        // The value stays, so no subscription is concerned.
                        replica.merges().applyVersions(connection, List.of(change));
                    }
                }
            }
            return version;
        }

        @Override
        public void committed(Long version) {
            if (version > 0) {
                recorded.accept(version);
            }
        }
    }
}
