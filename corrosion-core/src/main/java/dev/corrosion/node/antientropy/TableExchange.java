package dev.corrosion.node.antientropy;

import dev.corrosion.ActorId;
import dev.corrosion.SchemaException;
import dev.corrosion.SyncState;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.node.replication.Conflicts;
import dev.corrosion.node.replication.PriorityTables;
import dev.corrosion.node.replication.Replication;
import dev.corrosion.node.runtime.MemberView;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.runtime.RateLimitedLog;
import dev.corrosion.node.runtime.SingleReplyExchange;
import dev.corrosion.node.security.WriteGuard;
import dev.corrosion.protocol.KnownTables;
import dev.corrosion.protocol.ProtocolException;
import dev.corrosion.protocol.TableDeclaration;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.schema.Admission;
import dev.corrosion.schema.ClusterMark;
import dev.corrosion.schema.ClusterTables;
import dev.corrosion.schema.EmptyTables;
import dev.corrosion.schema.KeptTables;
import dev.corrosion.schema.ProposedSchema;
import dev.corrosion.schema.UnadmittedTables;
import dev.corrosion.store.WriteTask;
import dev.corrosion.store.sqlite.DatabaseClosedException;
import dev.corrosion.subscription.Subscriptions;
import dev.corrosion.transport.ExchangeResponder;
import dev.corrosion.transport.Peer;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges the declarations of tables with a peer before versions are fetched from it: once, and again when the peer has
 * restarted or this node knows something new. Finds the conflicts among present members. Thread-safe.
 *
 * <p>A node asks for the declarations of the peer, and then offers its own if the two still differ. A peer has at most one offer of
 * this node to store, since it turns further ones away.
 */
public final class TableExchange {

    private static final QueuedLog log = new QueuedLog(TableExchange.class);

    /** Peers whose offers wait for the writer. */
    private static final int MAX_WAITING = 8;

    /** Time between two offers if the first has failed: the peer may still be storing it. */
    private static final Duration STORING = Duration.ofMinutes(1);

    private static final Duration READING = Duration.ofSeconds(2);

    private final NodeContext context;
    private final MemberView members;
    private final WriteGuard guard;
    private final Subscriptions subscriptions;
    private final PriorityTables priority;
    private final Conflicts lostWrites;
    private final RateLimitedLog warnings;
    private final SyncProgress progress;
    private final Executor readers;
    private volatile ClusterTables known;

    /** What peers are told: {@link #known} without the own declarations that are not admitted yet. */
    private volatile ClusterTables shared;

    /** The {@link #state} at the last exchange with each peer. Guarded by this, like all fields below. */
    private final Map<ActorId, Long> told = new HashMap<>();

    /** Peers that may not have stored the last offer of this node. */
    private final Set<ActorId> offered = new HashSet<>();

    /** Peers whose offer this node has not stored yet. */
    private final Set<ActorId> waiting = new HashSet<>();

    /** The task that the writer has not begun yet. */
    private @Nullable Learning next;

    /** Grows when all peers are to be asked again. */
    private long state;

    private final TableWarnings tableWarnings;

    /** By application and table, the declaration of the peer that has stopped last. It is the baseline while no instance runs. */
    private final Map<List<String>, Long> stopped = new LinkedHashMap<>();

    private LateAdmission late = new LateAdmission(null, List.of(), false);

    /** Completes when the members have answered what {@link #late} needs to know. */
    private CompletableFuture<?> surveying = CompletableFuture.completedFuture(null);

    private Runnable leave = () -> {};

    TableExchange(
            NodeContext context,
            MemberView members,
            WriteGuard guard,
            Subscriptions subscriptions,
            Replication replication,
            SyncProgress progress,
            Executor readers) {
        this.readers = readers;
        this.tableWarnings = new TableWarnings(context, members);
        this.progress = progress;
        this.context = context;
        this.members = members;
        this.guard = guard;
        this.subscriptions = subscriptions;
        this.priority = replication.priority();
        this.lostWrites = replication.applier().conflicts();
        this.warnings = new RateLimitedLog(log, RateLimitedLog.MAX_WARNINGS, context.loop()::now);
        this.known = context.database().read(ClusterTables::read);
        this.shared = known;
        priority.set(known.withPriority());
        subscriptions.libraryTables(known.ofLibraries());
        lostWrites.libraryTables(known.ofLibraries());
        members.addListener(this::memberChanged);
    }

    private synchronized void memberChanged(@Nullable MemberRecord before, MemberRecord after) {
        if (!after.isPresent() || (before != null && before.startedAt() != after.startedAt())) {
            told.remove(after.id());
            for (long id : tableWarnings.forget(after.id())) {
                known.find(id)
                        .ifPresent(one -> stopped.put(
                                List.of(one.application(), one.shape().name()), id));
            }
            late.gone(after.id());
            decide(List.of());
        }
    }

    /**
     * Decides the admission of this node's tables while it joins. Call it before the node starts.
     *
     * @param hasCopy whether the node has had the data of its cluster before
     * @param onRefusal leaves the cluster
     */
    public synchronized void admitLate(Admission admission, boolean hasCopy, Runnable onRefusal) {
        late = new LateAdmission(admission, context.database().read(UnadmittedTables::declarations), hasCopy);
        leave = onRefusal;
        decide(List.of());
        progress.states().takeUntil(state -> !isOpen()).subscribe(state -> decide(List.of()));
        var unused = progress.confirmed().thenRun(() -> decide(List.of()));
    }

    private synchronized boolean isOpen() {
        return late.isOpen();
    }

    /** See {@link WriteGuard#exchangeOnlyWith}. */
    public boolean mayExchangeWith(ActorId peer) {
        return guard.mayExchangeWith(peer);
    }

    /** Returns false if the schema of this node is refused. */
    @SuppressWarnings("FutureReturnValueIgnored") // a mark that stays only makes the next start ask again
    private synchronized boolean decide(List<TableDeclaration> news) {
        if (!late.isOpen()) {
            return true;
        }
        shared = known.without(late.withheld());
        ClusterTables cluster = shared.plus(news);
        if (late.beginsSurvey(cluster)) {
            TableSurvey survey = new TableSurvey(context.transport(), guard, shared.digest(), late.tables());
            surveying =
                    survey.askMembers(presentMembers()).thenRunAsync(() -> surveyed(survey), context.loop()::execute);
        } else if (late.refuses(cluster)) {
            guard.refuseOwn(late.refusal().orElseThrow());
            context.database().writeInternal(UnadmittedTables::markRefused);
            leave.run();
        } else if (late.admits(cluster, progress.state(), progress.confirmed().isDone())) {
            shared = known;
            state++;
            context.database().writeInternal(UnadmittedTables::admit);
            context.loop().execute(this::meetNeighbours);
            logConflicts();
        } else if (late.beginsToServe(cluster, progress.state())) {
            context.database().writeInternal(UnadmittedTables::markServed);
            progress.servesUndecided();
        }
        guard.exchangeOnlyWith(late.partners(cluster));
        // A node that serves already goes on with the rows that it has.
        progress.admission(late.refusal(), late.delay(cluster).filter(delay -> !progress.state()
                .may(SyncState.Permission.ANSWER)));
        return late.refusal().isEmpty();
    }

    private synchronized void surveyed(TableSurvey survey) {
        late.surveyed(survey.members(Set.of()), survey.accepted());
        decide(survey.accepted());
    }

    private List<InetSocketAddress> presentMembers() {
        return members.members().stream()
                .filter(MemberRecord::isPresent)
                .map(MemberRecord::address)
                .limit(KnownTables.MAX_MEMBERS)
                .toList();
    }

    /**
     * Checks a schema that is to be applied while the node runs. May wait for the answers of members.
     *
     * @throws SchemaException if it is refused
     */
    public Admission requireAdmission(ProposedSchema schema, boolean allowDestructive) {
        ClusterTables cluster = context.database().read(ClusterMark::isClustered) ? known : ClusterTables.NONE;
        Admission admission = new Admission(
                schema, cluster, List.of(), context.database().read(schema::doubtfulConstraints), allowDestructive);
        if (!admission.isCertain(cluster)) {
            TableSurvey survey = new TableSurvey(context.transport(), guard, shared.digest(), admission.tables());
            context.host().await(survey.askMembers(presentMembers()), TableSurvey.PATIENCE);
            Set<String> empty =
                    context.database().read(connection -> EmptyTables.among(connection, admission.tables()));
            SchemaInquiry.require(admission, cluster.plus(survey.accepted()), survey.members(empty));
        }
        return admission;
    }

    /** Withholds a schema that was applied while the node runs, if its cluster has yet to admit the earlier one. */
    public synchronized void reloaded(Admission admission) {
        late.revise(admission.later(shared));
    }

    /**
     * Completes when the tables that a linked peer knows exist here. Does not fail: without them, changes are parked. Never completes if
     * the schema of this node is refused, so that it fetches no rows.
     */
    CompletableFuture<Void> meet(ActorId peer, InetSocketAddress address) {
        long before;
        synchronized (this) {
            before = state;
            if (late.refusal().isPresent()) {
                return new CompletableFuture<>();
            }
            if (told.getOrDefault(peer, -1L) == before) {
                return CompletableFuture.completedFuture(null);
            }
        }
        if (!context.transport().hasLink(address)) {
            return CompletableFuture.completedFuture(null);
        }
        return ask(address, false)
                .thenCompose(theirs -> {
                    // A peer that awaits its admission serves no rows until it has seen the declarations of this node.
                    boolean awaits = !theirs.joining().proposed().isEmpty();
                    if (theirs.digest() == shared.digest() && !awaits) {
                        met(peer, before);
                    } else {
                        CompletableFuture<Void> stored = offer(peer, address);
                        if (awaits) {
                            return stored;
                        }
                    }
                    return CompletableFuture.<Void>completedFuture(null);
                })
                .exceptionally(failure -> {
                    failed(peer, failure);
                    return null;
                });
    }

    private static void failed(ActorId peer, Throwable failure) {
        log.debug("Failed to exchange declarations of tables with {}: {}", peer.shortId(), failure.toString());
    }

    /** After a failure, the next comparison with the peer leads here again. */
    private CompletableFuture<Void> offer(ActorId peer, InetSocketAddress address) {
        long before;
        synchronized (this) {
            if (!offered.add(peer)) {
                return CompletableFuture.completedFuture(null);
            }
            before = state;
        }
        return ask(address, true).handle((theirs, failure) -> {
            if (failure == null) {
                met(peer, before);
            } else {
                failed(peer, failure);
            }
            context.loop().schedule(failure == null ? Duration.ZERO : STORING, () -> {
                if (endOffer(peer, before)) {
                    var unused = meet(peer, address);
                }
            });
            return null;
        });
    }

    /** Returns whether this node has learned more since the offer. */
    private synchronized boolean endOffer(ActorId peer, long before) {
        offered.remove(peer);
        return state != before;
    }

    private synchronized void met(ActorId peer, long before) {
        if (tableWarnings.knows(peer)) {
            told.put(peer, before);
        }
    }

    /** Completes with the answer of the peer, when its declarations are stored. */
    private CompletableFuture<KnownTables> ask(InetSocketAddress address, boolean withDeclarations) {
        return SingleReplyExchange.ask(context.transport(), address, message(withDeclarations, null))
                .thenCompose(answer -> {
                    if (!(answer.message() instanceof KnownTables theirs)) {
                        throw new ProtocolException(
                                "not a reply: " + answer.message().getClass().getSimpleName());
                    }
                    return take(answer.from(), theirs)
                            .thenCompose(done -> survey())
                            .thenCompose(done -> isRefused()
                                    ? new CompletableFuture<KnownTables>()
                                    : CompletableFuture.completedFuture(theirs));
                });
    }

    private synchronized boolean isRefused() {
        return late.refusal().isPresent();
    }

    private synchronized CompletableFuture<?> survey() {
        return surveying;
    }

    /** @param emptyTables the answer to an inquiry; null in other messages */
    private synchronized KnownTables message(boolean withDeclarations, @Nullable List<String> emptyTables) {
        ClusterTables now = shared;
        return new KnownTables(
                now.own(),
                now.digest(),
                withDeclarations ? now.all() : List.of(),
                new KnownTables.Joining(
                        late.isNew() || progress.state().phase() == SyncState.Phase.JOINING,
                        false,
                        late.proposed(),
                        emptyTables == null ? List.of() : presentMembers(),
                        emptyTables == null ? List.of() : emptyTables,
                        emptyTables == null ? List.of() : List.copyOf(stopped.values())));
    }

    /** Answers a request, and an offer once it is stored. Does not block. */
    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
    public void serve(Peer from, KnownTables theirs, ExchangeResponder responder) {
        if (theirs.joining().isInquiry()) {
            emptyTables(theirs.joining().tables())
                    .thenAccept(empty -> responder.sendLast(
                            Wire.encode(message(theirs.digest() != shared.digest(), empty), from.software())));
            return;
        }
        boolean isOffer = !theirs.declarations().isEmpty();
        if (isOffer && !admit(from.actorId())) {
            context.counters().messagesTurnedAway.increment();
            responder.fail();
            return;
        }
        take(from, theirs).whenComplete((done, failure) -> {
            if (isOffer) {
                release(from.actorId());
            }
            if (isRefused()) {
                responder.fail(); // without its proposals, it would pass for a new node of another application
                return;
            }
            KnownTables answer = message(theirs.digest() != shared.digest(), null);
            responder.sendLast(Wire.encode(answer, from.software()));
        });
    }

    /** Does not fail or wait long: a table that cannot be read now counts as one with rows. */
    private CompletableFuture<List<String>> emptyTables(List<String> tables) {
        CompletableFuture<List<String>> empty = new CompletableFuture<>();
        context.loop().schedule(READING, () -> empty.complete(List.of()));
        try {
            readers.execute(() -> {
                try {
                    empty.complete(
                            List.copyOf(context.database().read(connection -> EmptyTables.among(connection, tables))));
                } catch (RuntimeException e) {
                    empty.complete(List.of());
                }
            });
        } catch (RejectedExecutionException e) {
            empty.complete(List.of());
        }
        return empty;
    }

    /** Bounds the offers that wait for the writer. A peer repeats one that is turned away. */
    private synchronized boolean admit(ActorId peer) {
        return waiting.size() < MAX_WAITING && waiting.add(peer);
    }

    private synchronized void release(ActorId peer) {
        waiting.remove(peer);
    }

    private CompletableFuture<?> take(Peer from, KnownTables theirs) {
        boolean isMember =
                members.find(from.actorId()).filter(MemberRecord::isPresent).isPresent();
        if (isMember && note(from.actorId(), theirs.own())) {
            logConflicts();
        }
        List<TableDeclaration> news = accepted(from, theirs.declarations()).stream()
                .filter(one -> !known.has(one))
                .toList();
        synchronized (this) {
            // A request has no declarations, so it shows them only if they are those of this node, or if there are
            // none.
            if (!theirs.declarations().isEmpty() || theirs.digest() == shared.digest() || theirs.digest() == 0) {
                late.heard(
                        isMember ? from.actorId() : null,
                        theirs.joining().isNew(),
                        theirs.declarations(),
                        accepted(from, theirs.joining().proposed()));
            }
            if (!decide(news)) {
                return CompletableFuture.completedFuture(null);
            }
        }
        return news.isEmpty() ? CompletableFuture.completedFuture(null) : learn(news);
    }

    private List<TableDeclaration> accepted(Peer from, List<TableDeclaration> declarations) {
        return declarations.stream()
                .filter(one -> guard.mayWrite(from.credentials(), one.shape().name()))
                .toList();
    }

    private synchronized boolean note(ActorId peer, List<Long> schema) {
        return tableWarnings.note(peer, schema);
    }

    private record Learned(Set<String> changed, ClusterTables known) {}

    /** All that arrives while the writer is busy shares one transaction: many neighbours tell the same. */
    private CompletableFuture<?> learn(List<TableDeclaration> news) {
        Learning task;
        boolean isNew;
        synchronized (this) {
            isNew = next == null;
            task = next == null ? new Learning() : next;
            next = task;
            task.news.addAll(news);
        }
        if (isNew) {
            task.submit();
        }
        return task.done;
    }

    private final class Learning implements WriteTask<Learned> {

        private final Set<TableDeclaration> news = new LinkedHashSet<>();
        private final CompletableFuture<Learned> done = new CompletableFuture<>();

        @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
        void submit() {
            context.database().writeInternal(this).whenComplete((learned, failure) -> {
                if (failure == null) {
                    done.complete(learned);
                    return;
                }
                close();
                if (!(failure instanceof DatabaseClosedException)) {
                    askAllAgain();
                    warnings.warn(
                            "Failed to create the tables of other applications; their changes are kept: {}",
                            failure.toString());
                }
                done.completeExceptionally(failure);
            });
        }

        /** Returns its declarations, and leaves later ones to another task. */
        private List<TableDeclaration> close() {
            synchronized (TableExchange.this) {
                if (equals(next)) {
                    next = null;
                }
                return List.copyOf(news);
            }
        }

        @Override
        public Learned run(Connection connection) throws SQLException {
            List<TableDeclaration> all = close();
            Set<String> changed = all.stream().allMatch(known::has)
                    ? Set.of()
                    : new KeptTables(
                                    connection,
                                    context.replica().schema(),
                                    context.options().application())
                            .learn(all);
            return new Learned(changed, ClusterTables.read(connection));
        }

        @Override
        public void committed(Learned learned) {
            if (!learned.changed().isEmpty()) {
                subscriptions.schemaChanged(learned.changed());
            }
            stored(learned.known());
        }
    }

    private synchronized void askAllAgain() {
        state++;
    }

    /** Takes over what the database holds now. On the writer thread. */
    void stored(ClusterTables now) {
        synchronized (this) {
            if (now.isSameAs(known)) {
                return;
            }
            known = now;
            shared = now.without(late.withheld());
            priority.set(now.withPriority());
            subscriptions.libraryTables(now.ofLibraries());
            lostWrites.libraryTables(now.ofLibraries());
            state++;
        }
        logConflicts();

        // The declaring node may have no link to most members, so each node passes the news on.
        context.loop().execute(this::meetNeighbours);
    }

    /** Tells the linked members of a schema that was applied while the node runs. */
    @SuppressWarnings("FutureReturnValueIgnored") // the others learn it with the next comparisons
    public void migrated() {
        learn(List.of()).thenRun(this::meetNeighbours);
    }

    private void meetNeighbours() {
        members.neighbours().forEach(member -> {
            var unused = meet(member.id(), member.address());
        });
    }

    private synchronized void logConflicts() {
        tableWarnings.log(shared);
    }

    /** Returns a line for each table that applications with present members declare differently. */
    public synchronized List<String> conflicts() {
        return tableWarnings.conflicts(known);
    }
}
