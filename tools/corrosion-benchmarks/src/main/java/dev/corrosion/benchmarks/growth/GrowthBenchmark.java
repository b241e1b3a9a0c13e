package dev.corrosion.benchmarks.growth;

import dev.corrosion.CorrosionException;
import dev.corrosion.Statement;
import dev.corrosion.benchmarks.support.Benchmark;
import dev.corrosion.benchmarks.support.BenchmarkException;
import dev.corrosion.benchmarks.support.Programs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Fills a table of a cluster of agents, adds an agent, and changes many rows with one statement. */
@Command(name = "growth", description = """
        Imports rows of 500 bytes with random keys into two agents, adds a third, deletes 1000 rows and 5000,
        updates 200000 and deletes them, and makes a backup. No statement changes more than a fifth of the rows.
        """, footer = """
        Each step lasts until all agents have its result. Meanwhile each running agent makes five small writes a second to another table.
        longest write: the longest of these calls. oldest write: the longest time from such a call's end until a subscriber of another agent has it.
        """)
public final class GrowthBenchmark extends Benchmark {

    private static final int BATCH = 1000;

    private static final String SCHEMA = SmallWrites.SCHEMA + """
            CREATE TABLE fleet (id TEXT PRIMARY KEY NOT NULL, n INTEGER, app INTEGER, state TEXT, config TEXT);
            CREATE INDEX fleet_n ON fleet (n);
            """;

    private static final String INSERT = """
            WITH RECURSIVE numbers(n) AS (SELECT ? UNION ALL SELECT n + 1 FROM numbers LIMIT ?)
            INSERT INTO fleet SELECT hex(randomblob(16)), n, n / 10, 'started', hex(randomblob(60)) || ? FROM numbers
            """;

    private static final String PADDING = "x".repeat(320);

    private interface Step {
        void run() throws IOException, InterruptedException;
    }

    private final List<Agent> agents = new ArrayList<>();

    @Option(names = "--corrosion", required = true, description = "bin/corrosion of an unpacked distribution")
    private Path corrosion = Path.of("");

    @Option(names = "--rows", paramLabel = "5..100000000", description = "rows, imported in transactions of 1000")
    private int rows = 100_000;

    @Override
    public void run() throws IOException, InterruptedException {
        report.environmentAndLoad();
        try (Programs programs = new Programs()) {
            try {
                measureAll(programs);
            } catch (CorrosionException e) {
                throw new BenchmarkException("an agent has failed: " + e.getMessage(), e);
            } finally {
                agents.forEach(agent -> agent.client().close());
            }
        }
    }

    private void measureAll(Programs programs) throws IOException, InterruptedException {
        Path schemaFile = Path.of(programs.file("growth.sql", SCHEMA));
        String schema = "--corrosion.schema.locations=" + schemaFile.toUri();
        Step addAgent = () -> agents.add(Agent.connect(programs.node(List.of(corrosion.toString(), "agent"), schema)));
        String imported = "EXISTS (SELECT 1 FROM fleet WHERE n = " + (rows - 1) + ")";
        int small = Math.min(1000, rows / 5);
        int medium = Math.min(5000, rows / 5);
        int large = Math.min(200_000, rows / 5);
        addAgent.run();
        addAgent.run();

        measure("import", this::importRows, imported);
        report.line(
                "size",
                "%d rows, %d MB with the WAL",
                rows,
                agents.get(1).client().status().databaseBytes() / 1_000_000);
        measure("join", addAgent, imported);
        measureDelete("small delete", large, small);
        measureDelete("medium delete", large + small, medium);
        measure(
                "update",
                () -> write("UPDATE fleet SET state = 'stopped' WHERE n < ?", large),
                "EXISTS (SELECT 1 FROM fleet WHERE n = 0 AND state = 'stopped')");
        measureDelete("delete", 0, large);
        measure("backup", () -> agents.get(0).client().backup(schemaFile.resolveSibling("backup.db")), imported);

        for (Agent agent : agents) {
            agent.await("(SELECT count(*) FROM fleet) = " + (rows - small - medium - large));
        }
        report.line(
                "peak memory",
                "%d MiB on the author, %d MiB on the receiver, %d MiB on the new agent",
                agents.stream()
                        .map(agent -> agent.program().peakResidentBytes() >> 20)
                        .toArray());
    }

    private void measureDelete(String name, int first, int count) throws IOException, InterruptedException {
        measure(
                name,
                () -> write("DELETE FROM fleet WHERE n >= ? AND n < ?", first, first + count),
                "NOT EXISTS (SELECT 1 FROM fleet WHERE n = " + first + ")");
    }

    private void importRows() {
        for (int first = 0; first < rows; first += BATCH) {
            write(INSERT, first, Math.min(BATCH, rows - first), PADDING);
        }
    }

    private void write(String sql, Object... parameters) {
        agents.get(0).client().write(Statement.of(sql, parameters));
    }

    /** @param done SQL condition that holds on an agent that has the result */
    private void measure(String name, Step step, String done) throws IOException, InterruptedException {
        try (SmallWrites writes = new SmallWrites(agents)) {
            writes.start();
            long begun = System.nanoTime();
            step.run();
            for (Agent agent : agents) {
                agent.await(done);
            }
            report.elapsed(name + ".time", begun);
            writes.finish(name, report);
        }
    }
}
