package dev.corrosion.benchmarks.store;

import dev.corrosion.benchmarks.support.Report;
import dev.corrosion.benchmarks.support.Target;
import dev.corrosion.benchmarks.support.UsageException;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Measures the cost of replication in the store. */
public record StoreBenchmark(StoreOptions options, Report report) {

    static final List<Target> TARGETS = List.of(
            Target.atMost("insert-1.ratio", 1.8, "%.2f"),
            Target.atMost("insert-1000.ratio", 2.8, "%.2f"),
            Target.atMost("update-1.ratio", 2.0, "%.2f"),
            Target.atMost("update-1000.ratio", 2.5, "%.2f"),
            Target.atMost("delete-1000.ratio", 4.0, "%.2f"),
            Target.atMost("file-size.ratio", 1.7, "%.2f"),
            Target.atMost("merge-new.cpu", 5.0, "%.2f us"),
            Target.atMost("merge-again.cpu", 2.5, "%.2f us"),
            Target.atLeast("writers-16.ratio", 0.85, "%.2f"),
            Target.atLeast("writers-16.normal.rate", 10_000, "%.0f/s"),
            Target.atMost("heap.growth", 1.1, "%.2f"));

    /** Returns the benchmarks of a section, or the single benchmark with the given name. */
    static Set<String> named(String name) {
        List<String> section =
                switch (name) {
                    case "writes" -> TableBenchmark.writes();
                    case "reads" -> TableBenchmark.reads();
                    case "merge" -> MergeBenchmark.names();
                    default -> List.of(name);
                };
        if (section.size() == 1 && !all().contains(name)) {
            throw new UsageException("--only: unknown benchmark " + name);
        }
        return Set.copyOf(section);
    }

    private static Set<String> all() {
        return Stream.of(
                        TableBenchmark.writes(),
                        TableBenchmark.reads(),
                        MergeBenchmark.names(),
                        List.of(WritersBenchmark.NAME, HeapBenchmark.NAME))
                .flatMap(List::stream)
                .collect(Collectors.toSet());
    }

    public void run() throws IOException, SQLException {
        report.environment();
        report.line("rows", "%d", options.rows());
        report.line("rounds", "%d", options.rounds());
        report.line("wal-pages", "%d", options.walPages());
        try (Subjects subjects = new Subjects(options.walPages(), options.crSqlite())) {
            if (options.wantsAny(TableBenchmark.writes()) || options.wantsAny(TableBenchmark.reads())) {
                new TableBenchmark(options, subjects).run(report);
            }
            if (options.wantsAny(MergeBenchmark.names())) {
                new MergeBenchmark(options, subjects).run(report);
            }
            if (options.wants(WritersBenchmark.NAME)) {
                new WritersBenchmark(options, subjects).run(report);
            }
            if (options.wants(HeapBenchmark.NAME)) {
                new HeapBenchmark(options, subjects).run(report);
            }
        }
        report.targets(TARGETS);
    }
}
