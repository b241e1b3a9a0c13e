package dev.corrosion.benchmarks.store;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.Synchronous;
import dev.corrosion.benchmarks.store.Rows.Row;
import dev.corrosion.benchmarks.support.Parallel;
import dev.corrosion.benchmarks.support.Report;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Measures transactions of one row by concurrent threads, each of which waits for its answer before the next write. Two nodes
 * without peers, one for each value of {@code synchronous}, take short turns, so that other load on the machine slows both alike.
 */
final class WritersBenchmark {

    static final String NAME = "writers";

    /** Number of concurrent threads. */
    private static final int MANY = 16;

    private static final int TURNS_PER_ROUND = 8;

    /** Divisor of the number of rows, for the transactions of one turn of many threads. A single thread writes a tenth of that. */
    private static final int TURN_PART = 20;

    private static final String INSERT = "INSERT INTO services (id, name, addr, port, meta) VALUES (?, ?, ?, ?, ?)";

    private final StoreOptions options;
    private final Subjects subjects;
    private final Rows rows;
    private int turns;

    WritersBenchmark(StoreOptions options, Subjects subjects) {
        this.options = options;
        this.subjects = subjects;
        this.rows = new Rows(Math.max(MANY, options.rows / TURN_PART));
    }

    void run(Report report) {
        try (Corrosion full = open(Synchronous.FULL);
                Corrosion normal = open(Synchronous.NORMAL)) {
            compare(report, full, normal, MANY, rows.size());
            compare(report, full, normal, 1, rows.size() / 10);
        }
    }

    private Corrosion open(Synchronous synchronous) {
        return Corrosion.open(CorrosionOptions.builder()
                .database(subjects.newFile())
                .schema(Subject.CREATE_TABLE)
                .host("127.0.0.1")
                .port(0)
                .synchronous(synchronous)
                .build());
    }

    private void compare(Report report, Corrosion full, Corrosion normal, int threads, int writes) {
        List<Double> ofFull = new ArrayList<>();
        List<Double> ofNormal = new ArrayList<>();
        List<Double> ratios = new ArrayList<>();
        for (int turn = -StoreOptions.WARM_UP_ROUNDS * TURNS_PER_ROUND;
                turn < options.rounds * TURNS_PER_ROUND;
                turn++) {
            boolean fullBegins = turn % 2 == 0;
            double first = rate(fullBegins ? full : normal, threads, writes);
            double second = rate(fullBegins ? normal : full, threads, writes);
            if (turn >= 0) {
                ofFull.add(fullBegins ? first : second);
                ofNormal.add(fullBegins ? second : first);
                ratios.add(fullBegins ? first / second : second / first);
            }
        }
        String name = "writers-" + threads;
        report.line(name + ".full.rate", "%.0f/s", Report.median(ofFull));
        report.line(name + ".normal.rate", "%.0f/s", Report.median(ofNormal));
        report.line(name + ".ratio", "%.2f", Report.median(ratios));
        report.result(name + ".normal.rate", Report.median(ofNormal));
        report.result(name + ".ratio", Report.median(ratios));
    }

    private double rate(Corrosion node, int threads, int writes) {
        String prefix = 1_000_000 + turns++ + "-";
        AtomicInteger next = new AtomicInteger();
        long start = System.nanoTime();
        Parallel.run(threads, number -> {
            for (int i = next.getAndIncrement(); i < writes; i = next.getAndIncrement()) {
                Row row = rows.all().get(i);
                node.write(Statement.of(INSERT, prefix + row.id(), row.name(), row.addr(), row.port(), row.meta()));
            }
        });
        return writes * 1e9 / (System.nanoTime() - start);
    }
}
