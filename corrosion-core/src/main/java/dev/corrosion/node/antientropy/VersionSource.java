package dev.corrosion.node.antientropy;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.replica.OwnActor;
import dev.corrosion.feature.Software;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Ledger;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.node.replication.HoldBackStatus;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.runtime.StreamedResponse;
import dev.corrosion.node.snapshot.DatabaseSize;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.protocol.sync.QuorumView;
import dev.corrosion.protocol.sync.SyncBuckets;
import dev.corrosion.protocol.sync.SyncFetch;
import dev.corrosion.protocol.sync.SyncHolds;
import dev.corrosion.protocol.sync.SyncPhase;
import dev.corrosion.store.ReadTask;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Versions requested by a peer, with the ledger of the moment at which they were read.
 *
 * <p>A peer that asks for the latest versions gets them from one read transaction. It can then apply them at once,
 * however much this node writes while they are on their way.
 */
final class VersionSource implements StreamedResponse.Source {

    /** Limit of one response, so that the peer has to queue again and others get their turn. */
    static final long MAX_CHANGES_BYTES = 8L << 20;

    /** Limit of what is read at once and waits in memory. The rest is read a few frames at a time. */
    static final long MAX_READ_BYTES = 4L << 20;

    private final NodeContext context;
    private final HoldBackStatus holdBack;
    private final Software receiver;
    private final SyncFetch request;
    private final VersionReader reader;
    private final Runnable requireUnchanged;
    private final BooleanSupplier isCopy;
    private final Deque<List<Message>> frames = new ArrayDeque<>();

    // As of the last read.
    private Ledger.@Nullable State ledger;
    private ActorVersions own = ActorVersions.NONE;
    private boolean consistent = true;

    private boolean ended;

    /**
     * @param requireUnchanged throws if a concurrent change may have made what was read incomplete
     * @param isCopy whether another database is known to have run with this actor ID
     */
    VersionSource(
            NodeContext context,
            HoldBackStatus holdBack,
            Software receiver,
            SyncFetch request,
            int frameBytes,
            Runnable requireUnchanged,
            BooleanSupplier isCopy) {
        this.context = context;
        this.holdBack = holdBack;
        this.receiver = receiver;
        this.request = request;
        this.reader = new VersionReader(context.replica(), request.wanted(), frameBytes);
        this.requireUnchanged = requireUnchanged;
        this.isCopy = isCopy;
    }

    @Override
    public byte[] encode(Message message) {
        return Wire.encode(message, receiver);
    }

    @Override
    public @Nullable List<Message> next() {
        if (frames.isEmpty() && !ended) {
            read();
        }
        return frames.poll();
    }

    private void read() {
        boolean first = ledger == null;
        long maxBytes = first && request.asksForLatest() ? MAX_READ_BYTES : 0;
        frames.addAll(readWithLedger(connection -> {
            reader.include(this::versionsOf);
            return reader.read(connection, maxBytes);
        }));
        requireUnchanged.run();
        ended = reader.isDone() || (reader.bytes() >= MAX_CHANGES_BYTES && reader.isBetweenVersions());
        if (first || ended) {
            // The peer must know the head of an actor before it applies versions below that (rule V8).
            List<Message> messages =
                    new ArrayList<>(List.of(holds(request.buckets(), first && maxBytes > 0 && !ended)));
            messages.addAll(frames.removeFirst());
            frames.addFirst(messages);
        }
    }

    /** A stalled disk may hold a commit for good, and this node may have the only copy of earlier versions. */
    private <T> T readWithLedger(ReadTask<T> task) {
        if (!context.database().isStalled()) {
            return context.database().readBetweenCommits(this::noteLedger, task);
        }
        noteLedger();
        return context.database().read(connection -> {
            Ledger stored = Ledger.load(connection, context.self(), OwnActor.versionIn(connection));
            if (!stored.snapshot().equals(Objects.requireNonNull(ledger).holds())) {
                throw new CancellationException("the snapshot has versions that the ledger lacks");
            }
            return task.run(connection);
        });
    }

    private void noteLedger() {
        ledger = context.ledger().state();
        // The ledger has an own version only once that is on disk, which the response waits for.
        own = new ActorVersions(context.replica().own().version(), RangeSet.EMPTY);
        consistent &= holdBack.isConsistent();
    }

    private ActorVersions versionsOf(ActorId actor) {
        if (!actor.equals(context.self())) {
            return Objects.requireNonNull(ledger).holds().getOrDefault(actor, ActorVersions.NONE);
        }
        // The other database may have used the numbers after the fork. A peer that got them from here, even as empty
        // versions, would never fetch those rows. This node's writes follow under its new ID (V10).
        return isCopy.getAsBoolean() ? new ActorVersions(context.replica().own().fork(), RangeSet.EMPTY) : own;
    }

    /** @param large whether to add the size of the database, from which the peer can tell that a snapshot is less work */
    private SyncHolds holds(SyncBuckets theirs, boolean large) {
        Ledger.State here = Objects.requireNonNull(ledger);
        Map<ActorId, ActorVersions> holds =
                LedgerComparison.of(here.holds(), theirs.bits(), LedgerComparison.differing(here, theirs));
        if (own.head() > 0) {
            holds.put(context.self(), own);
        }
        long databaseBytes = large ? DatabaseSize.of(context.database()).bytes() : 0;
        return new SyncHolds(
                holds, databaseBytes, null, consistent, SyncPhase.COMPLETE, SyncPhase.COMPLETE, QuorumView.COMPLETE);
    }
}
