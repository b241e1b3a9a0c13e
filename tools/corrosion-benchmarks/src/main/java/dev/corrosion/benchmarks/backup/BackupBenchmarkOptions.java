package dev.corrosion.benchmarks.backup;

import dev.corrosion.benchmarks.support.Arguments;
import java.util.List;

/**
 * Options of the benchmark of backups.
 *
 * @param megabytes size of the database
 * @param rate writes per second
 * @param rounds number of backups, each compared with the time before it
 */
public record BackupBenchmarkOptions(int megabytes, int rate, int rounds) {

    public static final String HELP = """
            backup: measures writes to a node during a backup, and without one.

              --megabytes N    size of the database (default 1000)
              --rate N         writes per second, of one row each (default 200)
              --rounds N       number of backups (default 5)

            ratio: 99th percentile of the writes during all backups, divided by that between them.
            """;

    public static BackupBenchmarkOptions parse(List<String> arguments) {
        return Arguments.parse(
                arguments,
                given -> new BackupBenchmarkOptions(
                        given.number("--megabytes", 1000, 1, 100_000),
                        given.number("--rate", 200, 1, 10_000),
                        given.number("--rounds", 5, 1, 1000)));
    }
}
