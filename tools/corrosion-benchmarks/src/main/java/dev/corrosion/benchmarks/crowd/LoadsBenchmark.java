package dev.corrosion.benchmarks.crowd;

import dev.corrosion.benchmarks.support.Benchmark;
import dev.corrosion.benchmarks.support.Latencies;
import dev.corrosion.benchmarks.support.ProcessGroup;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures how old the data of a far node is while another node writes steadily. */
@Command(name = "loads", description = """
        Measures the time from a commit until a subscriber in another region has it or a later one. Needs Linux.
        """)
public final class LoadsBenchmark extends Benchmark {

    private static final int NODES = 3;
    private static final int FAR_NODE = 2;
    private static final Duration PATIENCE = Duration.ofMinutes(15);

    @Option(names = "--only", description = "some of the loads")
    private String only = all(Load.values());

    @Option(
            names = "--round-trip",
            paramLabel = "0..2000",
            description = "milliseconds between the two near nodes and the far one")
    private int roundTripMillis = 100;

    @Option(names = "--seconds", paramLabel = "2..600", description = "duration of each load")
    private int seconds = 30;

    @Option(names = "--warm-up", paramLabel = "0..60", description = "unmeasured seconds of the load before that")
    private int warmUpSeconds = 5;

    @Option(names = "--jvm", description = "JVM options of the processes, separated by spaces")
    private String jvm = "-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1";

    @Override
    public void run() throws IOException {
        List<Load> loads = choices("--only", only, Load.values());
        report.environment();
        for (Load load : loads) {
            try (ProcessGroup group = new ProcessGroup("loads", words(jvm), PATIENCE)) {
                start(group);
                measure(load, group);
            }
        }
    }

    private void start(ProcessGroup group) throws IOException {
        String seeds = "";
        for (int i = 0; i < NODES; i++) {
            group.startNode(i, LoadNode.COMMAND).requireSameClock(PATIENCE);
            seeds += " " + group.ask(i, "open " + i / FAR_NODE + " " + roundTripMillis + " " + group.secret() + seeds);
        }
        group.askAll("members " + (NODES - 1));
    }

    private void measure(Load load, ProcessGroup group) {
        int first = (int) Duration.ofSeconds(warmUpSeconds).dividedBy(load.interval());
        int count = first + (int) Duration.ofSeconds(seconds).dividedBy(load.interval());
        long[] committed = ProcessGroup.numbers(group.ask(0, "write " + count + " " + load.name()));
        long[] seen = ProcessGroup.numbers(group.ask(FAR_NODE, "seen " + count));
        long[] ages = IntStream.range(first, count)
                .mapToLong(i -> seen[i] - committed[i])
                .toArray();
        report.line(load + ".transactions", "%d", ages.length);
        new Latencies(ages).print(load.toString(), report);
    }
}
