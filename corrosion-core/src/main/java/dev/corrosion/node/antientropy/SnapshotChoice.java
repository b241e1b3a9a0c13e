package dev.corrosion.node.antientropy;

import dev.corrosion.ActorId;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.node.runtime.MemberView;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.snapshot.DatabaseSize;
import dev.corrosion.node.snapshot.SnapshotClient;
import dev.corrosion.node.snapshot.SnapshotPolicy;
import java.time.Duration;
import java.util.Collection;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Decides after a comparison whether this node takes a snapshot of the peer instead of its versions. On the event loop. */
final class SnapshotChoice {

    /** Time for the comparisons with the members of this region, one of which may have the data too. */
    private static final Duration WAIT_FOR_NEARBY = Duration.ofSeconds(2);

    enum Source {
        VERSIONS,
        SNAPSHOT,
        NONE_YET
    }

    private final NodeContext context;
    private final MemberView members;
    private final SnapshotPolicy policy;
    private final SnapshotClient snapshots;
    private final Consumer<ActorId> compare;

    /** Whether this node started with an empty database and has lacked most of each peer since. */
    private boolean joining;

    private @Nullable Long waitingSince;

    SnapshotChoice(
            NodeContext context,
            MemberView members,
            SnapshotPolicy policy,
            SnapshotClient snapshots,
            Consumer<ActorId> compare) {
        this.context = context;
        this.members = members;
        this.policy = policy;
        this.snapshots = snapshots;
        this.compare = compare;
        this.joining = isEmpty();
    }

    /** Returns whether this node has nothing of others yet. */
    private boolean isEmpty() {
        return Set.of(context.self()).containsAll(context.ledger().snapshot().keySet());
    }

    Source choose(ActorId peer, Collection<RangeSet> missing, DatabaseSize here, long peerBytes) {
        joining &= SnapshotPolicy.isStillJoining(isEmpty(), here.bytes(), peerBytes);
        if (snapshots.isRunning()) { // most of the versions will be in that snapshot
            return Source.NONE_YET;
        }
        if (!policy.wants(missing, here, peerBytes, joining) || snapshots.isCoolingDown(peerBytes)) {
            return Source.VERSIONS;
        }
        if (members.neighbourhood().routes().isFar(peer) && waitsForNearby(peer)) {
            return Source.NONE_YET;
        }
        joining = false;
        waitingSince = null;
        return Source.SNAPSHOT;
    }

    private boolean waitsForNearby(ActorId farPeer) {
        long now = context.loop().now();
        if (waitingSince == null && !members.nearby().isEmpty()) {
            waitingSince = now;
            members.nearby().forEach(neighbour -> compare.accept(neighbour.id()));
            context.loop().schedule(WAIT_FOR_NEARBY, () -> compare.accept(farPeer));
        }
        return waitingSince != null && now - waitingSince < WAIT_FOR_NEARBY.toNanos();
    }
}
