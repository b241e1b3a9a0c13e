package dev.corrosion.node;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.NodeActivity;
import dev.corrosion.NodeMetric;
import dev.corrosion.NodeMetric.Kind;
import dev.corrosion.NodeStatus;
import dev.corrosion.crdt.HiddenTable;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.store.DatabaseLoad;
import dev.corrosion.subscription.SubscriptionLoad;
import dev.corrosion.transport.TransportLinks;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Predicate;

/** All metrics of a node: its counters, and gauges that are computed when they are read. */
final class NodeGauges {

    private static final String BYTES = "bytes";

    private final NodeParts parts;
    private final TableStatistics survey;

    NodeGauges(NodeParts parts, TableStatistics survey) {
        this.parts = parts;
        this.survey = survey;
    }

    /** Returns the metrics, always with the same names, and with the same tags while the tables stay. Does not block. */
    List<NodeMetric> read() {
        List<NodeMetric> all = new ArrayList<>(parts.context().counters().metrics());
        DatabaseLoad load = parts.context().database().load();
        SubscriptionLoad subscriptions = parts.subscriptions().load();
        members(all);
        data(all, load);
        queues(all, load, subscriptions);
        subscriptions(all, subscriptions);
        work(all, load);
        sync(all);
        links(all);
        all.addAll(parts.replication()
                .applier()
                .conflicts()
                .metrics(parts.context().replica().tables()));
        long problems = ActivityReport.problems(parts, load).values().stream()
                .mapToLong(List::size)
                .sum();
        all.add(gauge("corrosion.problems", "", "Problems that need an operator", problems));
        all.add(gauge(
                "corrosion.stalled",
                "",
                "Stalled threads, busy with a single task for too long",
                parts.stalls().stalled().size()));
        return all;
    }

    private static NodeMetric gauge(String name, String unit, String description, Number value) {
        return new NodeMetric(name, Kind.GAUGE, unit, description, Map.of(), value.doubleValue());
    }

    private static NodeMetric tagged(
            String name, String unit, String description, String tag, String tagValue, Number value) {
        return new NodeMetric(name, Kind.GAUGE, unit, description, Map.of(tag, tagValue), value.doubleValue());
    }

    private void members(List<NodeMetric> all) {
        for (Member.State state : Member.State.values()) {
            long count = parts.membership().members().stream()
                    .filter(member -> member.state() == state)
                    .count();
            String name = state.name().toLowerCase(Locale.ROOT);
            all.add(tagged("corrosion.members", "", "Other members, by state", "state", name, count));
        }
        all.add(gauge(
                "corrosion.clock.skew",
                "seconds",
                "Largest difference between the clock of this node and those of the members that it asked last",
                parts.clocks().largestSeconds()));
    }

    private void data(List<NodeMetric> all, DatabaseLoad load) {
        Predicate<ActorId> expected = StatusReport.expectedActors(parts);
        long missing = 0;
        long lost = 0;
        for (Map.Entry<ActorId, ActorVersions> actor :
                parts.context().ledger().snapshot().entrySet()) {
            if (expected.test(actor.getKey())) {
                missing += actor.getValue().gaps().size();
            } else {
                lost += actor.getValue().gaps().size();
            }
        }
        all.add(gauge("corrosion.versions.missing", "", "Versions known to exist that are missing here", missing));
        all.add(gauge("corrosion.versions.lost", "", "Missing versions of nodes that are no longer members", lost));
        all.add(gauge(
                "corrosion.rows.incomplete",
                "",
                "Rows that are not visible because some of their values are missing",
                parts.replication().applier().holdBack().incompleteRows()));
        all.add(gauge(
                "corrosion.rows.hidden",
                "",
                "Rows that are not visible because they do not fit the table on this node",
                parts.context().replica().hidden().tables().stream()
                        .mapToLong(HiddenTable::rows)
                        .sum()));
        all.add(gauge(
                "corrosion.db.size",
                BYTES,
                "Database size, including the write-ahead log",
                load.fileBytes() + load.walBytes()));
        all.add(gauge("corrosion.db.wal.size", BYTES, "Write-ahead log size", load.walBytes()));
        OptionalLong tombstones = survey.tombstones();
        all.add(gauge(
                "corrosion.tombstones",
                "",
                "Tombstone count, sampled within the last minutes",
                tombstones.isPresent() ? (double) tombstones.getAsLong() : Double.NaN));
    }

    /** Adds what a node pays for: an idle thread wakes up for each task, and the disk for each flush. */
    private void work(List<NodeMetric> all, DatabaseLoad load) {
        String tasks = "corrosion.thread.tasks";
        all.add(counter(
                tasks,
                "Event loop tasks and writer transactions",
                Map.of("thread", "node"),
                parts.context().loop().occupation().tasks()));
        all.add(counter(
                tasks,
                "Event loop tasks and writer transactions",
                Map.of("thread", "writer"),
                parts.context().database().writerActivity().tasks()));
        all.add(counter("corrosion.db.flushes", "Flushes of the write-ahead log", load.flushes()));
    }

    private void queues(List<NodeMetric> all, DatabaseLoad load, SubscriptionLoad subscriptions) {
        for (NodeActivity.Queue queue : ActivityReport.queues(parts, load, subscriptions)) {
            all.add(tagged("corrosion.queue.length", "", "Queue length", "queue", queue.name(), queue.length()));
            all.add(tagged("corrosion.queue.size", BYTES, "Queued bytes", "queue", queue.name(), queue.bytes()));
            all.add(tagged(
                    "corrosion.queue.usage",
                    "",
                    "Queue utilization from 0 to 1, relative to the stricter limit",
                    "queue",
                    queue.name(),
                    queue.usage()));
        }
    }

    private static void subscriptions(List<NodeMetric> all, SubscriptionLoad load) {
        all.add(gauge("corrosion.subscriptions", "", "Subscribers", load.subscribers()));
        all.add(gauge("corrosion.subscription.queries", "", "Distinct subscribed queries", load.queries()));
        all.add(gauge(
                "corrosion.subscription.backlog.age",
                "seconds",
                "Age of the oldest commit that a subscribed query still lacks",
                load.backlogAge().toNanos() / 1e9));
        all.add(gauge(
                "corrosion.subscription.journal.size",
                BYTES,
                "Durable subscription journal size, including its write-ahead log",
                load.journalBytes()));
    }

    private void sync(List<NodeMetric> all) {
        NodeActivity.Sync sync = parts.antiEntropy().progress().status();
        Instant now = parts.context().clock().instant();
        double age = sync.last()
                .map(last -> Duration.between(last, now).toMillis() / 1000.0)
                .orElse(Double.NaN);
        all.add(gauge(
                "corrosion.synced",
                "",
                "1 once the initial sync with the first peer is complete, otherwise 0",
                sync.synced() ? 1 : 0));
        all.add(gauge("corrosion.sync.age", "seconds", "Time since the last completed sync round", age));
    }

    private void links(List<NodeMetric> all) {
        TransportLinks links = parts.context().transport().links();
        all.add(gauge("corrosion.links", "", "Open links", links.open()));
        NodeStatus.Certificate own = parts.security().certificates().own();
        double left = own == null
                ? Double.NaN
                : Duration.between(parts.context().clock().instant(), own.notAfter())
                        .toSeconds();
        all.add(gauge("corrosion.certificate.left", "seconds", "Time until this node's certificate expires", left));
        all.add(counter("corrosion.links.opened", "Links established", links.opened()));
        all.add(counter(
                "corrosion.links.failed", "Links not established: unreachable, refused or timed out", links.failed()));
    }

    private static NodeMetric counter(String name, String description, Number value) {
        return counter(name, description, Map.of(), value);
    }

    private static NodeMetric counter(String name, String description, Map<String, String> tags, Number value) {
        return new NodeMetric(name, Kind.COUNTER, "", description, tags, value.doubleValue());
    }
}
