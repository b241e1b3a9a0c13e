package dev.corrosion.benchmarks.growth;

import dev.corrosion.Statement;
import dev.corrosion.benchmarks.support.Arguments;
import dev.corrosion.benchmarks.support.Parallel;
import dev.corrosion.benchmarks.support.Programs;
import dev.corrosion.benchmarks.support.Report;
import dev.corrosion.benchmarks.support.Usage;
import dev.corrosion.client.CorrosionClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Measures what the tables of a large fleet cost an agent. */
public final class TablesBenchmark {

    public static final String HELP = """
            tables: starts an agent that declares empty tables of 15 columns, runs 24 queries at once, and adds an agent that declares none.

              --corrosion PATH  bin/corrosion of an unpacked distribution (required)
              --tables N        tables (default 300)
              --idle N          seconds without queries before the second agent joins (default 25)

            Each line has the resident memory of the agent, and its CPU time since its start.
            """;

    private static final int OTHER_COLUMNS = 14;
    private static final int CLIENTS = 24;

    /** Takes long enough for the queries to overlap. */
    private static final String QUERY = """
            WITH RECURSIVE numbers(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers LIMIT 1000000)
            SELECT count(*), (SELECT count(*) FROM t0) FROM numbers
            """;

    private final Path corrosion;
    private final int tables;
    private final int idleSeconds;
    private final Report report;

    public TablesBenchmark(Arguments given, Report report) {
        this.corrosion = given.requiredPath("--corrosion");
        this.tables = given.number("--tables", 300, 1, 10_000);
        this.idleSeconds = given.number("--idle", 25, 0, 3600);
        this.report = report;
    }

    public void run() throws IOException, InterruptedException {
        report.environment();
        report.load();
        List<String> command = List.of(corrosion.toString(), "agent");
        try (Programs programs = new Programs()) {
            Path schema = Path.of(programs.file("tables.sql", schema()));
            Agent first = Agent.connect(programs.node(command, "--corrosion.schema.locations=" + schema.toUri()));
            try (CorrosionClient client = first.client()) {
                print("first start", first);
                Parallel.run(CLIENTS, number -> client.query(Statement.of(QUERY)));
                print("queries", first);
                TimeUnit.SECONDS.sleep(idleSeconds);
                print("idle", first);
            }
            Agent second = Agent.connect(programs.node(command));
            try {
                second.await("(SELECT count(*) FROM sqlite_schema WHERE name GLOB 't[0-9]*') = " + tables);
                print("join", second);
            } finally {
                second.client().close();
            }
        }
    }

    private String schema() {
        String columns = IntStream.range(0, OTHER_COLUMNS)
                .mapToObj(column -> ", c" + column + " TEXT")
                .collect(Collectors.joining());
        return IntStream.range(0, tables)
                .mapToObj(table -> "CREATE TABLE t" + table + " (id INTEGER PRIMARY KEY" + columns + ");\n")
                .collect(Collectors.joining());
    }

    private void print(String name, Agent agent) {
        Usage usage = agent.program().usage();
        report.line(name, "%d MiB, CPU %.1f s", usage.residentBytes() >> 20, usage.cpuNanos() / 1e9);
    }
}
