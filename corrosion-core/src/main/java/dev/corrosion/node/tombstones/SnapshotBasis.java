package dev.corrosion.node.tombstones;

import dev.corrosion.ActorId;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.node.runtime.MemberView;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.sync.SnapshotScheduler;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Tells when a snapshot of this node would mislead a peer that has been away. Thread-safe. */
final class SnapshotBasis {

    private final NodeContext context;

    /** Members that need a snapshot of this side. */
    private final Set<ActorId> returning = new HashSet<>();

    private long returns;
    private @Nullable Long incompleteSince;

    /** Whether the snapshot that is being installed lacks versions below its horizon. */
    private boolean installsIncomplete;

    SnapshotBasis(NodeContext context) {
        this.context = context;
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

    synchronized void installing(boolean isIncomplete) {
        installsIncomplete = isIncomplete;
    }

    /** The source of an incomplete snapshot has stopped waiting. Otherwise each node of a rollout would wait for the lost versions anew. */
    synchronized void installed() {
        if (installsIncomplete) {
            incompleteSince = context.loop().now() - longestWait();
        }
    }

    private long longestWait() {
        return SnapshotScheduler.longestIncomplete(context.options().tombstoneRetention())
                .toNanos();
    }

    private boolean awaitsVersions(Horizon horizon) {
        long now = context.loop().now();
        if (horizon.isHeldBy(context.committedVersions())) {
            incompleteSince = null;
        } else if (incompleteSince == null) {
            incompleteSince = now;
        }
        return incompleteSince != null && now - incompleteSince < longestWait();
    }
}
