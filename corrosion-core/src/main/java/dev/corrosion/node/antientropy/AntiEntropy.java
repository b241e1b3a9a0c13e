package dev.corrosion.node.antientropy;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.node.replication.HoldBackStatus;
import dev.corrosion.node.replication.Replication;
import dev.corrosion.node.runtime.Bandwidth;
import dev.corrosion.node.runtime.MemberView;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.security.WriteGuard;
import dev.corrosion.node.snapshot.DatabaseSize;
import dev.corrosion.node.snapshot.LeftOutFiles;
import dev.corrosion.node.snapshot.SnapshotClient;
import dev.corrosion.node.snapshot.SnapshotFiles;
import dev.corrosion.node.snapshot.SnapshotPolicy;
import dev.corrosion.node.tombstones.HorizonAlignment;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.subscription.Subscriptions;
import dev.corrosion.sync.SyncEvent;
import dev.corrosion.transport.Peer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Compares ledgers with peers and exchanges the missing versions, or a snapshot of the whole database where that is less
 * work.
 */
public final class AntiEntropy {

    /** Waiting tasks that read or write snapshot files: the transport delivers the next frame when one is done. */
    private static final int MAX_SNAPSHOT_TASKS = 64;

    private final NodeContext context;
    private final MemberView members;
    private final SnapshotPolicy policy;
    private final WriteGuard guard;
    private final ExecutorService snapshotThread;
    private final SnapshotFiles snapshots;
    private final LeftOutFiles leftOut;
    private final SyncProgress progress;
    private final SyncServer server;
    private final SyncClient client;
    private final SnapshotChoice choice;
    private final TableExchange tables;

    /** @param readers executes reads of the database */
    public AntiEntropy(
            NodeContext context,
            MemberView members,
            Subscriptions subscriptions,
            HorizonAlignment horizons,
            Replication replication,
            WriteGuard guard,
            Bandwidth bandwidth,
            SnapshotPolicy policy,
            SyncProgress progress,
            Executor readers) {
        this.context = context;
        this.members = members;
        this.policy = policy;
        this.guard = guard;
        this.snapshotThread = context.host().newExecutor("snapshot", 1, MAX_SNAPSHOT_TASKS);
        this.snapshots = new SnapshotFiles(context.database(), context.loop(), snapshotThread);
        this.leftOut = new LeftOutFiles(context.database().file(), context.schema()::get);
        HoldBackStatus holdBack = replication.applier().holdBack();
        this.progress = progress;
        this.server = new SyncServer(
                context, readers, bandwidth, horizons, snapshots, replication.applier()::peerHolds, holdBack, progress);
        this.tables = new TableExchange(context, members, guard, subscriptions, replication, progress, readers);
        this.choice = new SnapshotChoice(
                context, members, policy, replication.writer(), peer -> client().lacking(peer), this::replaceDatabase);
        SnapshotRecovery recovery =
                new SnapshotRecovery(context, horizons, replication, subscriptions, server, tables, leftOut, choice);
        replication.applier().saveReplacedRowsWith(recovery::save);
        this.client = new SyncClient(
                context,
                members,
                replication,
                new RowConfirmation(context, replication.queue(), holdBack, readers),
                horizons,
                choice,
                new SnapshotClient(
                        context.loop(),
                        snapshotThread,
                        context.transport(),
                        context.counters(),
                        members::members,
                        context.database().file(),
                        this::mayCopyFrom,
                        recovery::install,
                        choice::report),
                progress,
                guard,
                tables,
                () -> DatabaseSize.measure(context.database(), readers));
        members.addNeighbourListener(client::neighboursChanged);
        members.addListener(new MemberView.Listener() {
            @Override
            public void memberChanged(@Nullable MemberRecord before, MemberRecord after) {
                client.memberChanged(before, after);
                progress.memberChanged(after);
            }

            @Override
            public void changesReported() {
                progress.update();
            }

            @Override
            public void heard(Peer member) {
                progress.heard(member.actorId());
            }
        });
    }

    public void start() {
        client.start();
    }

    /** Compares with a member, unless links to it are deferred. Any thread. */
    public void versionsMissing(ActorId peer) {
        context.loop().execute(() -> client.report(new SyncEvent.LackNoticed(peer)));
    }

    /**
     * Replaces the database with a snapshot of a peer's, keeping local changes that the snapshot lacks. Any thread.
     *
     * @return completes with false if the peer is unknown, snapshots are disabled, or the snapshot could not be installed
     */
    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
    public CompletableFuture<Boolean> replaceDatabase(ActorId peer) {
        Optional<MemberRecord> member = members.find(peer);
        if (policy.isNever() || member.isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        context.loop().execute(() -> client.fetchSnapshot(peer, member.get().address(), 0)
                .whenComplete((replaced, failure) -> done.complete(failure == null && replaced)));
        return done;
    }

    /** Compares with a member, and completes with the versions that it has and this node lacks. Any thread. */
    public CompletableFuture<Map<ActorId, RangeSet>> lacking(MemberRecord member) {
        return client.lackingOf(member);
    }

    /** See {@link dev.corrosion.internal.NodeInternals#noMemberHasMissingVersions}. Any thread. */
    public CompletableFuture<Boolean> noMemberHasMissingVersions() {
        Map<ActorId, ActorVersions> known = context.ledger().snapshot();
        Predicate<Map.Entry<ActorId, RangeSet>> fillsGap = offered -> !offered.getValue()
                .intersect(
                        known.getOrDefault(offered.getKey(), ActorVersions.NONE).gaps())
                .isEmpty();
        return members.members().stream()
                .filter(MemberRecord::isPresent)
                .map(member -> lacking(member)
                        .handle((offered, failure) ->
                                failure == null && offered.entrySet().stream().noneMatch(fillsGap)))
                .reduce(
                        CompletableFuture.completedFuture(true),
                        (all, one) -> all.thenCombine(one, Boolean::logicalAnd));
    }

    /** Returns whether the write rules admit a snapshot of this peer. Any thread. */
    public boolean mayCopyFrom(Peer peer) {
        return guard.admitsCopy(
                peer,
                context.replica().tables().stream().map(ReplicatedTable::name).toList());
    }

    /** Records that a link to a peer has been opened. Any thread. */
    public void linked(ActorId peer) {
        client.linked(peer);
    }

    public SyncClient client() {
        return client;
    }

    public SnapshotChoice choice() {
        return choice;
    }

    public SyncServer server() {
        return server;
    }

    public LeftOutFiles leftOut() {
        return leftOut;
    }

    public TableExchange tables() {
        return tables;
    }

    public SyncProgress progress() {
        return progress;
    }

    /** Ends running answers and the thread for snapshots. */
    public void stop() {
        progress.close();
        server.close();
        snapshotThread.shutdownNow();
    }

    /** Deletes the snapshot files. Call it after the database is closed. */
    public void deleteFiles() {
        snapshots.close();
    }
}
