package dev.corrosion.benchmarks.cost;

import dev.corrosion.benchmarks.support.Benchmark;
import dev.corrosion.benchmarks.support.ProcessGroup;
import dev.corrosion.benchmarks.support.Usage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Cluster of one build, measured once. */
final class CostCluster extends ProcessGroup {

    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final int NODES = 3;
    private static final long WARM_UP_RATE = 1000;
    private static final double NANOS_PER_MILLI = 1e6;
    private static final double NANOS_PER_SECOND = 1e9;
    private static final double MEBIBYTE = 1 << 20;

    private final CostOptions options;
    private final List<String> program;
    private final Map<String, Double> results = new TreeMap<>();
    private long rows;

    CostCluster(CostOptions options, List<String> program) throws IOException {
        super("corrosion-cost", Benchmark.words(options.jvm), PATIENCE);
        this.options = options;
        this.program = program;
    }

    @Override
    protected List<String> program() {
        return program;
    }

    /** Returns the results by name. */
    Map<String, Double> measure() throws IOException, InterruptedException {
        for (int i = 0; i < NODES; i++) {
            String answer = join(CostNode.COMMAND)[1];
            results.merge("start ms", Double.parseDouble(answer) / NANOS_PER_MILLI / NODES, Double::sum);
        }
        askInTurn("members " + (NODES - 1));
        TimeUnit.SECONDS.sleep(options.seconds / 2);
        results.put("memory idle MiB", resident());
        measureCpu("young, ");
        if (options.warmUp > 0) {
            write(WARM_UP_RATE, WARM_UP_RATE * options.warmUp);
            TimeUnit.SECONDS.sleep(options.seconds / 2); // the compiler is still busy
            measureCpu("");
        }
        if (options.rows > 0) {
            bulk();
            join();
        }
        return results;
    }

    /** @param state state of the processes, for the names of the results */
    private void measureCpu(String state) throws InterruptedException {
        double idle = idle();
        results.put(state + "idle %", idle * 100);
        for (String rate : Benchmark.words(options.rates)) {
            paced(state, Long.parseLong(rate), idle);
        }
    }

    private double resident() {
        return usage().stream().mapToLong(Usage::residentBytes).average().orElse(0) / MEBIBYTE;
    }

    /** Returns the cores that a node uses. */
    private double idle() throws InterruptedException {
        List<Usage> before = usage();
        TimeUnit.SECONDS.sleep(options.seconds);
        List<Usage> after = usage();
        double cores = 0;
        for (int i = 0; i < NODES; i++) {
            cores += after.get(i).cpuPercentSince(before.get(i)) / 100 / NODES;
        }
        return cores;
    }

    /** Writes rows one by one and waits until all nodes have them. */
    private void write(long rate, long count) {
        node(0).ask("paced " + rate + " " + count, PATIENCE.plusSeconds(count / rate));
        rows += count;
        askInTurn("rows " + rows);
    }

    private void paced(String state, long rate, double idle) {
        long count = rate * options.seconds;
        List<Usage> before = usage();
        write(rate, count);
        List<Usage> after = usage();
        for (int i = 0; i < NODES; i++) {
            double seconds = (after.get(i).nanoTime() - before.get(i).nanoTime()) / NANOS_PER_SECOND;
            double cpu = (after.get(i).cpuNanos() - before.get(i).cpuNanos()) / NANOS_PER_SECOND - idle * seconds;
            results.merge(
                    state + rate + "/s " + (i == 0 ? "writer" : "receiver") + " ms",
                    cpu * 1000 / count / (i == 0 ? 1 : NODES - 1),
                    Double::sum);
        }
    }

    private void bulk() {
        long begun = System.nanoTime();
        double written = Double.parseDouble(ask(0, "bulk " + options.rows));
        rows += options.rows;
        double arrived = askInTurn("rows " + rows).stream()
                .mapToDouble(Double::parseDouble)
                .max()
                .orElse(0);
        results.put("rows written s", (written - begun) / NANOS_PER_SECOND);
        results.put("rows arrived s", (arrived - begun) / NANOS_PER_SECOND);
        results.put("memory with rows MiB", resident());
    }

    private void join() throws IOException {
        long begun = System.nanoTime();
        join(CostNode.COMMAND);
        long opened = System.nanoTime();
        double arrived = Double.parseDouble(ask(NODES, "rows " + rows));
        results.put("join from process start s", (arrived - begun) / NANOS_PER_SECOND);
        results.put("join from listener s", (arrived - opened) / NANOS_PER_SECOND);
    }
}
