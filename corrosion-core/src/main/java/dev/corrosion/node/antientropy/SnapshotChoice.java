package dev.corrosion.node.antientropy;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.node.replication.LocalWriter;
import dev.corrosion.node.runtime.MemberView;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.snapshot.DatabaseSize;
import dev.corrosion.node.snapshot.SnapshotPolicy;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.sync.SnapshotEffect;
import dev.corrosion.sync.SnapshotEvent;
import dev.corrosion.sync.SnapshotEvent.Gain;
import dev.corrosion.sync.SnapshotScheduler;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs the {@link SnapshotScheduler} and carries out its effects. Thread-safe: readers report the horizons of peers, and the
 * writer thread must accept writes again as soon as it has replaced the database.
 */
public final class SnapshotChoice {

    private static final QueuedLog log = new QueuedLog(SnapshotChoice.class);

    private static final String BEHIND =
            "this node was away for longer than the cluster keeps tombstones, so it may contain rows that were deleted"
                    + " meanwhile. It exchanges no changes with other nodes and refuses writes until it can install a"
                    + " snapshot, which it keeps trying; the log says why that fails. If you cannot remove the cause,"
                    + " run 'corrosion backup' on this node, since it may have rows that no other has."
                    + " Start it with an empty data directory, and bring them back with 'corrosion restore --table'."
                    + " For a named database, empty only its folder, and give both commands --database NAME";

    private static final String PARTED =
            "this node and member %s were separated for longer than tombstones are kept, and each may contain rows that"
                    + " were deleted on the other. They exchange no changes until one has merged a snapshot of the"
                    + " other, which they keep trying; if that fails, their logs say why. Do not empty the data"
                    + " directories of either part without a backup of it";

    enum Source {
        VERSIONS,
        SNAPSHOT,
        NONE_YET
    }

    private final NodeContext context;
    private final MemberView members;
    private final SnapshotPolicy policy;
    private final LocalWriter writer;
    private final Consumer<ActorId> compare;
    private final Function<ActorId, CompletableFuture<Boolean>> replace;
    private final SnapshotScheduler scheduler;

    /** @param replace see {@link AntiEntropy#replaceDatabase} */
    SnapshotChoice(
            NodeContext context,
            MemberView members,
            SnapshotPolicy policy,
            LocalWriter writer,
            Consumer<ActorId> compare,
            Function<ActorId, CompletableFuture<Boolean>> replace) {
        this.context = context;
        this.members = members;
        this.policy = policy;
        this.writer = writer;
        this.compare = compare;
        this.replace = replace;
        this.scheduler = new SnapshotScheduler(
                context.options().tombstoneRetention(),
                isEmpty(),
                peer -> members.neighbourhood().members().contains(peer),
                context.loop().now());
    }

    /** Returns whether this node has nothing of others yet. */
    private boolean isEmpty() {
        return Set.of(context.self()).containsAll(context.ledger().snapshot().keySet());
    }

    /** Returns how to get the versions of a peer that this node lacks. The caller fetches them. On the event loop. */
    Source choose(ActorId peer, Collection<RangeSet> missing, DatabaseSize here, long peerBytes) {
        Gain gain = Gain.NO;
        // A member needs its disk to create a snapshot, but only reads to send versions.
        boolean canWrite = members.find(peer).map(MemberRecord::canWrite).orElse(true);
        if (canWrite && policy.wants(missing, here, peerBytes, true)) {
            gain = policy.wants(missing, here, peerBytes, false) ? Gain.YES : Gain.IF_JOINING;
        }
        boolean joining = SnapshotPolicy.isStillJoining(isEmpty(), here.bytes(), peerBytes);
        boolean far = members.neighbourhood().routes().isFar(peer);
        List<ActorId> nearby =
                far ? members.nearby().stream().map(MemberRecord::id).toList() : List.of();
        return handle(new SnapshotEvent.Compared(peer, peerBytes, gain, joining, far, nearby));
    }

    public void report(SnapshotEvent event) {
        handle(event);
    }

    private synchronized Source handle(SnapshotEvent event) {
        Source source = Source.NONE_YET;
        for (SnapshotEffect effect : scheduler.on(event, context.loop().now())) {
            if (effect instanceof SnapshotEffect.TakeVersions) {
                source = Source.VERSIONS;
            } else if (effect instanceof SnapshotEffect.TakeSnapshot) {
                source = Source.SNAPSHOT;
            } else if (effect instanceof SnapshotEffect.Compare now
                    && now.delay().isZero()) {
                compare.accept(now.peer());
            } else if (effect instanceof SnapshotEffect.Compare later) {
                context.loop().schedule(later.delay(), () -> compare.accept(later.peer()));
            } else if (effect instanceof SnapshotEffect.Recover recover) {
                recover(recover);
            } else if (effect instanceof SnapshotEffect.ReportParted parted) {
                log.error("{}", String.format(Locale.ROOT, PARTED, parted.peer()));
            } else if (effect instanceof SnapshotEffect.RefuseWrites) {
                log.error(BEHIND);
                writer.refuse(BEHIND);
            } else if (effect instanceof SnapshotEffect.AcceptWrites) {
                writer.stopRefusing(BEHIND);
            }
        }
        return source;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // it does not fail
    private void recover(SnapshotEffect.Recover recover) {
        if (recover.lasting()) {
            log.warn(
                    "This node was away for longer than the cluster keeps tombstones; fetching a snapshot of the"
                            + " database of {}",
                    recover.peer());
        }
        replace.apply(recover.peer()).thenAccept(done -> report(new SnapshotEvent.RecoveryEnded(done)));
    }

    /** Returns the problem that an operator must solve, if there is one. */
    public synchronized Optional<String> problem() {
        return scheduler.refusesWrites()
                ? Optional.of(BEHIND)
                : scheduler.partedFrom().map(peer -> String.format(Locale.ROOT, PARTED, peer));
    }

    /** Returns whether no complete snapshot is to be expected: no present member has one, and none is down that might. */
    synchronized boolean isCompleteCopyLost() {
        return scheduler.lacksCompletePeer(context.loop().now())
                && members.members().stream()
                        .allMatch(member -> member.isPresent() || member.state() == Member.State.LEFT);
    }
}
