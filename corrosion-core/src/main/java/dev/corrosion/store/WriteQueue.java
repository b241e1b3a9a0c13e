package dev.corrosion.store;

import dev.corrosion.OverloadedException;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.store.sqlite.DatabaseClosedException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Write tasks that wait for the writer thread, by lane. The lane that has used the least time of the writer is served
 * next. Under full load each lane gets the same share, and an idle lane accumulates no credit (start-time fair
 * queueing: Goyal, Vin, Cheng, 1997). Thread-safe.
 */
final class WriteQueue {

    /** Maximum time charged for one transaction, so that a long one does not block its lane for longer. */
    static final long MAX_CHARGE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final NodeLog log = new NodeLog(WriteQueue.class);

    private static final class Waiting {
        private final ArrayDeque<PendingWrite<?>> writes = new ArrayDeque<>();
        private long used;
    }

    private final Map<WriteLane, Waiting> lanes = new EnumMap<>(WriteLane.class);

    /** Tasks that run before those of all lanes; see {@link WriteTask#runsNext}. */
    private final ArrayDeque<PendingWrite<?>> ahead = new ArrayDeque<>();

    private final WriteDeadlines deadlines = new WriteDeadlines();

    /** Time used by the lane that is being served, when its turn began. */
    private long virtualTime;

    private boolean closing;
    private boolean stopped;
    private @Nullable Supplier<DatabaseClosedException> ended;

    WriteQueue() {
        for (WriteLane lane : WriteLane.values()) {
            lanes.put(lane, new Waiting());
        }
    }

    private Waiting of(WriteLane lane) {
        return Objects.requireNonNull(lanes.get(lane));
    }

    /**
     * Appends a task to its lane.
     *
     * @throws OverloadedException if the lane is full
     * @throws DatabaseClosedException if the queue is closed
     */
    synchronized void add(PendingWrite<?> write) {
        if (ended != null) {
            throw ended.get();
        }
        if (closing) {
            throw new DatabaseClosedException("the database is closed");
        }
        if (write.runsNext()) {
            ahead.addFirst(write);
            notifyAll();
            return;
        }
        Waiting waiting = of(write.lane());
        if (waiting.writes.size() >= write.lane().maxWaiting) {
            throw new OverloadedException("overloaded: " + waiting.writes.size() + " writes are waiting; retry later");
        }
        startOf(waiting);
        waiting.writes.add(write);
        notifyAll();
    }

    private void startOf(Waiting waiting) {
        if (waiting.writes.isEmpty()) {
            waiting.used = Math.max(waiting.used, virtualTime);
        }
    }

    /** Returns tasks of one lane, which have to run again, to its head in their order. */
    synchronized void requeue(List<PendingWrite<?>> writes) {
        for (int i = writes.size() - 1; i >= 0; i--) {
            Waiting waiting = of(writes.get(i).lane());
            startOf(waiting);
            waiting.writes.addFirst(writes.get(i));
        }
    }

    synchronized void remove(PendingWrite<?> write) {
        if (!ahead.remove(write)) {
            of(write.lane()).writes.remove(write);
        }
    }

    synchronized void advance(PendingWrite<?> write) {
        if (of(write.lane()).writes.remove(write)) {
            ahead.addFirst(write);
        }
    }

    /** Lets all waiting tasks of a lane run next, in their order. */
    synchronized void advance(WriteLane lane) {
        ArrayDeque<PendingWrite<?>> writes = of(lane).writes;
        while (!writes.isEmpty()) {
            ahead.addFirst(writes.removeLast());
        }
    }

    synchronized List<QueuedWrite> queuedWrites() {
        return Stream.concat(of(WriteLane.URGENT).writes.stream(), of(WriteLane.LOCAL).writes.stream())
                .filter(PendingWrite::hasStatements)
                .map(QueuedWrite.class::cast)
                .toList();
    }

    WriteDeadlines deadlines() {
        return deadlines;
    }

    /** Waits for the next task. Returns null after {@link #stop}, or after {@link #close} when the queue is empty. */
    synchronized @Nullable PendingWrite<?> next() {
        while (!stopped) {
            if (!ahead.isEmpty()) {
                return ahead.poll();
            }
            Waiting chosen = null;
            for (Waiting waiting : lanes.values()) {
                if (!waiting.writes.isEmpty() && (chosen == null || waiting.used < chosen.used)) {
                    chosen = waiting;
                }
            }
            if (chosen != null) {
                virtualTime = chosen.used;
                return chosen.writes.poll();
            }
            if (closing) {
                return null;
            }
            try {
                wait();
            } catch (InterruptedException e) {
                // The writer thread ends by close(), not by an interrupt that a task has left behind.
                log.debug("Ignoring an interrupt of the writer thread", e);
            }
        }
        return null;
    }

    /** Returns the next task of the lane if there is one and it may share a transaction, otherwise null. */
    synchronized @Nullable PendingWrite<?> nextShared(WriteLane lane) {
        ArrayDeque<PendingWrite<?>> writes = of(lane).writes;
        PendingWrite<?> first = stopped ? null : writes.peek();
        return first != null && first.mayShare() ? writes.poll() : null;
    }

    synchronized int waiting(WriteLane lane) {
        return of(lane).writes.size();
    }

    /** Charges a lane for the time that one turn took. */
    synchronized void recordUsage(WriteLane lane, long nanos) {
        of(lane).used += Math.max(1, Math.min(nanos, MAX_CHARGE_NANOS));
    }

    /** Rejects new tasks; {@link #next} returns those that wait. */
    synchronized void close() {
        closing = true;
        notifyAll();
    }

    /** Makes {@link #next} return null at once; {@link #end} must follow. */
    synchronized void stop() {
        stopped = true;
        notifyAll();
    }

    /** Rejects new tasks for this reason, and returns those that wait. They stay until they are removed. */
    synchronized List<PendingWrite<?>> end(Supplier<DatabaseClosedException> reason) {
        ended = reason;
        List<PendingWrite<?>> left = new ArrayList<>(ahead);
        for (Waiting waiting : lanes.values()) {
            left.addAll(waiting.writes);
        }
        return left;
    }
}
