package dev.corrosion.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.cli.TestAgent.Result;
import dev.corrosion.delivery.DeliveryTables;
import dev.corrosion.delivery.OneTimeJob;
import dev.corrosion.delivery.OneTimeRun;
import java.nio.file.Path;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the commands for listeners whose changes one instance handles. */
@Tag("long")
@NullUnmarked
class ListenersTests {

    @TempDir
    Path directory;

    private TestAgent agent;

    @BeforeEach
    void start() {
        agent = new TestAgent(directory, DeliveryTables.SCHEMA);
        agent.write("INSERT INTO corrosion_listener_queries (listener, query) VALUES ('mailer', 1), ('report', 1)");
        agent.write(
                "INSERT INTO corrosion_listeners (listener, node, started) VALUES ('mailer', ?, ?), ('report', ?, 1)",
                agent.node.actorId().toString(),
                agent.node.status().startedAt().toEpochMilli(),
                agent.node.actorId().toString()); // the second one was not started again
        agent.write(
                "INSERT INTO corrosion_deliveries VALUES ('mailer', 'tea', 1), ('mailer', 'milk', 1), ('report', '1', 1)");
        agent.write(
                "INSERT INTO corrosion_failed_deliveries (listener, row_key, change, content, error, attempts, failed_at)"
                        + " VALUES ('mailer', 'tea', 'INSERT', '{\"id\":\"tea\"}', 'no mail server', 10, '2026-03-01T02:00:00Z'),"
                        + " ('mailer', 'eu, 42', 'DELETE', NULL, 'timeout', 10, '2026-03-01T03:00:00Z')");
    }

    @AfterEach
    void stop() {
        agent.close();
    }

    private Result listeners(String command, String... arguments) {
        String[] all = new String[arguments.length + 3];
        all[0] = "listeners";
        all[1] = command;
        all[2] = "--agent=" + agent.address();
        System.arraycopy(arguments, 0, all, 3, arguments.length);
        return TestAgent.runWithoutAgent(all);
    }

    @Test
    void listsListenersWithTheirInstances() {
        assertThat(agent.run("listeners").out()).isEqualTo("""
                listener  instances  failed  handled  nodes
                --------  ---------  ------  -------  -----------
                mailer    1          2       2        first (now)
                report    0          0       1
                (2 rows)
                """);
        assertThat(agent.run("listeners", "--json").out())
                .startsWith(
                        "{\"listener\":\"mailer\",\"instances\":1,\"failed\":2,\"handled\":2,\"nodes\":\"first (now)\"}");
    }

    @Test
    void statusListsOneTimeJobs() {
        OneTimeRun run = new OneTimeRun(agent.node, new OneTimeJob("to-cents", "shop", false, "ToCents"), false);
        assertThat(run.begin(() -> false)).isTrue();
        assertThat(agent.run("status").out()).doesNotContain("to-cents");
        run.finish(() -> false);
        agent.write("INSERT INTO corrosion_scheduled_runs VALUES ('report', 1, 1000), ('report#once PT1S', 1, 1000)");

        assertThat(agent.run("status").out())
                .containsPattern(
                        "job +to-cents of shop ran at \\S+Z on first \\(127.0.0.1:\\d+\\)\\Rjob +report ran at 1970-01-01T00:00:01Z");
        assertThat(agent.run("status", "--json").out()).contains("\"jobs\":\"to-cents of shop ran at ");
    }

    @Test
    void listsFailedChangesLatestFirst() {
        assertThat(listeners("failed", "mailer", "--csv").out()).isEqualToNormalizingNewlines("""
                listener,key,change,attempts,failed_at,retry,error,content
                mailer,"eu, 42",DELETE,10,2026-03-01T03:00:00Z,0,timeout,
                mailer,tea,INSERT,10,2026-03-01T02:00:00Z,0,no mail server,"{""id"":""tea""}"
                """);
        assertThat(listeners("failed").out()).contains("(2 rows)");
        assertThat(listeners("failed", "report").out()).contains("(0 rows)");
    }

    @Test
    void deliversAgainAndForgets() {
        assertThat(listeners("retry", "mailer", "eu, 42").err()).isEqualTo("1 change to deliver again\n");
        assertThat(agent.values("SELECT row_key FROM corrosion_failed_deliveries WHERE retry = 1"))
                .containsExactly("eu, 42");
        assertThat(listeners("retry", "mailer").err()).isEqualTo("2 changes to deliver again\n");

        assertThat(listeners("forget", "mailer", "tea").err()).isEqualTo("1 change forgotten\n");
        assertThat(listeners("forget", "mailer"))
                .satisfies(result -> assertThat(result.err()).isEqualTo("1 change forgotten\n"))
                .satisfies(result -> assertThat(result.status()).isZero());
        assertThat(agent.values("SELECT row_key FROM corrosion_failed_deliveries"))
                .isEmpty();
    }

    @Test
    void forgetsARowThatOnlyWaitsIfItIsNamed() {
        agent.write(
                "UPDATE corrosion_failed_deliveries SET retry = 1, error = 'Not delivered yet' WHERE row_key = 'tea'");
        assertThat(listeners("forget", "mailer").err()).isEqualTo("1 change forgotten\n");
        assertThat(listeners("forget", "mailer", "tea").err()).isEqualTo("1 change forgotten\n");
    }

    @Test
    void findsKeysWhoseQuotesTheShellHasRemoved() {
        agent.write("INSERT INTO corrosion_failed_deliveries (listener, row_key) VALUES ('mailer', '''42''')");

        assertThat(listeners("forget", "mailer", "42").err()).isEqualTo("1 change forgotten\n");
    }

    @Test
    void saysWhatDoesNotExist() {
        for (String command : new String[] {"failed", "retry", "forget"}) {
            Result unknown = listeners(command, "mailr");
            assertThat(unknown.status()).isEqualTo(1);
            assertThat(unknown.err())
                    .isEqualTo("corrosion: there is no listener mailr; 'corrosion listeners' lists them\n");
        }
        Result key = listeners("forget", "mailer", "coffee");
        assertThat(key.status()).isEqualTo(1);
        assertThat(key.err()).contains("listener mailer has no failed change with the key coffee");
        assertThat(listeners("retry").status()).isEqualTo(2);
        assertThat(agent.run("listeners", "failed").status()).isZero();
    }

    @Test
    void saysWhomToAskIfTheNodeHasNoListeners(@TempDir Path other) {
        try (TestAgent without = new TestAgent(other)) {
            Result result = without.run("listeners");
            assertThat(result.status()).isEqualTo(1);
            assertThat(result.err()).contains("node first knows no listeners", "corrosion.http.port");
        }
    }
}
