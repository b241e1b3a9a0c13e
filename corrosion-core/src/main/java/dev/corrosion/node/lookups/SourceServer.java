package dev.corrosion.node.lookups;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionException;
import dev.corrosion.SyncState;
import dev.corrosion.crdt.replica.ChangeReader;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.node.replication.PriorityTables;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.sync.LookupMessage;
import dev.corrosion.store.sqlite.PreparedStatements;
import dev.corrosion.subscription.Subscriptions;
import dev.corrosion.sync.VersionSets;
import dev.corrosion.transport.ExchangeResponder;
import dev.corrosion.transport.Peer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** Answers the requests of followers, and of a {@link RemoteTable}. Its state is confined to its thread. */
final class SourceServer {

    private static final NodeLog log = new NodeLog(SourceServer.class);

    static final int MAX_FOLLOWERS = 8;

    /** Time for which a request waits for a change, or for the versions that it wants. */
    static final Duration HOLD = Duration.ofSeconds(1);

    /** Time without a request after which a follower gives up its place to another. */
    private static final Duration IDLE = Duration.ofSeconds(5);

    private static final Duration TICK = Duration.ofMillis(100);

    private record FollowerId(ActorId node, long follower, List<String> tables) {}

    private record Held(Peer from, LookupMessage.Request request, ExchangeResponder responder) {}

    private final NodeContext context;
    private final OwnCopy own;
    private final PriorityTables priority;
    private final Subscriptions subscriptions;
    private final SerialThread thread;
    private final Map<FollowerId, Session> sessions = new LinkedHashMap<>();

    /** Room for requests that wait for the thread. */
    private final Semaphore room = new Semaphore(2 * MAX_FOLLOWERS);

    private boolean ticking;

    SourceServer(NodeContext context, OwnCopy own, PriorityTables priority, Subscriptions subscriptions) {
        this.context = context;
        this.own = own;
        this.priority = priority;
        this.subscriptions = subscriptions;
        this.thread = new SerialThread(context, "lookup-source");
    }

    /** Any thread; does not block. */
    void serve(Peer from, LookupMessage.Request request, ExchangeResponder responder) {
        if (request.number() == 0 && own.progress().state().may(SyncState.Permission.ANSWER) && room.tryAcquire()) {
            thread.execute(() -> answerOnce(new Held(from, request, responder)));
        } else if (own.mayServe() && request.tables().stream().allMatch(priority::contains) && room.tryAcquire()) {
            thread.execute(() -> {
                room.release();
                accept(
                        new FollowerId(from.actorId(), request.follower(), request.tables()),
                        new Held(from, request, responder));
            });
        } else {
            responder.end();
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the asker gets the failure
    private void answerOnce(Held to) {
        try {
            SourceAnswer answer = context.database().read(connection -> {
                SourceAnswer rows = new SourceAnswer();
                try (PreparedStatements statements = new PreparedStatements(connection)) {
                    for (TableSql table :
                            TableSql.of(context.replica().tables(), to.request().tables())) {
                        rows.read(statements, table, null);
                    }
                }
                return rows;
            });
            byte[] end = Wire.encode(
                    new LookupMessage.End(true, Map.of(), Map.of()), to.from().software());
            answer.send(end, to.responder()).whenComplete((sent, failure) -> room.release());
        } catch (CorrosionException e) {
            log.debug("Failed to read rows for a dry run", e);
            room.release();
            to.responder().end();
        }
    }

    private void accept(FollowerId id, Held held) {
        if (!hasPlaceFor(id)) {
            dropIdle(IDLE);
        }
        if (!hasPlaceFor(id)) {
            held.responder().end();
            return;
        }
        sessions.computeIfAbsent(id, first -> new Session(first.tables())).hold(held);
        scheduleTick();
    }

    private boolean hasPlaceFor(FollowerId id) {
        return sessions.size() < MAX_FOLLOWERS || sessions.containsKey(id);
    }

    private void dropIdle(Duration limit) {
        sessions.values().removeIf(session -> session.closeIfIdle(limit));
    }

    private void scheduleTick() {
        if (!ticking && !sessions.isEmpty()) {
            ticking = true;
            thread.schedule(TICK, () -> {
                ticking = false;
                sessions.values().forEach(Session::answerIfDue);
                dropIdle(FollowerStateMachine.RETENTION);
                scheduleTick();
            });
        }
    }

    void close() {
        thread.close();
    }

    /** What one follower has got, and what has changed since. */
    private final class Session {

        private final ChangedKeys changed;
        private final Runnable unwatch;
        private CompletableFuture<?> sending = CompletableFuture.completedFuture(true);
        private Map<ActorId, ActorVersions> versions = Map.of();
        private ChangedKeys.Taken keys = ChangedKeys.Taken.ALL;
        private @Nullable Held held;
        private long answered;
        private long askedAt;

        Session(List<String> tables) {
            this.changed = new ChangedKeys(tables, () -> thread.execute(this::answerIfDue));
            this.unwatch = subscriptions.watch(changed);
        }

        void hold(Held next) {
            if (held != null) {
                held.responder().end();
            }
            held = next;
            askedAt = context.loop().now();
            answerIfDue();
        }

        boolean closeIfIdle(Duration limit) {
            boolean idle = held == null && sending.isDone() && context.loop().now() - askedAt >= limit.toNanos();
            if (idle) {
                unwatch.run();
            }
            return idle;
        }

        void answerIfDue() {
            Held waiting = held;
            if (waiting == null) {
                return;
            }
            LookupMessage.Request request = waiting.request();
            boolean expired = context.loop().now() - askedAt >= HOLD.toNanos();
            boolean complete = request.since() == 0 || request.since() != answered;
            boolean able = sending.isDone()
                    && (!complete || own.mayBeginCopy())
                    && VersionSets.missing(request.wanted(), context.ledger()::of)
                            .isEmpty();
            List<TableSql> tables = TableSql.of(context.replica().tables(), request.tables());
            if (!own.mayServe() || tables.size() != request.tables().size() || (expired && !able)) {
                held = null;
                waiting.responder().end();
            } else if (able
                    && (expired
                            || complete
                            || !changed.isEmpty()
                            || !request.wanted().isEmpty())) {
                held = null;
                answered = 0;
                try {
                    answer(tables, complete, waiting);
                    answered = request.number();
                } catch (CorrosionException e) {
                    log.debug("Failed to read rows for the lookups of another member", e);
                    context.host()
                            .incidents()
                            .report(
                                    "lookup-source",
                                    "this node failed to read rows for the lookups of another member: "
                                            + e.getMessage());
                    waiting.responder().end();
                }
            }
        }

        private void answer(List<TableSql> tables, boolean complete, Held to) {
            Map<ActorId, ActorVersions> before = complete ? Map.of() : versions;
            Runnable betweenCommits = () -> {
                keys = changed.take();
                versions = context.committedVersions();
            };
            Map<ActorId, RangeSet> unrelated = new TreeMap<>();
            SourceAnswer answer = context.database().readReserved(betweenCommits, connection -> {
                SourceAnswer rows = new SourceAnswer();
                try (PreparedStatements statements = new PreparedStatements(connection)) {
                    for (TableSql table : tables) {
                        rows.read(statements, table, complete ? null : keys.of(table.name()));
                    }
                    List<Long> ids = tables.stream().map(TableSql::id).toList();
                    for (ActorId actor : versions.keySet()) {
                        RangeSet added = Objects.requireNonNull(versions.get(actor))
                                .missingAt(before.getOrDefault(actor, ActorVersions.NONE))
                                .minus(to.request().wanted().getOrDefault(actor, RangeSet.EMPTY));
                        if (!added.isEmpty()) {
                            unrelated.put(actor, ChangeReader.withoutChanges(statements, ids, actor, added));
                        }
                    }
                }
                return rows;
            });
            Map<ActorId, ActorVersions> news = new TreeMap<>(versions);
            before.forEach((actor, known) -> {
                if (!news.remove(actor, known)) {
                    news.putIfAbsent(actor, ActorVersions.NONE); // the cluster has forgotten the actor
                }
            });
            // A local write that is not on disk may never reach another node (rule V7).
            long written =
                    versions.getOrDefault(context.self(), ActorVersions.NONE).head();
            unrelated.values().removeIf(ofActor -> ofActor.isEmpty() || FollowerStateMachine.isScattered(ofActor));
            byte[] end = Wire.encode(
                    new LookupMessage.End(complete, news, unrelated), to.from().software());
            sending = context.ledger()
                    .whenHeld(context.self(), written)
                    .thenCompose(durable -> answer.send(end, to.responder()));
        }
    }
}
