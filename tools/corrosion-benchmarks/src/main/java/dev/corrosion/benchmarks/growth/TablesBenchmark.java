package dev.corrosion.benchmarks.growth;

import dev.corrosion.Statement;
import dev.corrosion.benchmarks.support.Benchmark;
import dev.corrosion.benchmarks.support.Parallel;
import dev.corrosion.benchmarks.support.Programs;
import dev.corrosion.benchmarks.support.Usage;
import dev.corrosion.client.CorrosionClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures what the tables of a large fleet cost an agent. */
@Command(name = "tables", description = """
        Starts an agent that declares empty tables of 15 columns, runs 24 queries at once, and adds an agent that declares none.
        """, footer = """
        Each line has the resident memory of the agent, and its CPU time since its start.
        """)
public final class TablesBenchmark extends Benchmark {

    private static final int OTHER_COLUMNS = 14;
    private static final int CLIENTS = 24;

    /** Takes long enough for the queries to overlap. */
    private static final String QUERY = """
            WITH RECURSIVE numbers(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers LIMIT 1000000)
            SELECT count(*), (SELECT count(*) FROM t0) FROM numbers
            """;

    @Option(names = "--corrosion", required = true, description = "bin/corrosion of an unpacked distribution")
    private Path corrosion = Path.of("");

    @Option(names = "--tables", paramLabel = "1..10000", description = "number of tables")
    private int tables = 300;

    @Option(
            names = "--idle",
            paramLabel = "0..3600",
            description = "seconds without queries before the second agent joins")
    private int idleSeconds = 25;

    @Override
    public void run() throws IOException, InterruptedException {
        report.environmentAndLoad();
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
