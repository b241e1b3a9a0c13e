package dev.corrosion.benchmarks.store;

import dev.corrosion.benchmarks.support.Arguments;
import dev.corrosion.benchmarks.support.UsageException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Options of the store benchmark.
 *
 * @param rows number of rows in the table, and of changes to merge
 * @param rounds number of measured rounds, which follow {@link #WARM_UP_ROUNDS}
 * @param only names of benchmarks; empty for all but {@code heap}
 * @param walPages number of pages in the WAL at which a checkpoint is run
 * @param crSqlite cr-sqlite extension to compare with
 */
public record StoreOptions(int rows, int rounds, Set<String> only, int walPages, Optional<Path> crSqlite) {

    static final int WARM_UP_ROUNDS = 2;

    private static final int DEFAULT_ROWS = 100_000;
    private static final int DEFAULT_ROUNDS = 5;

    /** Default of SQLite. */
    private static final int DEFAULT_WAL_PAGES = 1000;

    public static final String HELP = """
            store: measures the cost of a replicated table services(id TEXT PRIMARY KEY, name, addr, port, meta) relative to a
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

              --rows N         rows in the table, and changes to merge (default 100000); insert-1 and update-1 run a fifth as
                               many transactions, each of the 8 turns in a round of writers a twentieth
              --rounds N       measured rounds (default 5), after 2 rounds of warm-up
              --only NAME,...  sections (writes, reads, ...) or single benchmarks to run
              --wal-pages N    pages in the WAL at which all databases run a checkpoint (default 1000, as in SQLite; nodes
                               use 4096)
              --crsqlite PATH  also measure this build of the cr-sqlite extension, such as crsqlite.so
              --help           print this help

            CPU time per row varies less than rates, and ratios less than either. Run on an otherwise idle machine. Temporary
            files are created in java.io.tmpdir (-Djava.io.tmpdir=DIR), which should be on a disk.
            """;

    public StoreOptions {
        if (rows < 1 || rounds < 1 || walPages < 1) {
            throw new UsageException("--rows, --rounds and --wal-pages must be positive");
        }
        crSqlite.ifPresent(file -> {
            if (!Files.isRegularFile(file)) {
                throw new UsageException("--crsqlite: no such file: " + file);
            }
        });
        only = Set.copyOf(only);
    }

    public static StoreOptions parse(List<String> arguments) {
        return Arguments.parse(
                arguments,
                given -> new StoreOptions(
                        given.number("--rows", DEFAULT_ROWS),
                        given.number("--rounds", DEFAULT_ROUNDS),
                        given.value("--only", Set.of(), StoreOptions::names),
                        given.number("--wal-pages", DEFAULT_WAL_PAGES),
                        given.value(
                                "--crsqlite",
                                Optional.empty(),
                                file -> Optional.of(Path.of(file).toAbsolutePath()))));
    }

    private static Set<String> names(String list) {
        return Arrays.stream(list.split(",", -1))
                .map(StoreBenchmark::named)
                .flatMap(Collection::stream)
                .collect(Collectors.toSet());
    }

    /** Returns the number of transactions with a single row. */
    int singles() {
        return Math.max(1, rows / 5);
    }

    boolean wantsAny(List<String> names) {
        return names.stream().anyMatch(this::wants);
    }

    boolean wants(String name) {
        return only.isEmpty() ? !name.equals(HeapBenchmark.NAME) : only.contains(name);
    }
}
