package dev.corrosion.node.replication;

import dev.corrosion.ActorId;
import dev.corrosion.NodeActivity;
import dev.corrosion.crdt.MergeException;
import dev.corrosion.crdt.replica.SetMergeException;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.ledger.VersionRange;
import dev.corrosion.node.replication.Applier.Method;
import dev.corrosion.node.runtime.EventLoop;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.protocol.broadcast.VersionHead;
import dev.corrosion.protocol.broadcast.VersionPart;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.store.Database;
import dev.corrosion.store.WriteTask;
import dev.corrosion.store.sqlite.DatabaseClosedException;
import dev.corrosion.store.sqlite.SqlErrors;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Queue of received messages in order of arrival. The writer applies one batch at a time; everything that arrives
 * meanwhile forms the next batch, so batches grow with the load. Messages that are not urgent are gathered for {@link
 * #GATHERING} or until the next local read or write, since a transaction costs more than the changes in it.
 *
 * <p>Pushed versions with priority overtake a backlog after {@link HoldBackQueue#MAX_PRIORITY_DELAY}. While a JDBC
 * transaction has the writer, {@link PassingVersions} chooses among them.
 *
 * <p>If a batch fails because of one version, it runs again with a savepoint for each, so that the others succeed.
 *
 * <p>Bounded in bytes: beyond the limit, {@link Receipt#room} completes only when there is room again, and the
 * transport stops reading. Thread-safe.
 */
@SuppressWarnings("CollectionUndefinedEquality") // a future identifies its message
public final class ApplyQueue {

    private static final QueuedLog log = new QueuedLog(ApplyQueue.class);

    /** Minimum interval between the begin of two batches without an urgent message. */
    static final Duration GATHERING = Duration.ofMillis(20);

    /** Interval at which the bounds of held versions are checked. */
    private static final Duration TICK = Duration.ofMillis(100);

    /** Queued bytes from which nothing is gathered. */
    private static final long MAX_GATHERED_BYTES = 64L << 10;

    /** Queued bytes from which senders are held back. */
    private static final long MAX_WAITING_BYTES = 32L << 20;

    /** Bytes of one batch, which is one SQLite transaction. Changes with priority wait for its end. */
    static final long MAX_BATCH_BYTES = 1L << 20;

    private static final int MAX_BATCH_MESSAGES = 1000;

    private static final int OTHER_MESSAGE_BYTES = 64;

    /**
     * Progress of a submitted message.
     *
     * @param room completes when the next message may be submitted
     * @param settled completes when every version of the message has been applied, held back or rejected; fails if
     *     the database failed
     */
    public record Receipt(CompletableFuture<Void> room, CompletableFuture<Void> settled) {}

    private record Item(ApplyEvent event, long bytes, CompletableFuture<Void> settled) {}

    /** The versions of a queued message that have priority, and the time of their arrival. */
    private record Overtaker(CompletableFuture<Void> settled, ReceivedVersions versions, long since) {}

    private static final CompletableFuture<Void> NOTHING = CompletableFuture.completedFuture(null);

    private final Database database;
    private final Applier applier;
    private final EventLoop loop;
    private final PriorityTables priority;
    private final Predicate<ReceivedVersions> urgent;
    private final Deque<Item> waiting = new ArrayDeque<>();
    private final Deque<Overtaker> overtakers = new ArrayDeque<>();
    private final List<Overtaker> overtakersInBatch = new ArrayList<>();
    private final List<CompletableFuture<Void>> heldBack = new ArrayList<>();
    private final AtomicBoolean ticking = new AtomicBoolean();
    private CompletableFuture<Void> lastWithPriority = NOTHING;
    private List<Item> applying = List.of();
    private long waitingBytes;

    /** By their futures, the arrival times of the unsettled messages with priority, pushed or fetched, and of the first one that found no room. */
    private final Map<CompletableFuture<Void>, Long> arrivals = new LinkedHashMap<>();

    /** Written under the lock. */
    private volatile ApplyState state = ApplyState.IDLE;

    /** Whether a timer will check whether gathered messages have waited long enough. */
    private boolean timed;

    /** Time of the event loop at which the last batch began. */
    private long begun;

    /**
     * Creates the queue.
     *
     * @param urgent whether a message is applied at once
     */
    public ApplyQueue(
            Database database,
            Applier applier,
            EventLoop loop,
            PriorityTables priority,
            Predicate<ReceivedVersions> urgent) {
        this.database = database;
        this.applier = applier;
        this.loop = loop;
        this.priority = priority;
        this.urgent = urgent;
        this.begun = loop.now() - GATHERING.toNanos();
    }

    public Receipt submit(ApplyEvent event) {
        CompletableFuture<Void> settled = new CompletableFuture<>();
        CompletableFuture<Void> room = CompletableFuture.completedFuture(null);
        boolean hurry = !(event instanceof ReceivedVersions received) || urgent.test(received) || isHolding();
        ReceivedVersions overtaking = withPriority(event);
        boolean hasPriority = overtaking != null || isFetchedWithPriority(event);
        synchronized (this) {
            state = hurry ? state.hurry() : state;
            long bytes = event instanceof ReceivedVersions received ? bytes(received.message()) : OTHER_MESSAGE_BYTES;
            waiting.add(new Item(event, bytes, settled));
            if (overtaking != null) {
                lastWithPriority = settled;
                overtakers.add(new Overtaker(settled, overtaking, loop.now()));
            }
            waitingBytes += bytes;
            if (waitingBytes > MAX_WAITING_BYTES) {
                room = new CompletableFuture<>();
                if (heldBack.isEmpty()) {
                    arrivals.put(room, loop.now());
                }
                heldBack.add(room);
            }
            if (hasPriority) {
                arrivals.put(settled, loop.now());
            }
        }
        applyNext();
        return new Receipt(room, settled);
    }

    private boolean isFetchedWithPriority(ApplyEvent event) {
        return event instanceof ReceivedVersions received
                && received.fetched()
                && received.message() instanceof Changes changes
                && changes.parts().stream().anyMatch(priority::areChangedBy);
    }

    /** Returns for how long a change with priority has waited. While the queue is full, one may wait in the transport. */
    public synchronized Duration priorityDelay() {
        return arrivals.isEmpty()
                ? Duration.ZERO
                : Duration.ofNanos(loop.now() - arrivals.values().iterator().next());
    }

    private @Nullable ReceivedVersions withPriority(ApplyEvent event) {
        if (event instanceof ReceivedVersions received
                && !received.fetched()
                && received.message() instanceof Changes changes) {
            List<VersionPart> parts = new ArrayList<>(0);
            for (VersionPart part : changes.parts()) {
                if (priority.areChangedBy(part)) {
                    parts.add(part);
                }
            }
            return parts.isEmpty() ? null : received.with(new Changes(parts));
        }
        return null;
    }

    /**
     * Applies the gathered messages now, because somebody reads, writes or waits for them. Any thread; does not block.
     *
     * @return completes when everything is applied that has been gathered
     */
    public CompletableFuture<Void> applyGathered() {
        if (state != ApplyState.GATHERING) {
            return NOTHING;
        }
        CompletableFuture<Void> last;
        synchronized (this) {
            if (waiting.isEmpty()) {
                return NOTHING;
            }
            state = state.hurry();
            last = waiting.getLast().settled();
        }
        applyNext();
        return last;
    }

    /** Returns whether submitted messages have to wait for {@link Receipt#room}. */
    synchronized boolean isFull() {
        return waitingBytes > MAX_WAITING_BYTES;
    }

    synchronized boolean isPriorityWaiting() {
        return !lastWithPriority.isDone();
    }

    /** Passes on the pushed versions with priority, also those of the batch in progress, and for how long they have waited. */
    void forEachWithPriority(BiConsumer<ReceivedVersions, Duration> action) {
        List<Overtaker> all = new ArrayList<>();
        synchronized (this) {
            all.addAll(overtakersInBatch);
            all.addAll(overtakers);
        }
        long now = loop.now();
        all.forEach(one -> action.accept(one.versions(), Duration.ofNanos(now - one.since())));
    }

    /** Returns whether more is queued than one batch takes. */
    synchronized boolean hasBacklog() {
        return waitingBytes > MAX_BATCH_BYTES || waiting.size() > MAX_BATCH_MESSAGES;
    }

    /** Returns the pushed versions that are queued or being applied. */
    public synchronized Map<ActorId, RangeSet> pushedVersions() {
        Map<ActorId, List<VersionRange>> ranges = new HashMap<>();
        Stream.concat(applying.stream(), waiting.stream()).forEach(item -> {
            if (item.event() instanceof ReceivedVersions received
                    && !received.fetched()
                    && received.message() instanceof Changes changes) {
                for (VersionPart part : changes.parts()) {
                    ranges.computeIfAbsent(part.actor(), actor -> new ArrayList<>())
                            .add(new VersionRange(part.version(), part.version()));
                }
            }
        });
        Map<ActorId, RangeSet> versions = new TreeMap<>();
        ranges.forEach((actor, ofActor) -> versions.put(actor, RangeSet.of(ofActor)));
        return versions;
    }

    /** Passes on the versions and heads of the latest messages that are queued or being applied, beginning with the last. */
    void forLatestVersions(BiConsumer<ActorId, Long> action) {
        List<Item> latest = new ArrayList<>();
        synchronized (this) {
            Iterator<Item> queued = waiting.descendingIterator();
            while (queued.hasNext() && latest.size() < MAX_BATCH_MESSAGES) {
                latest.add(queued.next());
            }
            for (int i = applying.size() - 1; i >= 0; i--) {
                latest.add(applying.get(i));
            }
        }
        for (Item item : latest) {
            if (item.event() instanceof ReceivedVersions received) {
                if (received.message() instanceof Changes changes) {
                    changes.parts().forEach(part -> action.accept(part.actor(), part.version()));
                } else if (received.message() instanceof VersionHead head) {
                    action.accept(head.actor(), head.version());
                }
            }
        }
    }

    /** Returns the queued messages, without the batch in progress. */
    public synchronized NodeActivity.Queue load() {
        return new NodeActivity.Queue("apply", waiting.size(), 0, waitingBytes, MAX_WAITING_BYTES);
    }

    private void applyNext() {
        List<Item> batch = new ArrayList<>();
        List<CompletableFuture<Void>> released = List.of();
        synchronized (this) {
            if (state.isBusy() || waiting.isEmpty() || isGathering()) {
                return;
            }
            begun = loop.now();
            if (state != ApplyState.OVERTAKEN && hasBacklog()) {
                takeOvertaking(batch);
            }
            if (batch.isEmpty()) {
                takeInOrder(batch);
                state = state.apply(!waiting.isEmpty());
            } else {
                state = state.overtake();
            }
            applying = batch;
            if (waitingBytes <= MAX_WAITING_BYTES / 2) {
                released = List.copyOf(heldBack);
                heldBack.forEach(arrivals::remove);
                heldBack.clear();
            }
        }
        released.forEach(room -> room.complete(null));
        apply(batch, Method.SETS);
    }

    /** Guarded by this. */
    @SuppressWarnings("ReferenceEquality") // the future identifies the message
    private void takeInOrder(List<Item> batch) {
        long bytes = 0;
        Item item = waiting.peek();
        while (item != null && (batch.isEmpty() || bytes + item.bytes() <= MAX_BATCH_BYTES)) {
            bytes += item.bytes();
            batch.add(waiting.remove());
            if (!overtakers.isEmpty() && overtakers.element().settled() == item.settled()) {
                overtakersInBatch.add(overtakers.remove());
            }
            item = batch.size() < MAX_BATCH_MESSAGES ? waiting.peek() : null;
        }
        waitingBytes -= bytes;
    }

    /** Their messages stay queued, and these versions are skipped as known when their turn comes. Guarded by this. */
    private void takeOvertaking(List<Item> batch) {
        long bytes = 0;
        while (!overtakers.isEmpty()
                && begun - overtakers.element().since() >= HoldBackQueue.MAX_PRIORITY_DELAY.toNanos()
                && bytes < MAX_BATCH_BYTES) {
            ReceivedVersions versions = overtakers.element().versions();
            overtakersInBatch.add(overtakers.remove());
            bytes += bytes(versions.message());
            batch.add(new Item(new ApplyEvent.Overtaking(versions), 0, new CompletableFuture<>()));
        }
    }

    /** Decides whether the next batch has to wait. Guarded by this. */
    private boolean isGathering() {
        long left = begun + GATHERING.toNanos() - loop.now();
        if (!state.mayGather() || waitingBytes >= MAX_GATHERED_BYTES || left <= 0) {
            return false;
        }
        state = state.gather();
        if (!timed) {
            timed = true;
            loop.schedule(Duration.ofNanos(left), this::timeUp);
        }
        return true;
    }

    private void timeUp() {
        synchronized (this) {
            timed = false;
        }
        applyNext();
    }

    private void apply(List<Item> batch, Method method) {
        List<ApplyEvent> events = new ArrayList<>(batch.size());
        for (Item item : batch) {
            events.add(item.event());
        }
        whenWritten(applier.task(events, method), failure -> {
            if (failure instanceof SetMergeException) {
                log.debug("Merging a batch row by row: {}", failure.getMessage());
                apply(batch, Method.ROWS);
            } else if (failure instanceof MergeException && method != Method.SAVEPOINTS) {
                apply(batch, Method.SAVEPOINTS);
            } else {
                done(batch, failure);
            }
        });
    }

    private boolean isHolding() {
        return !applier.holdBack().versions().isEmpty();
    }

    private void tick() {
        ticking.set(false);
        if (isHolding()) {
            submit(new ApplyEvent.Tick());
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes continue
    private void whenWritten(WriteTask<Applier.Outcome> task, Consumer<@Nullable Throwable> after) {
        database.writeInternal(task)
                .whenComplete((outcome, failure) ->
                        after.accept(failure instanceof CompletionException ? failure.getCause() : failure));
    }

    private void done(List<Item> batch, @Nullable Throwable failure) {
        if (failure != null && !(failure instanceof DatabaseClosedException)) {
            log.log(
                    SqlErrors.levelOf(failure, Level.ERROR),
                    "Failed to apply changes from peers; they will be requested again",
                    failure);
            applier.failed();
        }
        if (failure == null && isHolding() && ticking.compareAndSet(false, true)) {
            loop.schedule(TICK, this::tick);
        }
        synchronized (this) {
            state = state.endBatch();
            applying = List.of();
            if (!arrivals.isEmpty()) {
                batch.forEach(item -> arrivals.remove(item.settled()));
                overtakersInBatch.forEach(overtaker -> arrivals.remove(overtaker.settled()));
            }
            overtakersInBatch.clear();
            if (failure instanceof DatabaseClosedException) {
                batch = new ArrayList<>(batch);
                batch.addAll(waiting);
                waiting.clear();
                overtakers.clear();
            }
        }
        for (Item item : batch) {
            if (failure == null) {
                item.settled().complete(null);
            } else {
                item.settled().completeExceptionally(failure);
            }
        }
        applyNext();
    }

    /** Returns the estimated heap size of a message. */
    static long bytes(Message message) {
        return message instanceof Changes changes ? changes.estimatedBytes() : OTHER_MESSAGE_BYTES;
    }
}
