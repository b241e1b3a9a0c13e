package dev.corrosion.node.tombstones;

import dev.corrosion.ActorId;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.node.runtime.MemberView;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.sync.SnapshotScheduler;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Tells when a snapshot of this node would mislead a peer that has been away. Thread-safe. */
final class SnapshotBasis {

    /** How often the time waited is stored during a wait. */
    private static final int STEPS = 5;

    private final NodeContext context;
    private final Duration longestWait;

    /** Members that need a snapshot of this side. */
    private final Set<ActorId> returning = new HashSet<>();

    private long returns;

    /** When the wait for the versions below the horizon would have begun if this node had run without a break. */
    private @Nullable Long incompleteSince;

    /** The time waited as the database has it. */
    private Duration stored;

    private boolean storing;

    /** @param waited how long earlier runs have waited. The time between runs does not count, since nothing is fetched in it */
    SnapshotBasis(NodeContext context, Duration waited) {
        this.context = context;
        this.longestWait = SnapshotScheduler.longestIncomplete(context.options().tombstoneRetention());
        this.stored = waited;
        this.incompleteSince = since(waited);
    }

    synchronized void note(ActorId peer, boolean needsSnapshot) {
        if (needsSnapshot) {
            returning.add(peer);
        } else if (returning.remove(peer)) {
            returns++;
        }
    }

    synchronized void tick(Horizon horizon, MemberView members) {
        returning.removeIf(peer -> members.find(peer).isEmpty());
        awaitsVersions(horizon); // so that the wait does not begin with the first request
    }

    /**
     * Returns a value that changes when the horizon has moved, or a node has returned from a long absence. Those that were away
     * with it need the rows that it has brought (G5).
     *
     * @return null while this new node has a horizon but not the versions below it, so that its ledger does not tell what
     *     the cluster has seen. That ends after a while, since their last holder may be gone
     */
    synchronized @Nullable Object of(HorizonFingerprint horizon) {
        return awaitsVersions(horizon.horizon()) ? null : List.of(horizon.fingerprint(), returns);
    }

    /** Continues the wait of the snapshot that has replaced the database. */
    synchronized void replaced(Duration waited) {
        stored = waited;
        incompleteSince = since(waited);
    }

    private @Nullable Long since(Duration waited) {
        return waited.isZero() ? null : context.loop().now() - waited.toNanos();
    }

    private boolean awaitsVersions(Horizon horizon) {
        if (horizon.isHeldBy(context.committedVersions())) {
            incompleteSince = null;
        } else if (incompleteSince == null) {
            incompleteSince = context.loop().now();
        }
        Duration waited = waited();
        if (!storing && waited.toMillis() != stored.toMillis()) {
            store();
        }
        return incompleteSince != null && waited.compareTo(longestWait) < 0;
    }

    /** Returns the time waited, in whole steps. */
    private synchronized Duration waited() {
        if (incompleteSince == null) {
            return Duration.ZERO;
        }
        Duration step = longestWait.dividedBy(STEPS);
        long steps = (context.loop().now() - incompleteSince) / step.toNanos();
        return steps < STEPS ? step.multipliedBy(steps) : longestWait;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // after a failure the next tick tries again
    private void store() {
        storing = true;
        context.database()
                .writeInternal(connection -> {
                    Duration waited = waited(); // not earlier, since a snapshot may be installed first
                    context.replica().tombstones(connection).keepIncompleteFor(waited);
                    return waited;
                })
                .whenComplete((waited, failure) -> stored(waited));
    }

    private synchronized void stored(@Nullable Duration waited) {
        storing = false;
        if (waited != null) {
            stored = waited;
        }
    }
}
