package dev.corrosion.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.WriteRule;
import dev.corrosion.cli.TestAgent.Result;
import dev.corrosion.client.ClientOptions;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.discovery.CorrosionDiscovery;
import dev.corrosion.discovery.DiscoveryOptions;
import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.discovery.registration.TrafficRuleWriter;
import dev.corrosion.http.HttpApiLimits;
import dev.corrosion.http.HttpApiOptions;
import dev.corrosion.internal.access.AccessToken;
import dev.corrosion.internal.access.Scope;
import dev.corrosion.spring.LiveStreams;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullUnmarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code corrosion services drain|weight|resume}. */
@NullUnmarked
class TrafficTests {

    private static final String WRITER = "writer-0123456789abcdef";
    private static final String READER = "reader-0123456789abcdef";

    private static TestAgent agent;
    private static TrafficRuleWriter writer;

    @BeforeAll
    static void start(@TempDir Path directory) {
        List<AccessToken> tokens = List.of(
                new AccessToken("writer", WRITER, Set.of(Scope.READ, Scope.WRITE), Set.of()),
                new AccessToken("reader", READER, Set.of(Scope.READ), Set.of()));
        agent = new TestAgent(directory, "", new HttpApiOptions(tokens, true, HttpApiLimits.DEFAULT));
        writer = new TrafficRuleWriter(agent.node);
        for (int i = 1; i <= 3; i++) {
            agent.write(
                    "INSERT INTO services (instance_id, service, version, node_id, node_started, host, port, status)"
                            + " VALUES (?, 'Orders', ?, ?, ?, ?, 80, 'UP')",
                    "o" + i,
                    i < 3 ? "1" : "2",
                    agent.node.actorId().toString(),
                    agent.node.status().startedAt().toEpochMilli(),
                    "127.0.0." + i);
        }
    }

    @AfterAll
    static void stop() {
        writer.close();
        agent.close();
    }

    @BeforeEach
    void removeRules() {
        agent.write("DELETE FROM traffic_rules");
        await().until(() -> agent.values("SELECT 1 FROM checks").isEmpty()
                && agent.values("SELECT 1 FROM service_instances WHERE standing = 'UP'")
                                .size()
                        == 3);
    }

    private static Result run(String line) {
        return agent.run((line + (line.contains("--token") ? "" : " --token=" + WRITER)).split(" "));
    }

    private static List<Object> called() {
        return agent.values("SELECT instance_id || '=' || weight FROM healthy_instances ORDER BY 1");
    }

    @Test
    void drainsAndResumes() {
        String rule = "Drained \\(service orders, instance o1\\) by .* until 20\\S+Z: dump";
        assertThat(run("services drain orders --instance o1 --reason dump --for 2h")
                        .out())
                .containsPattern(rule);
        assertThat(called()).containsExactly("o2=1", "o3=1");
        assertThat(agent.values("SELECT expires_at - updated_at FROM traffic_rules"))
                .containsExactly(7_200_000L);
        assertThat(run("status").out()).containsPattern(rule).doesNotContain("acts on no instance");
        assertThat(run("services orders").out()).containsPattern("o1 .*OUT +" + rule);

        assertThat(run("services drain --machine 127.0.0.2").status()).isZero();
        assertThat(run("services drain orders --version 2").err())
                .contains("last instance of (service orders)", "--force");
        assertThat(run("services drain orders --version 2 --force").status()).isZero();
        assertThat(called()).isEmpty();
        assertThat(run("status").out()).containsPattern("PROBLEM .*Drained");

        assertThat(run("services resume orders").out()).contains("instance o1", "version 2");
        assertThat(called()).containsExactly("o1=1", "o3=1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            weight orders --version 2 5%                 |
            weight orders --instance o1 5%               |
            weight orders --instance o1 0%               |
            drain orders --version 2                     |
            drain orders --version 1 --machine 127.0.0.2 |
            drain orders --instance o1                   | 86400000
            drain --machine 127.0.0.2                    | 86400000
            """)
    void onlyDrainWithoutVersionExpiresByDefault(String command, @Nullable Long lifetime) {
        String lifetimes = "SELECT (expires_at - updated_at + 999) / 1000 * 1000 FROM traffic_rules";
        assertThat(run("services " + command + " --for 2h").status()).isZero();
        assertThat(agent.values(lifetimes)).containsExactly(7_200_000L);

        String out = run("services " + command).out();

        assertThat(agent.values(lifetimes)).containsExactly(lifetime);
        assertThat(List.of(out, run("status").out()))
                .allMatch(text -> text.contains("until it is resumed") == (lifetime == null));
    }

    @Test
    void givesSharesUpToTheWhole() {
        assertThat(run("services weight orders --version 2 5%").out())
                .startsWith("Given 5% of the calls (service orders, version 2)");
        assertThat(called()).containsExactly("o1=4750", "o2=4750", "o3=500");
        assertThat(run("services weight orders --version 1 96%").err()).contains("would exceed 100%");
        assertThat(run("services weight orders --version 2 100%").status()).isZero();
        assertThat(called()).containsExactly("o3=10000");
    }

    @Test
    void shareOfVersionWithoutInstanceGoesToTheOthers() {
        assertThat(run("services weight orders --version 3 50% --force").status())
                .isZero();
        assertThat(called()).containsExactly("o1=1", "o2=1", "o3=1");
        assertThat(run("status").out()).contains("It acts on no instance");
    }

    @Test
    void warnsOfIdThatChangesAtRestart() {
        agent.write("INSERT INTO services (instance_id, service, source, host, port)"
                + " VALUES ('stock:0123abcd:80', 'stock', 'client', '127.0.0.9', 80)");

        String out =
                run("services drain stock --instance stock:0123abcd:80 --force").out();
        agent.write("DELETE FROM services WHERE service = 'stock'");

        assertThat(out).contains("This ID changes at a restart", "127.0.0.9:80");
    }

    @Test
    void resumesRuleThatSqlHasSpelledDifferently() {
        agent.write("INSERT INTO traffic_rules (service, instance) VALUES ('ORDERS', 'o1~0123456789ab')");
        await().until(() -> called().size() == 2);
        assertThat(run("services resume orders --instance o1").status()).isZero();
        assertThat(called()).hasSize(3);
    }

    @Test
    void applicationOfAnAgentFollowsTheRules() {
        ClientOptions options = ClientOptions.of(List.of(agent.address())).withToken(READER);
        try (CorrosionClient client = CorrosionClient.connect(options);
                CorrosionDiscovery discovery =
                        new CorrosionDiscovery(client, new LiveStreams(), DiscoveryOptions.DEFAULT)) {
            run("services drain orders --instance o1");
            run("services weight orders --version 2 20%");

            await().untilAsserted(() -> assertThat(discovery.instances("orders"))
                    .extracting(instance -> instance.getMetadata().get("weight"))
                    .containsExactly("4", "1"));
        }
    }

    @Test
    void writeRulesApply(@TempDir Path directory) {
        CorrosionOptions guarded = CorrosionOptions.builder()
                .database(directory.resolve("guarded.db"))
                .schema(CatalogTables.SCHEMA.sql())
                .host("127.0.0.1")
                .port(0)
                .writeRules(List.of(new WriteRule(List.of("traffic_rules"), Set.of(), Set.of("operator"))))
                .build();
        try (TestAgent other =
                new TestAgent(directory, "", HttpApiOptions.DEFAULT, options -> Corrosion.open(guarded))) {
            assertThat(other.run("services", "drain", "orders", "--force").err())
                    .contains("traffic_rules");
            assertThat(other.values("SELECT 1 FROM traffic_rules")).isEmpty();
        }
    }

    @Test
    void limitsTheNumberOfRules() {
        agent.write("WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 256)"
                + " INSERT INTO traffic_rules (instance) SELECT i FROM n");
        assertThat(run("services drain --instance o1").err()).contains("there are 256 rules");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            drain                                  | name a service
            drain order --instance o1              | There are: (service orders)
            drain orders --instance o4             | (service orders, instance o1), (service orders, instance o2)
            drain orders --version 3               | (service orders, version 1), (service orders, version 2)
            drain --machine second                 | There are: (machine first)
            drain --machine first                  | last instance
            drain orders --instance o1 --for 10    | such as 2h
            weight orders --version 2 5            | such as 5%
            weight orders --version 2 101%         | such as 5%
            resume orders                          | no rule names (service orders). There are: none
            drain orders --instance o1 --token=reader-0123456789abcdef | write
            """)
    void refuses(String line, String message) {
        Result result = run("services " + line);

        assertThat(result.err()).contains(message);
        assertThat(result.status()).isEqualTo(1);
        assertThat(agent.values("SELECT 1 FROM traffic_rules")).isEmpty();
    }
}
