package dev.corrosion.benchmarks.store;

import dev.corrosion.benchmarks.support.Report;
import dev.corrosion.benchmarks.support.Usage;
import dev.corrosion.crdt.Change;
import java.sql.SQLException;
import java.util.List;

/** Measures the heap while the same rows are repeatedly updated in one database and merged into another. */
record HeapBenchmark(StoreOptions options, Subjects subjects) {

    static final String NAME = "heap";

    /** Number of changes per row of {@code --rows}. */
    private static final int CHANGES_PER_ROW = 100;

    /** Number of measurements. */
    private static final int STEPS = 10;

    private static final double MIB = 1024 * 1024;

    void run(Report report) throws SQLException {
        Rows rows = new Rows(Math.min(Workload.MANY, options.rows));
        long perStep = (long) options.rows * CHANGES_PER_ROW / STEPS;
        double first = 0;
        double last = 0;
        try (CorrosionSubject writer = subjects.corrosion();
                CorrosionSubject reader = subjects.corrosion()) {
            Workload.INSERT_1000.run(writer, rows);
            reader.merge(writer.read(writer.version()));
            long merged = 0;
            for (int step = 1; step <= STEPS; step++) {
                while (merged < step * perStep) {
                    Workload.updateAll(writer.version()).run(writer, rows);
                    List<Change> changes = writer.read(writer.version());
                    reader.merge(changes);
                    merged += changes.size();
                }
                last = (double) Usage.heapAfterCollection();
                first = step == 1 ? last : first;
                report.line(NAME + "." + merged, "%.1f MiB", last / MIB);
                report.line(NAME + "." + merged + ".files", "%.1f MiB", (writer.bytes() + reader.bytes()) / MIB);
            }
        }
        subjects.clear();
        report.result(NAME + ".growth", last / first);
    }
}
