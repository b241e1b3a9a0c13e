package dev.corrosion.node.antientropy;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.replica.Replica;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Ledger;
import dev.corrosion.node.replication.HoldBackStatus;
import dev.corrosion.node.runtime.Bandwidth;
import dev.corrosion.node.runtime.EventLoop;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.runtime.NodeCounters;
import dev.corrosion.node.runtime.PeerQuota;
import dev.corrosion.node.runtime.RateLimiter;
import dev.corrosion.node.runtime.StreamedResponse;
import dev.corrosion.node.snapshot.DatabaseSize;
import dev.corrosion.node.snapshot.SnapshotFiles;
import dev.corrosion.node.snapshot.SnapshotSource;
import dev.corrosion.node.tombstones.HorizonAlignment;
import dev.corrosion.node.tombstones.HorizonFingerprint;
import dev.corrosion.protocol.ProtocolException;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.sync.QuorumView;
import dev.corrosion.protocol.sync.RowsIncomplete;
import dev.corrosion.protocol.sync.SnapshotRequest;
import dev.corrosion.protocol.sync.SyncDigest;
import dev.corrosion.protocol.sync.SyncEqual;
import dev.corrosion.protocol.sync.SyncFetch;
import dev.corrosion.protocol.sync.SyncHolds;
import dev.corrosion.protocol.sync.SyncMessage;
import dev.corrosion.protocol.sync.SyncPhase;
import dev.corrosion.protocol.sync.SyncRequest;
import dev.corrosion.store.Database;
import dev.corrosion.transport.ExchangeResponder;
import dev.corrosion.transport.Peer;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Answers the requests of anti-entropy: compares ledgers, and sends versions and snapshots. */
public final class SyncServer implements AutoCloseable {

    private static final NodeLog log = new NodeLog(SyncServer.class);

    /** Fetches served at a time. */
    static final int MAX_SESSIONS = 8;

    /** Fetches that may wait; further ones are rejected and go to another peer. */
    static final int MAX_WAITING = 32;

    /** Running and waiting fetches of one peer, which sends one at a time. */
    public static final int MAX_FETCHES_OF_A_PEER = 4;

    /** Running and waiting comparisons. */
    static final int MAX_QUESTIONS = 128;

    /** Share of one peer. */
    static final int MAX_QUESTIONS_OF_A_PEER = 8;

    public static final int THREADS = 2;

    /** Tasks that wait for a thread: one for each fetch, and the comparisons. */
    public static final int MAX_QUEUED = 256;

    private final NodeContext context;
    private final EventLoop loop;
    private final Executor executor;
    private final Database database;
    private final Replica replica;
    private final Ledger ledger;
    private final LedgerComparisonServer comparisons;
    private final HorizonAlignment horizons;
    private final SnapshotFiles snapshots;
    private final NodeCounters counters;
    private final HoldBackStatus holdBack;
    private final SyncProgress progress;
    private final PeerQuota fetches;
    private final PeerQuota questions;
    private final AtomicLong contents = new AtomicLong();
    private final Bandwidth bandwidth;
    private final RateLimiter pace;

    /** Guarded by this, like {@link #waiting}. */
    private final Set<StreamedResponse> sessions = new LinkedHashSet<>();

    private final Deque<Supplier<StreamedResponse>> waiting = new ArrayDeque<>();

    /**
     * @param executor reads the database
     * @param bandwidth limits all responses together
     * @param peerHolds receives the complete ledger of a peer whenever it is known
     */
    SyncServer(
            NodeContext context,
            Executor executor,
            Bandwidth bandwidth,
            HorizonAlignment horizons,
            SnapshotFiles snapshots,
            Consumer<Map<ActorId, ActorVersions>> peerHolds,
            HoldBackStatus holdBack,
            SyncProgress progress) {
        this.progress = progress;
        this.holdBack = holdBack;
        this.context = context;
        this.loop = context.loop();
        this.executor = executor;
        this.bandwidth = bandwidth;
        this.pace = bandwidth.answered();
        this.database = context.database();
        this.replica = context.replica();
        this.ledger = context.ledger();
        this.comparisons = new LedgerComparisonServer(
                ledger, horizons::known, () -> DatabaseSize.of(database).bytes(), (peer, holds, theirs) -> {
                    peerHolds.accept(holds);
                    return horizons.asked(peer, holds, theirs);
                });
        this.horizons = horizons;
        this.snapshots = snapshots;
        this.counters = context.counters();
        this.fetches = new PeerQuota(MAX_SESSIONS + MAX_WAITING, MAX_FETCHES_OF_A_PEER, "fetches", loop::now);
        this.questions = new PeerQuota(MAX_QUESTIONS, MAX_QUESTIONS_OF_A_PEER, "comparisons", loop::now);
    }

    /** Answers a request. Does not block. */
    public void serve(Peer peer, SyncMessage question, ExchangeResponder responder) {
        if (question instanceof SyncDigest digest) {
            answer(peer, () -> withState(() -> comparisons.answer(peer.actorId(), digest)), responder);
        } else if (question instanceof SyncRequest request) {
            answer(
                    peer,
                    () -> withState(() -> withEpoch(peer, request, comparisons.answer(peer.actorId(), request))),
                    responder);
        } else if (question instanceof RowsIncomplete rows) {
            answer(peer, () -> RowConfirmation.answer(context, rows, !holdBack.hasSkipped()), responder);
        } else if (question instanceof SyncFetch fetch) {
            fetch(peer, fetch, responder);
        } else if (question instanceof SnapshotRequest request) {
            snapshots.require(horizons.snapshotBasis());
            admit(
                    peer.actorId(),
                    () -> new SnapshotSource(snapshots, request, bandwidth.frameBytes(SnapshotSource.CHUNK_BYTES)),
                    responder);
        } else {
            throw new ProtocolException("not a request: " + question.getClass().getSimpleName());
        }
    }

    /** Adds the phase of this node before its ledger was read, and whether it was consistent before and after. */
    private SyncMessage withState(Supplier<SyncMessage> comparison) {
        SyncPhase reached = progress.phase();
        SyncPhase confirmed = progress.confirmedPhase();
        QuorumView quorum = progress.view();
        boolean before = holdBack.isConsistent();
        SyncMessage answer = comparison.get();
        boolean consistent = before && holdBack.isConsistent();
        if (answer instanceof SyncHolds holds) {
            return new SyncHolds(
                    holds.holds(), holds.databaseBytes(), holds.epoch(), consistent, reached, confirmed, quorum);
        }
        return answer instanceof SyncEqual ? new SyncEqual(consistent, reached, confirmed, quorum) : answer;
    }

    /** Adds the epoch for a node that has nothing of others yet. */
    private SyncMessage withEpoch(Peer peer, SyncRequest request, SyncMessage answer) {
        return answer instanceof SyncHolds holds
                        && request.holds().keySet().stream().allMatch(peer.actorId()::equals)
                ? new SyncHolds(holds.holds(), holds.databaseBytes(), horizons.offer())
                : answer;
    }

    private void answer(Peer asker, Supplier<SyncMessage> answer, ExchangeResponder responder) {
        ActorId peer = asker.actorId();
        horizons.met(asker);
        if (!questions.acquire(peer)) {
            turnAway(responder);
            return;
        }
        try {
            executor.execute(() -> {
                try {
                    responder.sendLast(Wire.encode(answer.get(), asker.software()));
                } catch (RuntimeException e) {
                    log.debug("Failed to answer a comparison: {}", e.toString());
                    responder.fail();
                } finally {
                    questions.release(peer);
                }
            });
        } catch (RejectedExecutionException e) {
            questions.release(peer);
            turnAway(responder);
        }
    }

    private void turnAway(ExchangeResponder responder) {
        counters.messagesTurnedAway.increment();
        responder.fail();
    }

    private void fetch(Peer peer, SyncFetch fetch, ExchangeResponder responder) {
        HorizonFingerprint horizon = horizons.known();
        if (!fetch.horizon().equals(horizon.fingerprint())) {
            responder.fail(); // the horizon has moved since the comparison and must be aligned first
            return;
        }
        long content = contents.get();
        Runnable requireUnchanged = () -> {
            if (!horizons.horizon().equals(horizon.horizon())) {
                // Tombstones collected since may be missing in the frame, and the peer does not know that.
                throw new CancellationException("tombstones were collected meanwhile");
            }
            if (contents.get() != content || content % 2 != 0) {
                throw new CancellationException("the database was replaced meanwhile");
            }
        };
        int frameBytes = bandwidth.frameBytes(VersionReader.FRAME_BYTES);
        admit(
                peer.actorId(),
                () -> new VersionSource(
                        context, holdBack, peer.software(), fetch, frameBytes, requireUnchanged, horizons::isCopy),
                responder);
    }

    /**
     * Aborts running reads because the tables are replaced. Called before and after the replacement, so that the
     * counter is odd in between.
     */
    public void contentChanges() {
        contents.incrementAndGet();
    }

    /** Completes when everything committed so far by this node is on disk. */
    private CompletableFuture<Void> durable() {
        return ledger.whenHeld(replica.own().id(), replica.own().version());
    }

    private void admit(ActorId peer, Supplier<StreamedResponse.Source> source, ExchangeResponder responder) {
        if (!fetches.acquire(peer)) {
            turnAway(responder);
            return;
        }
        Supplier<StreamedResponse> session = () -> new StreamedResponse(
                loop, executor, pace, source.get(), this::durable, responder, over -> over(peer, over));
        synchronized (this) {
            if (sessions.size() >= MAX_SESSIONS) {
                waiting.add(session);
                return;
            }
        }
        begin(session);
    }

    private void begin(Supplier<StreamedResponse> made) {
        StreamedResponse session = made.get();
        synchronized (this) {
            sessions.add(session);
        }
        session.next();
    }

    private void over(ActorId peer, StreamedResponse session) {
        fetches.release(peer);
        Supplier<StreamedResponse> next;
        synchronized (this) {
            sessions.remove(session);
            next = sessions.size() < MAX_SESSIONS ? waiting.poll() : null;
        }
        if (next != null) {
            begin(next);
        }
    }

    /** Aborts all responses. */
    @Override
    public void close() {
        Set<StreamedResponse> left;
        synchronized (this) {
            waiting.clear();
            left = Collections.unmodifiableSet(new LinkedHashSet<>(sessions));
        }
        left.forEach(StreamedResponse::stop);
    }
}
