package dev.corrosion.cli.data;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent.RowSnapshot;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.cli.TestAgent;
import dev.corrosion.client.ClientOptions;
import dev.corrosion.client.CorrosionClient;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Decimals keep their digits and scales on the ways to an agent, and over its restart. */
class DecimalInterfacesTests {

    private static final String TABLE = "CREATE TABLE price (id INTEGER PRIMARY KEY, amount NUMERIC(38,2));";
    private static final Statement FIRST = Statement.of("SELECT amount FROM price WHERE id = 1");

    private static TestAgent agent;

    @BeforeAll
    static void start(@TempDir Path directory) {
        try (TestAgent before = new TestAgent(directory, TABLE)) {
            before.node.write(Statement.of("INSERT INTO price VALUES (1, 10.00), (2, 1e17), (3, 0.01)"));
            durable(before);
        }
        agent = new TestAgent(directory, TABLE);
    }

    @AfterAll
    static void stop() {
        agent.close();
    }

    private static Row durable(TestAgent of) {
        return requireNonNull(of.node
                        .subscribe(FIRST, SubscriptionOptions.DEFAULT.durable())
                        .ofType(RowSnapshot.class)
                        .blockFirst())
                .row();
    }

    @Test
    void aDurableSubscriptionKeepsTheScale() {
        assertThat(durable(agent).decimal(0)).hasToString("10.00");
    }

    @Test
    void aClientGetsScalesAndAllDigits() {
        try (CorrosionClient client = CorrosionClient.connect(ClientOptions.of(List.of(agent.address())))) {
            assertThat(requireNonNull(client.live(FIRST).blockFirst()).get(0).decimal(0))
                    .hasToString("10.00");
            Row row = client.query(Statement.of(
                            "SELECT 'x', sum(amount) - ? FROM price WHERE id <= 3", new BigDecimal("0.10")))
                    .get(0);
            assertThat(row.decimal(0)).isNull();
            assertThat(row.decimal(1)).hasToString("100000000000000009.91");
        }
    }

    @Test
    void importRoundsAndQueryShowsTheScale(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("price.csv"), "id,amount\n11,1.005\n12,19.9\n");
        assertThat(agent.run("import", "price", file.toString()).status()).isZero();
        assertThat(agent.run("query", "SELECT amount FROM price WHERE id IN (11, 12)")
                        .out()
                        .lines())
                .contains("1.01", "19.90");
    }

    @Test
    void httpLosesNoDigits() throws Exception {
        String insert = "[[\"REPLACE INTO price VALUES (20, ?)\", [%s]]]";
        assertThat(post("transactions", insert.formatted("99999999999999999.99")))
                .contains("would lose digits");
        assertThat(post("transactions", insert.formatted("0.10000000000000001")))
                .contains("\"rows_affected\":1");
        assertThat(post("queries", "\"SELECT sum(amount), max(amount) FROM price WHERE id <= 3\""))
                .contains("[100000000000000010.01,100000000000000000]");
    }

    private static String post(String route, String body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(agent.address() + "/v1/" + route))
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(body))
                .build();
        return HttpClient.newHttpClient().send(request, BodyHandlers.ofString()).body();
    }
}
