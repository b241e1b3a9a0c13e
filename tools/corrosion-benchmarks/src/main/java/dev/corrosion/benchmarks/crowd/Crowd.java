package dev.corrosion.benchmarks.crowd;

import dev.corrosion.benchmarks.support.BenchmarkException;
import dev.corrosion.benchmarks.support.Latencies;
import dev.corrosion.benchmarks.support.NodeProcess;
import dev.corrosion.benchmarks.support.Nodes;
import dev.corrosion.benchmarks.support.ProcessGroup;
import dev.corrosion.benchmarks.support.Report;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The processes with {@link CrowdNodes}, as the benchmark controls them. */
final class Crowd {

    static final int QUARTERS = 4;
    static final int SEED_NODES = 3;
    static final Duration PATIENCE = Duration.ofMinutes(15);
    static final long SECOND = Duration.ofSeconds(1).toNanos();

    private static final long POLL_NANOS = SECOND / 10;

    /** A node has about 70 open files, and some systems allow a process only 20 000. */
    private static final int MAX_NODES_OF_PROCESS = 250;

    private final ProcessGroup group;
    private final int nodes;
    private final int processes;
    private final int regions;
    private final Report report;
    private final List<NodeProcess> running = new ArrayList<>();
    private String fill = "";
    private int written;
    private int reported;

    Crowd(ProcessGroup group, int nodes, int regions, Report report) {
        this.group = group;
        this.nodes = nodes;
        this.processes = processesFor(nodes);
        this.regions = regions;
        this.report = report;
    }

    /** All processes have the same number of nodes, so there are fewer if the nodes cannot be divided. */
    private static int processesFor(int nodes) {
        int processes = QUARTERS * (1 + (nodes - 1) / (QUARTERS * MAX_NODES_OF_PROCESS));
        while (nodes % processes != 0) {
            processes -= QUARTERS;
        }
        return processes;
    }

    /** Opens all nodes. */
    void start() throws IOException {
        for (int i = 0; i < processes; i++) {
            running.add(group.startNode(i, CrowdNodes.COMMAND));
            group.node(i).requireSameClock(PATIENCE);
            group.ask(i, regionsOf(i));
        }
        String first = group.ask(0, "fill 1 " + group.secret());
        String seeds = group.ask(0, "fill " + SEED_NODES + " " + group.secret() + " " + first);
        fill = "fill " + nodes / processes + " " + group.secret() + " " + seeds;
        group.askAll(fill);
    }

    private String regionsOf(int process) {
        return "regions " + regions + " " + process * nodes / processes;
    }

    void killQuarter() {
        for (int i = 0; i < processes / QUARTERS; i++) {
            running.remove(running.size() - 1).kill();
        }
    }

    /** Starts empty nodes in place of the killed ones. */
    void replaceQuarter() throws IOException {
        for (int i = running.size(); i < processes; i++) {
            NodeProcess replacement = group.start("replacement-" + i, i + processes / QUARTERS, CrowdNodes.COMMAND);
            running.add(replacement);
            replacement.ask(regionsOf(i), PATIENCE);
            replacement.ask(fill, PATIENCE);
        }
    }

    /** Waits until all nodes have all rows. */
    void awaitRows() {
        running.forEach(process -> process.ask("rows " + written, PATIENCE));
    }

    /** Waits until exactly the running nodes are present in the view {@code corrosion_members} of each. */
    void awaitMembers() {
        running.forEach(process -> process.ask("members " + nodes / processes * running.size(), PATIENCE));
    }

    /** Drops the packets between these nodes and all others. An empty set ends that. */
    void cutOff(Set<Integer> numbers) {
        String request = Stream.concat(Stream.of("cut"), numbers.stream().map(String::valueOf))
                .collect(Collectors.joining(" "));
        running.forEach(process -> process.ask(request, PATIENCE));
    }

    /** Prints when 99.9 % of all pairs of nodes see each other ALIVE, and when all do. */
    void awaitWholeViews(String name, long since) {
        awaitMissing((long) nodes * (nodes - 1) / 1000, since);
        report.elapsed(name + ".views nearly whole", since);
        awaitMissing(0, since);
        report.elapsed(name + ".views whole", since);
    }

    private void awaitMissing(long allowed, long since) {
        while (sum("missing " + (nodes - 1)) > allowed) {
            pause(since);
        }
    }

    /** Writes once a second until the nodes that are cut off are down at all others. */
    void writeUntilDown(long since) {
        for (long next = since; sum("not-down") > 0; pause(since)) {
            if (System.nanoTime() - next >= 0) {
                write();
                next += SECOND;
            }
        }
    }

    private static void pause(long since) {
        if (System.nanoTime() - since > PATIENCE.toNanos()) {
            throw new BenchmarkException("the views are still wrong after " + PATIENCE.toMinutes() + " minutes");
        }
        Nodes.sleepUntil(System.nanoTime() + POLL_NANOS);
    }

    void write(int count, int perSecond) {
        long begun = System.nanoTime();
        for (int i = 1; i <= count; i++) {
            write();
            Nodes.sleepUntil(begun + i * SECOND / perSecond);
        }
    }

    private void write() {
        running.get(written++ % running.size()).ask("write", PATIENCE);
    }

    /** Waits until the subscribers have the writes since the last call, and prints how long those have taken. */
    void printLatencies(String name) {
        long[] nanos = askAll("latencies " + (written - reported))
                .flatMapToLong(answer -> Arrays.stream(ProcessGroup.numbers(answer)))
                .toArray();
        reported = written;
        report.line(name + ".events", "%d", nanos.length);
        new Latencies(nanos).print(name, report);
    }

    /** Prints how many reachable members have been SUSPECT or DOWN at any reachable node since the last call. */
    void printFalseAlarms(String name) {
        Set<String> alarms = askAll("alarms")
                .flatMap(answer -> Arrays.stream(answer.split(" ", -1)))
                .collect(Collectors.toSet());
        for (String state : List.of("SUSPECT", "DOWN")) {
            long count =
                    alarms.stream().filter(alarm -> alarm.startsWith(state)).count();
            report.line(name + ".healthy members " + state, "%d", count);
        }
    }

    /** Leaves the alarms and the writes so far out of the next figures. */
    void forgetEvents() {
        running.forEach(process -> process.ask("forget", PATIENCE));
    }

    /** Prints the number of warnings and errors in the logs, and the first of them. */
    void printWarnings(String name) throws IOException {
        List<String> warnings = new ArrayList<>();
        for (NodeProcess process : running) {
            warnings.addAll(process.warnings());
        }
        report.line(name + ".warnings", "%d", warnings.size());
        warnings.stream().findFirst().ifPresent(first -> report.line(name + ".first warning", "%s", first));
    }

    private long sum(String request) {
        return askAll(request).mapToLong(Long::parseLong).sum();
    }

    private Stream<String> askAll(String request) {
        return running.stream().map(process -> process.ask(request, PATIENCE));
    }
}
