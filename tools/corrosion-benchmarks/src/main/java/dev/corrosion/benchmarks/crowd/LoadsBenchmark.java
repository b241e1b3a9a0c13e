package dev.corrosion.benchmarks.crowd;

import dev.corrosion.benchmarks.support.Arguments;
import dev.corrosion.benchmarks.support.Latencies;
import dev.corrosion.benchmarks.support.ProcessGroup;
import dev.corrosion.benchmarks.support.Report;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** Measures how old the data of a far node is while another node writes steadily. */
public final class LoadsBenchmark {

    public static final String HELP = """
            loads: measures the time from a commit until a subscriber in another region has it or a later one. Needs Linux.

              --only LOADS      some of: updates document queue refresh heartbeats files (default all)
              --round-trip N    milliseconds between the two near nodes and the far one (default 100)
              --seconds N       duration of each load (default 30)
              --warm-up N       seconds of the load before that, which are not measured (default 5)
              --jvm OPTIONS     options of the three processes (default -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1)
            """;

    private static final int NODES = 3;
    private static final int FAR_NODE = 2;
    private static final Duration PATIENCE = Duration.ofMinutes(15);

    private final List<Load> loads;
    private final int roundTripMillis;
    private final Duration duration;
    private final Duration warmUp;
    private final List<String> jvm;
    private final Report report;

    public LoadsBenchmark(Arguments given, Report report) {
        this.loads = given.choices("--only", List.of(Load.values()));
        this.roundTripMillis = given.number("--round-trip", 100, 0, 2000);
        this.duration = Duration.ofSeconds(given.number("--seconds", 30, 2, 600));
        this.warmUp = Duration.ofSeconds(given.number("--warm-up", 5, 0, 60));
        this.jvm = given.words("--jvm", List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        this.report = report;
    }

    public void run() throws IOException {
        report.environment();
        for (Load load : loads) {
            try (ProcessGroup group = new ProcessGroup("loads", jvm, PATIENCE)) {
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
        int first = (int) warmUp.dividedBy(load.interval());
        int count = first + (int) duration.dividedBy(load.interval());
        long[] committed = times(group.ask(0, "write " + count + " " + load.name()));
        long[] seen = times(group.ask(FAR_NODE, "seen " + count));
        long[] ages = IntStream.range(first, count)
                .mapToLong(i -> seen[i] - committed[i])
                .toArray();
        report.line(load + ".transactions", "%d", ages.length);
        new Latencies(ages).print(load.toString(), report);
    }

    private static long[] times(String answer) {
        return Arrays.stream(answer.split(" ", -1)).mapToLong(Long::parseLong).toArray();
    }
}
