package dev.corrosion.node.replication;

import dev.corrosion.NodeMetric;
import dev.corrosion.crdt.Conflict;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.internal.DatabaseNames;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.internal.Texts;
import dev.corrosion.node.runtime.ActiveWarnings;
import dev.corrosion.node.runtime.RateLimitedLog;
import dev.corrosion.node.runtime.Timings;
import dev.corrosion.sql.SqlNames;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Counts the committed {@link Conflict}s in the tables of applications, and warns of lost inserts. Thread-safe. */
public final class Conflicts {

    private static final QueuedLog log = new QueuedLog(Conflicts.class);

    /** Time after the last lost insert of a table for which the status names it. */
    private static final Duration WARNED = Duration.ofMinutes(15);

    /** Time between two lines about one table. */
    private static final Duration QUIET = Duration.ofMinutes(1);

    private record Series(String table, Conflict.Kind kind) {
        NodeMetric metric(long count) {
            return new NodeMetric(
                    "corrosion.conflicts",
                    NodeMetric.Kind.COUNTER,
                    "",
                    "Rows in which a write has lost to a concurrent one",
                    Map.of("table", table, "kind", kind.name().toLowerCase(Locale.ROOT)),
                    (double) count);
        }
    }

    /** The inserts with other values that a table has lost since its warning began, with monotonic times. */
    private record Lost(long inserts, long last, long logged) {}

    private final Timings timings;
    private final RateLimitedLog lines;
    private final Map<Series, Long> counts = new LinkedHashMap<>();
    private final Map<String, Lost> lost = new TreeMap<>();
    private volatile Set<String> ofLibraries = Set.of();

    Conflicts(Timings timings) {
        this.timings = timings;
        this.lines = new RateLimitedLog(log, RateLimitedLog.MAX_WARNINGS, timings::now);
    }

    /** Replaces the names of the tables that libraries declare, in lower case. */
    public void libraryTables(Set<String> tables) {
        ofLibraries = Set.copyOf(tables);
    }

    /** The product's own tables are made for concurrent writes. */
    private boolean isOfApplication(String table) {
        String name = SqlNames.lower(table);
        return !name.startsWith("corrosion_") && !DatabaseNames.TABLES.contains(name) && !ofLibraries.contains(name);
    }

    /** Counts the conflicts of a committed transaction. */
    void add(Conflict conflict, long rows) {
        Series series = new Series(conflict.table(), conflict.kind());
        if (isOfApplication(conflict.table()) && count(series, rows, conflict.hasOtherValues())) {
            timings.announce(series.metric(rows));
        }
    }

    /** Returns whether it is the first count of the series. */
    private synchronized boolean count(Series series, long rows, boolean warns) {
        if (warns) {
            long now = timings.now();
            dropExpired(now);
            Lost before = lost.getOrDefault(series.table(), new Lost(0, now, now - QUIET.toNanos()));
            boolean logs = now - before.logged() >= QUIET.toNanos();
            Lost after = new Lost(before.inserts() + rows, now, logs ? now : before.logged());
            lost.put(series.table(), after);
            if (logs) {
                lines.warn("Conflict: {}", describe(series.table(), after));
            }
        }
        return counts.merge(series, rows, Long::sum) == rows;
    }

    private void dropExpired(long now) {
        lost.values().removeIf(table -> now - table.last() > WARNED.toNanos());
    }

    private static String describe(String table, Lost lost) {
        return Texts.oneLine("the table " + table + " has lost " + lost.inserts()
                + (lost.inserts() == 1 ? " insert" : " inserts")
                + ", because two nodes inserted the same key with other values, and only one row stays."
                + " Use generated keys or UUIDs, or let only one instance insert a given key");
    }

    public synchronized List<String> warnings() {
        dropExpired(timings.now());
        return lost.entrySet().stream()
                .limit(ActiveWarnings.MAX_SHOWN)
                .map(table -> describe(table.getKey(), table.getValue()))
                .toList();
    }

    /** Returns the counters. Those of the present tables begin at 0, so that a first conflict shows as an increase. */
    public synchronized List<NodeMetric> metrics(List<ReplicatedTable> tables) {
        Map<Series, Long> all = new LinkedHashMap<>();
        for (ReplicatedTable table : tables) {
            if (isOfApplication(table.name())) {
                for (Conflict.Kind kind : Conflict.Kind.values()) {
                    all.put(new Series(table.name(), kind), 0L);
                }
            }
        }
        all.putAll(counts);
        return all.entrySet().stream()
                .map(count -> count.getKey().metric(count.getValue()))
                .toList();
    }
}
