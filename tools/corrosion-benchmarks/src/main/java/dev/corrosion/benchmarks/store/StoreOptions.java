package dev.corrosion.benchmarks.store;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Options of the store benchmark. */
final class StoreOptions {

    static final int WARM_UP_ROUNDS = 2;

    @Option(
            names = "--rows",
            paramLabel = "1..*",
            description =
                    "rows in the table, and changes to merge; insert-1 and update-1 run a fifth as many transactions,"
                            + " each of the 8 turns in a round of writers a twentieth")
    int rows = 100_000;

    @Option(names = "--rounds", paramLabel = "1..*", description = "measured rounds, after 2 rounds of warm-up")
    int rounds = 5;

    @Option(names = "--only", split = ",", paramLabel = "NAME", description = "sections or single benchmarks to run")
    List<String> only = List.of();

    @Option(
            names = "--wal-pages",
            paramLabel = "1..*",
            description =
                    "pages in the WAL at which all databases run a checkpoint; the default is SQLite's, nodes use 4096")
    int walPages = 1000;

    @Option(names = "--crsqlite", description = "also measure this build of cr-sqlite, such as crsqlite.so")
    Optional<Path> crSqlite = Optional.empty();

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
