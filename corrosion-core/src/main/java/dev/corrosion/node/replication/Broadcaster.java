package dev.corrosion.node.replication;

import dev.corrosion.NodeActivity;
import dev.corrosion.broadcast.Broadcast;
import dev.corrosion.broadcast.BroadcastEffect;
import dev.corrosion.broadcast.BroadcastEvent;
import dev.corrosion.broadcast.BroadcastOptions;
import dev.corrosion.crdt.replica.KeyClock;
import dev.corrosion.feature.Payload;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.node.runtime.EventLoop;
import dev.corrosion.node.runtime.MemberView;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.runtime.NodeCounters;
import dev.corrosion.node.runtime.RateLimitedLog;
import dev.corrosion.node.security.WriteGuard;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.broadcast.Announcement;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.protocol.broadcast.VersionHead;
import dev.corrosion.protocol.broadcast.VersionId;
import dev.corrosion.protocol.broadcast.VersionPart;
import dev.corrosion.protocol.broadcast.Want;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.sync.SyncEvent;
import dev.corrosion.transport.Peer;
import dev.corrosion.transport.Transport;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the broadcast state machine on the event loop: sends local commits, and receives and forwards those of other
 * nodes.
 */
public final class Broadcaster {

    private static final QueuedLog log = new QueuedLog(Broadcaster.class);

    /** Received bytes that may wait for the event loop before the peer is held back. */
    private static final long MAX_AHEAD_BYTES = 1L << 20;

    private final EventLoop loop;
    private final Transport transport;
    private final ApplyQueue queue;
    private final NodeCounters counters;
    private final KeyClock keys;

    private final Broadcast broadcast;
    private final WriteGuard guard;
    private final Predicate<ReceivedVersions> mergeable;
    private final Supplier<Horizon> horizons;
    private final Consumer<SyncEvent> scheduler;
    private final RateLimitedLog warnings;

    private Horizon horizon = Horizon.NONE;

    /** Completes when there is room for further messages after the last delivery. */
    private CompletableFuture<Void> applying = CompletableFuture.completedFuture(null);

    /** Bytes of received frames that wait for the event loop. */
    private final AtomicLong aheadBytes = new AtomicLong();

    /** Outbox after the last event. */
    private volatile NodeActivity.Queue outbox = new NodeActivity.Queue("outbox", 0, 0, 0, 0);

    private long duplicatesCounted;
    private long droppedCounted;

    /** @param scheduler is told what is missing or has arrived */
    public Broadcaster(
            NodeContext context,
            MemberView members,
            BroadcastOptions options,
            ApplyQueue queue,
            WriteGuard guard,
            Predicate<ReceivedVersions> mergeable,
            Supplier<Horizon> horizons,
            Consumer<SyncEvent> scheduler) {

        this.loop = context.loop();
        this.transport = context.transport();
        this.queue = queue;
        this.counters = context.counters();
        this.keys = context.replica().keys();

        this.guard = guard;
        this.mergeable = mergeable;
        this.horizons = horizons;
        this.scheduler = scheduler;
        this.warnings = new RateLimitedLog(log, RateLimitedLog.MAX_WARNINGS, loop::now);

        this.broadcast = new Broadcast(context.self(), options, (actor, version) -> context.ledger()
                .of(actor)
                .contains(version));
        members.addNeighbourListener(neighbourhood -> handle(new BroadcastEvent.ViewChanged(neighbourhood.routes())));
    }

    /**
     * Broadcasts a local version. Any thread, in the order of the versions.
     *
     * @param part the changes; null if peers must fetch them, for example because they are too large to be pushed
     */
    public void committed(long version, @Nullable VersionPart part) {
        BroadcastEvent event =
                part == null ? new BroadcastEvent.CommittedLarge(version) : new BroadcastEvent.Committed(part);
        loop.execute(() -> handle(event));
    }

    /**
     * Receives a frame without a request. Members forward versions of any author, except those of this node.
     *
     * @return completes when the next frame of this peer may be delivered
     */
    public CompletionStage<?> onFrame(Peer from, Message message) {
        boolean expected = message instanceof Changes
                || message instanceof VersionHead
                || message instanceof Announcement
                || message instanceof Want;
        if (!expected) {
            counters.messagesRejected.increment();
            warnings.warn(
                    "Dropped an unexpected {} from {}", from, message.getClass().getSimpleName());
            return CompletableFuture.completedFuture(null);
        }
        if (!guard.mayExchangeWith(from.actorId())) {
            loop.execute(() -> scheduler.accept(new SyncEvent.LackNoticed(from.actorId())));
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> room = new CompletableFuture<>();
        long bytes = ApplyQueue.bytes(message);
        // Holding back the transport for every frame would cost an additional turn of its thread.
        boolean ahead = aheadBytes.addAndGet(bytes) <= MAX_AHEAD_BYTES && !queue.isFull();
        loop.execute(() -> {
            aheadBytes.addAndGet(-bytes);
            received(from, message, room);
        });
        return ahead ? CompletableFuture.completedFuture(null) : room;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // either outcome makes room
    private void received(Peer from, Message message, CompletableFuture<Void> room) {
        if (message instanceof Changes changes) {
            counters.framesOfChanges.increment();
            keys.received(changes.keyTick());
        }
        Message admitted = message instanceof Changes changes ? admitted(from, changes) : message;
        if (admitted == null) {
            room.complete(null);
            return;
        }
        long refused = broadcast.refused();
        applying = CompletableFuture.completedFuture(null);
        for (Message safe : forwardable(from, admitted)) {
            handle(new BroadcastEvent.Received(from.actorId(), from.address(), safe));
        }
        applying.whenComplete((done, failure) -> room.complete(null));
        if (broadcast.refused() > refused) {
            counters.messagesRejected.add(broadcast.refused() - refused);
            warnings.warn("Dropped versions from {}: they are incomplete, or were written by this node", from);
        }
    }

    /**
     * Replaces versions that this node will not merge (G3) by their heads. Their sender may have missed deletions, and
     * other nodes would accept its changes from this one.
     */
    private List<Message> forwardable(Peer from, Message message) {
        if (!(message instanceof Changes changes)
                || mergeable.test(new ReceivedVersions(from.actorId(), message, null))) {
            return List.of(message);
        }
        return changes.parts().stream()
                .<Message>map(part ->
                        part.isWhole() ? new VersionHead(part.actor(), part.version()) : new Changes(List.of(part)))
                .toList();
    }

    /** Forgets the changes that were written or received before a snapshot. Any thread. */
    void contentReplaced() {
        loop.execute(() -> handle(new BroadcastEvent.ContentReplaced()));
    }

    /** Removes versions that the peer may not deliver, and requests them from their authors. */
    private @Nullable Changes admitted(Peer from, Changes changes) {
        Changes admitted = guard.admitted(from, changes);
        List<VersionPart> left = admitted == null ? List.of() : admitted.parts();
        if (left.size() < changes.parts().size()) {
            changes.parts().stream()
                    .filter(part -> !left.contains(part))
                    .map(VersionPart::actor)
                    .distinct()
                    .forEach(author -> scheduler.accept(new SyncEvent.LackNoticed(author)));

            // The rest of the tree would not hear of these versions. A head is forwarded once its version has come
            // from the author.
            changes.parts().stream()
                    .filter(part -> !left.contains(part) && !part.actor().equals(from.actorId()))
                    .forEach(part -> handle(new BroadcastEvent.Received(
                            from.actorId(), from.address(), new VersionHead(part.actor(), part.version()))));
        }
        return admitted;
    }

    /** Returns whether a version or its head has been received. On the event loop. */
    public boolean isKnown(VersionId id) {
        return broadcast.isKnown(id);
    }

    /** Records that the transport dropped a frame. Any thread. */
    public void shed(InetSocketAddress to) {
        loop.execute(() -> handle(new BroadcastEvent.Shed(to)));
    }

    /** Records that frames to a peer may have been lost with a dead link. */
    public void linkReplaced(InetSocketAddress to) {
        loop.execute(() -> handle(new BroadcastEvent.LinkReplaced(to)));
    }

    /** Returns the load of the queue of outgoing changes, for all peers together. Any thread. */
    public NodeActivity.Queue outbox() {
        return outbox;
    }

    /** Returns the load of the queue of received frames that wait for the event loop. Any thread. */
    public NodeActivity.Queue inbox() {
        return new NodeActivity.Queue("inbox", 0, 0, aheadBytes.get(), MAX_AHEAD_BYTES);
    }

    private void handle(BroadcastEvent event) {
        Horizon before = horizon;
        horizon = horizons.get();
        if (!horizon.equals(before)) {
            handle(new BroadcastEvent.HorizonMoved());
        }
        for (BroadcastEffect effect : broadcast.on(event, loop.now())) {
            if (effect instanceof BroadcastEffect.Send send && guard.mayBroadcast()) {
                Payload frame = Wire.payload(
                        send.message() instanceof Changes changes
                                ? new Changes(changes.parts(), keys.last())
                                : send.message());
                send.to().forEach(address -> transport.sendFrame(address, frame));
            } else if (effect instanceof BroadcastEffect.Deliver deliver) {
                applying = queue.submit(new ReceivedVersions(deliver.from(), deliver.message(), null))
                        .room();
            } else if (effect instanceof BroadcastEffect.Report report) {
                scheduler.accept(report.event());
            } else if (effect instanceof BroadcastEffect.FlushSoon) {
                // At the end of the queue, so that tasks already waiting share the frames.
                loop.execute(() -> handle(new BroadcastEvent.Flush()));
            } else if (effect instanceof BroadcastEffect.StartTimer timer) {
                loop.schedule(timer.delay(), () -> handle(new BroadcastEvent.Tick()));
            }
        }
        if (outbox.bytes() != broadcast.queuedBytes()) {
            outbox = new NodeActivity.Queue("outbox", 0, 0, broadcast.queuedBytes(), broadcast.maxQueuedBytes());
        }
        counters.duplicates.add(broadcast.duplicates() - duplicatesCounted);
        duplicatesCounted = broadcast.duplicates();
        counters.versionsDropped.add(broadcast.dropped() - droppedCounted);
        droppedCounted = broadcast.dropped();
    }
}
