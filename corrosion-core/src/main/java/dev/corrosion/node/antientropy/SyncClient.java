package dev.corrosion.node.antientropy;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.Timing;
import dev.corrosion.crdt.replica.UnseenVersions;
import dev.corrosion.feature.Payload;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Ledger;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.node.replication.ApplyEvent;
import dev.corrosion.node.replication.ApplyQueue;
import dev.corrosion.node.replication.HoldBackStatus;
import dev.corrosion.node.replication.Replication;
import dev.corrosion.node.runtime.EventLoop;
import dev.corrosion.node.runtime.MemberView;
import dev.corrosion.node.runtime.Neighbourhood;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.runtime.NodeCounters;
import dev.corrosion.node.runtime.Timers;
import dev.corrosion.node.security.WriteGuard;
import dev.corrosion.node.snapshot.DatabaseSize;
import dev.corrosion.node.snapshot.SnapshotClient;
import dev.corrosion.node.tombstones.HorizonAlignment;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.sync.FetchNotice;
import dev.corrosion.protocol.sync.SyncPhase;
import dev.corrosion.sync.SyncEffect;
import dev.corrosion.sync.SyncEvent;
import dev.corrosion.sync.SyncScheduler;
import dev.corrosion.transport.Transport;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs the anti-entropy state machine on the event loop: compares ledgers with peers and fetches missing versions. */
public final class SyncClient {

    private static final NodeLog log = new NodeLog(SyncClient.class);

    /** Missing versions of an actor beyond which a comparison decides where to get them, and whether to take a snapshot. */
    private static final long MAX_UNCOMPARED_VERSIONS = 1000;

    private static final int MAX_SEARCHED = 16_384;

    /** Stands for the size of this database if nothing differs, since no snapshot is considered then. */
    private static final DatabaseSize UNMEASURED = new DatabaseSize(Long.MAX_VALUE, false);

    private final ActorId self;
    private final EventLoop loop;
    private final Transport transport;
    private final Ledger ledger;
    private final PeerLedgers ledgers;
    private final ApplyQueue queue;
    private final HoldBackStatus holdBack;
    private final RowConfirmation rows;
    private final HorizonAlignment horizons;
    private final NodeCounters counters;
    private final SnapshotChoice choice;
    private final SnapshotClient snapshots;
    private final SyncProgress progress;
    private final TableExchange tables;
    private final Supplier<CompletableFuture<DatabaseSize>> size;
    private final SyncScheduler scheduler;
    private final LedgerDifference difference;
    private final UnseenVersions unseen;
    private final VersionFetcher fetcher;
    private final MemberView members;
    private final Timers<SyncEvent> timers;

    /** Members that are alive or suspect. On the event loop. */
    private final Set<ActorId> present = new HashSet<>();

    /** Members that have left, and have asked for a fetch since. */
    private final Set<ActorId> handingOver = new HashSet<>();

    /** Former members whose guarded versions this node has asked all members for. On the event loop. */
    private final Set<ActorId> searched = new HashSet<>();

    /** Running exchanges, with the times at which they began. On the event loop. */
    private final Map<Long, Long> running = new HashMap<>();

    /** @param size returns the size of this database; does not block or fail */
    SyncClient(
            NodeContext context,
            MemberView members,
            Replication replication,
            RowConfirmation rows,
            HorizonAlignment horizons,
            SnapshotChoice choice,
            SnapshotClient snapshots,
            SyncProgress progress,
            WriteGuard guard,
            TableExchange tables,
            Supplier<CompletableFuture<DatabaseSize>> size) {
        this.members = members;
        this.self = context.self();
        this.loop = context.loop();
        this.transport = context.transport();
        this.ledger = context.ledger();
        this.ledgers = new PeerLedgers(context, horizons::known, this::lacking);
        this.queue = replication.queue();
        this.holdBack = replication.applier().holdBack();
        this.rows = rows;
        this.unseen = context.replica().merges().unseen();
        this.horizons = horizons;
        this.counters = context.counters();
        this.choice = choice;
        this.snapshots = snapshots;
        this.progress = progress;
        this.tables = tables;
        this.size = size;
        this.timers = new Timers<>(loop, this::handle);

        this.scheduler = new SyncScheduler(
                self,
                context.options().syncInterval(),
                context.host().newRandom(),
                replication.broadcaster()::isKnown,
                this::mayAsk);
        this.difference = new LedgerDifference(context, replication, horizons, present::contains);
        this.fetcher = new VersionFetcher(this, context, replication, horizons, guard, difference);
    }

    /** Completes when the notice is handled. Any thread. */
    public CompletionStage<?> onNotice(ActorId peer, FetchNotice notice) {
        return CompletableFuture.runAsync(
                () -> handle(new SyncEvent.FetchedNearby(peer, notice.versions())), loop::execute);
    }

    public void start() {
        loop.execute(() -> {
            handle(new SyncEvent.Start());
            progress.start(this);
        });
    }

    /** Returns the other members that are alive or suspect. On the event loop. */
    Set<ActorId> present() {
        return Collections.unmodifiableSet(present);
    }

    /** Describes the running transfer of a snapshot. On the event loop. */
    Optional<String> snapshotProgress() {
        return snapshots.progress();
    }

    /** Records that a peer has versions which this node lacks. Any thread. */
    public void lacking(ActorId peer) {
        notice(new SyncEvent.LackNoticed(peer));
    }

    /** Tells the scheduler what broadcast has brought or shown. On the event loop. */
    public void report(SyncEvent event) {
        if (event instanceof SyncEvent.Offered head) {
            if (mayAsk(head.peer())) {
                handle(isUpToDate(head) ? head : new SyncEvent.LackNoticed(head.peer()));
            }
        } else if (!(event instanceof SyncEvent.LackNoticed lack) || mayAsk(lack.peer())) {
            handle(event);
        }
    }

    /** After an outage, each node would otherwise open a link to each author whose versions it awaits. */
    private boolean mayAsk(ActorId peer) {
        return !snapshots.isRunning() && !members.neighbourhood().deferred().contains(peer);
    }

    private boolean isUpToDate(SyncEvent.Offered head) {
        ActorVersions mine = ledger.of(head.actor());
        return progress.phase() == SyncPhase.COMPLETE
                && mine.gaps().size() + Math.max(0, head.version() - mine.head()) <= MAX_UNCOMPARED_VERSIONS;
    }

    /** Tells the scheduler of missing versions, unless a snapshot is about to bring them. Any thread. */
    void notice(SyncEvent missing) {
        loop.execute(() -> {
            if (!snapshots.isRunning()) {
                handle(missing);
            }
        });
    }

    /** Fetches from a peer, even if the last attempt has failed a moment ago. Any thread. */
    public void fetchNow(ActorId peer) {
        members.find(peer).filter(member -> member.state() == Member.State.LEFT).ifPresent(this::fetchAfterLeave);
        linked(peer);
        lacking(peer);
    }

    /** A node whose disk stalls leaves before its web server drains, and hands over afterwards. */
    private void fetchAfterLeave(MemberRecord member) {
        if (handingOver.add(member.id())) {
            handle(new SyncEvent.PeerUp(member.id(), member.address()));
            forgetWhenFetched(member.id());
        }
    }

    private void forgetWhenFetched(ActorId peer) {
        loop.schedule(Duration.ofSeconds(1), () -> {
            if (isFetchingFrom(peer)) {
                forgetWhenFetched(peer);
            } else if (handingOver.remove(peer) && !present.contains(peer)) {
                handle(new SyncEvent.PeerGone(peer));
            }
        });
    }

    /** Returns whether this node is getting versions of a peer, or a snapshot. On the event loop. */
    public boolean isFetchingFrom(ActorId peer) {
        return scheduler.isBusyWith(peer) || isCopying();
    }

    /** Returns whether this node is fetching or installing a snapshot. On the event loop. */
    public boolean isCopying() {
        return snapshots.isRunning();
    }

    /** Returns whether the node has set damaged files aside, and has not recovered their writes yet. */
    public boolean isHealing() {
        return progress.state().damaged();
    }

    /** Records that a link to a peer has been opened, or that a failed request may succeed now for another reason. Any thread. */
    void linked(ActorId peer) {
        loop.execute(() -> handle(new SyncEvent.Linked(peer)));
    }

    /** On the event loop. */
    void neighboursChanged(Neighbourhood next) {
        handle(new SyncEvent.RegionsChanged(next.routes()::isFar));
        handle(new SyncEvent.NeighboursChanged(next::hasLinkTo));
    }

    /** Handles a membership change. On the event loop. */
    public void memberChanged(@Nullable MemberRecord before, MemberRecord after) {
        if (after.id().equals(self)) {
            return;
        }
        if (!after.isPresent()) {
            if (present.remove(after.id()) && !holdBack.versions().isEmpty()) {
                queue.submit(new ApplyEvent.PeerGone(after.id()));
            }
            handle(new SyncEvent.PeerGone(after.id()));
            return;
        }
        present.add(after.id());
        boolean fresh = before == null
                || (after.state() == Member.State.ALIVE && before.state() != Member.State.ALIVE)
                || before.startedAt() != after.startedAt()
                || !before.address().equals(after.address());
        if (fresh) {
            handle(new SyncEvent.PeerUp(after.id(), after.address()));
        }
    }

    private void handle(SyncEvent event) {
        for (SyncEffect effect : scheduler.on(event, loop.now())) {
            if (effect instanceof SyncEffect.Compare compare) {
                compare(compare);
            } else if (effect instanceof SyncEffect.Fetch fetch) {
                running.put(fetch.task(), loop.now());
                fetcher.fetch(fetch);
            } else if (effect instanceof SyncEffect.Request request) {
                transport.sendFrame(request.address(), Wire.payload(request.versions()));
            } else if (effect instanceof SyncEffect.Notify notify) {
                Payload notice = Wire.payload(notify.notice());
                members.nearby().forEach(neighbour -> transport.sendFrame(neighbour.address(), notice));
            } else if (effect instanceof SyncEffect.Cancel cancel) {
                running.remove(cancel.task());
                queue.submit(new ApplyEvent.FetchFailed(cancel.task()));
            } else if (effect instanceof SyncEffect.StartTimer timer) {
                timers.start(delay(timer), timer.event());
            }
        }
    }

    /** Busy nodes compare less often. Their ledgers mostly differ by versions that are already on their way. */
    private Duration delay(SyncEffect.StartTimer timer) {
        return timer.event() instanceof SyncEvent.Tick
                ? Duration.ofNanos((long) (timer.delay().toNanos() * members.healthMultiplier()))
                : timer.delay();
    }

    /** Ends an exchange, unless it was cancelled. */
    void end(long task, SyncEvent event) {
        loop.execute(() -> endOnLoop(task, event));
    }

    private void endOnLoop(long task, SyncEvent event) {
        if (running.remove(task) != null) {
            if (event instanceof SyncEvent.Compared compared) {
                timers.cancel(new SyncEvent.CheckProgress(task, compared.peer()));
            }
            handle(event);
        }
    }

    void failed(long task, ActorId peer, Timing what, long begun, Throwable cause) {
        counters.syncFailures.increment();
        counters.timings.since(what, begun);
        progress.failed();
        log.debug("Anti-entropy with {} failed: {}", peer.shortId(), cause.toString());
        end(task, new SyncEvent.Failed(task, peer));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
    private void compare(SyncEffect.Compare compare) {
        long begun = counters.timings.now();
        counters.syncRounds.increment();
        running.put(compare.task(), loop.now());
        ledgers.compare(compare.peer(), compare.address(), compare.lacking())
                .whenComplete((found, failure) -> compared(compare, begun, found, failure));
    }

    CompletableFuture<Map<ActorId, RangeSet>> lackingOf(MemberRecord member) {
        return ledgers.compare(member.id(), member.address(), false)
                .thenApply(found -> difference.lacking(member.id(), found.holds()));
    }

    public PeerLedgers ledgers() {
        return ledgers;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // it does not fail
    private void compared(
            SyncEffect.Compare compare,
            long begun,
            LedgerComparison.@Nullable Found found,
            @Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if ((found != null || cause instanceof LedgerComparison.OtherHorizon)
                && !tables.mayExchangeWith(compare.peer())) {
            tables.meet(compare.peer(), compare.address())
                    .thenRun(() -> loop.execute(() -> {
                        if (tables.mayExchangeWith(compare.peer())) {
                            compared(compare, begun, found, failure);
                        } else {
                            end(compare.task(), new SyncEvent.Compared(compare.task(), compare.peer(), Map.of()));
                        }
                    }));
        } else if (found != null) {
            counters.timings.since(Timing.SYNC_ROUND, begun);
            tables.meet(compare.peer(), compare.address())
                    .thenCompose(
                            met -> found.databaseBytes() == 0 && found.holds().isEmpty()
                                    ? CompletableFuture.completedFuture(UNMEASURED)
                                    : size.get())
                    .thenAccept(here -> loop.execute(() -> found(compare, found, here)));
        } else if (cause instanceof LedgerComparison.OtherHorizon other) {
            align(compare, other);
        } else {
            Throwable reason = cause == null ? new CancellationException() : cause;
            failed(compare.task(), compare.peer(), Timing.SYNC_ROUND_FAILED, begun, reason);
        }
    }

    private void found(SyncEffect.Compare compare, LedgerComparison.Found found, DatabaseSize here) {
        Map<ActorId, RangeSet> lacking = difference.lacking(compare.peer(), found.holds());
        if (!holdBack.versions().isEmpty()) {
            queue.submit(difference.shown(compare.task(), compare.peer(), found.holds(), found.consistent()));
        }
        if (lacking.keySet().equals(Set.of(compare.peer()))) {
            unseen.compared(
                    compare.peer(),
                    found.ledger().apply(compare.peer()).head(),
                    found.ledger().apply(self).lastApplied());
        }
        rows.ask(compare.address());
        Long askedAt = running.get(compare.task());
        if (askedAt != null) {
            progress.heard(found.quorum().heard(), askedAt);
        }
        progress.compared(compare.peer(), found.phase(), found.confirmed(), found.quorum(), lacking);
        horizons.compared();
        if (found.epoch() != null) {
            horizons.offered(found.epoch());
        }
        boolean versions = choosesVersions(compare.peer(), compare.address(), lacking, here, found.databaseBytes());
        Map<ActorId, RangeSet> offered = versions ? difference.unreceived(lacking) : Map.of();
        end(compare.task(), new SyncEvent.Compared(compare.task(), compare.peer(), offered));
    }

    /** Returns whether the node fetches these versions. Otherwise it has begun a snapshot, or waits for one. */
    @SuppressWarnings("FutureReturnValueIgnored") // the snapshot continues by itself and does not fail
    private boolean choosesVersions(
            ActorId peer,
            InetSocketAddress address,
            Map<ActorId, RangeSet> lacking,
            DatabaseSize here,
            long peerBytes) {
        SnapshotChoice.Source source =
                choice.choose(peer, difference.missing(lacking).values(), here, peerBytes);
        if (source == SnapshotChoice.Source.SNAPSHOT) {
            fetchSnapshot(peer, address, peerBytes);
        }
        return source == SnapshotChoice.Source.VERSIONS;
    }

    /** Ends a fetch that has turned out to be large, if a snapshot of the peer's database is less work. */
    CompletableFuture<Void> considerSnapshot(SyncEffect.Fetch fetch, Map<ActorId, RangeSet> lacking, long peerBytes) {
        return size.get()
                .thenAcceptAsync(
                        here -> {
                            if (!choosesVersions(fetch.peer(), fetch.address(), lacking, here, peerBytes)) {
                                abandon(fetch);
                            }
                        },
                        loop::execute);
    }

    /** Ends a fetch and forgets what its peer has offered, without holding that against the peer. */
    private void abandon(SyncEffect.Fetch fetch) {
        queue.submit(new ApplyEvent.FetchFailed(fetch.task()));
        end(fetch.task(), new SyncEvent.Compared(fetch.task(), fetch.peer(), Map.of()));
    }

    /**
     * Replaces the database with a snapshot of a peer's. Completes with whether that succeeded. On the event loop.
     *
     * @param peerBytes size of the peer's database; 0 if unknown
     */
    public CompletableFuture<Boolean> fetchSnapshot(ActorId peer, InetSocketAddress address, long peerBytes) {
        handle(new SyncEvent.CopyBegun());
        CompletableFuture<Boolean> transfer = snapshots.begin(peer, address, peerBytes);
        progress.update();
        return transfer.thenApply(done -> {
            handle(new SyncEvent.LackNoticed(peer));
            return done;
        });
    }

    @SuppressWarnings("FutureReturnValueIgnored") // it does not fail
    private void align(SyncEffect.Compare compare, LedgerComparison.OtherHorizon other) {
        horizons.answered(compare.peer(), other.answer()).thenAccept(moved -> {
            loop.execute(() -> {
                progress.mismatched(compare.peer(), other.answer().behind());
                endOnLoop(compare.task(), new SyncEvent.Compared(compare.task(), compare.peer(), Map.of()));
            });
            if (moved) {
                lacking(compare.peer());
            }
        });
    }

    /** Which members may deliver in place of an author that is gone is unknown, so all are asked, once. */
    void askWritersBeyondNeighbours(ActorId author) {
        if (present.contains(author)) {
            lacking(author);
        } else if (searched.size() < MAX_SEARCHED && searched.add(author)) {
            present.stream().sorted().forEach(this::lacking);
        }
    }

    /** Stops waiting for versions that the write rules refuse. */
    void forbidden(ActorId author, RangeSet versions) {
        queue.submit(new ApplyEvent.Forbidden(author, versions));
        progress.forbidden(author, versions);
    }

    /** @throws CancellationException if the task has been cancelled */
    void progressed(long task, ActorId peer) {
        if (!running.containsKey(task)) {
            throw new CancellationException("the request was cancelled");
        }
        handle(new SyncEvent.Progressed(task, peer));
    }

    void provedLarge(ActorId peer) {
        handle(new SyncEvent.ProvedLarge(peer));
    }

    void fetched(SyncEffect.Fetch fetch, Map<ActorId, RangeSet> left, boolean large) {
        end(fetch.task(), new SyncEvent.Fetched(fetch.task(), fetch.peer(), left, large));
        rows.ask(fetch.address());
        progress.update();
    }
}
