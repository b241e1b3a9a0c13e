package dev.corrosion.benchmarks.store;

import dev.corrosion.benchmarks.support.Report;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** Collects the costs of operations by benchmark, database type and round, and reports their medians and ratios. */
final class Comparison {

    private final Map<String, Map<Kind, List<Cost>>> costs = new LinkedHashMap<>();

    void add(String name, Kind kind, Cost cost) {
        costs.computeIfAbsent(name, any -> new EnumMap<>(Kind.class))
                .computeIfAbsent(kind, any -> new ArrayList<>())
                .add(cost);
    }

    void report(Report report) {
        costs.forEach((name, byKind) -> byKind.forEach((kind, rounds) -> {
            String subject = name + "." + kind.label();
            double cpu = median(rounds, Cost::cpuMicros);
            report.line(subject + ".cpu", "%.2f us", cpu);
            report.line(subject + ".rate", "%.0f/s", median(rounds, Cost::rate));
            List<Cost> plain = byKind.get(Kind.PLAIN);
            if (plain != null && kind != Kind.PLAIN) {
                double ratio = ratio(plain, rounds);
                report.line(subject + ".ratio", "x%.2f", ratio);
                report.result(resultName(name, kind) + ".ratio", ratio);
            }
            report.result(resultName(name, kind) + ".cpu", cpu);
        }));
    }

    /** Targets apply to Corrosion only, so its results have no suffix. */
    private static String resultName(String name, Kind kind) {
        return kind == Kind.CORROSION ? name : name + "." + kind.label();
    }

    private static double median(List<Cost> rounds, ToDoubleFunction<Cost> figure) {
        return Report.median(rounds.stream().mapToDouble(figure).boxed().toList());
    }

    /** Returns the median of the ratios of each round. Disturbances that last for a whole round thus have little effect. */
    private static double ratio(List<Cost> plain, List<Cost> other) {
        List<Double> ratios = new ArrayList<>();
        for (int i = 0; i < plain.size(); i++) {
            ratios.add(other.get(i).cpuMicros() / plain.get(i).cpuMicros());
        }
        return Report.median(ratios);
    }
}
