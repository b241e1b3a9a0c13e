package dev.corrosion.benchmarks.crowd;

import dev.corrosion.benchmarks.support.Arguments;
import dev.corrosion.benchmarks.support.Latencies;
import dev.corrosion.benchmarks.support.NodeProcess;
import dev.corrosion.benchmarks.support.Nodes;
import dev.corrosion.benchmarks.support.ProcessGroup;
import dev.corrosion.benchmarks.support.Program;
import dev.corrosion.benchmarks.support.Programs;
import dev.corrosion.benchmarks.support.Report;
import dev.corrosion.benchmarks.support.Usage;
import dev.corrosion.benchmarks.support.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.springframework.util.StringUtils;

/** Starts many real nodes in four processes, writes to them, and replaces one of the processes. */
public final class CrowdBenchmark {

    public static final String HELP = """
            crowd: measures many nodes with QUIC on loopback: their start, idle cost and writes, and the death of one of four zones.

              --nodes N        number of nodes, a multiple of 4 (default 48)
              --regions N      regions, with round trips of up to 266 ms between them; more than one needs Linux (default 1)
              --writes N       writes before and after the kill, one a second (default 60)
              --idle N         seconds of the idle measurement, and of the pause before it (default 20)
              --jvm OPTIONS    options of the four processes (default -Xmx4g -XX:+UseSerialGC -XX:TieredStopAtLevel=1)
              --consul PATH    Consul's program, to measure the start and idle cost of as many of its agents

            CPU time, links and packets are those of one node. A link counts at both of its ends. The cost of the start includes
            half of --idle after the cluster has formed. Packets are all that pass Linux's loopback, also those of other programs.
            """;

    private static final int PROCESSES = 4;

    /** Writes that are reported apart, since each node loads classes and prepares statements for them. */
    private static final int FIRST_WRITES = 3;

    /** Writes in the seconds in which no member can be down yet. */
    private static final int WRITES_AT_DEATH = 3;

    private static final int SEED_NODES = 3;
    private static final int CONSUL_SERVERS = 3;
    private static final Duration PATIENCE = Duration.ofMinutes(15);
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private final int nodes;
    private final int regions;
    private final int writes;
    private final int idleSeconds;
    private final List<String> jvm;
    private final Optional<Path> consul;
    private final Report report;

    public CrowdBenchmark(Arguments given, Report report) {
        this.nodes = given.number("--nodes", 48, PROCESSES * SEED_NODES, 4000);
        this.regions = given.number("--regions", 1, 1, 250);
        this.writes = given.number("--writes", 60, 1, 3600);
        this.idleSeconds = given.number("--idle", 20, 1, 3600);
        this.jvm = given.words("--jvm", List.of("-Xmx4g", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        this.consul = given.path("--consul");
        this.report = report;
        if (nodes % PROCESSES != 0) {
            throw new UsageException("--nodes must be a multiple of " + PROCESSES);
        }
    }

    public void run() throws IOException, InterruptedException {
        report.environment();
        measureNodes();
        if (consul.isPresent()) {
            measureConsul(consul.get());
        }
    }

    private void measureConsul(Path program) throws IOException, InterruptedException {
        report.line("consul version", "%s", Programs.version(program.toString()));
        try (Programs programs = new Programs()) {
            long begun = System.nanoTime();
            List<Program> agents = new ArrayList<>();
            for (int i = 0; i < nodes; i++) {
                agents.add(programs.consul(program, i < CONSUL_SERVERS ? CONSUL_SERVERS : 0, programs.freePort()));
            }
            for (Program agent : agents) {
                agent.await("/v1/agent/members", body -> StringUtils.countOccurrencesOf(body, "\"Status\":1") == nodes);
            }
            report.elapsed("consul formed", begun);
            measureCost("consul ", () -> agents.stream().map(Program::usage).toList());
        }
    }

    private void measureNodes() throws IOException {
        try (ProcessGroup group = new ProcessGroup("crowd", jvm, PATIENCE)) {
            String fill = start(group);
            measureCost("", group::usage);
            List<NodeProcess> running = new ArrayList<>(
                    IntStream.range(0, PROCESSES).mapToObj(group::node).toList());
            write(FIRST_WRITES, running);
            printLatencies("first writes", FIRST_WRITES, running);
            write(writes, running);
            printLatencies("writes", writes, running);

            long killed = System.nanoTime();
            running.remove(PROCESSES - 1).kill();
            write(WRITES_AT_DEATH, running);
            awaitMembers(running);
            report.elapsed("killed quarter down", killed);
            printLatencies("writes at the death", WRITES_AT_DEATH, running);

            long restarted = System.nanoTime();
            NodeProcess replacement = group.start("replacement", PROCESSES, CrowdNodes.COMMAND);
            running.add(replacement);
            replacement.ask(regionsOf(PROCESSES - 1), PATIENCE);
            replacement.ask(fill, PATIENCE);
            long lastStarted = System.nanoTime();
            replacement.ask("rows " + (FIRST_WRITES + writes + WRITES_AT_DEATH), PATIENCE);
            awaitMembers(running);
            report.elapsed("quarter replaced", restarted);
            report.elapsed("quarter replaced, from its last start", lastStarted);
            write(writes, running);
            printLatencies("writes after the replacement", writes, running);
        }
    }

    private String regionsOf(int process) {
        return "regions " + regions + " " + process * nodes / PROCESSES;
    }

    /** Forms the cluster, and returns the request that fills a process with nodes. */
    private String start(ProcessGroup group) throws IOException {
        long begun = System.nanoTime();
        for (int i = 0; i < PROCESSES; i++) {
            group.startNode(i, CrowdNodes.COMMAND).requireSameClock(PATIENCE);
            group.ask(i, regionsOf(i));
        }
        String first = group.ask(0, "fill 1 " + group.secret());
        String seeds = group.ask(0, "fill " + SEED_NODES + " " + group.secret() + " " + first);
        String fill = "fill " + nodes / PROCESSES + " " + group.secret() + " " + seeds;
        group.askAll(fill);
        group.askAll("members " + nodes);
        report.elapsed("formed", begun);
        return fill;
    }

    /** Prints what the start of a cluster that has just formed has cost, and then what the idle cluster costs. */
    private void measureCost(String prefix, Supplier<List<Usage>> usage) throws IOException {
        Nodes.sleepUntil(System.nanoTime() + idleSeconds * SECOND / 2);
        List<Usage> started = usage.get();
        report.line(prefix + "start cpu", "%.2f s", cpuSeconds(started));

        Nodes.sleepUntil(System.nanoTime() + idleSeconds * SECOND);
        List<Usage> before = usage.get();
        double packets = loopbackPackets();
        Nodes.sleepUntil(System.nanoTime() + idleSeconds * SECOND);
        report.line(prefix + "idle packets", "%.1f/s", (loopbackPackets() - packets) / idleSeconds / nodes);
        List<Usage> after = usage.get();
        report.line(prefix + "idle cpu", "%.2f %%", 100 * (cpuSeconds(after) - cpuSeconds(before)) / idleSeconds);
        if (links(started) > 0) {
            report.line(prefix + "start links", "%.1f", links(started));
            report.line(prefix + "idle links", "%.2f", links(after) - links(before));
        }
    }

    /** Returns the number of packets that have passed the loopback interface, or NaN on other systems than Linux. */
    private static double loopbackPackets() throws IOException {
        Path devices = Path.of("/proc/net/dev");
        Matcher packets = Pattern.compile("\\blo:\\s*\\d+\\s+(\\d+)")
                .matcher(Files.exists(devices) ? Files.readString(devices) : "");
        return packets.find() ? Double.parseDouble(packets.group(1)) : Double.NaN;
    }

    private void write(int count, List<NodeProcess> running) {
        long begun = System.nanoTime();
        for (int i = 0; i < count; i++) {
            running.get(i % running.size()).ask("write", PATIENCE);
            Nodes.sleepUntil(begun + (i + 1) * SECOND);
        }
    }

    private void printLatencies(String name, int count, List<NodeProcess> running) {
        long[] nanos = running.stream()
                .flatMap(process -> Arrays.stream(
                        process.ask("latencies " + count, PATIENCE).split(" ", -1)))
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
}
