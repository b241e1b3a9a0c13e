package dev.corrosion.benchmarks.backup;

import dev.corrosion.Backup;
import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.benchmarks.support.Benchmark;
import dev.corrosion.benchmarks.support.Latencies;
import dev.corrosion.benchmarks.support.Nodes;
import dev.corrosion.benchmarks.support.Target;
import dev.corrosion.benchmarks.support.TemporaryDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Writes to a node at a fixed rate, with and without a backup at the same time. */
@Command(name = "backup", description = """
        Measures writes to a node during a backup, and without one.
        """, footer = """
        ratio: 99th percentile of the writes during all backups, divided by that between them.
        """)
public final class BackupBenchmark extends Benchmark {

    private static final String SCHEMA =
            "CREATE TABLE item (id INTEGER NOT NULL PRIMARY KEY, name TEXT, count INTEGER, data TEXT)";
    private static final String INSERT = "INSERT INTO item VALUES (?, ?, ?, ?)";
    private static final int BATCH = 500;
    private static final int ROW_BYTES = 1000;
    private static final int MEGABYTE = 1_000_000;
    private static final int WARM_UP_SECONDS = 5;

    private static final List<Target> TARGETS = List.of(Target.atMost("ratio", 2, "%.2f"));

    @Option(names = "--megabytes", paramLabel = "1..100000", description = "size of the database")
    private int megabytes = 1000;

    @Option(names = "--rate", paramLabel = "1..10000", description = "writes per second, of one row each")
    private int rate = 200;

    @Option(names = "--rounds", paramLabel = "1..1000", description = "number of backups")
    private int rounds = 5;

    private long rows;

    @Override
    public void run() throws IOException {
        report.environment();
        try (TemporaryDirectory directory = TemporaryDirectory.create("corrosion-backup");
                Corrosion node =
                        Corrosion.open(Nodes.options(directory.path(), SCHEMA).build())) {
            fill(node);
            writes(node, seconds(WARM_UP_SECONDS));
            LongStream.Builder without = LongStream.builder();
            LongStream.Builder during = LongStream.builder();
            for (int round = 0; round < rounds; round++) {
                Path target = directory.path().resolve("backup-" + round);
                CompletableFuture<Backup> backup = CompletableFuture.supplyAsync(() -> node.backup(target));
                writes(node, () -> !backup.isDone()).forEach(during::add);
                Backup done = backup.join();
                report.line(
                        "backup",
                        "%d MB in %.1f s",
                        done.bytes() / MEGABYTE,
                        done.took().toMillis() / 1e3);
                Files.delete(target);
                writes(node, seconds((int) done.took().toSeconds() + 1)).forEach(without::add);
            }
            report(
                    new Latencies(without.build().toArray()),
                    new Latencies(during.build().toArray()));
        }
    }

    private void report(Latencies without, Latencies during) {
        without.print("write without backup", report);
        during.print("write during backup", report);
        report.result("ratio", during.quantile(0.99) / without.quantile(0.99));
        report.targets(TARGETS);
    }

    private void fill(Corrosion node) {
        String data = "x".repeat(ROW_BYTES);
        long wanted = (long) megabytes * MEGABYTE / ROW_BYTES;
        while (rows < wanted) {
            node.write(Stream.generate(() -> insert(data)).limit(BATCH).toArray(Statement[]::new));
        }
    }

    private Statement insert(String data) {
        rows++;
        return Statement.of(INSERT, rows, "item " + rows, rows % 100, data);
    }

    private static BooleanSupplier seconds(int seconds) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        return () -> System.nanoTime() < end;
    }

    /** Updates existing rows at the fixed rate. A write that is late counts from the time at which it was due. */
    private LongStream writes(Corrosion node, BooleanSupplier isRunning) {
        LongStream.Builder nanos = LongStream.builder();
        long interval = TimeUnit.SECONDS.toNanos(1) / rate;
        long due = System.nanoTime();
        for (long i = 0; isRunning.getAsBoolean(); i++) {
            Nodes.sleepUntil(due);
            node.write(Statement.of("UPDATE item SET count = ? WHERE id = ?", i, i * 7919 % rows + 1));
            nanos.add(System.nanoTime() - due);
            due += interval;
        }
        return nanos.build();
    }
}
