package dev.corrosion.node.runtime;

import dev.corrosion.Member;
import dev.corrosion.NodeMetric;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Counters and timings of a node, by meter name. Thread-safe. */
public final class NodeCounters {

    private record Counter(String name, Map<String, String> tags, String unit, String description, LongAdder value) {}

    private final List<Counter> counters = new ArrayList<>();

    public final LongAdder writes = counter("corrosion.writes", "Local transactions committed");
    public final LongAdder writesFailed =
            counter("corrosion.writes.failed", "Local transactions that failed or were refused");
    public final LongAdder versionsApplied = counter("corrosion.versions.applied", "Remote versions applied");
    public final LongAdder versionsOutOfOrder =
            counter("corrosion.versions.out.of.order", "Remote versions applied without others that should come first");
    public final LongAdder changesApplied = counter("corrosion.changes.applied", "Remote changes applied");
    public final LongAdder batchesApplied =
            counter("corrosion.apply.batches", "Transactions that applied remote versions");
    public final LongAdder versionsRejected =
            counter("corrosion.versions.rejected", "Attempts to apply a version that does not fit this database");
    public final LongAdder versionsRefused =
            counter("corrosion.versions.refused", "Versions rejected by the write rules");
    public final LongAdder clocksAhead =
            counter("corrosion.replication.clock.ahead", "Versions whose author's clock is ahead of this node's");
    public final LongAdder syncRounds = counter("corrosion.sync.rounds", "Comparisons with peers started");
    public final LongAdder syncFailures = counter("corrosion.sync.failures", "Comparisons and fetches that failed");
    public final LongAdder messagesRejected = counter("corrosion.messages.rejected", "Invalid or forbidden messages");
    public final LongAdder unknownMessages = unknown("message");
    public final LongAdder unknownFields = unknown("field");
    public final LongAdder messagesTurnedAway = counter(
            "corrosion.messages.turned.away", "Requests and membership packets dropped because a queue was full");
    public final LongAdder framesShed = counter("corrosion.frames.shed", "Frames dropped before they were sent");
    public final LongAdder framesOfChanges = counter("corrosion.broadcast.frames", "Frames of changes received");
    public final LongAdder duplicates = counter("corrosion.broadcast.duplicates", "Versions received more than once");
    public final LongAdder versionsDropped =
            counter("corrosion.broadcast.dropped", "Versions not pushed because a queue was full; peers fetch them");
    public final LongAdder linksRefused = counter("corrosion.links.refused", "Links refused by either side");

    public final LongAdder stalls = counter("corrosion.stalls", "Threads that were busy with one task for too long");

    public final LongAdder tombstonesCollected = counter("corrosion.tombstones.collected", "Tombstones collected");

    public final LongAdder rowsExpired = counter("corrosion.rows.expired", "Expired rows that this node deleted");
    public final LongAdder snapshotsInstalled =
            counter("corrosion.snapshots.installed", "Snapshots of other members installed");
    public final LongAdder rowsLeftOut = counter(
            "corrosion.snapshots.rows.left.out",
            "Rows that were left out of an installed snapshot and saved in a file");

    public final LongAdder backups = counter("corrosion.backups", "Backups written");
    public final LongAdder backupsFailed = counter("corrosion.backups.failed", "Backups that failed");

    public final LongAdder verifyRounds = counter("corrosion.verify.rounds", "Row comparisons with other members");
    public final LongAdder verifyFailures = counter("corrosion.verify.failures", "Row comparisons that failed");
    public final LongAdder verifyBytes = counter("corrosion.verify.bytes", "bytes", "Bytes read to compare rows");
    public final LongAdder rowsCompared = counter("corrosion.verify.rows", "Rows compared");
    public final LongAdder rowsDiverged =
            counter("corrosion.verify.rows.diverged", "Rows that differed although both nodes had the same versions");
    public final LongAdder rowsRepaired = counter("corrosion.verify.rows.repaired", "Diverged rows that were repaired");

    public final LongAdder joined = swim("joined");
    public final LongAdder suspected = swim("suspected");
    public final LongAdder refuted = swim("refuted");
    public final LongAdder down = swim("down");
    public final LongAdder left = swim("left");

    public final TrafficCounters traffic = new TrafficCounters((purpose, direction) -> counter(
            "corrosion.traffic." + direction,
            Map.of("purpose", purpose),
            "bytes",
            "Message bytes without headers and encryption, by purpose"));

    public final Timings timings;

    /** @param nanoTime monotonic clock */
    public NodeCounters(LongSupplier nanoTime) {
        this.timings = new Timings(nanoTime);
    }

    private LongAdder counter(String name, String description) {
        return counter(name, "", description);
    }

    private LongAdder counter(String name, String unit, String description) {
        return counter(name, Map.of(), unit, description);
    }

    private LongAdder unknown(String part) {
        return counter(
                "corrosion.messages.unknown",
                Map.of("part", part),
                "",
                "Ignored messages and fields that only newer releases know");
    }

    private LongAdder swim(String event) {
        return counter("corrosion.swim.events", Map.of("event", event), "", "State changes of other members");
    }

    private LongAdder counter(String name, Map<String, String> tags, String unit, String description) {
        LongAdder value = new LongAdder();
        counters.add(new Counter(name, tags, unit, description, value));
        return value;
    }

    /** Returns the values by {@link NodeMetric#id}. */
    public Map<String, Long> snapshot() {
        Map<String, Long> values = new LinkedHashMap<>();
        counters.forEach(counter -> values.put(
                NodeMetric.id(counter.name(), counter.tags()), counter.value().sum()));
        return values;
    }

    public List<NodeMetric> metrics() {
        return counters.stream()
                .map(counter -> new NodeMetric(
                        counter.name(),
                        NodeMetric.Kind.COUNTER,
                        counter.unit(),
                        counter.description(),
                        counter.tags(),
                        (double) counter.value().sum()))
                .toList();
    }

    /**
     * Counts a change of the state of a member.
     *
     * @param before null if the member is new
     */
    public void memberChanged(Member.@Nullable State before, Member.State after) {
        if (before == after) {
            return;
        }
        switch (after) {
            case ALIVE -> (before == Member.State.SUSPECT ? refuted : joined).increment();
            case SUSPECT -> suspected.increment();
            case DOWN -> down.increment();
            case LEFT -> left.increment();
        }
    }
}
