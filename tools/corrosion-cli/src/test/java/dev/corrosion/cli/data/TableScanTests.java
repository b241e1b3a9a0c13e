package dev.corrosion.cli.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.cli.TestAgent;
import dev.corrosion.client.ClientOptions;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.sql.UncheckedWrites;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads tables that an agent does not return by one query. */
@NullUnmarked
class TableScanTests {

    @TempDir
    static Path directory;

    private static TestAgent agent;

    @BeforeAll
    static void start() {
        agent = new TestAgent(directory, """
                CREATE TABLE t (a TEXT, b INTEGER, PRIMARY KEY (b, a));
                CREATE TABLE old (at TIMESTAMP PRIMARY KEY);
                """);
    }

    @AfterAll
    static void stop() {
        agent.close();
    }

    private static boolean read(TableShape table, int limit, List<Row> rows) {
        BiConsumer<Statement, Consumer<Row>> limited = (query, receiver) -> {
            List<Row> result = agent.node.query(query);
            if (result.size() > limit) {
                throw new CorrosionException("too large");
            }
            result.forEach(receiver);
        };
        return new TableScan(table, limited, () -> true).read(rows::add);
    }

    @Test
    void continuesAfterAKeyWithATimeInAnyForm() {
        for (int second = 10; second < 30; second++) {
            // As a text, the earlier time is the greater one.
            for (String end : List.of(".5Z", "Z", "Z or so")) {
                agent.write(UncheckedWrites.mark("INSERT INTO old VALUES ('2026-03-01T08:30:" + second + end + "')"));
            }
        }
        try (CorrosionClient client = CorrosionClient.connect(ClientOptions.of(List.of(agent.address())))) {
            List<Row> parts = new ArrayList<>();

            read(TableShape.read(client, "old"), 10, parts);

            assertThat(parts).hasSize(60).doesNotHaveDuplicates();
        }
    }

    @Test
    void continuesAfterTheLastKey() {
        agent.write(
                "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 40) INSERT INTO t SELECT i, i % 3 FROM n");
        try (CorrosionClient client = CorrosionClient.connect(ClientOptions.of(List.of(agent.address())))) {
            TableShape table = TableShape.read(client, "t");
            List<Row> whole = new ArrayList<>();
            List<Row> parts = new ArrayList<>();

            assertThat(read(table, 40, whole)).isTrue();
            assertThat(read(table, 39, parts)).isFalse();
            assertThat(parts).hasSize(40).isEqualTo(whole);
            assertThatThrownBy(() -> read(table, 0, parts)).hasMessage("too large");
        }
    }
}
