package dev.corrosion.benchmarks.propagation;

import static dev.corrosion.benchmarks.support.Report.median;
import static java.util.Collections.max;

import dev.corrosion.benchmarks.support.Benchmark;
import dev.corrosion.benchmarks.support.DiskFlush;
import dev.corrosion.benchmarks.support.Target;
import dev.corrosion.benchmarks.support.Usage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures how soon commits are visible on the other nodes of a cluster of processes, and what the nodes consume. */
@Command(name = "propagation", description = """
        Measures how soon a commit is visible in other processes, and the resources that a node uses. Starts
        processes with separate databases, which connect over QUIC on loopback. Measures writes at a constant rate, idle
        nodes, and writes at full speed, one after the other.
        """, footer = """
        A write is readable on another node when await() has returned there for its version, so that queries see it. It is
        pushed when a subscriber of live() has received it. Latencies are measured from the return of write(), "everywhere"
        until the last node. All processes share the clock of System.nanoTime. Temporary files are created in java.io.tmpdir
        (-Djava.io.tmpdir=DIR). Commits are sent to other nodes after they have been flushed to disk, so disk.flush is part
        of every latency. TieredStopAtLevel=1 disables the optimizing compiler, which would otherwise compete with the nodes
        for the processor cores for minutes, though it reduces their CPU usage in the long run.
        """)
public final class PropagationBenchmark extends Benchmark {

    /** For five nodes on one machine and a total of 100 writes per second. */
    static final List<Target> TARGETS = List.of(
            Target.atMost("readable.p99", 10, "%.2f ms"),
            Target.atMost("idle.cpu", 1, "%.2f %%"),
            Target.atMost("idle.heap", 64, "%.1f MiB"),
            Target.atMost("paced.heap", 64, "%.1f MiB"));

    private static final double MIB = 1024 * 1024;

    @Option(names = "--nodes", paramLabel = "2..100", description = "number of processes")
    private int nodes = 5;

    @Option(
            names = "--writes",
            paramLabel = "2..1000000",
            description = "writes at a constant rate, on all nodes in turn")
    private int writeCount = 5000;

    @Option(names = "--rate", paramLabel = "1..100000", description = "total writes per second")
    private int rate = 100;

    @Option(names = "--warm-up", paramLabel = "0..3600", description = "seconds of writes before the measurement")
    private int warmUpSeconds = 10;

    @Option(names = "--idle", paramLabel = "1..3600", description = "seconds without writes")
    private int idleSeconds = 20;

    @Option(names = "--saturation", paramLabel = "0..3600", description = "seconds at full speed; 0 to skip")
    private int saturationSeconds = 5;

    @Option(names = "--writers", paramLabel = "1..100", description = "writer threads per node at full speed")
    private int writers = 4;

    @Option(names = "--jvm", description = "JVM options of the processes, separated by spaces")
    private String jvm = "-Xmx128m -XX:TieredStopAtLevel=1";

    @Override
    public void run() throws IOException, InterruptedException {
        require(writeCount >= nodes, "--writes must be at least --nodes");
        report.environmentAndLoad();
        report.line("nodes", "%d processes, %s", nodes, jvm);
        DiskFlush.measure().print("disk.flush", report);
        try (PropagationCluster cluster = new PropagationCluster(words(jvm))) {
            cluster.connect(nodes);
            report.line("clock", "System.nanoTime, one for all processes");
            paced(cluster);
            idle(cluster);
            if (saturationSeconds > 0) {
                saturation(cluster);
            }
        }
        report.targets(TARGETS);
    }

    private void paced(PropagationCluster cluster) {
        PacedWrites writes = new PacedWrites(cluster, rate);
        if (warmUpSeconds > 0) {
            // Warms up at full speed first: at a constant rate, JIT compilation would take many minutes.
            Saturation.run(cluster, writers, Duration.ofSeconds(warmUpSeconds));
            writes.write(warmUpSeconds * rate);
        }
        List<Usage> before = cluster.usage();
        writes.run(writeCount);
        List<Usage> after = cluster.usage();
        writes.print(report);
        cost("paced", cluster, before, after);
    }

    private void idle(PropagationCluster cluster) throws InterruptedException {
        cluster.askAll("heap");
        List<Usage> before = cluster.usage();
        TimeUnit.SECONDS.sleep(idleSeconds);
        List<Usage> after = cluster.usage();
        report.result("idle.cpu", cost("idle", cluster, before, after));
    }

    /** Prints the resources that the nodes have used. Returns the highest CPU usage of a node. */
    private double cost(String phase, PropagationCluster cluster, List<Usage> before, List<Usage> after) {
        List<Double> cpu = IntStream.range(0, after.size())
                .mapToObj(node -> after.get(node).cpuPercentSince(before.get(node)))
                .toList();
        List<Double> resident =
                after.stream().map(usage -> usage.residentBytes() / MIB).toList();
        List<Double> heap = cluster.askAll("heap").stream()
                .map(bytes -> Long.parseLong(bytes) / MIB)
                .toList();
        report.line(phase + ".cpu", "%.2f %% of a core (median), %.2f %% (worst node)", median(cpu), max(cpu));
        report.line(phase + ".heap", "%.1f MiB after a collection (median), %.1f MiB (worst)", median(heap), max(heap));
        report.line(phase + ".rss", "%.0f MiB (median), %.0f MiB (worst)", median(resident), max(resident));
        batching(phase, before, after);
        report.result(phase + ".heap", max(heap));
        return max(cpu);
    }

    private void batching(String phase, List<Usage> before, List<Usage> after) {
        long applied = counted("corrosion.versions.applied", before, after);
        if (applied > 0) {
            long batches = counted("corrosion.apply.batches", before, after);
            long frames = counted("corrosion.broadcast.frames", before, after);
            report.line(phase + ".versions-per-batch", "%.2f", (double) applied / Math.max(1, batches));
            report.line(phase + ".versions-per-frame", "%.2f", (double) applied / Math.max(1, frames));
            report.line(phase + ".sync-rounds", "%d", counted("corrosion.sync.rounds", before, after));
            report.line(phase + ".duplicates", "%d", counted("corrosion.broadcast.duplicates", before, after));
            report.line(phase + ".dropped", "%d", counted("corrosion.broadcast.dropped", before, after));
        }
    }

    private static long counted(String name, List<Usage> before, List<Usage> after) {
        return IntStream.range(0, after.size())
                .mapToLong(node -> after.get(node).countedSince(before.get(node), name))
                .sum();
    }

    private void saturation(PropagationCluster cluster) {
        List<Usage> before = cluster.usage();
        Saturation burst = Saturation.run(cluster, writers, Duration.ofSeconds(saturationSeconds));
        List<Usage> after = cluster.usage();
        burst.print(report);
        cost("saturation", cluster, before, after);
    }
}
