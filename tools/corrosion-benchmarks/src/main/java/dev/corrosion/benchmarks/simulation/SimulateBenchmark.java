package dev.corrosion.benchmarks.simulation;

import dev.corrosion.benchmarks.support.Benchmark;
import dev.corrosion.broadcast.BroadcastOptions;
import java.lang.management.ManagementFactory;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Simulates a cluster and reports how changes are disseminated. */
@Command(name = "simulate", description = """
        Simulates how changes are disseminated in a worldwide cluster. Runs the dissemination protocol of the nodes
        in virtual time. Every node commits one change, 200 per second in total. Membership is not simulated: other nodes
        notice a crash or restart after 2 to 8 s.
        """)
public class SimulateBenchmark extends Benchmark {

    /** Number of nodes from which on the nodes remember fewer versions, to limit the heap of the simulation. */
    private static final int LARGE = 4000;

    private static final int VERSIONS_OF_LARGE = 512;
    private static final long LABELLED = -1;

    @Option(names = "--nodes", paramLabel = "2..65000", description = "number of nodes")
    private int nodes = 2000;

    @Option(names = "--regions", description = "19, 40, or a file with lines of name,latitude,longitude,weight")
    private String regions = "19";

    @Option(names = "--loss", description = "probability of losing a message")
    private double loss;

    @Option(names = "--crashes", paramLabel = "0..65000", description = "nodes that crash during the run")
    private int crashes;

    @Option(names = "--restarts", paramLabel = "0..65000", description = "nodes that crash during the run and restart")
    private int restarts;

    @Option(names = "--seed", description = "seed of the random number generator")
    private long seed = 42;

    @Option(
            names = "--changes",
            paramLabel = "1..65000",
            description = "nodes that commit a change (default: all); fewer shorten the run")
    private @Nullable Integer changes;

    @Option(
            names = "--radius",
            description =
                    "do not configure regions: nodes first detect them by round-trip times for 15 minutes, with this"
                            + " maximum radius in ms (nodes use 5), or have none if it is 0; -1: configured regions")
    private long radius = LABELLED;

    final SimulateOptions options() {
        require(loss >= 0 && loss < 1, "--loss must be at least 0 and less than 1");
        require(radius >= LABELLED && radius <= 1000, "--radius must be from 0 to 1000 ms");
        require(crashes + restarts < nodes, "--crashes and --restarts must add up to less than --nodes");
        int committers = changes == null ? nodes : changes;
        require(committers <= nodes, "--changes must be at most --nodes");
        return new SimulateOptions(nodes, regions, loss, crashes, restarts, seed, committers, radius);
    }

    @Override
    public void run() {
        long cpuBefore = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        long began = System.nanoTime();
        SimulatedCluster cluster = new SimulatedCluster(options(), broadcast());
        DeliveryRecord record = cluster.run();
        report.line("nodes", "%d", nodes);
        report.line("regions", "%s", cluster.regions());
        cluster.found().ifPresent(this::found);
        report.line("faults", "loss %s, %d crashes, %d restarts, seed %d", loss, crashes, restarts, seed);
        report.line("changes", "%d", record.changes());
        report.line("payload sends per change", "%.1f", record.payloadSendsPerChange());
        report.line("rmr", "%.4f", record.redundancy());
        double[] latencies = record.latencies();
        report.line("full-cluster p50 ms", "%.1f", quantile(latencies, 0.5, record.changes()));
        report.line("full-cluster p99 ms", "%.1f", quantile(latencies, 0.99, record.changes()));
        report.line("full-cluster max ms", "%.1f", quantile(latencies, 1, record.changes()));
        report.line(
                "links of a node for broadcast",
                "%.1f, at most %d",
                cluster.links().perNode().getAverage(),
                cluster.links().perNode().getMax());
        report.line("handshakes during the run", "%d", cluster.links().opened());
        report.line("hops p50", "%d", record.hops(0.5));
        report.line("hops p99", "%d", record.hops(0.99));
        report.line("payload sends over links above 150 ms", "%.2f %%", 100 * record.farShare());
        report.line("payload sends of the busiest node", "%.2f times the mean", record.busiest());
        undelivered("before repair", record);
        int rounds = cluster.repair();
        undelivered("after repair", record);
        report.line("rounds of repair", "%d", rounds);
        report.line("control messages per node and second", "%.1f", record.controlMessagesPerNodeAndSecond());
        report.line("control bytes per node and second", "%.0f", record.controlBytesPerNodeAndSecond());
        report.line("messages per node and second", "%.1f", record.messagesPerNodeAndSecond());
        report.line("bytes per node and second", "%.0f", record.bytesPerNodeAndSecond());
        long cpu = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - cpuBefore;
        report.line("cpu time s", "%.1f", cpu / (double) SimulatedCluster.SECOND);
        report.line("wall time s", "%.1f", (System.nanoTime() - began) / (double) SimulatedCluster.SECOND);
    }

    private void found(FoundRegions found) {
        report.line("found regions", "%d, the last change after %.0f s", found.count(), found.settledSeconds());
        report.line("nodes in a region of one place", "%.2f %%", 100 * found.pureShare());
        report.line("nodes in the region of most of their place", "%.2f %%", 100 * found.togetherShare());
        report.line("changes of region per node", "%.2f, at most %d", found.changes(), found.mostChanges());
        report.line("extra pings per node", "%.0f", found.pings());
    }

    private void undelivered(String when, DeliveryRecord record) {
        Map<DeliveryRecord.Reason, Long> byReason = record.undelivered();
        report.line(
                "undelivered " + when,
                "%d",
                byReason.values().stream().mapToLong(Long::longValue).sum());
        byReason.forEach((reason, pairs) -> {
            if (pairs > 0) {
                report.line("undelivered " + when + ", " + reason, "%d", pairs);
            }
        });
    }

    private BroadcastOptions broadcast() {
        BroadcastOptions usual = BroadcastOptions.DEFAULT;
        return nodes < LARGE ? usual : usual.withRecentVersions(VERSIONS_OF_LARGE);
    }

    /** Returns a quantile of all changes by the nearest-rank method. Changes that did not reach all nodes count as infinite. */
    static double quantile(double[] sorted, double quantile, int of) {
        int rank = Math.max(1, (int) Math.ceil(quantile * of));
        return rank > sorted.length ? Double.POSITIVE_INFINITY : sorted[rank - 1];
    }
}
