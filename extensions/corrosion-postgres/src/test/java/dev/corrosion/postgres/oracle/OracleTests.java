package dev.corrosion.postgres.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.postgres.oracle.Comparison.Verdict;
import dev.corrosion.postgres.server.PostgresOptions;
import dev.corrosion.postgres.server.PostgresServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.core.io.ClassPathResource;

/** Compares a node with the PostgreSQL on loopback that .ci/postgres starts. Like a node, it sorts texts as in C, and knows all letters. */
@EnabledIfSystemProperty(named = "oracle.port", matches = "\\d+", disabledReason = "run by .ci/postgres")
class OracleTests {

    private static final List<String> ZONES = List.of("UTC", "Europe/Berlin", "UTC", "America/St_Johns", "UTC");

    private Corrosion corrosion;
    private PostgresServer server;
    private Connection postgres;
    private Connection node;
    private Comparison comparison;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException, SQLException {
        String[] tables = resource("tables.sql").split("\n\n", 2);
        corrosion = Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("node.db"))
                .schema(tables[0])
                .port(0)
                .build());
        server = PostgresServer.start(corrosion, PostgresOptions.local(0));
        postgres = connect(
                Integer.getInteger("oracle.port"), tables[0].replace("CREATE TABLE", "CREATE TEMP TABLE") + tables[1]);
        node = connect(server.address().getPort(), tables[1]);
        comparison = new Comparison(postgres, node);
    }

    @AfterEach
    void stop() throws SQLException {
        server.close();
        corrosion.close();
        postgres.close();
        node.close();
    }

    @Test
    void generatedStatementsGiveTheSameResultOrAnError() throws IOException, SQLException {
        Grammar grammar = new Grammar(lines(resource("grammar.txt")), new Random(Long.getLong("oracle.seed", 1)));
        for (int i = 0; i < Integer.getInteger("oracle.statements", 5000); i++) {
            if (i % 100 == 0) {
                comparison.zone(ZONES.get(i / 100 % ZONES.size()));
                Answer.of(postgres, "VACUUM t, r");
            }
            comparison.add(grammar.statement());
        }

        assertNoSilentDifference("generated", 30);
        assertThat(comparison.percent(Verdict.SAME_RESULT)).isGreaterThan(80);
        assertThat(comparison.percent(Verdict.REFUSED)).isLessThan(4);
        assertThat(comparison.percent(Verdict.DOCUMENTED)).isLessThan(0.5);
        assertThat(comparison.percent(Verdict.FAILED) + comparison.percent(Verdict.OTHER_ERROR))
                .isLessThan(1);
    }

    @Test
    void aimedStatementsGiveTheSameResultOrAnError() throws IOException, SQLException {
        comparison.zone("Europe/Berlin");
        for (String line : lines(resource("aimed.txt"))) {
            for (String sql : line.split(" ¦ ", -1)) {
                boolean whole = sql.matches("(SELECT|WITH|INSERT|UPDATE|DELETE) .*");
                comparison.add(Phrase.statement(whole ? sql : "SELECT id, " + sql + " FROM t"));
            }
        }

        assertNoSilentDifference("aimed", 200);
        assertThat(comparison.percent(Verdict.SAME_RESULT) + comparison.percent(Verdict.SAME_ERROR))
                .isGreaterThan(70);
    }

    private void assertNoSilentDifference(String name, int groups) throws IOException {
        String report = comparison.report(Integer.getInteger("oracle.examples", groups));
        System.out.println(report);
        Path file = Files.writeString(Path.of("target", "oracle-" + name + ".txt"), report);
        assertThat(comparison.percent(Verdict.OTHER_RESULT) + comparison.percent(Verdict.ACCEPTED))
                .as("percent of silent differences, see %s", file)
                .isZero();
    }

    private static Connection connect(int port, String setup) throws SQLException {
        Connection connection = DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=oracle&prepareThreshold=0");
        try (Statement statement = connection.createStatement()) {
            statement.execute(setup);
        }
        return connection;
    }

    private static List<String> lines(String text) {
        return text.lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();
    }

    private static String resource(String name) throws IOException {
        return new ClassPathResource(name, OracleTests.class).getContentAsString(StandardCharsets.UTF_8);
    }
}
