package dev.corrosion.benchmarks.postgres;

import dev.corrosion.benchmarks.support.Arguments;
import java.util.List;

/**
 * Options of the benchmark of PostgreSQL's protocol.
 *
 * @param rows size of the table
 * @param seconds duration of each measurement
 * @param connections connections that query at the same time
 */
public record PostgresBenchmarkOptions(int rows, int seconds, int connections) {

    public static final String HELP = """
            postgres: measures queries by PostgreSQL's JDBC driver on loopback, beside the same queries of SQLite's driver in the process.

              --rows N           rows in the table (default 1000000)
              --seconds N        duration of each measurement (default 10)
              --connections N    connections that query at the same time (default 8)
            """;

    public static PostgresBenchmarkOptions parse(List<String> arguments) {
        return Arguments.parse(
                arguments,
                given -> new PostgresBenchmarkOptions(
                        given.number("--rows", 1_000_000, 1, 100_000_000),
                        given.number("--seconds", 10, 1, 3600),
                        given.number("--connections", 8, 1, 100)));
    }
}
