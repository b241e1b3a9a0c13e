package dev.corrosion.node.verify;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.RowKey;
import dev.corrosion.crdt.RowState;
import dev.corrosion.crdt.compare.ComparedTable;
import dev.corrosion.crdt.compare.RowDigest;
import dev.corrosion.crdt.compare.RowPage;
import dev.corrosion.crdt.compare.RowReader;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Fingerprint;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.node.runtime.EventLoop;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.runtime.NodeCounters;
import dev.corrosion.node.runtime.PeerQuota;
import dev.corrosion.node.runtime.RateLimitedLog;
import dev.corrosion.node.runtime.RateLimiter;
import dev.corrosion.node.security.WriteGuard;
import dev.corrosion.node.tombstones.HorizonFingerprint;
import dev.corrosion.protocol.ProtocolException;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.protocol.sync.VerifyFound;
import dev.corrosion.protocol.sync.VerifyMessage;
import dev.corrosion.protocol.sync.VerifyRanges;
import dev.corrosion.protocol.sync.VerifyRepair;
import dev.corrosion.protocol.sync.VerifyRows;
import dev.corrosion.protocol.sync.VerifyStates;
import dev.corrosion.store.Database;
import dev.corrosion.transport.ExchangeResponder;
import dev.corrosion.transport.Peer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/**
 * Answers the requests of a {@link VerifyRound}. Keeps no state between requests: each reads a bounded part of one
 * snapshot. Thread-safe.
 */
public final class VerifyServer {

    private static final QueuedLog log = new QueuedLog(VerifyServer.class);

    /** Running requests including their pauses; further ones are rejected. */
    public static final int MAX_QUESTIONS = 4;

    /** Share of one peer, which sends one at a time. */
    static final int MAX_QUESTIONS_OF_A_PEER = 2;

    /** Rows read for one request: more than the peer has, since there may be more here. */
    static final int MAX_ROWS = 2 * VerifyRound.MAX_ROWS;

    /** Bytes read for one request. */
    static final long MAX_BYTES = 4 * VerifyRound.MAX_BYTES;

    /** Read rate for all peers together. */
    static final long BYTES_PER_SECOND = 16L << 20;

    /** A range with at most this many rows is answered row by row. */
    static final int FEW_ROWS = 64;

    /** Number of parts into which a larger range is divided. */
    static final int PARTS = 16;

    /** Notified of repairs that a peer has requested. */
    interface Listener {
        void repaired(ActorId peer, String table, RowRepairs.Result result);
    }

    private final NodeContext context;
    private final EventLoop loop;
    private final Executor executor;
    private final Database database;
    private final Supplier<HorizonFingerprint> horizons;
    private final WriteGuard guard;
    private final Listener listener;
    private final RateLimiter pace = new RateLimiter(BYTES_PER_SECOND);
    private final NodeCounters counters;
    private final RateLimitedLog warnings;
    private final PeerQuota places;

    /** Reply, and the bytes read for it. */
    private record Answer(Message message, long bytes) {}

    VerifyServer(
            NodeContext context,
            Executor executor,
            Supplier<HorizonFingerprint> horizons,
            WriteGuard guard,
            Listener listener) {
        this.context = context;
        this.executor = executor;
        this.database = context.database();
        this.horizons = horizons;
        this.guard = guard;
        this.counters = context.counters();
        this.loop = context.loop();
        this.places = new PeerQuota(MAX_QUESTIONS, MAX_QUESTIONS_OF_A_PEER, "verification requests", loop::now);
        this.warnings = new RateLimitedLog(log, RateLimitedLog.MAX_WARNINGS, loop::now);
        this.listener = listener;
    }

    /** Answers a request. Does not block. */
    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
    void serve(Peer peer, VerifyMessage question, ExchangeResponder responder) {
        ActorId asker = peer.actorId();
        if (!places.acquire(asker)) {
            counters.messagesTurnedAway.increment();
            responder.fail();
            return;
        }
        CompletableFuture<Answer> answered;
        try {
            answered = CompletableFuture.supplyAsync(() -> answer(peer, question), executor)
                    .thenCompose(answer -> answer);
        } catch (RejectedExecutionException e) {
            answered = CompletableFuture.failedFuture(e);
        }
        answered.whenComplete((answer, failure) -> {
            if (failure != null) {
                log.debug(
                        "Failed to answer a verification request of {}: {}",
                        peer.actorId().shortId(),
                        failure.toString());
                responder.fail();
                places.release(asker);
                return;
            }
            Duration pause = pace.sent(answer.bytes(), loop.now());
            loop.schedule(pause, () -> {
                places.release(asker);
                send(answer.message(), responder);
            });
        });
    }

    private void send(Message answer, ExchangeResponder responder) {
        try {
            responder.sendLast(Wire.encode(answer));
        } catch (IllegalArgumentException e) {
            log.warn("Failed to send a reply: {}", e.toString());
            responder.fail();
        }
    }

    private CompletableFuture<Answer> answer(Peer peer, VerifyMessage question) {
        if (question instanceof VerifyRanges ranges) {
            HorizonFingerprint horizon = require(ranges.horizon());
            Answer answer = database.read(connection -> ranges(connection, ranges, horizon.horizon()));
            require(ranges.horizon());
            return CompletableFuture.completedFuture(answer);
        }
        if (question instanceof VerifyRows rows) {
            require(rows.horizon());
            Map<ActorId, ActorVersions> holds = context.committedVersions();
            Answer answer = database.read(connection -> rows(connection, rows, holds));
            require(rows.horizon());
            return CompletableFuture.completedFuture(answer);
        }
        if (question instanceof VerifyRepair repair) {
            return repair(peer, repair);
        }
        throw new ProtocolException("not a request: " + question.getClass().getSimpleName());
    }

    private HorizonFingerprint require(Fingerprint theirs) {
        HorizonFingerprint horizon = horizons.get();
        if (!horizon.fingerprint().equals(theirs)) {
            throw new CancellationException("the tombstone horizons differ and must be aligned by anti-entropy first");
        }
        return horizon;
    }

    private static Answer ranges(Connection connection, VerifyRanges question, Horizon horizon) throws SQLException {
        Map<String, Optional<ComparedTable>> tables = new HashMap<>();
        List<VerifyFound.Answer> answers = new ArrayList<>();
        int rows = 0;
        long bytes = 0;
        for (VerifyRanges.Range range : question.ranges()) {
            String name = range.scope().table();
            if (!tables.containsKey(name)) {
                tables.put(name, Optional.ofNullable(ComparedTable.read(connection, name)));
            }
            Optional<ComparedTable> table = tables.get(name);
            if (table.isEmpty()) {
                answers.add(new VerifyFound.NoTable());
                continue;
            }
            ComparedTable narrowed =
                    VerifyScopes.narrowed(table.get(), range.scope().columns());
            if (narrowed.schema() != range.scope().schema()) {
                answers.add(new VerifyFound.OtherSchema(
                        table.get().keySchema(), table.get().declarations()));
            } else if (rows >= MAX_ROWS || bytes >= MAX_BYTES) {
                answers.add(new VerifyFound.Parts(List.of(rest(range)), true));
            } else {
                RowPage page = new RowReader(connection, narrowed)
                        .page(range.keys(), horizon, MAX_ROWS - rows, MAX_BYTES - bytes);
                rows += page.rows().size();
                bytes += page.bytes();
                answers.add(compared(range, page));
            }
        }
        return new Answer(new VerifyFound(answers), bytes);
    }

    private static VerifyFound.Answer compared(VerifyRanges.Range range, RowPage page) {
        if (page.whole() && page.rows().size() == range.rows() && page.sum().equals(range.sum())) {
            return new VerifyFound.Equal();
        }
        if (page.whole() && page.rows().size() <= FEW_ROWS) {
            return new VerifyFound.Rows(page.rows());
        }
        List<VerifyFound.Part> parts = new ArrayList<>();
        int size = Math.max(1, (page.rows().size() + PARTS - 1) / PARTS);
        for (int from = 0; from < page.rows().size(); from += size) {
            int to = Math.min(page.rows().size(), from + size);
            List<RowDigest> part = page.rows().subList(from, to);
            RowKey upTo = to == page.rows().size()
                    ? page.read()
                    : part.get(part.size() - 1).key();
            parts.add(new VerifyFound.Part(upTo, part.size(), RowPage.sum(part)));
        }
        if (parts.isEmpty()) {
            parts.add(new VerifyFound.Part(page.read(), 0, Fingerprint.NONE));
        }
        if (!page.whole()) {
            parts.add(rest(range));
        }
        return new VerifyFound.Parts(parts, !page.whole());
    }

    private static VerifyFound.Part rest(VerifyRanges.Range range) {
        return new VerifyFound.Part(range.keys().upTo(), 0, Fingerprint.NONE);
    }

    private static Answer rows(Connection connection, VerifyRows question, Map<ActorId, ActorVersions> holds)
            throws SQLException {
        RowReader reader = new RowReader(connection, VerifyScopes.require(connection, question.scope()));
        List<RowState> rows = new ArrayList<>();
        long bytes = 0;
        for (RowKey key : question.keys()) {
            if (bytes > RowRepairs.MAX_BYTES) {
                break;
            }
            RowState row = reader.row(key);
            rows.add(row);
            bytes += row.estimatedBytes();
        }
        return new Answer(new VerifyStates(holds, rows), bytes);
    }

    private CompletableFuture<Answer> repair(Peer peer, VerifyRepair question) {
        String table = question.scope().table();
        RowRepairs repairs = new RowRepairs(
                context.replica().merges(),
                context::committedVersions,
                horizons,
                require(question.horizon()),
                question.scope(),
                question.holds(),
                question.rows(),
                guard.mayWrite(peer.credentials(), table),
                warnings);
        return database.maintain(repairs).thenApply(result -> {
            listener.repaired(peer.actorId(), table, result);
            return new Answer(new VerifyStates(result.holds(), result.rows()), 0);
        });
    }
}
