package dev.corrosion.node.antientropy;

import dev.corrosion.ActorId;
import dev.corrosion.SchemaException;
import dev.corrosion.SyncState;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.node.replication.PriorityTables;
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
import dev.corrosion.schema.ClusterTables;
import dev.corrosion.schema.KeptTables;
import dev.corrosion.schema.ProposedSchema;
import dev.corrosion.schema.TableConflict;
import dev.corrosion.schema.TableOrigin;
import dev.corrosion.schema.UnadmittedTables;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.store.WriteTask;
import dev.corrosion.store.sqlite.DatabaseClosedException;
import dev.corrosion.subscription.Subscriptions;
import dev.corrosion.transport.ExchangeResponder;
import dev.corrosion.transport.Peer;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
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

    private static final int MAX_CONFLICTS = 10;

    private final NodeContext context;
    private final MemberView members;
    private final WriteGuard guard;
    private final Subscriptions subscriptions;
    private final PriorityTables priority;
    private final RateLimitedLog warnings;
    private final SyncProgress progress;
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

    /** Ids of the declarations in the present schema of each peer. */
    private final Map<ActorId, List<Long>> schemas = new TreeMap<>();

    private List<String> logged = List.of();

    private LateAdmission late = new LateAdmission(null, ClusterTables.NONE);
    private Runnable leave = () -> {};

    TableExchange(
            NodeContext context,
            MemberView members,
            WriteGuard guard,
            Subscriptions subscriptions,
            PriorityTables priority,
            SyncProgress progress) {
        this.progress = progress;
        this.context = context;
        this.members = members;
        this.guard = guard;
        this.subscriptions = subscriptions;
        this.priority = priority;
        this.warnings = new RateLimitedLog(log, RateLimitedLog.MAX_WARNINGS, context.loop()::now);
        this.known = context.database().read(ClusterTables::read);
        this.shared = known;
        priority.set(known.withPriority());
        subscriptions.libraryTables(known.ofLibraries());
        members.addListener(this::memberChanged);
    }

    private synchronized void memberChanged(@Nullable MemberRecord before, MemberRecord after) {
        if (!after.isPresent() || (before != null && before.startedAt() != after.startedAt())) {
            told.remove(after.id());
            schemas.remove(after.id());
            late.gone(after.id());
            decide(List.of());
        }
    }

    /**
     * Decides the admission of this node's tables while it joins. Call it before the node starts.
     *
     * @param onRefusal leaves the cluster
     */
    public synchronized void admitLate(Admission admission, Runnable onRefusal) {
        late = new LateAdmission(admission, known);
        leave = onRefusal;
        shared = known.without(late.withheld());
        progress.states()
                .filter(state -> state.may(SyncState.Permission.ANSWER))
                .next()
                .subscribe(state -> admitOwn());
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a mark that stays only makes the next start ask again
    private synchronized void admitOwn() {
        if (late.close()) {
            shared = known;
            state++;
            context.database().writeInternal(UnadmittedTables::admit);
            context.loop().execute(this::meetNeighbours);
        }
    }

    /** Returns false if the schema of this node is refused. */
    @SuppressWarnings("FutureReturnValueIgnored") // a survey does not fail
    private synchronized boolean decide(List<TableDeclaration> news) {
        if (late.isOpen() && progress.state().may(SyncState.Permission.ANSWER)) {
            admitOwn();
        }
        if (!late.isOpen()) {
            return true;
        }
        shared = known.without(late.withheld());
        ClusterTables cluster = shared.plus(news);
        if (late.refuses(cluster)) {
            guard.refuseOwn(late.refusal().orElseThrow());
            leave.run();
        } else if (late.beginsSurvey(cluster)) {
            TableSurvey survey = new TableSurvey(context.transport(), guard, cluster.digest());
            survey.ask(presentMembers(), () -> false)
                    .thenRun(() -> context.loop().execute(() -> surveyed(survey)));
        }
        progress.admission(late.refusal(), late.delay(cluster));
        return late.refusal().isEmpty();
    }

    private synchronized void surveyed(TableSurvey survey) {
        late.surveyed(survey.running());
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
    public void requireAdmission(ProposedSchema schema) {
        ClusterTables cluster = shared;
        Admission admission = new Admission(
                schema, cluster.ownDeclarations(), List.of(), context.database().read(schema::doubtfulConstraints));
        TableSurvey survey = new TableSurvey(context.transport(), guard, cluster.digest());
        if (!SchemaInquiry.isAdmitted(admission, cluster, survey)) {
            context.host()
                    .await(
                            survey.ask(presentMembers(), () -> SchemaInquiry.isAdmitted(admission, cluster, survey)),
                            TableSurvey.PATIENCE);
            SchemaInquiry.require(admission, cluster.plus(survey.accepted()), survey.running());
        }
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
                .thenAccept(theirs -> {
                    if (theirs.digest() == shared.digest()) {
                        met(peer, before);
                    } else {
                        offer(peer, address);
                    }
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
    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
    private void offer(ActorId peer, InetSocketAddress address) {
        long before;
        synchronized (this) {
            if (!offered.add(peer)) {
                return;
            }
            before = state;
        }
        ask(address, true).whenComplete((theirs, failure) -> {
            if (failure == null) {
                met(peer, before);
            } else {
                failed(peer, failure);
            }
            context.loop().schedule(failure == null ? Duration.ZERO : STORING, () -> {
                if (endOffer(peer, before)) {
                    meet(peer, address);
                }
            });
        });
    }

    /** Returns whether this node has learned more since the offer. */
    private synchronized boolean endOffer(ActorId peer, long before) {
        offered.remove(peer);
        return state != before;
    }

    private synchronized void met(ActorId peer, long before) {
        if (schemas.containsKey(peer)) {
            told.put(peer, before);
        }
    }

    /** Completes with the answer of the peer, when its declarations are stored. */
    private CompletableFuture<KnownTables> ask(InetSocketAddress address, boolean withDeclarations) {
        return SingleReplyExchange.ask(context.transport(), address, message(withDeclarations, false))
                .thenCompose(answer -> {
                    if (!(answer.message() instanceof KnownTables theirs)) {
                        throw new ProtocolException(
                                "not a reply: " + answer.message().getClass().getSimpleName());
                    }
                    return take(answer.from(), theirs)
                            .thenCompose(done -> isRefused()
                                    ? new CompletableFuture<KnownTables>()
                                    : CompletableFuture.completedFuture(theirs));
                });
    }

    private synchronized boolean isRefused() {
        return late.refusal().isPresent();
    }

    private synchronized KnownTables message(boolean withDeclarations, boolean withMembers) {
        ClusterTables now = shared;
        return new KnownTables(
                now.own(),
                now.digest(),
                withDeclarations ? now.all() : List.of(),
                new KnownTables.Joining(
                        late.isOpen() || progress.state().phase() == SyncState.Phase.JOINING,
                        false,
                        isRefused() ? List.of() : late.withheld(),
                        withMembers ? presentMembers() : List.of()));
    }

    /** Answers a request, and an offer once it is stored. Does not block. */
    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
    public void serve(Peer from, KnownTables theirs, ExchangeResponder responder) {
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
            KnownTables answer =
                    message(theirs.digest() != shared.digest(), theirs.joining().isInquiry());
            responder.sendLast(Wire.encode(answer, from.software()));
        });
    }

    /** Bounds the offers that wait for the writer. A peer repeats one that is turned away. */
    private synchronized boolean admit(ActorId peer) {
        return waiting.size() < MAX_WAITING && waiting.add(peer);
    }

    private synchronized void release(ActorId peer) {
        waiting.remove(peer);
    }

    private CompletableFuture<?> take(Peer from, KnownTables theirs) {
        if (theirs.joining().isInquiry()) {
            return CompletableFuture.completedFuture(null);
        }
        boolean isMember =
                members.find(from.actorId()).filter(MemberRecord::isPresent).isPresent();
        if (isMember && note(from.actorId(), theirs.own())) {
            logConflicts();
        }
        List<TableDeclaration> news = accepted(from, theirs.declarations()).stream()
                .filter(one -> !known.has(one))
                .toList();
        synchronized (this) {
            late.heard(
                    from.actorId(),
                    theirs.declarations(),
                    isMember ? accepted(from, theirs.joining().proposed()) : List.of());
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

    /** Returns whether no other peer has this schema. */
    private synchronized boolean note(ActorId peer, List<Long> schema) {
        Optional<List<Long>> same =
                schemas.values().stream().filter(schema::equals).findFirst();
        schemas.put(peer, same.orElse(schema));
        return same.isEmpty();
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
        List<String> conflicts = conflicts();
        conflicts.stream()
                .filter(conflict -> !logged.contains(conflict))
                .forEach(conflict -> warnings.warn("{}", conflict));
        logged = conflicts;
    }

    private record Declarer(TableDeclaration declaration, ActorId node) {}

    /** Returns a line for each table that applications with present members declare differently. */
    public synchronized List<String> conflicts() {
        Map<Long, ActorId> nodes = new TreeMap<>();
        known.own().forEach(id -> nodes.put(id, context.self()));
        schemas.forEach((peer, schema) -> schema.forEach(id -> nodes.putIfAbsent(id, peer)));
        Map<String, List<Declarer>> byTable = new TreeMap<>();
        nodes.forEach((id, node) -> known.find(id).ifPresent(one -> byTable.computeIfAbsent(
                        SqlNames.lower(one.shape().name()), name -> new ArrayList<>())
                .add(new Declarer(one, node))));
        return byTable.values().stream()
                .flatMap(all -> conflict(all).stream())
                .limit(MAX_CONFLICTS)
                .toList();
    }

    private Optional<String> conflict(List<Declarer> all) {
        all.sort(Comparator.comparing(one -> !one.node().equals(context.self())));
        for (Declarer a : all) {
            for (Declarer b : all) {
                if (TableConflict.exists(a.declaration(), b.declaration())) {
                    return Optional.of(TableConflict.describe(
                            name(a),
                            a.declaration().shape(),
                            name(b),
                            b.declaration().shape()));
                }
            }
        }
        return Optional.empty();
    }

    private String name(Declarer one) {
        String application = TableOrigin.application(one.declaration());
        if (!application.isEmpty()) {
            return "application " + application;
        }
        String name = one.node().equals(context.self())
                ? context.options().name()
                : members.find(one.node()).map(MemberRecord::name).orElse("");
        return "node " + name + " (" + one.node().shortId() + ")";
    }
}
