package dev.corrosion.subscription;

import dev.corrosion.internal.BoundedMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides which query is updated next, so that a costly query falls behind alone. Queries wait in one line for each text and cost, and
 * the lines take turns. Costly queries get only some of the threads. Not thread-safe, and without a clock.
 */
final class UpdateQueue<Q> {

    /** Turns at a time, besides that of the queries in lockstep. */
    static final int MAX_RUNNING = 6;

    /** Turns at a time of one line, and of each kind and cost but the lowest. */
    private static final int SHARE = 2;

    /** Time after which other work no longer waits for a turn. */
    static final Duration PATIENCE = Duration.ofMillis(5);

    /** Texts for which the cost of a first run is remembered. */
    private static final int MAX_TEXTS = 4096;

    /** Duration of a turn. */
    private enum Cost {
        LOW,
        MEDIUM,
        HIGH;

        static Cost of(long nanos) {
            if (nanos < TimeUnit.MILLISECONDS.toNanos(10)) {
                return LOW;
            }
            return nanos < TimeUnit.MILLISECONDS.toNanos(250) ? MEDIUM : HIGH;
        }

        Cost atLeast(Cost other) {
            return compareTo(other) < 0 ? other : this;
        }

        Cost atMost(Cost other) {
            return compareTo(other) < 0 ? this : other;
        }
    }

    /** How a query is updated. */
    enum Kind {
        INCREMENTAL,
        /** It runs again as a whole, so its first run shows its cost. */
        RERUN,
        /** It is updated in one turn with all others of this kind. */
        LOCKSTEP
    }

    /** What the last turns have cost. A single one of medium cost means little, since a pause of the thread can cause it. */
    private record History(Cost last, Cost expected) {
        static final History CHEAP = new History(Cost.LOW, Cost.LOW);

        History then(Cost cost) {
            return cost == Cost.LOW ? CHEAP : new History(cost, cost == Cost.HIGH ? cost : cost.atMost(last));
        }
    }

    /** @param first whether the queries wait for their first run */
    private record Key(int pattern, Cost cost, Kind kind, boolean first) {
        boolean lockstep() {
            return kind == Kind.LOCKSTEP;
        }
    }

    private static final Key LOCKSTEP = new Key(0, Cost.LOW, Kind.LOCKSTEP, false);

    private final class Line {
        private final Key key;
        private final Set<Entry> waiting = new LinkedHashSet<>(2);
        private int running;

        /** Costs of the last two turns. If both were high, the next queries are likely to be costly, too. */
        private Cost last = Cost.LOW;

        private Cost expected;

        Line(Key key) {
            this.key = key;
            this.expected = key.cost();
        }
    }

    /** The place of a query. */
    final class Entry {
        final Q query;
        private final int pattern;
        private final Kind kind;
        private @Nullable PendingWork pending;
        private @Nullable PendingWork taken;
        private @Nullable Line line;
        private History history = History.CHEAP;
        private boolean started;
        private boolean removed;
        private boolean paused;
        private int holds;
        private long queued;

        /** Number of the last step that added work. An earlier snapshot must not be used for it. */
        private long step;

        private Entry(Q query, int pattern, Kind kind) {
            this.query = query;
            this.pattern = pattern;
            this.kind = kind;
        }

        /** Returns the work of the running turn. What the turn leaves in it waits for the next one. */
        PendingWork work() {
            return Objects.requireNonNull(taken);
        }

        boolean isStarted() {
            return started;
        }

        /** Returns whether the query needs no evaluation besides one that is running. */
        boolean isCurrent() {
            return (started || taken != null) && (pending == null || !pending.hasChanges());
        }

        Backlog backlog() {
            return (taken == null ? Backlog.NONE : taken.backlog())
                    .plus(pending == null ? Backlog.NONE : pending.backlog());
        }
    }

    /** The work of one query, or of all that wait in lockstep. */
    final class Turn {
        final List<Entry> entries;
        private final Line line;
        private final Cost expected;
        private final long begun;
        private final boolean showsCost;

        private Turn(Line line, List<Entry> entries, long begun) {
            this.line = line;
            this.entries = entries;
            this.expected = line.expected;
            this.begun = begun;
            this.showsCost =
                    entries.get(0).started ? entries.get(0).work().hasChanges() : entries.get(0).kind == Kind.RERUN;
        }

        boolean isLockstep() {
            return line.key.lockstep();
        }
    }

    /** The line that has waited longest for a turn comes first. */
    private final Map<Key, Line> lines = new LinkedHashMap<>();

    private final List<Turn> running = new ArrayList<>();

    /** By pattern. */
    private final Map<Integer, History> firstRuns = BoundedMap.lru(MAX_TEXTS);

    /** Queries with work, also those that are in no line. */
    private final Set<Entry> busy = new LinkedHashSet<>();

    /**
     * @param pattern equal for queries that share a line
     */
    Entry entry(Q query, int pattern, Kind kind) {
        return new Entry(query, pattern, kind);
    }

    void add(Entry entry, long step, long now, Consumer<PendingWork> addition) {
        if (entry.pending == null) {
            entry.pending = new PendingWork();
            busy.add(entry);
        }
        addition.accept(entry.pending);
        entry.step = step;
        place(entry, now);
    }

    /** Keeps a query from its turns until it is released as often. */
    void hold(Entry entry) {
        entry.holds++;
        leave(entry);
    }

    void release(Entry entry, long now) {
        entry.holds--;
        place(entry, now);
    }

    /** A paused query is not updated, but still admits subscribers while it is up to date. */
    void pause(Entry entry, boolean paused, long now) {
        entry.paused = paused;
        place(entry, now);
    }

    /** Removes a query, and returns the subscribers that waited for its next turn. */
    List<Subscriber> remove(Entry entry) {
        List<Subscriber> joining = entry.pending == null ? List.of() : entry.pending.joining;
        entry.removed = true;
        busy.remove(entry);
        entry.pending = null;
        leave(entry);
        return joining;
    }

    private void place(Entry entry, long now) {
        PendingWork pending = entry.pending;
        if (pending == null || entry.taken != null || entry.holds > 0 || (entry.paused && pending.hasChanges())) {
            leave(entry);
            return;
        }
        Key key;
        if (!entry.started) {
            History text = firstRuns.get(entry.pattern);
            key = new Key(
                    entry.pattern, text == null ? Cost.MEDIUM : text.expected().atMost(Cost.MEDIUM), Kind.RERUN, true);
        } else {
            key = entry.kind == Kind.LOCKSTEP
                    ? LOCKSTEP
                    : new Key(
                            entry.pattern,
                            pending.hasChanges() ? entry.history.expected() : Cost.LOW,
                            entry.kind,
                            false);
        }
        if (entry.line == null || !entry.line.key.equals(key)) {
            leave(entry);
            entry.line = lines.computeIfAbsent(key, Line::new);
            entry.line.waiting.add(entry);
            entry.queued = now;
        }
    }

    private void leave(Entry entry) {
        Line line = entry.line;
        if (line != null) {
            entry.line = null;
            line.waiting.remove(entry);
            dropIfUnused(line);
        }
    }

    private void dropIfUnused(Line line) {
        if (line.waiting.isEmpty() && line.running == 0) {
            lines.remove(line.key);
        }
    }

    /**
     * Begins the next turn that a step can serve, if any.
     *
     * @param copies for a step without a snapshot, whether a query can do with the written rows; otherwise null
     */
    @Nullable Turn next(long step, @Nullable Predicate<Q> copies, long now) {
        for (Line line : lines.values()) {
            if (!mayRun(line, now)) {
                continue;
            }
            List<Entry> entries = line.key.lockstep()
                    ? List.copyOf(line.waiting)
                    : List.of(line.waiting.iterator().next());
            if (entries.stream()
                    .allMatch(entry -> copies == null
                            ? entry.step <= step
                            : entry.step == step
                                    && entry.started
                                    && Objects.requireNonNull(entry.pending).isOneStep()
                                    && copies.test(entry.query))) {
                return begin(line, entries, now);
            }
        }
        return null;
    }

    private Turn begin(Line line, List<Entry> entries, long now) {
        line.running++;
        lines.remove(line.key);
        lines.put(line.key, line);
        for (Entry entry : entries) {
            entry.taken = entry.pending;
            entry.pending = null;
            leave(entry);
        }
        Turn turn = new Turn(line, entries, now);
        running.add(turn);
        return turn;
    }

    /** Ends a turn. Work that it has left needs a later step. */
    void finish(Turn turn, long step, long now) {
        running.remove(turn);
        Line line = turn.line;
        Cost cost = turn.isLockstep() ? Cost.LOW : Cost.of(now - turn.begun);
        line.running--;
        line.expected = cost.atMost(line.last).atLeast(line.key.cost());
        line.last = cost;
        if (line.key.first()) {
            firstRuns.put(
                    line.key.pattern(),
                    firstRuns.getOrDefault(line.key.pattern(), History.CHEAP).then(cost));
        }
        for (Entry entry : turn.entries) {
            PendingWork left = entry.work();
            entry.taken = null;
            entry.started = true;
            entry.history = turn.showsCost ? entry.history.then(cost) : entry.history;
            if (!entry.removed && (left.hasChanges() || !left.joining.isEmpty() || !left.tasks.isEmpty())) {
                if (entry.pending != null) {
                    left.addAll(entry.pending);
                }
                entry.pending = left;
                entry.step = Math.max(entry.step, step + 1);
            }
            if (entry.pending == null) {
                busy.remove(entry);
            }
            place(entry, now);
        }
        dropIfUnused(line);
    }

    private boolean mayRun(Line line, long now) {
        if (line.waiting.isEmpty() || line.running >= (line.key.lockstep() ? 1 : SHARE)) {
            return false;
        }
        if (line.key.lockstep()) {
            return true;
        }
        Kind kind = line.key.kind();
        Cost cost = line.expected;
        // The last thread is for cheap incremental updates, since a query that runs again can become slow at any time.
        boolean cheapest = cost == Cost.LOW && kind == Kind.INCREMENTAL;
        if (count(null, Cost.LOW, Cost.HIGH, now) >= (cheapest ? MAX_RUNNING : MAX_RUNNING - 1)) {
            return false;
        }
        // Each limit leaves a thread to the queries that it does not count.
        return cost == Cost.LOW
                || (count(kind, cost, cost, now) < SHARE
                        && count(kind, Cost.MEDIUM, Cost.HIGH, now) < SHARE + 1
                        && count(null, cost, cost, now) < SHARE + 1
                        && count(null, Cost.MEDIUM, Cost.HIGH, now) < MAX_RUNNING - 2);
    }

    /** Counts the running turns with a cost in a range, of one kind or of all but lockstep. */
    private int count(@Nullable Kind kind, Cost from, Cost to, long now) {
        int count = 0;
        for (Turn turn : running) {
            Cost cost = Cost.of(now - turn.begun).atLeast(turn.expected);
            if (cost.atLeast(from).atMost(to) == cost
                    && (kind == null ? !turn.isLockstep() : turn.line.key.kind() == kind)) {
                count++;
            }
        }
        return count;
    }

    /** Returns how long the query that is next has waited; negative if none may run now. */
    long waited(long now) {
        for (Line line : lines.values()) {
            if (mayRun(line, now)) {
                return now - line.waiting.iterator().next().queued;
            }
        }
        return -1;
    }

    /** Returns the backlog of the queries that are furthest behind. */
    Backlog backlog() {
        return busy.stream().map(Entry::backlog).reduce(Backlog.NONE, Backlog::max);
    }

    boolean isAnyWaiting() {
        for (Line line : lines.values()) {
            if (!line.waiting.isEmpty()) {
                return true;
            }
        }
        return false;
    }

    boolean isAnyRunning() {
        return !running.isEmpty();
    }

    /** Returns the number of running turns that other work should not wait for. */
    int slowTurns(long now) {
        int slow = 0;
        for (Turn turn : running) {
            slow += turn.expected != Cost.LOW || now - turn.begun >= PATIENCE.toNanos() ? 1 : 0;
        }
        return slow;
    }
}
