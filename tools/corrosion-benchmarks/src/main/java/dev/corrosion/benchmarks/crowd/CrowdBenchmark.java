package dev.corrosion.benchmarks.crowd;

import static dev.corrosion.benchmarks.crowd.Crowd.SECOND;

import dev.corrosion.benchmarks.support.Benchmark;
import dev.corrosion.benchmarks.support.Nodes;
import dev.corrosion.benchmarks.support.ProcessGroup;
import dev.corrosion.benchmarks.support.Program;
import dev.corrosion.benchmarks.support.Programs;
import dev.corrosion.benchmarks.support.Usage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.springframework.util.StringUtils;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Starts many real nodes in a few processes, writes to them, and lets some of them fail. */
@Command(name = "crowd", description = """
        Measures many nodes with QUIC on loopback: their start, idle cost and writes, and the death of some of them. Phases:
          idle     nothing happens
          writes   one write a second
          load     10 writes a second
          rush     50 writes a second
          outage   a third of the regions are cut off until they are down, and return
          crash    one node is cut off
          region   one region is cut off
          quarter  a quarter of the processes is killed and replaced
        """, footer = """
        CPU time, links and packets are those of one node. A link counts at both of its ends. The cost of the start includes
        half of --idle after the cluster has formed. Packets are all that pass Linux's loopback, also those of other programs.
        With --slow, CPU time is real, and all other times are those of the slow clocks. Views are nearly whole at 99.9 %%.
        """)
public final class CrowdBenchmark extends Benchmark {

    private static final List<String> PHASES =
            List.of("idle", "writes", "load", "rush", "outage", "crash", "region", "quarter");

    /** Writes that are reported apart, since each node loads classes and prepares statements for them. */
    private static final int FIRST_WRITES = 3;

    /** Writes in the seconds in which no member can be down yet. */
    private static final int WRITES_AT_DEATH = 3;

    private static final int CONSUL_SERVERS = 3;

    @Option(
            names = "--nodes",
            paramLabel = Crowd.QUARTERS * Crowd.SEED_NODES + "..4000",
            description =
                    "nodes, a multiple of 4; above 1000, more than four processes share them if they can be divided")
    private int nodes = 48;

    @Option(
            names = "--regions",
            paramLabel = "1..250",
            description = "regions, with round trips of up to 266 ms between them; more than one needs Linux")
    private int regions = 1;

    @Option(
            names = "--slow",
            paramLabel = "1..100",
            description =
                    "factor by which all clocks run slower, so that the cores carry more nodes; needs Linux and cc")
    private int slow = 1;

    @Option(names = "--phases", description = "what follows the start")
    private String phases = "idle writes quarter";

    @Option(
            names = "--writes",
            paramLabel = "1..3600",
            description = "writes in the phase writes and after the replacement; load has 4 and rush 20 times as many")
    private int writes = 60;

    @Option(
            names = "--idle",
            paramLabel = "1..3600",
            description = "seconds of the idle measurement, and of the pause before it")
    private int idleSeconds = 20;

    @Option(names = "--jvm", description = "JVM options of the processes, separated by spaces")
    private String jvm = "-Xmx4g -XX:+UseSerialGC -XX:TieredStopAtLevel=1";

    @Option(
            names = "--consul",
            description = "Consul's program, to measure the start and idle cost of as many of its agents")
    private Optional<Path> consul = Optional.empty();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    private final Set<Integer> crashed = new HashSet<>();

    private boolean hasAny(String... wanted) {
        return !Collections.disjoint(words(phases), List.of(wanted));
    }

    @Override
    public void run() throws IOException, InterruptedException {
        require(nodes % Crowd.QUARTERS == 0, "--nodes must be a multiple of " + Crowd.QUARTERS);
        require(PHASES.containsAll(words(phases)), "--phases must be some of " + String.join(" ", PHASES));
        require(regions > 1 || !hasAny("outage", "crash", "region"), "outage, crash and region need several --regions");
        require(!hasAny("quarter") || !hasAny("crash", "region"), "quarter cannot follow crash or region");
        require(slow == 1 || consul.isEmpty(), "--slow does not reach the clocks of Consul; leave out --consul");
        if (slow > 1 && !SlowClocks.areOn()) {
            SlowClocks.run(slow, spec.commandLine().getParent().getParseResult().originalArgs(), report);
            return;
        }
        report.environment();
        try (ProcessGroup group = new ProcessGroup("crowd", words(jvm), Crowd.PATIENCE)) {
            measureNodes(new Crowd(group, nodes, regions, report), group::usage);
        }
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
            measureCost("consul ", 1, () -> agents.stream().map(Program::usage).toList());
        }
    }

    private void measureNodes(Crowd crowd, Supplier<List<Usage>> usage) throws IOException {
        long begun = System.nanoTime();
        crowd.start();
        report.elapsed("start.all opened", begun);
        crowd.awaitWholeViews("start", begun);
        crowd.awaitMembers();
        report.elapsed("formed", begun);
        crowd.printFalseAlarms("start");
        crowd.printWarnings("start");
        measureCost("", hops(), usage);
        crowd.write(FIRST_WRITES, 1);
        crowd.printLatencies("first writes");
        if (hasAny("writes")) {
            measureWrites("writes", writes, 1, crowd, usage);
        }
        if (hasAny("load")) {
            measureWrites("load", 4 * writes, 10, crowd, usage);
        }
        if (hasAny("rush")) {
            measureWrites("rush", 20 * writes, 50, crowd, usage);
        }
        if (hasAny("outage")) {
            measureOutage(crowd);
        }
        if (hasAny("crash")) {
            measureCrash("crash", number -> number == nodes - 1, crowd);
        }
        if (hasAny("region")) {
            measureCrash("region", number -> number % regions == Math.min(regions, nodes) / 2, crowd);
        }
        if (hasAny("quarter")) {
            measureReplacement(crowd);
        }
    }

    /** Returns how often a packet passes loopback. */
    private int hops() {
        return regions > 1 ? 2 : 1;
    }

    /** The cost of a write includes what the node would have spent idle meanwhile. */
    private void measureWrites(String name, int count, int perSecond, Crowd crowd, Supplier<List<Usage>> usage)
            throws IOException {
        List<Usage> before = usage.get();
        double packets = loopbackPackets();
        crowd.write(count, perSecond);
        report.line(name + ".packets", "%.2f for a write", (loopbackPackets() - packets) / hops() / count / nodes);
        report.line(
                name + ".cpu", "%.2f ms for a write", 1000 * (cpuSeconds(usage.get()) - cpuSeconds(before)) / count);
        crowd.printLatencies(name);
        crowd.printFalseAlarms(name);
    }

    private void measureOutage(Crowd crowd) {
        crowd.cutOff(numbers(number -> number % regions % 3 == 1));
        crowd.writeUntilDown(System.nanoTime());
        crowd.printLatencies("outage");
        crowd.cutOff(Set.of());
        long returned = System.nanoTime();
        crowd.awaitWholeViews("outage", returned);
        crowd.awaitRows();
        report.elapsed("outage.all have the rows", returned);
        crowd.forgetEvents();
    }

    private void measureCrash(String name, IntPredicate victims, Crowd crowd) {
        crashed.addAll(numbers(victims));
        crowd.cutOff(crashed);
        long begun = System.nanoTime();
        crowd.writeUntilDown(begun);
        report.elapsed(name + ".down", begun);
        crowd.printLatencies(name);
        crowd.printFalseAlarms(name);
    }

    private Set<Integer> numbers(IntPredicate chosen) {
        return IntStream.range(0, nodes).filter(chosen).boxed().collect(Collectors.toSet());
    }

    private void measureReplacement(Crowd crowd) throws IOException {
        long killed = System.nanoTime();
        crowd.killQuarter();
        crowd.write(WRITES_AT_DEATH, 1);
        crowd.awaitMembers();
        report.elapsed("killed quarter down", killed);
        crowd.printLatencies("writes at the death");

        long restarted = System.nanoTime();
        crowd.replaceQuarter();
        long lastStarted = System.nanoTime();
        crowd.awaitRows();
        crowd.awaitMembers();
        report.elapsed("quarter replaced", restarted);
        report.elapsed("quarter replaced, from its last start", lastStarted);
        crowd.write(writes, 1);
        crowd.printLatencies("writes after the replacement");
    }

    /** Prints what the start of a cluster that has just formed has cost, and then what the idle cluster costs. */
    private void measureCost(String prefix, int hops, Supplier<List<Usage>> usage) throws IOException {
        Nodes.sleepUntil(System.nanoTime() + idleSeconds * SECOND / 2);
        List<Usage> started = usage.get();
        report.line(prefix + "start cpu", "%.2f s", cpuSeconds(started));
        if (links(started) > 0) {
            report.line(prefix + "start links", "%.1f", links(started));
        }
        if (!hasAny("idle")) {
            return;
        }
        Nodes.sleepUntil(System.nanoTime() + idleSeconds * SECOND);
        List<Usage> before = usage.get();
        double packets = loopbackPackets();
        Nodes.sleepUntil(System.nanoTime() + idleSeconds * SECOND);
        report.line(prefix + "idle packets", "%.1f/s", (loopbackPackets() - packets) / hops / idleSeconds / nodes);
        List<Usage> after = usage.get();
        report.line(prefix + "idle cpu", "%.2f %%", 100 * (cpuSeconds(after) - cpuSeconds(before)) / idleSeconds);
        if (links(started) > 0) {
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

    /** Returns the CPU time of a node, without that of its relay. */
    private double cpuSeconds(List<Usage> usage) {
        return (double) (usage.stream().mapToLong(Usage::cpuNanos).sum() - sum(usage, CrowdNodes.RELAY_CPU_NANOS))
                / SECOND
                / nodes;
    }

    private double links(List<Usage> usage) {
        return (double) sum(usage, CrowdNodes.LINKS) / nodes;
    }

    private static long sum(List<Usage> usage, String counter) {
        return usage.stream()
                .mapToLong(one -> one.counters().getOrDefault(counter, 0L))
                .sum();
    }
}
