package dev.corrosion.benchmarks.crowd;

import dev.corrosion.benchmarks.support.Arguments;
import dev.corrosion.benchmarks.support.Latencies;
import dev.corrosion.benchmarks.support.NodeProcess;
import dev.corrosion.benchmarks.support.Nodes;
import dev.corrosion.benchmarks.support.ProcessGroup;
import dev.corrosion.benchmarks.support.Report;
import dev.corrosion.benchmarks.support.Usage;
import dev.corrosion.benchmarks.support.UsageException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** Starts many real nodes in four processes, writes to them, and replaces one of the processes. */
public final class CrowdBenchmark {

    public static final String HELP = """
            crowd: measures many nodes with QUIC on loopback: their start, idle cost and writes, and a killed quarter.

              --nodes N        number of nodes, a multiple of 4 (default 48)
              --writes N       writes before and after the kill, one a second (default 60)
              --idle N         seconds of the idle measurement, and of the pause before it (default 20)
              --jvm OPTIONS    options of the four processes (default -Xmx4g -XX:+UseSerialGC -XX:TieredStopAtLevel=1)

            CPU time and links are those of one node. A link counts at both of its ends.
            """;

    private static final int PROCESSES = 4;
    private static final int SEED_NODES = 3;
    private static final Duration PATIENCE = Duration.ofMinutes(15);
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private final int nodes;
    private final int writes;
    private final int idleSeconds;
    private final List<String> jvm;
    private final Report report;

    public CrowdBenchmark(Arguments given, Report report) {
        this.nodes = given.number("--nodes", 48, PROCESSES * SEED_NODES, 4000);
        this.writes = given.number("--writes", 60, 1, 3600);
        this.idleSeconds = given.number("--idle", 20, 1, 3600);
        this.jvm = given.words("--jvm", List.of("-Xmx4g", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        this.report = report;
        if (nodes % PROCESSES != 0) {
            throw new UsageException("--nodes must be a multiple of " + PROCESSES);
        }
    }

    public void run() throws IOException {
        report.environment();
        try (ProcessGroup group = new ProcessGroup("crowd", jvm, PATIENCE)) {
            String fill = start(group);
            idle(group);
            List<NodeProcess> running = new ArrayList<>(
                    IntStream.range(0, PROCESSES).mapToObj(group::node).toList());
            write("writes", running);

            long killed = System.nanoTime();
            running.remove(PROCESSES - 1).kill();
            awaitMembers(running);
            reportTime("killed quarter down", killed);

            long restarted = System.nanoTime();
            NodeProcess replacement = group.start("replacement", PROCESSES, CrowdNodes.COMMAND);
            running.add(replacement);
            replacement.ask(fill, PATIENCE);
            replacement.ask("rows " + writes, PATIENCE);
            awaitMembers(running);
            reportTime("quarter replaced", restarted);
            write("writes after the replacement", running);
        }
    }

    /** Forms the cluster, and returns the request that fills a process with nodes. */
    private String start(ProcessGroup group) throws IOException {
        long begun = System.nanoTime();
        for (int i = 0; i < PROCESSES; i++) {
            group.startNode(i, CrowdNodes.COMMAND).requireSameClock(PATIENCE);
        }
        String first = group.ask(0, "fill 1 " + group.secret());
        String seeds = group.ask(0, "fill " + SEED_NODES + " " + group.secret() + " " + first);
        String fill = "fill " + nodes / PROCESSES + " " + group.secret() + " " + seeds;
        group.askAll(fill);
        group.askAll("members " + nodes);
        reportTime("formed", begun);
        List<Usage> usage = group.usage();
        report.line("start cpu", "%.2f s", cpuSeconds(usage));
        report.line("start links", "%.1f", links(usage));
        return fill;
    }

    private void idle(ProcessGroup group) {
        Nodes.sleepUntil(System.nanoTime() + idleSeconds * SECOND);
        List<Usage> before = group.usage();
        Nodes.sleepUntil(System.nanoTime() + idleSeconds * SECOND);
        List<Usage> after = group.usage();
        report.line("idle cpu", "%.2f %%", 100 * (cpuSeconds(after) - cpuSeconds(before)) / idleSeconds);
        report.line("idle links", "%.2f", links(after) - links(before));
    }

    private void write(String name, List<NodeProcess> running) {
        long begun = System.nanoTime();
        for (int i = 0; i < writes; i++) {
            running.get(i % PROCESSES).ask("write", PATIENCE);
            Nodes.sleepUntil(begun + (i + 1) * SECOND);
        }
        long[] nanos = running.stream()
                .flatMap(process -> Arrays.stream(
                        process.ask("latencies " + writes, PATIENCE).split(" ", -1)))
                .mapToLong(Long::parseLong)
                .toArray();
        report.line(name + ".events", "%d", nanos.length);
        new Latencies(nanos).print(name, report);
    }

    private void awaitMembers(List<NodeProcess> running) {
        running.forEach(process -> process.ask("members " + nodes / PROCESSES * running.size(), PATIENCE));
    }

    private double cpuSeconds(List<Usage> usage) {
        return (double) usage.stream().mapToLong(Usage::cpuNanos).sum() / SECOND / nodes;
    }

    private double links(List<Usage> usage) {
        return (double) usage.stream()
                        .mapToLong(one -> one.counters().getOrDefault(CrowdNodes.LINKS, 0L))
                        .sum()
                / nodes;
    }

    private void reportTime(String name, long since) {
        report.line(name, "%.1f s", (double) (System.nanoTime() - since) / SECOND);
    }
}
