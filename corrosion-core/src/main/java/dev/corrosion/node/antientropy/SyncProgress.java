package dev.corrosion.node.antientropy;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Member;
import dev.corrosion.NodeActivity;
import dev.corrosion.SyncState;
import dev.corrosion.crdt.HiddenTable;
import dev.corrosion.internal.BuiltInSchemas;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.node.replication.Applier;
import dev.corrosion.node.runtime.MemberView;
import dev.corrosion.node.runtime.Neighbourhood;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.runtime.SeedView;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.sync.QuorumView;
import dev.corrosion.protocol.sync.SyncPhase;
import dev.corrosion.store.WriteTask;
import dev.corrosion.sync.InitialSync;
import dev.corrosion.sync.SeedAnswers;
import dev.corrosion.sync.SyncStateMachine;
import dev.corrosion.sync.SyncStateMachine.Memory;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/** Runs the {@link SyncStateMachine} on the event loop, and publishes the state of the node to any thread. */
public final class SyncProgress {

    private static final QueuedLog log = new QueuedLog(SyncProgress.class);

    private static final Duration TICK = Duration.ofMillis(100);

    /** Interval of decisions while the node is not receiving or looking for data. */
    private static final Duration SLOW_TICK = Duration.ofSeconds(1);

    /** Ticks between comparisons while nothing is being received: a peer may have got the data meanwhile. */
    private static final int COMPARE_TICKS = 5;

    private static final int LOG_TICKS = 100;

    /** Slow ticks after which a node repeats that it waits for an operator. */
    private static final int REMINDER_TICKS = 60;

    /** Members that a node asks each second before it begins a cluster, so that many seed nodes do not all link to all members. */
    private static final int MAX_ASKED = 32;

    private static final String NEEDS_REOPENING =
            "this database is a copy, or was restored from a disk snapshot. The node"
                    + " fetches the writes that were made under its actor ID only after it has been opened again: restart the application";

    private record DatedView(QuorumView quorum, long at) {}

    private final NodeContext context;
    private final MemberView members;
    private final Applier applier;
    private final SyncStateMachine machine;
    private final boolean strict;
    private final DataGate gate;
    private final Sinks.Many<SyncState> states = Sinks.many().replay().latest();
    private final CompletableFuture<Void> evidence = new CompletableFuture<>();
    private final AtomicLong completed = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private volatile @Nullable Instant last;
    private volatile SyncState state;
    private volatile SyncPhase phase;
    private volatile SyncPhase confirmedPhase;
    private volatile boolean awaitsSeeds;
    private volatile boolean closed;
    private volatile boolean identityGivenUp;
    private volatile DatedView view = new DatedView(QuorumView.UNKNOWN, 0);

    /** This and the following fields are confined to the event loop. */
    private @Nullable SyncClient client;

    private Memory stored;
    private Set<ActorId> storedAbsent;
    private boolean announcedWritable = true;
    private boolean storing;
    private boolean marked;
    private boolean unconfirmed;
    private boolean clearing;
    private boolean ticking;
    private int ticks;
    private int notReadyTicks;

    /**
     * Creates the state.
     *
     * @param confirmed see {@link SyncMarks#isConfirmed}
     * @param healing why the node is not ready if it takes the place of a damaged one
     * @param damage why it is not ready if it starts with a damaged database
     * @param lostWrites whether the database has lost its last writes, for which the node waits as if it were told to
     */
    public SyncProgress(
            NodeContext context,
            MemberView members,
            Applier applier,
            InitialSync.Start start,
            boolean confirmed,
            Memory memory,
            Optional<String> healing,
            Optional<String> damage,
            boolean lostWrites) {
        this.context = context;
        this.members = members;
        this.applier = applier;
        this.marked = start == InitialSync.Start.JOINING || start == InitialSync.Start.HEALING;
        this.stored = memory;
        this.storedAbsent = Set.copyOf(memory.absent());
        this.unconfirmed = !confirmed;
        CorrosionOptions options = context.options();
        SeedView seeds = members.seeds();
        this.strict =
                options.waitForSync() != null && seeds.areConfigured() && !BuiltInSchemas.hasOnlyDiscovery(options);
        // A new named database waits for its holders without a limit, which is too long for a statement.
        Duration ofNamed = seeds.areHolders() ? options.queryTimeout() : null;
        this.gate = new DataGate(
                strict ? options.waitForSync() : ofNamed, context.host().subscribers());
        Duration timeout = timeout(memory, lostWrites && start == InitialSync.Start.MEMBER);
        this.machine = new SyncStateMachine(
                new SyncStateMachine.Wait(start, timeout, strict, confirmed || !seeds.areConfigured()),
                context.options().membership().retention(),
                memory,
                facts(Set.of(), Optional.empty()),
                context.loop().now());
        machine.healing(healing);
        machine.damaged(damage);
        this.phase = machine.phase();
        this.confirmedPhase = machine.confirmedPhase();
        this.state = machine.state();
        states.tryEmitNext(state).orThrow();
        if (state.stopsRollout()) {
            logNotReady(state);
        }
    }

    /** A node without seed nodes has nobody to wait for, except the members of its last run. */
    private @Nullable Duration timeout(Memory memory, boolean lostWrites) {
        Duration wanted = context.options().waitForSync();
        if (wanted == null && lostWrites) {
            return InitialSync.SOURCE_TIMEOUT;
        }
        if (wanted == null || !context.options().cluster().bootstrap().isEmpty()) {
            return wanted;
        }
        return memory.absent().isEmpty() || members.seeds().others() != SyncStateMachine.Others.UNKNOWN
                ? null
                : Collections.min(List.of(wanted, InitialSync.SEARCH_TIMEOUT));
    }

    /** Begins to follow a client, after membership has started. On the event loop. */
    void start(SyncClient followed) {
        client = followed;

        machine.dismiss(member -> !isKnown(member)); // it is revoked
        slowTick();
    }

    private boolean isKnown(ActorId member) {
        return members.find(member).isPresent();
    }

    private boolean hasLeft(ActorId member) {
        return members.find(member)
                .filter(known -> known.state() == Member.State.LEFT)
                .isPresent();
    }

    /** Records a change for the next {@link #update}. On the event loop. */
    void memberChanged(MemberRecord member) {
        if (!member.id().equals(context.self())) {
            machine.memberChanged(member.id(), member.state());
        }
    }

    /** Records a message of a member. On the event loop. */
    void heard(ActorId member) {
        if (machine.heard(member)) {
            update();
        }
    }

    /** See {@link SyncStateMachine#heard(Map, long)}. On the event loop. */
    void heard(Map<ActorId, Long> ages, long askedAt) {
        machine.heard(ages, askedAt);
    }

    /** Records a comparison, with the versions that the peer has and this node lacks. On the event loop. */
    void compared(
            ActorId peer, SyncPhase reached, SyncPhase confirmed, QuorumView theirs, Map<ActorId, RangeSet> lacking) {
        last = context.clock().instant();

        machine.told(new QuorumView(
                theirs.current(),
                theirs.absent().stream()
                        .filter(member -> !member.equals(context.self()) && !hasLeft(member))
                        .toList(),
                Map.of(),
                theirs.votes()));
        machine.compared(
                peer, reached, confirmed, theirs.current() || members.seeds().isListedAsReady(peer), lacking);
        update();
        completed.incrementAndGet();
    }

    /** See {@link SyncStateMachine#mismatched}. On the event loop. */
    void mismatched(ActorId peer, boolean peerIsBehind) {
        machine.mismatched(peer, peerIsBehind);
    }

    /** Stops waiting for versions that the write rules have refused. On the event loop. */
    void forbidden(ActorId author, RangeSet versions) {
        machine.received(actor -> actor.equals(author) ? versions : RangeSet.EMPTY);
    }

    void failed() {
        failed.incrementAndGet();
    }

    /** See {@link SyncStateMachine#damaged}. Any thread. */
    public void damaged(Optional<String> reason) {
        context.loop().execute(() -> {
            machine.damaged(reason);
            update();
        });
    }

    /** See {@link SyncStateMachine#healing}. Any thread. */
    public void healing(Optional<String> reason) {
        context.loop().execute(() -> {
            machine.healing(reason);
            update();
        });
    }

    /** See {@link SyncStateMachine#admission}. Any thread. */
    void admission(Optional<String> refusal, Optional<String> delay) {
        context.loop().execute(() -> {
            machine.admission(refusal, delay);
            update();
        });
    }

    /** See {@link SyncStateMachine#servesUndecided}. Any thread. */
    void servesUndecided() {
        context.loop().execute(machine::servesUndecided);
    }

    /** Keeps SQL waiting if it still does, since the node takes no version of its own actor ID from others (rule M18). Any thread. */
    public void identityGivenUp() {
        identityGivenUp = true;
    }

    /** Decides anew, because the seed nodes may have changed. Any thread. */
    public void refresh() {
        context.loop().execute(this::update);
    }

    /** Decides anew, and goes on doing so for as long as time may change the result. On the event loop. */
    void update() {
        if (client == null || closed) {
            return;
        }
        long missing = machine.missingToJoin();
        machine.received(actor -> context.ledger().of(actor).applied().plus(applier.rejected(actor)));
        boolean advanced = machine.missingToJoin() < missing;
        long now = context.loop().now();
        machine.update(facts(client.present(), client.snapshotProgress()), now);
        applier.holdBack().copying(machine.isJoining(), client.isCopying(), advanced);
        view = new DatedView(machine.view(this::isKnown), now);
        storeUnlessDeferrable();
        if (unconfirmed && machine.isConfirmed()) {
            unconfirmed = false;
            retry(SyncMarks::confirm, () -> {});
        }
        if (machine.isConfirmed()) {
            evidence.complete(null);
        }
        if (marked && machine.hasFirstCopy()) {
            clearMark();
        }
        if (announcedWritable != machine.canWrite()) {
            announcedWritable = !announcedWritable;
            members.announceWritable(announcedWritable);
        }
        if (!clearing) {
            publish(machine.state());
            gate.update(state, machine.isAdvancing(), now);
        }
        if (!ticking && machine.isChanging()) {
            ticking = true;
            context.loop().schedule(TICK, this::tick);
        }
    }

    private SyncStateMachine.Facts facts(Set<ActorId> present, Optional<String> snapshot) {
        boolean waits = client != null && (unconfirmed || machine.isJoining());
        return new SyncStateMachine.Facts(
                new InitialSync.Facts(
                        present,
                        (marked || unconfirmed) && members.seeds().areAllPresent(),
                        members.seeds().isRefused(),
                        snapshot.isPresent(),
                        applier.holdBack().expectsRows(),
                        members.seeds().readyNodes(),
                        members.seeds().mayRun(),
                        waits && members.seeds().hasContact(),
                        waits ? members.seeds().answers() : SeedAnswers.UNKNOWN),
                members.seeds().others(),
                context.options().cluster().bootstrap(),
                snapshot,
                identityGivenUp && !gate.hasOpened()
                        ? Optional.of(NEEDS_REOPENING)
                        : members.seeds().preparing(),
                context.replica().hidden().tables().stream()
                        .filter(table -> !table.tolerated())
                        .map(HiddenTable::describe)
                        .reduce((one, other) -> one + "; " + other),
                context.database()
                        .diskError()
                        .or(() -> context.database().writerFailure().map(Throwable::toString)));
    }

    /** A restart counts suspects anyway. Their marks change often in a large cluster, and can wait for the slow tick. */
    private void storeUnlessDeferrable() {
        Set<ActorId> present = Objects.requireNonNull(client).present();
        if (!storing
                && (!stored.alone().isZero()
                        || machine.memory().absent().stream()
                                .anyMatch(member -> !present.contains(member) && !storedAbsent.contains(member)))) {
            store();
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the next decision tries again
    private void store() {
        Memory memory = machine.memory();
        if (!storing && !closed && !memory.equals(stored)) {
            storing = true;
            context.database()
                    .writeInternal(connection -> SyncMarks.store(connection, memory))
                    .whenComplete((done, failure) -> context.loop().execute(() -> {
                        storing = false;
                        if (failure == null) {
                            stored = memory;
                            storedAbsent = Set.copyOf(memory.absent());
                            storeUnlessDeferrable();
                        }
                    }));
        }
    }

    /** Clients wait for this write, too: it follows that of the members, without which the views have no callable service. */
    private void clearMark() {
        marked = false;
        clearing = true;
        retry(SyncMarks::clearJoining, () -> {
            clearing = false;
            update();
        });
    }

    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
    private void retry(WriteTask<Boolean> write, Runnable afterAttempt) {
        context.database().writeInternal(write).whenComplete((done, failure) -> context.loop()
                .execute(() -> {
                    afterAttempt.run();
                    if (failure != null && !closed) {
                        context.loop().schedule(SLOW_TICK, () -> retry(write, afterAttempt));
                    }
                }));
    }

    /** If other nodes answer at the addresses of all absent members, these are replaced, and not the other side of a partition. */
    private void dismissReplaced() {
        List<ActorId> absent = machine.memory().absent();
        if (!absent.isEmpty()
                && absent.stream().allMatch(id -> members.find(id)
                        .filter(member -> isTaken(member.address()))
                        .isPresent())) {
            machine.dismiss(member -> true);
        }
    }

    private boolean isTaken(InetSocketAddress address) {
        return address.equals(context.transport().address())
                || members.members().stream()
                        .anyMatch(member -> member.state() == Member.State.ALIVE
                                && member.address().equals(address));
    }

    private void slowTick() {
        members.seeds().tick(state.phase() == SyncState.Phase.JOINING, machine.isConfirmed());
        dismissReplaced();
        update();
        machine.unasked().stream().limit(MAX_ASKED).forEach(Objects.requireNonNull(client)::lacking);
        seekSeeds();
        store();
        notReadyTicks = state.stopsRollout() && !state.copying() ? notReadyTicks + 1 : 0;
        if (notReadyTicks == REMINDER_TICKS) {
            notReadyTicks = 0;
            logNotReady(state);
        }
        context.loop().scheduleTick(SLOW_TICK, this::slowTick);
    }

    /** In a large cluster, one node does it for all, since more would flood a link that has just been repaired. */
    private void seekSeeds() {
        ActorId coordinator = members.neighbourhood().coordinator();
        if (machine.isConfirmed()
                && machine.hasMetCluster()
                && (coordinator == null || coordinator.equals(context.self()))) {
            members.seeds().seekIfAllAbsent();
        }
    }

    private void tick() {
        ticking = false;
        ticks++;
        update();
        SyncClient asking = Objects.requireNonNull(client);
        if (ticks % COMPARE_TICKS == 0
                && machine.needsComparison()
                && !asking.present().isEmpty()) {
            Neighbourhood neighbourhood = members.neighbourhood();
            List<ActorId> peers = List.copyOf(neighbourhood.members());
            ActorId next = peers.get(ticks / COMPARE_TICKS % peers.size());
            if (neighbourhood.hasLinkTo(next)) {
                asking.lacking(next);
            }
            if (context.self().equals(neighbourhood.coordinator())
                    && peers.stream().noneMatch(machine::awaits)) {
                // New nodes begin a cluster only if no member has data. The coordinator finds that out, and is then the
                // source of the others.
                asking.present().stream().filter(machine::awaits).sorted().forEach(asking::lacking);
            }
        }
        if (ticks % LOG_TICKS == 0) {
            state.unavailable().ifPresent(reason -> log.info("Clients are refused, because {}", reason));
        }
    }

    private void publish(SyncState next) {
        phase = machine.phase();
        confirmedPhase = machine.confirmedPhase();
        awaitsSeeds = machine.awaitsSeeds();
        if (next.equals(state)) {
            return;
        }
        boolean givesUp = next.phase() != SyncState.Phase.REJECTED
                && state.phase() == SyncState.Phase.JOINING
                && next.phase() != SyncState.Phase.JOINING
                && !next.synced();
        if (givesUp && next.first()) {
            log.info("No other node of this cluster is ready, so this node begins with the data that it has");
        } else if (givesUp && strict) {
            log.info(
                    "No other node with data has answered (seed nodes {}), so this node begins with the data that it has",
                    context.options().cluster().bootstrap());
        } else if (givesUp) {
            log.warn(
                    "No member has supplied the data of the cluster in time (seed nodes {}). This node now answers with the"
                            + " data that it has, which is right if it is the first node",
                    context.options().cluster().bootstrap());
        }
        if (next.stopsRollout() && !state.stopsRollout()) {
            logNotReady(next);
        }
        if (state.phase() == SyncState.Phase.UNWRITABLE && next.phase() != state.phase() && client != null) {
            client.present().forEach(client::linked); // ends the pauses after the fetches that could not be stored
        }
        state = next;
        synchronized (states) {
            states.emitNext(next, Sinks.EmitFailureHandler.FAIL_FAST);
        }
    }

    private static void logNotReady(SyncState state) {
        log.error("This node is not ready, because {}", state.reason());
    }

    /** Completes {@link #states}. Any thread. */
    void close() {
        closed = true;
        gate.close();
        synchronized (states) {
            states.emitComplete(Sinks.EmitFailureHandler.FAIL_FAST);
        }
    }

    SyncPhase phase() {
        return phase;
    }

    SyncPhase confirmedPhase() {
        return confirmedPhase;
    }

    /** See {@link dev.corrosion.transport.TransportListener#hasData}. Any thread. */
    public boolean hasData() {
        SyncPhase now = confirmedPhase;
        return now == SyncPhase.COMPLETE || now == SyncPhase.COPYING;
    }

    /** Completes when {@link SyncStateMachine#isConfirmed} holds. */
    CompletableFuture<Void> confirmed() {
        return evidence;
    }

    /** See {@link dev.corrosion.internal.NodeFacts#awaitsSeeds}. Any thread. */
    public boolean awaitsSeeds() {
        return awaitsSeeds;
    }

    /** Returns whether this node accepts only evidence as the end of its wait for the data. */
    public boolean isStrict() {
        return strict;
    }

    public DataGate gate() {
        return gate;
    }

    QuorumView view() {
        DatedView last = view;
        return last.quorum().heard().isEmpty()
                ? last.quorum()
                : last.quorum()
                        .after(Duration.ofNanos(context.loop().now() - last.at())
                                        .toMillis()
                                + 1);
    }

    /** Returns whether the node refuses clients while it gets the data. */
    public boolean isCopyingToJoin() {
        SyncState now = state;
        return now.phase() == SyncState.Phase.JOINING && now.copying();
    }

    public SyncState state() {
        return state;
    }

    /** See {@link dev.corrosion.Corrosion#syncStates}. */
    public Flux<SyncState> states() {
        return states.asFlux().onBackpressureLatest().publishOn(context.host().subscribers(), 1);
    }

    public NodeActivity.Sync status() {
        SyncState now = state;
        return new NodeActivity.Sync(
                completed.get(),
                failed.get(),
                Optional.ofNullable(last),
                now.synced(),
                now.copying(),
                now.unavailable());
    }
}
