package dev.corrosion.node.antientropy;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.Timing;
import dev.corrosion.feature.Feature;
import dev.corrosion.feature.Payload;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Ledger;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.node.replication.ApplyEvent;
import dev.corrosion.node.replication.ApplyQueue;
import dev.corrosion.node.replication.Broadcaster;
import dev.corrosion.node.replication.HoldBackStatus;
import dev.corrosion.node.replication.ReceivedVersions;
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
import dev.corrosion.node.snapshot.SnapshotPolicy;
import dev.corrosion.node.tombstones.HorizonFingerprint;
import dev.corrosion.node.tombstones.TombstoneCollector;
import dev.corrosion.protocol.ProtocolException;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.protocol.broadcast.EmptyVersions;
import dev.corrosion.protocol.broadcast.VersionHead;
import dev.corrosion.protocol.broadcast.VersionPart;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.protocol.sync.FetchNotice;
import dev.corrosion.protocol.sync.QuorumView;
import dev.corrosion.protocol.sync.SyncFetch;
import dev.corrosion.sync.SyncEffect;
import dev.corrosion.sync.SyncEvent;
import dev.corrosion.sync.SyncScheduler;
import dev.corrosion.sync.VersionSets;
import dev.corrosion.transport.ExchangeHandler;
import dev.corrosion.transport.Peer;
import dev.corrosion.transport.Transport;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the anti-entropy state machine on the event loop: compares ledgers with peers and fetches missing versions. */
public final class SyncClient {

    private static final Logger log = LoggerFactory.getLogger(SyncClient.class);

    /** Time in which another member may deliver what the write rules have refused from one. */
    private static final Duration FORBIDDEN_WAIT = Duration.ofSeconds(2);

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
    private final TombstoneCollector tombstones;
    private final NodeCounters counters;
    private final SnapshotChoice choice;
    private final SnapshotClient snapshots;
    private final SyncProgress progress;
    private final WriteGuard guard;
    private final TableExchange tables;
    private final Supplier<CompletableFuture<DatabaseSize>> size;
    private final SyncScheduler scheduler;
    private final GapDetector gaps;
    private final MemberView members;
    private final Broadcaster broadcaster;
    private final FetchNotices notices;
    private final Timers<SyncEvent> timers;

    /** Members that are alive or suspect. On the event loop. */
    private final Set<ActorId> present = new HashSet<>();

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
            TombstoneCollector tombstones,
            SnapshotPolicy policy,
            SnapshotClient snapshots,
            SyncProgress progress,
            WriteGuard guard,
            TableExchange tables,
            Supplier<CompletableFuture<DatabaseSize>> size) {
        this.members = members;
        this.broadcaster = replication.broadcaster();
        this.self = context.self();
        this.loop = context.loop();
        this.transport = context.transport();
        this.ledger = context.ledger();
        this.ledgers = new PeerLedgers(context, tombstones::known, this::lacking);
        this.queue = replication.queue();
        this.holdBack = replication.applier().holdBack();
        this.rows = rows;
        this.tombstones = tombstones;
        this.counters = context.counters();
        this.choice = new SnapshotChoice(context, members, policy, snapshots, this::lacking);
        this.snapshots = snapshots;
        this.progress = progress;
        this.guard = guard;
        this.tables = tables;
        this.size = size;
        this.timers = new Timers<>(loop, this::handle);

        this.scheduler = new SyncScheduler(
                context.options().syncInterval(), context.host().newRandom());
        this.gaps = new GapDetector(loop, actor -> ledger.of(actor).gaps(), (actor, peer) -> lacking(peer));
        this.notices = new FetchNotices(context, members, this::unapplied, this::handle);
    }

    private Map<ActorId, RangeSet> unapplied() {
        Map<ActorId, RangeSet> versions = scheduler.fetching();
        VersionSets.add(versions, holdBack.versions());
        return versions;
    }

    /** Completes when the notice is handled. Any thread. */
    public CompletionStage<?> onNotice(ActorId peer, FetchNotice notice) {
        return CompletableFuture.runAsync(() -> notices.received(peer, notice), loop::execute);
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
        loop.execute(() -> {
            if (!snapshots.isRunning()) {
                handle(new SyncEvent.LackNoticed(peer));
            }
        });
    }

    /** Fetches from a peer, even if the last attempt has failed a moment ago. Any thread. */
    public void fetchNow(ActorId peer) {
        linked(peer);
        lacking(peer);
    }

    /** Returns whether this node is getting versions of a peer, or a snapshot. On the event loop. */
    public boolean isFetchingFrom(ActorId peer) {
        return scheduler.isBusyWith(peer) || isCopying();
    }

    /** Returns whether this node is fetching or installing a snapshot. On the event loop. */
    public boolean isCopying() {
        return snapshots.isRunning();
    }

    /** Records that a peer sent a version of an actor ahead of earlier ones. Any thread. */
    public void overtaken(ActorId actor, ActorId peer) {
        loop.execute(() -> gaps.noted(actor, peer));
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
                fetch(fetch);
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
    private void end(long task, SyncEvent event) {
        loop.execute(() -> {
            if (running.remove(task) != null) {
                if (event instanceof SyncEvent.Compared compared) {
                    timers.cancel(new SyncEvent.CheckProgress(task, compared.peer()));
                }
                handle(event);
            }
        });
    }

    private void failed(long task, ActorId peer, Timing what, long begun, Throwable cause) {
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
        return ledgers.compare(member.id(), member.address(), false).thenApply(found -> lacking(member.id(), found));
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
        if (found != null) {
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

    @SuppressWarnings("FutureReturnValueIgnored") // it continues by itself and does not fail
    private void found(SyncEffect.Compare compare, LedgerComparison.Found found, DatabaseSize here) {
        Map<ActorId, RangeSet> lacking = lacking(compare.peer(), found);
        if (!holdBack.versions().isEmpty()) {
            queue.submit(shown(compare.task(), compare.peer(), found));
        }
        rows.ask(compare.address());
        boolean tellsQuorum = transport.understands(compare.address(), Feature.QUORUM);
        Long askedAt = running.get(compare.task());
        if (askedAt != null) {
            progress.heard(found.quorum().heard(), askedAt);
        }
        progress.compared(compare.peer(), found.phase(), tellsQuorum ? found.quorum() : QuorumView.UNKNOWN, lacking);
        tombstones.compared();
        if (found.epoch() != null) {
            tombstones.offered(found.epoch());
        }
        SnapshotChoice.Source source =
                choice.choose(compare.peer(), missing(lacking).values(), here, found.databaseBytes());
        if (source == SnapshotChoice.Source.SNAPSHOT) {
            fetchSnapshot(compare.peer(), compare.address(), found.databaseBytes());
        }
        Map<ActorId, RangeSet> offered =
                source == SnapshotChoice.Source.VERSIONS ? missing(broadcaster.notOnTheirWay(lacking)) : Map.of();
        end(compare.task(), new SyncEvent.Compared(compare.task(), compare.peer(), offered));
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
        tombstones.answered(compare.peer(), other.answer()).thenAccept(moved -> {
            end(compare.task(), new SyncEvent.Compared(compare.task(), compare.peer(), Map.of()));
            if (moved) {
                lacking(compare.peer());
            }
        });
    }

    /**
     * Returns what this node needs to show all that a peer shows. That includes the versions which the peer has skipped,
     * as long as their author can supply them.
     */
    private ApplyEvent.Compared shown(long task, ActorId peer, LedgerComparison.Found found) {
        Map<ActorId, RangeSet> needed = new TreeMap<>();
        found.holds().forEach((actor, theirs) -> {
            RangeSet applied = theirs.applied();
            if (!actor.equals(self) && !applied.isEmpty()) {
                long last = applied.ranges().get(applied.ranges().size() - 1).last();
                needed.put(actor, present.contains(actor) ? applied.plus(1, last) : applied);
            }
        });
        return new ApplyEvent.Compared(task, peer, VersionSets.missing(needed, ledger::of), found.consistent());
    }

    private Map<ActorId, RangeSet> lacking(ActorId peer, LedgerComparison.Found found) {
        Map<ActorId, RangeSet> lacking = new TreeMap<>();
        for (Map.Entry<ActorId, ActorVersions> entry : found.holds().entrySet()) {
            ActorId actor = entry.getKey();
            ActorVersions mine = ledger.of(actor);
            if (entry.getValue().head() > mine.head()) {
                heard(peer, actor, entry.getValue().head());
            }
            RangeSet missing = entry.getValue().missingAt(mine);
            if (!actor.equals(self) && !missing.isEmpty()) {
                lacking.put(actor, missing);
            }
        }
        return lacking;
    }

    /**
     * Records the highest version of an actor before anything below it is fetched, since that may arrive in any order:
     * a node that has skipped versions takes a head among them as the sign that its database is an older copy (rule
     * V8). Own versions are not fetched; the applier decides what unknown ones mean.
     */
    private void heard(ActorId peer, ActorId actor, long version) {
        queue.submit(new ReceivedVersions(peer, new VersionHead(actor, version), tombstones.horizon()));
    }

    /** Returns the versions that are neither applied nor held back here. */
    private Map<ActorId, RangeSet> missing(Map<ActorId, RangeSet> versions) {
        return VersionSets.missing(VersionSets.minus(versions, holdBack.versions()), ledger::of);
    }

    /** Which members may deliver in place of an author that is gone is unknown, so all are asked, once. */
    private void askWritersBeyondNeighbours(ActorId author) {
        if (present.contains(author)) {
            lacking(author);
        } else if (searched.size() < MAX_SEARCHED && searched.add(author)) {
            present.stream().sorted().forEach(this::lacking);
        }
    }

    private void fetch(SyncEffect.Fetch fetch) {
        running.put(fetch.task(), loop.now());
        Map<ActorId, RangeSet> wanted = missing(fetch.wanted());
        if (wanted.isEmpty()) {
            end(fetch.task(), new SyncEvent.Fetched(fetch.task(), fetch.peer(), Map.of(), false));
            return;
        }
        List<SyncFetch.Wanted> list = new ArrayList<>();
        wanted.forEach((actor, versions) -> list.add(new SyncFetch.Wanted(actor, versions)));
        HorizonFingerprint horizon = tombstones.known();
        Payload request = Wire.payload(new SyncFetch(list, horizon.fingerprint()));
        transport.exchange(fetch.address(), request, new FetchHandler(fetch, horizon));
    }

    /**
     * Passes the responses to the apply queue, as fast as that accepts them. Then it asks for the peer's ledger, which
     * has all versions that may have overwritten parts of them.
     */
    private final class FetchHandler implements ExchangeHandler {

        private final SyncEffect.Fetch fetch;
        private final HorizonFingerprint horizon;
        private final long begun = counters.timings.now();
        private @Nullable Peer answering;

        /** On the event loop. */
        private CompletableFuture<Void> settled = CompletableFuture.completedFuture(null);

        private long bytes;

        FetchHandler(SyncEffect.Fetch fetch, HorizonFingerprint horizon) {
            this.fetch = fetch;
            this.horizon = horizon;
        }

        @Override
        public void onPeer(Peer peer) {
            answering = peer;
        }

        @Override
        public CompletionStage<?> onFrame(byte[] frame) {
            Message message = Wire.decode(frame);
            if (message instanceof Changes changes) {
                Changes admitted = guard.admitted(Objects.requireNonNull(answering), changes);
                List<VersionPart> left = admitted == null ? List.of() : admitted.parts();
                if (left.size() < changes.parts().size()) {
                    loop.execute(() -> VersionSets.minus(numbers(changes.parts()), numbers(left))
                            .forEach(this::forbidden));
                }
                return take(admitted);
            }
            if (message instanceof EmptyVersions) {
                return take(message);
            }
            throw new ProtocolException("not a reply to a fetch: " + message);
        }

        private static Map<ActorId, RangeSet> numbers(List<VersionPart> parts) {
            Map<ActorId, RangeSet> numbers = new TreeMap<>();
            parts.forEach(part ->
                    numbers.merge(part.actor(), RangeSet.EMPTY.plus(part.version(), part.version()), RangeSet::plus));
            return numbers;
        }

        /** Shortens the wait for versions that the peer may not deliver, unless their author can be asked instead. */
        private void forbidden(ActorId author, RangeSet versions) {
            if (!author.equals(fetch.peer())) {
                askWritersBeyondNeighbours(author);
            }
            if (author.equals(fetch.peer()) || !present.contains(author)) {
                loop.schedule(FORBIDDEN_WAIT, () -> {
                    queue.submit(new ApplyEvent.Forbidden(author, versions));
                    progress.forbidden(author, versions);
                });
            }
        }

        /** @param message null if the peer may not deliver any of it; the response continues */
        private CompletionStage<?> take(@Nullable Message message) {
            boolean confirmable = Objects.requireNonNull(answering).understands(Feature.WHOLE_ROWS);
            return whileRunning(() -> {
                if (message == null) {
                    return CompletableFuture.completedFuture(null);
                }
                ApplyQueue.Receipt receipt = queue.submit(
                        new ReceivedVersions(fetch.peer(), message, horizon.horizon(), fetch.task(), confirmable));
                settled = CompletableFuture.allOf(settled, receipt.settled());
                if (bytes < FetchNotices.LARGE_BYTES && message instanceof Changes changes) {
                    bytes += changes.estimatedBytes();
                    if (bytes >= FetchNotices.LARGE_BYTES) {
                        notices.provedLarge(fetch.peer());
                    }
                }
                return receipt.room();
            });
        }

        /** Continues on the event loop, unless the fetch has been cancelled. */
        private <T> CompletableFuture<T> whileRunning(Supplier<CompletableFuture<T>> step) {
            return CompletableFuture.completedFuture(fetch.task())
                    .thenComposeAsync(
                            task -> {
                                if (!running.containsKey(task)) {
                                    throw new CancellationException("the request was cancelled");
                                }
                                handle(new SyncEvent.Progressed(task, fetch.peer()));
                                return step.get();
                            },
                            loop::execute);
        }

        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
        public void onEnd() {
            ledgers.compare(fetch.peer(), fetch.address(), true)
                    .thenCompose(found -> whileRunning(() -> settle(found)))
                    .whenComplete((offered, failure) -> loop.execute(() -> ended(offered, failure)));
        }

        /** Completes with the versions that the peer has now, once those that it sent are applied or held back. */
        private CompletableFuture<Map<ActorId, RangeSet>> settle(LedgerComparison.Found found) {
            Map<ActorId, RangeSet> offered = lacking(fetch.peer(), found);
            return CompletableFuture.allOf(
                            settled,
                            queue.submit(shown(fetch.task(), fetch.peer(), found))
                                    .settled())
                    .thenApply(done -> offered);
        }

        private void ended(Map<ActorId, RangeSet> offered, @Nullable Throwable failure) {
            if (failure == null) {
                counters.timings.since(Timing.SYNC_FETCH, begun);
                Map<ActorId, RangeSet> left = missing(fetch.wanted());
                end(
                        fetch.task(),
                        new SyncEvent.Fetched(fetch.task(), fetch.peer(), left, bytes >= FetchNotices.LARGE_BYTES));
                rows.ask(fetch.address());
                progress.update();
                if (left.isEmpty()
                        && !holdBack.versions().isEmpty()
                        && !missing(broadcaster.notOnTheirWay(offered)).isEmpty()) {
                    lacking(fetch.peer()); // it has gone on meanwhile
                }
            } else if (failure.getCause() instanceof LedgerComparison.OtherHorizon) {
                queue.submit(new ApplyEvent.FetchFailed(fetch.task()));
                end(fetch.task(), new SyncEvent.Compared(fetch.task(), fetch.peer(), Map.of()));
                lacking(fetch.peer());
            } else {
                onFailure(failure);
            }
        }

        @Override
        public void onFailure(Throwable cause) {
            loop.execute(() -> queue.submit(new ApplyEvent.FetchFailed(fetch.task())));
            failed(fetch.task(), fetch.peer(), Timing.SYNC_FETCH_FAILED, begun, cause);
        }
    }
}
