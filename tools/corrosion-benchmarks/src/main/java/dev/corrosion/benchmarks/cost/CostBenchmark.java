package dev.corrosion.benchmarks.cost;

import dev.corrosion.benchmarks.support.Benchmark;
import dev.corrosion.benchmarks.support.NodeProcess;
import dev.corrosion.benchmarks.support.Report;
import dev.corrosion.benchmarks.support.Target;
import dev.corrosion.benchmarks.support.TemporaryDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Measures small clusters of this build, and of another one by turns. */
@Command(name = "cost", description = """
        Measures what the nodes of a small cluster cost.
        """, footer = """
        idle: CPU time of a node without writes, in percent of a core.
        writer, receiver: CPU time for each write, without that of an idle node.
        """)
public final class CostBenchmark extends Benchmark {

    private static final List<Target> TARGETS = List.of(
            Target.atMost("20/s receiver ms", 0.3, "%.2f"),
            Target.atMost("200/s receiver ms", 0.3, "%.2f"),
            Target.atMost("20/s writer ms", 0.8, "%.2f"),
            Target.atMost("200/s writer ms", 0.8, "%.2f"),
            Target.atMost("idle %", 0.5, "%.2f"),
            Target.atMost("join from listener s", 2, "%.1f"));

    @Mixin
    private CostOptions options = new CostOptions();

    @Override
    public void run() throws IOException, InterruptedException {
        report.environmentAndLoad();
        Map<String, List<Double>> here = new TreeMap<>();
        Map<String, List<Double>> there = new TreeMap<>();
        try (TemporaryDirectory unpacked = TemporaryDirectory.create("corrosion-cost-classes")) {
            ClassPath classes = ClassPath.ofThisProgram(unpacked.path());
            for (int round = 0; round < options.rounds; round++) {
                if (!options.baseline.isEmpty()) {
                    measure(classes, Path.of(options.baseline), there);
                }
                measure(classes, null, here);
            }
        }
        here.forEach((name, values) -> {
            double median = Report.median(values);
            List<Double> baseline = there.getOrDefault(name, List.of());
            report.line(
                    name,
                    "%.2f%s",
                    median,
                    baseline.isEmpty() ? "" : String.format(Locale.ROOT, " (baseline %.2f)", Report.median(baseline)));
            report.result(name, median);
        });
        report.targets(TARGETS);
    }

    private void measure(ClassPath classes, @Nullable Path core, Map<String, List<Double>> results)
            throws IOException, InterruptedException {
        List<String> program = List.of("-cp", classes.with(core), NodeProcess.MAIN_CLASS);
        try (CostCluster cluster = new CostCluster(options, program)) {
            cluster.measure().forEach((name, value) -> results.computeIfAbsent(name, any -> new ArrayList<>())
                    .add(value));
        }
    }
}
