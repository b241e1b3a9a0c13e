package dev.corrosion.delivery;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Knows which rows of a listener need a call, and hands out those of this instance one by one. The package describes
 * the terms.
 *
 * <p>It follows the result and the marks, and keeps a {@link BacklogRow} for each key. Their comparison gives the call:
 *
 * <ul>
 *   <li>A row without a mark needs an INSERT.
 *   <li>A row whose state differs from its mark needs an UPDATE.
 *   <li>A mark without a row needs a DELETE.
 * </ul>
 *
 * <p>Four things complicate this:
 *
 * <ul>
 *   <li>A row can enter and leave before its call, or an operator can ask for a retry. The comparison shows neither, so
 *       a row with an {@link Arrival} or a {@link Request} is open too.
 *   <li>A change and its mark replicate separately, so the mark can be here first. The row then looks open although it
 *       is not, and gets a grace period in which the change can arrive.
 *   <li>Instances can have different parameters. Rows that belong to other {@link Sides} are left alone.
 *   <li>A release can change the query. Marks of the other query cannot be compared with the present states, so their
 *       rows wait until that query has been executed once more ({@link #compared(DeliveryEvent.Compared)}).
 * </ul>
 *
 * <p>Every instance tracks all open rows, so that it can take over at any time. It queues only those that it owns.
 */
final class Backlog {

    /**
     * Grace period of a row whose mark does not match it. Usually the change that was marked is still on its way to
     * this node, and a call would deliver old values.
     */
    static final long GRACE_NANOS = Duration.ofSeconds(10).toNanos();

    static final long NEVER = Long.MAX_VALUE;

    /**
     * Grace period of a row that another instance has stored as a request, and that this node has not received yet.
     */
    private static final long LAG_NANOS = Duration.ofSeconds(2).toNanos();

    /**
     * How to treat the changes of one event.
     *
     * @param keeps whether a row that leaves the result before its call must be remembered
     * @param isLate whether a change may be an old one, which was handled while this node was cut off
     */
    record Sight(long now, boolean keeps, Predicate<ChangedRow> isLate) {}

    private record Delayed(long until, long order, BacklogRow entry) {}

    private final int query;
    private final Map<String, BacklogRow> entries = new HashMap<>();
    private final Set<BacklogRow> open = new LinkedHashSet<>();

    /**
     * Open rows of this instance that may be begun now. Those in {@link #delayed} wait for a retry or a grace period.
     */
    private final ArrayDeque<BacklogRow> ready = new ArrayDeque<>();

    private final PriorityQueue<Delayed> delayed =
            new PriorityQueue<>(Comparator.comparingLong(Delayed::until).thenComparingLong(Delayed::order));
    private final Comparisons comparisons = new Comparisons();

    /** Rows of this instance that were recorded as handled under another query, and whose records must be rewritten. */
    private final ArrayDeque<BacklogRow> stale = new ArrayDeque<>();

    private Assignment assignment = Assignment.NOTHING;

    /** Marks that were read while this instance had an unsaved one for the same row. {@link #saved} applies them. */
    private final Map<String, Long> late = new HashMap<>();

    /** Rows whose next call depends on a write of this instance that has not been committed yet. */
    private final Set<BacklogRow> parked = new LinkedHashSet<>();

    private final Departures departures;
    private final Sides sides;
    private boolean hasStale;
    private boolean rowsRead;
    private boolean marksRead;
    private long order;

    /** @param query number of the query */
    Backlog(int query) {
        this.query = query;
        this.sides = new Sides(query);
        this.departures = new Departures(query, sides, this::update);
    }

    /** Returns whether rows and marks are known. */
    boolean isRead() {
        return rowsRead && marksRead;
    }

    /** Returns the number of rows to handle, by any instance. */
    int size() {
        return open.size();
    }

    /**
     * Takes over changes of the result.
     *
     * @param all whether these are all its rows, so that any other known row has left it
     */
    void rows(boolean all, Map<String, ChangedRow> rows, Sight sight) {
        if (all) {
            for (BacklogRow entry : List.copyOf(entries.values())) {
                ChangedRow last = entry.row;
                if (entry.state != RowState.NONE && last != null && !rows.containsKey(entry.key)) {
                    row(entry, new ChangedRow(last.row(), true, null, 0), true, sight);
                }
            }
        }
        boolean first = all && !rowsRead;
        rowsRead |= all;
        rows.forEach((key, row) -> row(entry(key), row, !first, sight));
    }

    private void row(BacklogRow entry, ChangedRow row, boolean isNew, Sight sight) {
        long state = row.isDeleted() ? RowState.NONE : RowState.of(query, row.row());
        if (state != entry.state) {
            entry.isChanged |= isNew && isOfOtherQuery(entry.mark);
            entry.wasDeferred = false;
            if (entry.state == entry.mark) {
                entry.handled = entry.row;
            }
            if (entry.isInGracePeriod) {
                entry.isInGracePeriod = false;
                entry.notBefore = 0;
            }
            if (entry.state == RowState.NONE) {
                entered(entry, row, state, sight);
            } else if (entry.arrival != null && state == RowState.NONE) {
                left(entry, entry.arrival, sight);
            } else if (entry.arrival != null) {
                entry.arrival.row = row;
                entry.arrival.state = state;
            }
            entry.row = row;
            entry.state = state;
        }
        update(entry);
    }

    /**
     * Notes that a row has entered the result, unless its mark shows that another instance has handled this already.
     */
    private void entered(BacklogRow entry, ChangedRow row, long state, Sight sight) {
        Arrival arrival = new Arrival(row, state, entry.row);
        arrival.isLate = sight.isLate().test(row);
        arrival.isOwn = !arrival.isLate && assignment.isMine(entry.key) && sides.isSure(entry);
        boolean isOwed = !isSettled(entry, arrival) && (sight.keeps() || !entry.isMarked());
        entry.arrival = isOwed ? arrival : null;
        if (sight.keeps() && (arrival.before != null || departures.storesAll)) {
            departures.add(entry, arrival.isOwn, sight.now());
        }
    }

    /**
     * Returns whether the row's mark, the record of its last call, proves that this arrival was handled. A mark that
     * may be left from an earlier stay of the row in the result proves nothing.
     */
    private boolean isSettled(BacklogRow entry, Arrival arrival) {
        if (sides.hasMarked(entry)) { // with other values, the row may be on its way from that side to this one
            return arrival.states().stream().anyMatch(state -> RowState.hasSameValues(state, entry.mark));
        }
        return entry.isMarked()
                && (arrival.before == null
                        || isOfOtherQuery(entry.mark)
                        || (!arrival.isOwn && arrival.states().contains(entry.mark)));
    }

    /**
     * Schedules the storing of a row that has left the result before its call, or drops it if such rows are not kept.
     */
    private void left(BacklogRow entry, Arrival arrival, Sight sight) {
        if (!sight.keeps() && !arrival.isQueued) {
            entry.arrival = null;
            return;
        }
        departures.add(entry, assignment.isMine(entry.key), sight.now());
        if (arrival.isLate) {
            allowGracePeriod(entry, sight.now() + GRACE_NANOS);
        }
    }

    /** Delays the call of a row until that time, or until the row changes. */
    private static void allowGracePeriod(BacklogRow entry, long until) {
        if (until > entry.notBefore) {
            entry.notBefore = until;
            entry.isInGracePeriod = true;
        }
    }

    /** @param changed requests by key; null for those that are fulfilled or withdrawn */
    void requests(boolean all, Map<String, @Nullable Request> changed, long now) {
        if (all) {
            List.copyOf(entries.values()).stream()
                    .filter(entry -> entry.request != null && !changed.containsKey(entry.key))
                    .forEach(entry -> request(entry, null));
        }
        changed.forEach((key, request) -> {
            BacklogRow entry = entry(key);
            if (request == null && entry.arrival != null && entry.arrival.isStored) {
                entry.arrival = null;
            } else if (request != null && !request.isArrival()) {
                entry.notBefore = 0;
                entry.failures = 0;
            } else if (request != null && !all && (entry.row == null || sides.exist())) {
                allowGracePeriod(entry, now + LAG_NANOS);
            }
            request(entry, request);
        });
    }

    private void request(BacklogRow entry, @Nullable Request request) {
        entry.request = request;
        update(entry);
    }

    Departures departures() {
        return departures;
    }

    /** Also stores the open rows that are still in the result. The last instance does so when it stops. */
    void storeAll(long now) {
        if (!departures.storesAll) {
            departures.storesAll = true;
            open.stream().limit(Departures.MAX_WAITING).forEach(entry -> departures.add(entry, true, now));
        }
    }

    /**
     * @param all whether these are all marks
     * @param marks states by key; {@link RowState#NONE} for deleted marks
     * @param unsaved whether this instance has a later mark for a row, which it has not written yet
     */
    void marks(boolean all, Map<String, Long> marks, Predicate<String> unsaved, long now) {
        if (all) {
            marksRead = true;
            for (BacklogRow entry : List.copyOf(entries.values())) {
                if (!marks.containsKey(entry.key) && !unsaved.test(entry.key)) {
                    mark(entry, RowState.NONE, 0);
                }
            }
        }
        marks.forEach((key, state) -> {
            if (unsaved.test(key)) {
                late.put(key, state);
            } else {
                BacklogRow entry = entry(key);
                entry.isStale = false;
                entry.original = RowState.NONE;
                // A mark can replicate faster than the change that it records, so the row gets time to arrive. At the
                // start that is needed only if the row is missing.
                mark(entry, state, all && entry.state != RowState.NONE ? 0 : now + GRACE_NANOS);
            }
        });
    }

    /**
     * Called after a commit of this instance. Applies the marks that were read meanwhile, since another instance may
     * have written later, and releases the rows that waited for the commit.
     */
    void saved(Predicate<String> unsaved, long now) {
        Map<String, Long> marks = new LinkedHashMap<>(late);
        late.clear();
        marks(false, marks, unsaved, now);
        parked.forEach(this::enqueue);
        parked.clear();
    }

    private void mark(BacklogRow entry, long mark, long notBefore) {
        if (mark != entry.mark) {
            boolean wasOpen = differs(entry) && entry.mark != RowState.NONE;
            boolean hasComeOver = mark == RowState.NONE && sides.hasMarked(entry) && entry.arrival != null;
            entry.mark = mark;
            if (entry.arrival != null) {
                entry.arrival.isOwn &= assignment.isMine(entry.key);
            }
            if (sides.hasMarked(entry)) {
                entry.arrival = null;
            } else if (isOfOtherQuery(mark)) {
                entry.isChanged |= wasOpen;
                comparisons.want(RowState.query(mark), entry.key);
            }
            allowGracePeriod(entry, hasComeOver ? 0 : notBefore);
        }
        if (entry.arrival != null && isSettled(entry, entry.arrival)) {
            entry.arrival = null;
        }
        update(entry);
    }

    /** Sets the state in which a row counts as handled, when this instance has decided it rather than read it. */
    private void remark(String key, long mark) {
        BacklogRow entry = entry(key);
        entry.notBefore = 0;
        entry.failures = 0;
        mark(entry, mark, 0);
    }

    private BacklogRow entry(String key) {
        return entries.computeIfAbsent(key, BacklogRow::new);
    }

    private boolean isOfOtherQuery(long mark) {
        int made = RowState.query(mark);
        return made != 0 && made != query;
    }

    private boolean isOpen(BacklogRow entry) {
        return entry.isOwed() || differs(entry);
    }

    private boolean differs(BacklogRow entry) {
        boolean isLeftOut = entry.state == RowState.NONE && entry.mark == RowState.LEFT_OUT;
        return entry.state != entry.mark && !isLeftOut && !isOfOtherQuery(entry.mark);
    }

    /** Puts a row into the sets and queues that fit it after any change, and forgets it when nothing is left of it. */
    private void update(BacklogRow entry) {
        departures.count(entry);
        entry.isRequestOfOthers = sides.haveRequested(entry);
        if (isOpen(entry)) {
            open.add(entry);
            enqueue(entry);
            return;
        }
        open.remove(entry);
        if (!entry.isRunning()) {
            entry.handled = null;
            entry.failures = 0;
            entry.notBefore = 0;
            if (entry.state == RowState.NONE && entry.mark == RowState.NONE && entry.request == null) {
                entries.remove(entry.key);
            }
        }
    }

    private void enqueue(BacklogRow entry) {
        if (entry.isRunning() || entry.isReady || !assignment.isMine(entry.key) || sides.holdBack(entry)) {
            return;
        }
        if (entry.notBefore == 0) {
            entry.isReady = true;
            ready.add(entry);
        } else if (entry.delayedUntil != entry.notBefore) {
            entry.delayedUntil = entry.notBefore;
            delayed.add(new Delayed(entry.notBefore, order++, entry));
        }
    }

    /** Returns the numbers of other queries that must be executed, because marks for them have been read. */
    Set<Integer> takeOtherQueries() {
        return comparisons.begin();
    }

    /** Returns whether it is not known yet which rows have been handled under another query. */
    boolean isComparing() {
        return comparisons.isRunning();
    }

    /**
     * Translates the marks of another query, which has just been executed. A row counts as handled if that query still
     * gives it the marked state. If the query could not be executed, a row counts as handled unless this instance has
     * seen it change.
     */
    void compared(DeliveryEvent.Compared compared) {
        Map<String, Long> states = compared.states();
        Map<String, String> keys = compared.keys();
        for (String key : comparisons.end(compared.query())) {
            BacklogRow entry = entries.get(key);
            if (entry == null || RowState.query(entry.mark) != compared.query()) {
                continue;
            }
            Long present = states == null ? null : states.get(key);
            if (keys == null) {
                translate(entry, compared, present);
                continue;
            }
            String next = keys.get(key);
            BacklogRow successor = next == null ? null : entries.get(next);
            boolean isKept = compared.isLater() || (compared.isSide() && successor == null);
            if (successor != null && successor.mark == RowState.NONE && !successor.isRunning()) {
                successor.mark = entry.mark;
                translate(successor, compared, present);
                isKept = false;
            }
            remark(key, isKept ? RowState.LEFT_OUT : RowState.OBSOLETE);
        }
        findStale();
    }

    private void translate(BacklogRow entry, DeliveryEvent.Compared compared, @Nullable Long present) {
        long mark = entry.translated(compared, present);
        entry.original = entry.mark;
        entry.isChanged = false;
        entry.isStale = mark == entry.state;
        remark(entry.key, mark);
    }

    private void findStale() {
        stale.clear();
        entries.values().stream().filter(entry -> entry.isStale).forEach(stale::add);
        hasStale = !stale.isEmpty();
    }

    /**
     * Returns translated marks to write in place of those of another query. Without them, a change that only the
     * present query shows would be lost if all instances stopped before they had handled it.
     */
    Map<String, Long> takeStale(int max) {
        Map<String, Long> marks = new LinkedHashMap<>();
        while (marks.size() < max && !stale.isEmpty()) {
            BacklogRow entry = stale.remove();
            if (entry.isStale && assignment.isMine(entry.key)) {
                entry.isStale = false;
                entry.original = RowState.NONE;
                marks.put(entry.key, entry.mark);
            }
        }
        return marks;
    }

    /** Sets the queries of the other sides that are running. Their marks hold; those of a side that has gone are translated. */
    void sides(Set<Integer> running) {
        Set<Integer> before = sides.set(running);
        running.forEach(comparisons::cancel);
        for (BacklogRow entry : List.copyOf(entries.values())) {
            sides.adjust(entry);
            if (before.contains(RowState.query(entry.mark)) && !sides.hasMarked(entry)) {
                entry.isChanged = false;
                comparisons.want(RowState.query(entry.mark), entry.key);
            }
            update(entry);
        }
    }

    /** Sets which rows this instance may begin. */
    void assign(Assignment assignment) {
        this.assignment = assignment;
        ready.forEach(entry -> entry.isReady = false);
        ready.clear();
        delayed.forEach(waiting -> waiting.entry().delayedUntil = 0);
        delayed.clear();
        for (BacklogRow entry : List.copyOf(open)) {
            Arrival arrival = entry.arrival;
            if (arrival != null && !assignment.isMine(entry.key)) {
                // The tables do not show the next owner that a handled row has left and returned, so this instance must
                // still save that.
                arrival.isOwn &= arrival.isQueued && entry.isMarked();
                entry.arrival = arrival.isStored ? null : arrival;
            }
            update(entry);
        }
        if (hasStale) {
            findStale();
        }
    }

    /** Returns the time from which a delayed row may be begun, or {@link #NEVER}. */
    long nextTime() {
        Delayed first = delayed.peek();
        return first == null ? NEVER : first.until();
    }

    /**
     * Begins the next row of this instance. Of one row, only one state is handled at a time.
     *
     * @param pending whether this instance must write something before this work
     */
    @Nullable Work begin(Predicate<Work> pending, long now) {
        while (nextTime() <= now) {
            BacklogRow entry = delayed.remove().entry();
            entry.delayedUntil = 0;
            if (entry.notBefore <= now) {
                entry.notBefore = 0;
                entry.isInGracePeriod = false;
                enqueue(entry);
            }
        }
        while (!ready.isEmpty()) {
            BacklogRow entry = ready.remove();
            entry.isReady = false;
            if (isOpen(entry) && !entry.isRunning() && !sides.holdBack(entry)) {
                if (entry.notBefore > now) {
                    enqueue(entry);
                    continue;
                }
                Work work = entry.next(query);
                if (pending.test(work)) {
                    parked.add(entry);
                    continue;
                }
                entry.work = work;
                entry.stateAtBegin = entry.state;
                return work;
            }
        }
        return null;
    }

    private BacklogRow end(Work work) {
        BacklogRow entry = entry(work.key());
        entry.work = null;
        return entry;
    }

    /** Ends work without a call, because the database has shown that it was handled or that its request is gone. */
    @SuppressWarnings("ReferenceEquality") // an equal request may have been made since
    void needless(Work work) {
        BacklogRow entry = end(work);
        Work.Cause cause = work.cause();
        if (cause.request() == null && entry.arrival == cause.arrival()) {
            entry.arrival = null;
        }
        request(entry, entry.request == cause.request() ? null : entry.request);
    }

    /** Returns whether the table of failures may have a request for this row, which this call fulfils. */
    boolean fulfilsRequest(Work work) {
        Arrival arrival = work.cause().arrival();
        Request since = entry(work.key()).request;
        return work.cause().request() != null
                || (arrival != null
                        && (arrival.isStored
                                || (since != null
                                        && since.isArrival()
                                        && arrival.row.row().equals(since.row()))));
    }

    /** Ends work after which the row counts as handled in the state that it had. */
    void handled(Work work) {
        BacklogRow entry = end(work);
        ChangedRow row = work.row();
        if (work.state() != RowState.NONE && row != null) {
            Arrival arrival = entry.arrival;
            if (arrival != null
                    && (arrival.before == null || arrival.equals(work.cause().arrival()))) {
                entry.arrival = null;
            }
            if (entry.row == null) {
                entry.row = new ChangedRow(row.row(), true, null, 0);
            }
        }
        entry.isStale = false;
        entry.original = RowState.NONE;
        entry.failures = 0;
        entry.notBefore = 0;
        entry.mark = work.state();
        entry.handled = work.row();
        update(entry);
    }

    /** Ends work that is left to another side, until the row changes or that time has come. */
    void deferred(Work work, long until) {
        BacklogRow entry = end(work);
        if (entry.state == entry.stateAtBegin) {
            entry.wasDeferred = true;
            allowGracePeriod(entry, until);
        }
        update(entry);
    }

    boolean wasDeferred(Work work) {
        return entry(work.key()).wasDeferred;
    }

    /** Ends work that failed and is repeated later. */
    void failed(Work work, long notBefore) {
        BacklogRow entry = end(work);
        entry.failures++;
        entry.notBefore = notBefore;
        entry.isInGracePeriod = false;
        update(entry);
    }
}
