package dev.corrosion.benchmarks.store;

import dev.corrosion.Statement;
import dev.corrosion.Synchronous;
import dev.corrosion.benchmarks.store.Rows.Row;
import dev.corrosion.benchmarks.support.Parallel;
import dev.corrosion.benchmarks.support.Report;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** Measures transactions of one row by concurrent threads, each of which waits for its commit before the next write. */
final class WritersBenchmark {

    static final String NAME = "writers";

    /** Number of concurrent threads. */
    private static final int MANY = 8;

    /** Divisor of the number of rows to write, since flushing to disk is slow. */
    private static final int TRANSACTIONS_PART = 20;

    private static final String INSERT = "INSERT INTO services (id, name, addr, port, meta) VALUES (?, ?, ?, ?, ?)";

    private final StoreOptions options;
    private final Subjects subjects;
    private final Rows rows;

    WritersBenchmark(StoreOptions options, Subjects subjects) {
        this.options = options;
        this.subjects = subjects;
        this.rows = new Rows(Math.max(MANY, options.rows() / TRANSACTIONS_PART));
    }

    void run(Report report) {
        Map<Synchronous, List<Double>> one = new EnumMap<>(Synchronous.class);
        Map<Synchronous, List<Double>> many = new EnumMap<>(Synchronous.class);
        for (int round = -StoreOptions.WARM_UP_ROUNDS; round < options.rounds(); round++) {
            for (Synchronous synchronous : Synchronous.values()) {
                double rateOfOne = rate(synchronous, 1);
                double rateOfMany = rate(synchronous, MANY);
                if (round >= 0) {
                    one.computeIfAbsent(synchronous, any -> new ArrayList<>()).add(rateOfOne);
                    many.computeIfAbsent(synchronous, any -> new ArrayList<>()).add(rateOfMany);
                }
            }
        }
        for (Synchronous synchronous : Synchronous.values()) {
            double rateOfOne = Report.median(one.getOrDefault(synchronous, List.of()));
            double rateOfMany = Report.median(many.getOrDefault(synchronous, List.of()));
            String name = "writers-" + MANY + "." + label(synchronous);
            report.line("writers-1." + label(synchronous) + ".rate", "%.0f/s", rateOfOne);
            report.line(name + ".rate", "%.0f/s", rateOfMany);
            report.line(name + ".gain", "x%.2f", rateOfMany / rateOfOne);
            report.result(name + ".rate", rateOfMany);
            report.result(name + ".ratio", rateOfMany / rateOfOne);
        }
    }

    private static String label(Synchronous synchronous) {
        return synchronous.name().toLowerCase(Locale.ROOT);
    }

    private double rate(Synchronous synchronous, int threads) {
        double rate;
        try (LocalNode node = new LocalNode(subjects.newFile(), synchronous)) {
            AtomicInteger next = new AtomicInteger();
            long start = System.nanoTime();
            Parallel.run(threads, number -> writeAll(node, next));
            rate = rows.size() * 1e9 / (System.nanoTime() - start);
        }
        subjects.clear();
        return rate;
    }

    private void writeAll(LocalNode node, AtomicInteger next) {
        for (int i = next.getAndIncrement(); i < rows.size(); i = next.getAndIncrement()) {
            Row row = rows.all().get(i);
            node.write(Statement.of(INSERT, row.id(), row.name(), row.addr(), row.port(), row.meta()))
                    .join();
        }
    }
}
