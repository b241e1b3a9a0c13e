package dev.corrosion.benchmarks.postgres;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.benchmarks.support.Benchmark;
import dev.corrosion.benchmarks.support.Latencies;
import dev.corrosion.benchmarks.support.Nodes;
import dev.corrosion.benchmarks.support.Target;
import dev.corrosion.benchmarks.support.TemporaryDirectory;
import dev.corrosion.postgres.server.PostgresOptions;
import dev.corrosion.postgres.server.PostgresServer;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares queries over PostgreSQL's protocol with those of SQLite's JDBC driver in the process. */
@Command(name = "postgres", description = """
        Measures queries by PostgreSQL's JDBC driver on loopback, beside the same queries of SQLite's driver in the process.
        """)
public final class PostgresBenchmark extends Benchmark {

    private static final String SCHEMA =
            "CREATE TABLE item (id INTEGER NOT NULL PRIMARY KEY, name TEXT NOT NULL DEFAULT '', price REAL)";
    private static final int BATCH = 1000;
    private static final int ROUNDS = 3;

    private static final List<Target> TARGETS = List.of(
            Target.atMost("one row, p50 us", 150, "%.0f"),
            Target.atLeast("one row, queries/s", 20_000, "%.0f"),
            Target.atLeast("whole table, rows/s", 500_000, "%.0f"));

    @Option(names = "--rows", paramLabel = "1..100000000", description = "rows in the table")
    private int tableRows = 1_000_000;

    @Option(names = "--seconds", paramLabel = "1..3600", description = "duration of each measurement")
    private int seconds = 10;

    @Option(names = "--connections", paramLabel = "1..100", description = "connections that query at the same time")
    private int connections = 8;

    @Override
    public void run() throws IOException, SQLException {
        report.environmentAndLoad();
        try (TemporaryDirectory directory = TemporaryDirectory.create("corrosion-postgres");
                Corrosion node =
                        Corrosion.open(Nodes.options(directory.path(), SCHEMA).build());
                PostgresServer server = PostgresServer.start(node, PostgresOptions.local(0))) {
            fill(node);
            String url = "jdbc:postgresql://127.0.0.1:" + server.address().getPort() + "/node?user=benchmark";
            Queries postgres = new Queries(url, tableRows);
            Queries sqlite = new Queries("jdbc:sqlite:" + node.status().database(), tableRows);
            postgres.rate(connections, seconds); // warms up
            measure("one row", postgres, true);
            measure("one row, SQLite in the process", sqlite, false);
            report.targets(TARGETS);
        }
    }

    private void measure(String name, Queries queries, boolean isResult) throws SQLException {
        Latencies latencies = queries.latencies(seconds);
        double micros = latencies.quantile(0.5) * 1e3;
        double rate = queries.rate(connections, seconds);
        double rows = 0;
        for (int round = 0; round < ROUNDS; round++) {
            rows = Math.max(rows, queries.stream());
        }
        report.line(name, "p50 %.0f us, p99 %.0f us", micros, latencies.quantile(0.99) * 1e3);
        report.line(name + ", " + connections + " connections", "%.0f/s", rate);
        report.line(name.replace("one row", "whole table"), "%.0f rows/s", rows);
        if (isResult) {
            report.result("one row, p50 us", micros);
            report.result("one row, queries/s", rate);
            report.result("whole table, rows/s", rows);
        }
    }

    private void fill(Corrosion node) {
        for (int from = 1; from <= tableRows; from += BATCH) {
            int count = Math.min(BATCH, tableRows - from + 1);
            node.write(Statement.of(
                    "WITH RECURSIVE ids (id) AS (SELECT ? UNION ALL SELECT id + 1 FROM ids LIMIT ?)"
                            + " INSERT INTO item SELECT id, 'item ' || id, id / 4.0 FROM ids",
                    from,
                    count));
        }
    }
}
