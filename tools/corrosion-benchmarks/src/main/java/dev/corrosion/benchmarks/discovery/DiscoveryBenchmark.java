package dev.corrosion.benchmarks.discovery;

import dev.corrosion.benchmarks.support.Benchmark;
import dev.corrosion.benchmarks.support.DiskFlush;
import dev.corrosion.benchmarks.support.Latencies;
import dev.corrosion.benchmarks.support.Target;
import dev.corrosion.benchmarks.support.Usage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures how soon instances appear on and disappear from the other nodes of a cluster of processes, and the cost of a catalogue.
 */
@Command(name = "discovery", description = """
        Measures how soon instances appear in and disappear from the catalogue of other nodes, and the cost of a
        catalogue. Starts Spring Boot applications with corrosion-discovery in separate processes, on loopback.
        """, footer = """
        registration-to-visible: time from the call of ServiceRegistry.register until DiscoveryClient returns the instance on
        each other node. stop-to-invisible: the same for deregister, with which a shutdown begins. kill-to-invisible: time
        from kill -9. lookup: getInstances in a single thread that queries all services in turn, compared with Spring's
        SimpleDiscoveryClient. All processes share the clock of System.nanoTime.
        """)
public final class DiscoveryBenchmark extends Benchmark {

    /** For five processes on one machine. */
    static final List<Target> TARGETS = List.of(
            Target.atMost("lookup", 1000, "%.0f ns"),
            Target.atMost("lookup.allocated", 32, "%.1f bytes"),
            Target.atMost("registration-to-visible.p99", 50, "%.2f ms"),
            Target.atMost("stop-to-invisible.p99", 50, "%.2f ms"),
            Target.atMost("kill-to-invisible.p99", 5000, "%.0f ms"),
            Target.atMost("idle.writes", 0, "%.0f"));

    private static final double KIB = 1024;

    @Option(names = "--nodes", paramLabel = "2..50", description = "number of processes")
    private int nodes = 5;

    @Option(names = "--rounds", paramLabel = "1..100000", description = "registrations and deregistrations")
    private int rounds = 200;

    @Option(names = "--kills", paramLabel = "0..100000", description = "processes killed and restarted in turn")
    private int kills = 20;

    @Option(names = "--instances", paramLabel = "2..100000", description = "size of the catalogue of 100 services")
    private int instances = 10_000;

    @Option(
            names = "--idle",
            paramLabel = "1..100000",
            description = "seconds without changes, during which writes are counted")
    private int idleSeconds = 30;

    @Option(names = "--jvm", description = "JVM options of the processes, separated by spaces")
    private String jvm = "-Xmx256m -XX:TieredStopAtLevel=1";

    @Override
    public void run() throws IOException, InterruptedException {
        require(instances >= nodes, "--instances must be at least --nodes");
        report.environmentAndLoad();
        report.line("nodes", "%d applications, %s", nodes, jvm);
        DiskFlush.measure().print("disk.flush", report);
        try (DiscoveryCluster cluster = new DiscoveryCluster(words(jvm))) {
            cluster.connect(nodes);
            comeAndGo(cluster, Math.min(rounds, 20), false);
            comeAndGo(cluster, rounds, true);
            kill(cluster);
            catalogue(cluster);
        }
        report.targets(TARGETS);
    }

    /** Registers and deregisters an instance on each node in turn, and waits until the others notice. */
    private void comeAndGo(DiscoveryCluster cluster, int rounds, boolean measured) {
        List<Long> visible = new ArrayList<>();
        List<Long> invisible = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            int node = round % cluster.size();
            String id = (measured ? "measured-" : "warm-up-") + round;
            visible.addAll(since(
                    Long.parseLong(cluster.ask(node, "register " + id)),
                    cluster.askOthers(node, other -> "await-added " + id)));
            invisible.addAll(since(
                    Long.parseLong(cluster.ask(node, "deregister " + id)),
                    cluster.askOthers(node, other -> "await-removed " + id)));
        }
        if (measured) {
            print("registration-to-visible", visible);
            print("stop-to-invisible", invisible);
        }
    }

    private void kill(DiscoveryCluster cluster) throws IOException {
        List<Long> invisible = new ArrayList<>();
        for (int round = 0; round < kills; round++) {
            int node = round % cluster.size();
            String id = "killed-" + round;
            cluster.ask(node, "register " + id);
            cluster.askOthers(node, other -> "await-added " + id);
            long killed = cluster.kill(node);
            invisible.addAll(since(killed, cluster.askOthers(node, other -> "await-removed " + id)));
            cluster.restart(node);
        }
        if (kills > 0) {
            print("kill-to-invisible", invisible);
        }
    }

    private void catalogue(DiscoveryCluster cluster) throws InterruptedException {
        List<String> empty = cluster.askAll("heap");
        int each = instances / cluster.size();
        int all = each * cluster.size();
        long start = System.nanoTime();
        cluster.askAll(node -> "bulk node-" + node + " " + each, DiscoveryCluster.PATIENCE);
        cluster.askAll("await-instances " + all);
        report.line(
                "instances",
                "%d on each of %d nodes, found everywhere after %.1f s",
                each,
                cluster.size(),
                (System.nanoTime() - start) / 1e9);
        List<String> full = cluster.askAll("heap");
        double heap = IntStream.range(0, cluster.size())
                .mapToDouble(node -> (Double.parseDouble(full.get(node)) - Double.parseDouble(empty.get(node))) / all)
                .max()
                .orElse(Double.NaN);
        report.line("instances.heap", "%.2f KiB of heap for each instance (worst node)", heap / KIB);
        lookup(cluster);
        idle(cluster);
    }

    private void lookup(DiscoveryCluster cluster) {
        String[] cost = cluster.ask(0, "lookup").split(" ", -1);
        double nanos = Double.parseDouble(cost[0]);
        double bytes = Double.parseDouble(cost[1]);
        report.line("lookup.instances", "%s in each answer", cost[4]);
        report.line("lookup.time", "%.1f ns, %.1f bytes allocated", nanos, bytes);
        report.line(
                "lookup.simple",
                "%.1f ns, %.1f bytes allocated (Spring's SimpleDiscoveryClient)",
                Double.parseDouble(cost[2]),
                Double.parseDouble(cost[3]));
        report.result("lookup", nanos);
        report.result("lookup.allocated", Math.round(bytes * 10) / 10.0);
    }

    private void idle(DiscoveryCluster cluster) throws InterruptedException {
        List<String> headsBefore = cluster.askAll("head");
        List<Usage> before = cluster.usage();
        TimeUnit.SECONDS.sleep(idleSeconds);
        List<Usage> after = cluster.usage();
        List<String> headsAfter = cluster.askAll("head");
        long writes = IntStream.range(0, cluster.size())
                .mapToLong(node -> Long.parseLong(headsAfter.get(node)) - Long.parseLong(headsBefore.get(node)))
                .sum();
        double cpu = IntStream.range(0, cluster.size())
                .mapToDouble(node -> after.get(node).cpuPercentSince(before.get(node)))
                .max()
                .orElse(Double.NaN);
        report.line("idle.writes", "%d transactions of all nodes in %d s", writes, idleSeconds);
        report.line("idle.cpu", "%.2f %% of a core (worst node)", cpu);
        report.result("idle.writes", (double) writes);
    }

    private static List<Long> since(long start, List<String> times) {
        return times.stream().map(time -> Long.parseLong(time) - start).toList();
    }

    private void print(String name, List<Long> nanos) {
        Latencies latencies =
                new Latencies(nanos.stream().mapToLong(Long::longValue).toArray());
        report.line(name + ".samples", "%d", nanos.size());
        latencies.print(name, report);
        report.result(name + ".p99", latencies.quantile(0.99));
    }
}
