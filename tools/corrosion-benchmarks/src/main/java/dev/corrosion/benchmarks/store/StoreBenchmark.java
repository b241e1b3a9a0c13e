package dev.corrosion.benchmarks.store;

import dev.corrosion.benchmarks.support.Benchmark;
import dev.corrosion.benchmarks.support.Target;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Measures the cost of replication in the store. */
@Command(name = "store", description = """
        Measures the cost of a replicated table services(id TEXT PRIMARY KEY, name, addr, port, meta) relative to a
        plain SQLite table. Thread CPU time and ratios are medians of rounds that alternate between the two.
          writes    insert-1, insert-1000, update-1, update-1000, upsert-1000 (only the name changes), delete-1000 and
                    file-size, with 1 or 1000 rows per transaction. Updates are in random order, inserts and deletes in
                    the order of the primary key; update-1000-ordered and delete-1000-shuffled are the opposite.
                    delete-1000 and delete-1000-shuffled delete rows that were never updated, delete-1000-updated rows
                    that were updated
          reads     select-point, select-scan: queries of the user table
          merge     merge-new, merge-again, merge-winning, read-changes: cost per change
          writers   16 threads and 1 thread with transactions of one row on a whole node; the ratio is the rate of
                    synchronous=FULL to that of NORMAL
          heap      heap usage while 100 times --rows changes are written and merged; only run if specified by --only
        """, footer = """
        CPU time per row varies less than rates, and ratios less than either. Run on an otherwise idle machine. Temporary
        files are created in java.io.tmpdir (-Djava.io.tmpdir=DIR), which should be on a disk.
        """)
public final class StoreBenchmark extends Benchmark {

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
    static List<String> named(String name) {
        Map<String, List<String>> sections = Map.of(
                "writes", TableBenchmark.writes(), "reads", TableBenchmark.reads(), "merge", MergeBenchmark.names());
        boolean known = sections.containsKey(name)
                || sections.values().stream().anyMatch(section -> section.contains(name))
                || List.of(WritersBenchmark.NAME, HeapBenchmark.NAME).contains(name);
        require(known, "--only: unknown benchmark " + name);
        return sections.getOrDefault(name, List.of(name));
    }

    @Mixin
    private StoreOptions options = new StoreOptions();

    @Override
    public void run() throws IOException, SQLException {
        require(options.crSqlite.stream().allMatch(Files::isRegularFile), "--crsqlite must be a file");
        options.only =
                options.only.stream().flatMap(name -> named(name).stream()).toList();
        report.environment();
        report.line("rows", "%d", options.rows);
        report.line("rounds", "%d", options.rounds);
        report.line("wal-pages", "%d", options.walPages);
        try (Subjects subjects = new Subjects(options.walPages, options.crSqlite)) {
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
