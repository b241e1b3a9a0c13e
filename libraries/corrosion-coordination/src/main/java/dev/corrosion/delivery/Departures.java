package dev.corrosion.delivery;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Queue of the rows that have left the result before their call. Their values exist only in memory, so they are stored
 * as requests to survive a crash. Most are handled before that is due: the owner of a row waits a moment for its call,
 * and the other instances wait longer, for the owner.
 */
final class Departures {

    /** Maximum number of stored rows that wait for a call, since all instances hold them. Further ones are listed as failed. */
    static final int MAX_WAITING = 10_000;

    /** Maximum number of rows that an instance holds while it cannot write. */
    static final int MAX_UNSTORED = 100_000;

    static final int MAX_BATCH = 500;
    private static final long OWNER_NANOS = Duration.ofMillis(200).toNanos();
    private static final long WITNESS_NANOS = Duration.ofSeconds(3).toNanos();

    private record Due(long at, long order, BacklogRow entry, Arrival arrival, boolean isMine) {}

    private final PriorityQueue<Due> queue =
            new PriorityQueue<>(Comparator.comparingLong(Due::at).thenComparingLong(Due::order));
    private final Set<BacklogRow> waiting = new HashSet<>();
    private final int query;
    private final Sides sides;
    private final Consumer<BacklogRow> changed;
    private long order;

    /** Whether rows that are still in the result are stored, too, since no instance will see them leave. */
    boolean storesAll;

    /** @param changed told of each row whose arrival is removed */
    Departures(int query, Sides sides, Consumer<BacklogRow> changed) {
        this.sides = sides;
        this.query = query;
        this.changed = changed;
    }

    void add(BacklogRow entry, boolean isMine, long now) {
        Arrival arrival = entry.arrival;
        if (arrival != null && !arrival.isQueued && !arrival.isStored) {
            arrival.isQueued = true;
            long delay = arrival.isLate ? Backlog.GRACE_NANOS : isMine ? OWNER_NANOS : WITNESS_NANOS;
            queue.add(new Due(now + delay, order++, entry, arrival, isMine));
        }
    }

    /** Notes whether a row is stored and waits for its call. */
    void count(BacklogRow entry) {
        if (entry.request != null || (entry.arrival != null && entry.arrival.isStored)) {
            waiting.add(entry);
        } else {
            waiting.remove(entry);
        }
    }

    int size() {
        return queue.size();
    }

    long nextTime() {
        Due first = queue.peek();
        return first == null ? Backlog.NEVER : first.at();
    }

    /**
     * Returns the next rows to store.
     *
     * @param pending whether this instance has something to write about a row
     */
    List<Batch.Stored> take(Assignment assignment, Predicate<String> pending, boolean isStopping, long now) {
        List<Batch.Stored> taken = new ArrayList<>();
        List<BacklogRow> later = new ArrayList<>();
        while (taken.size() < MAX_BATCH && !queue.isEmpty() && (isStopping || nextTime() <= now)) {
            Due due = queue.remove();
            BacklogRow entry = due.entry();
            Arrival arrival = due.arrival();
            arrival.isQueued = false;
            if (!arrival.equals(entry.arrival)) {
                continue;
            }
            // Another side may be in the middle of its call, and gets the time to say so.
            boolean isUnclaimed = sides.exist() && !arrival.isOwn && !entry.isRunning();
            if (isUnclaimed && due.isMine() && !isStopping) {
                add(entry, false, now);
                continue;
            }
            Request request = entry.request;
            boolean isListed = request != null && arrival.row.row().equals(request.row());
            boolean isMine = assignment.isMine(entry.key);
            boolean isShown = entry.state != RowState.NONE && !entry.isMarked();
            boolean waits = waiting.size() < MAX_WAITING || entry.isRunning();
            if (pending.test(entry.key)
                    || settlesAnother(entry.work, arrival)
                    || (request != null && !isListed && !arrival.isOwn && !isStopping)) {
                later.add(entry); // the table has one place for each key
            } else if (!isShown || (storesAll && waits)) {
                if (!isListed || arrival.isOwn) {
                    boolean isAgain = arrival.isOwn && entry.isMarked();
                    String reason = isShown ? Request.STOPPED + query : isAgain ? Request.AGAIN : Request.LEFT;
                    taken.add(new Batch.Stored(
                            entry.key, arrival.row.row(), arrival.states(), arrival.isOwn, reason, waits));
                }
                arrival.isStored = true;
                count(entry);
                if (!isMine || !waits || isUnclaimed) {
                    entry.arrival = null;
                    changed.accept(entry);
                }
            }
        }
        later.forEach(entry -> add(entry, assignment.isMine(entry.key), now));
        return taken;
    }

    private static boolean settlesAnother(@Nullable Work work, Arrival arrival) {
        return work != null
                && !work.cause().equals(Work.Cause.CHANGE)
                && !arrival.equals(work.cause().arrival());
    }
}
