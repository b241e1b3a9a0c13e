package dev.corrosion.delivery;

import dev.corrosion.SubscriptionEvent;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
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
 * Compares the rows of a result with their marks, which hold the state that was handled last. A row without an equal mark is
 * open, and so is a mark without a row. Has as many entries as the result has rows.
 */
final class Backlog {

    /**
     * Time after which a mark that does not match its row means that the row must be handled. Usually the other one of both
     * is still on its way to this node.
     */
    static final long PATIENCE_NANOS = Duration.ofSeconds(10).toNanos();

    static final long NEVER = Long.MAX_VALUE;

    private static final class Entry {
        final String key;
        long state = RowState.NONE;
        long mark = RowState.NONE;

        /** Latest row, even if it is deleted; null if this instance has never seen it. */
        @Nullable ChangedRow row;

        /** Row to which the mark belongs, while the entry is open. */
        @Nullable ChangedRow handled;

        /** Whether it has changed since it got a mark for another query, whose result may not show it. */
        boolean isChanged;

        /** Whether the database still has the mark for another query. */
        boolean isStale;

        int failures;

        /** Time before which it is not begun; 0 for none. */
        long notBefore;

        /** Whether {@link #notBefore} only gives a row time to arrive. */
        boolean isPatient;

        boolean isRunning;
        boolean isReady;

        /** Time for which it is in {@link #delayed}. */
        long delayedUntil;

        Entry(String key) {
            this.key = key;
        }
    }

    private record Delayed(long until, long order, Entry entry) {}

    private final int query;
    private final Map<String, Entry> entries = new HashMap<>();
    private final Set<Entry> open = new LinkedHashSet<>();
    private final ArrayDeque<Entry> ready = new ArrayDeque<>();
    private final PriorityQueue<Delayed> delayed =
            new PriorityQueue<>(Comparator.comparingLong(Delayed::until).thenComparingLong(Delayed::order));
    private final Comparisons comparisons = new Comparisons();

    /** Rows of this instance whose marks in the database are to be replaced by those for the present query. */
    private final ArrayDeque<Entry> stale = new ArrayDeque<>();

    private Assignment assignment = Assignment.NOTHING;

    /** Marks in the database of rows for which this instance has another one to write. */
    private final Map<String, Long> late = new HashMap<>();

    private boolean hasStale;
    private boolean rowsRead;
    private boolean marksRead;
    private long order;

    /** @param query number of the query */
    Backlog(int query) {
        this.query = query;
    }

    /** Returns whether rows and marks are known. */
    boolean isRead() {
        return rowsRead && marksRead;
    }

    /** Returns the number of rows to handle, by any instance. */
    int size() {
        return open.size();
    }

    /** @param all whether these are all rows of the result */
    void rows(boolean all, Map<String, ChangedRow> rows) {
        if (all) {
            for (Entry entry : List.copyOf(entries.values())) {
                ChangedRow last = entry.row;
                if (entry.state != RowState.NONE && last != null && !rows.containsKey(entry.key)) {
                    row(entry, new ChangedRow(last.row(), true, null, 0), true);
                }
            }
        }
        boolean first = all && !rowsRead;
        rowsRead |= all;
        rows.forEach((key, row) -> row(entry(key), row, !first));
    }

    private void row(Entry entry, ChangedRow row, boolean isNew) {
        long state = row.isDeleted() ? RowState.NONE : RowState.of(query, row.row());
        if (state != entry.state) {
            entry.isChanged |= isNew && isOfOtherQuery(entry.mark);
            if (entry.state == entry.mark) {
                entry.handled = entry.row;
            }
            entry.row = row;
            entry.state = state;
            if (entry.isPatient) {
                entry.isPatient = false;
                entry.notBefore = 0;
            }
        }
        update(entry);
    }

    /**
     * @param all whether these are all marks
     * @param marks states by key; {@link RowState#NONE} for deleted marks
     * @param unsaved whether this instance has a later mark for a row, which it has not written yet
     */
    void marks(boolean all, Map<String, Long> marks, Predicate<String> unsaved, long now) {
        if (all) {
            marksRead = true;
            for (Entry entry : List.copyOf(entries.values())) {
                if (!marks.containsKey(entry.key) && !unsaved.test(entry.key)) {
                    mark(entry, RowState.NONE, 0);
                }
            }
        }
        marks.forEach((key, state) -> {
            if (unsaved.test(key)) {
                late.put(key, state);
            } else {
                Entry entry = entry(key);
                entry.isStale = false;
                // Of the marks that are read at the start, only those without a row may be ahead of the rows.
                mark(entry, state, all && entry.state != RowState.NONE ? 0 : now + PATIENCE_NANOS);
            }
        });
    }

    /**
     * Takes over what the database said of rows whose marks were not saved yet: another instance may have written later, and
     * then its mark is the one that holds.
     */
    void saved(Predicate<String> unsaved, long now) {
        Map<String, Long> marks = new LinkedHashMap<>(late);
        late.clear();
        marks(false, marks, unsaved, now);
    }

    private void mark(Entry entry, long mark, long notBefore) {
        if (mark != entry.mark) {
            boolean wasOpen = isOpen(entry) && entry.mark != RowState.NONE;
            entry.mark = mark;
            if (isOfOtherQuery(mark)) {
                entry.isChanged |= wasOpen;
                comparisons.want(RowState.query(mark), entry.key);
            }
            if (notBefore > entry.notBefore) {
                entry.notBefore = notBefore;
                entry.isPatient = true;
            }
        }
        update(entry);
    }

    /** Changes a mark by a decision of this instance. */
    void remark(String key, long mark) {
        Entry entry = entry(key);
        entry.notBefore = 0;
        entry.failures = 0;
        mark(entry, mark, 0);
    }

    private Entry entry(String key) {
        return entries.computeIfAbsent(key, Entry::new);
    }

    private boolean isOfOtherQuery(long mark) {
        int made = RowState.query(mark);
        return made != 0 && made != query;
    }

    private boolean isOpen(Entry entry) {
        boolean isLeftOut = entry.state == RowState.NONE && entry.mark == RowState.LEFT_OUT;
        return entry.state != entry.mark && !isLeftOut && !isOfOtherQuery(entry.mark);
    }

    private void update(Entry entry) {
        if (isOpen(entry)) {
            open.add(entry);
            enqueue(entry);
            return;
        }
        open.remove(entry);
        if (!entry.isRunning) {
            entry.handled = null;
            entry.failures = 0;
            entry.notBefore = 0;
            if (entry.state == RowState.NONE && entry.mark == RowState.NONE) {
                entries.remove(entry.key);
            }
        }
    }

    private void enqueue(Entry entry) {
        if (entry.isRunning || entry.isReady || !assignment.isMine(entry.key)) {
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

    /** Returns the numbers of other queries for which there are new marks. */
    Set<Integer> takeOtherQueries() {
        return comparisons.begin();
    }

    /** Returns whether it is not known yet which rows have been handled under another query. */
    boolean isComparing() {
        return comparisons.isRunning();
    }

    /**
     * Decides which rows with marks for another query have been handled. Without its result, all have that did not change
     * since this instance knows them.
     */
    void compared(DeliveryEvent.Compared compared) {
        Map<String, Long> states = compared.states();
        Map<String, String> keys = compared.keys();
        for (String key : comparisons.end(compared.query())) {
            Entry entry = entries.get(key);
            if (entry == null || RowState.query(entry.mark) != compared.query()) {
                continue;
            }
            Long present = states == null ? null : states.get(key);
            if (keys == null) {
                compared(entry, states != null, present);
                continue;
            }
            String next = keys.get(key);
            Entry successor = next == null ? null : entries.get(next);
            if (successor != null && successor.mark == RowState.NONE && !successor.isRunning) {
                successor.mark = entry.mark;
                compared(successor, true, present);
            }
            remark(key, RowState.OBSOLETE);
        }
        findStale();
    }

    /** @param present present state of the row according to the other query; null for none */
    private void compared(Entry entry, boolean isExecuted, @Nullable Long present) {
        boolean isHandled = !isExecuted || (present != null && present == entry.mark);
        if (entry.isChanged) {
            remark(entry.key, RowState.CHANGED);
        } else if (entry.state != RowState.NONE) {
            remark(entry.key, isHandled ? entry.state : RowState.CHANGED);
            entry.isStale = isHandled;
        } else if (isExecuted) {
            remark(entry.key, present == null ? RowState.CHANGED : RowState.LEFT_OUT);
        } else {
            remark(entry.key, RowState.OBSOLETE);
        }
        entry.isChanged = false;
    }

    private void findStale() {
        stale.clear();
        entries.values().stream().filter(entry -> entry.isStale).forEach(stale::add);
        hasStale = !stale.isEmpty();
    }

    /**
     * Returns marks for the present query that replace those for another one. Without them, a change that only the present
     * query shows would be lost if all instances stopped before they had handled it.
     */
    Map<String, Long> takeStale(int max) {
        Map<String, Long> marks = new LinkedHashMap<>();
        while (marks.size() < max && !stale.isEmpty()) {
            Entry entry = stale.remove();
            if (entry.isStale && assignment.isMine(entry.key)) {
                entry.isStale = false;
                marks.put(entry.key, entry.mark);
            }
        }
        return marks;
    }

    /** Sets which rows this instance may begin. */
    void assign(Assignment assignment) {
        this.assignment = assignment;
        ready.forEach(entry -> entry.isReady = false);
        ready.clear();
        delayed.forEach(waiting -> waiting.entry().delayedUntil = 0);
        delayed.clear();
        open.forEach(this::enqueue);
        if (hasStale) {
            findStale();
        }
    }

    /** Returns the time from which a delayed row may be begun, or {@link #NEVER}. */
    long nextTime() {
        Delayed first = delayed.peek();
        return first == null ? NEVER : first.until();
    }

    /** Begins the next row of this instance. Of one row, only one state is handled at a time. */
    @Nullable Work begin(long now) {
        while (nextTime() <= now) {
            Entry entry = delayed.remove().entry();
            entry.delayedUntil = 0;
            if (entry.notBefore <= now) {
                entry.notBefore = 0;
                entry.isPatient = false;
                enqueue(entry);
            }
        }
        while (!ready.isEmpty()) {
            Entry entry = ready.remove();
            entry.isReady = false;
            if (isOpen(entry) && !entry.isRunning) {
                if (entry.notBefore > now) {
                    enqueue(entry);
                    continue;
                }
                entry.isRunning = true;
                return new Work(
                        entry.key, entry.state, type(entry), entry.row, entry.handled, entry.mark, entry.failures + 1);
            }
        }
        return null;
    }

    private static SubscriptionEvent.@Nullable Type type(Entry entry) {
        if (entry.state == RowState.NONE) {
            return entry.mark == RowState.OBSOLETE ? null : SubscriptionEvent.Type.DELETE;
        }
        return entry.mark == RowState.NONE || entry.mark == RowState.LEFT_OUT
                ? SubscriptionEvent.Type.INSERT
                : SubscriptionEvent.Type.UPDATE;
    }

    /** Ends work after which the row counts as handled in the state that it had. */
    void handled(Work work) {
        Entry entry = entry(work.key());
        entry.isRunning = false;
        entry.isStale = false;
        entry.failures = 0;
        entry.notBefore = 0;
        entry.mark = work.state();
        entry.handled = work.row();
        update(entry);
    }

    /** Ends work that failed and is repeated later. */
    void failed(Work work, long notBefore) {
        Entry entry = entry(work.key());
        entry.isRunning = false;
        entry.failures++;
        entry.notBefore = notBefore;
        entry.isPatient = false;
        update(entry);
    }

    /** Returns a copy of the keys of open rows, for tests and messages. */
    List<String> keys() {
        List<String> keys = new ArrayList<>();
        open.forEach(entry -> keys.add(entry.key));
        return keys;
    }
}
