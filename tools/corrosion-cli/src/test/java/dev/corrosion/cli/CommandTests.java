package dev.corrosion.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.CorrosionException;
import dev.corrosion.build.FailingDisk;
import dev.corrosion.cli.TestAgent.Result;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs commands against a node, as an operator does. */
@NullUnmarked
class CommandTests {

    @TempDir
    Path directory;

    private TestAgent agent;

    @BeforeEach
    void start() {
        agent = new TestAgent(directory);
    }

    @AfterEach
    void stop() {
        agent.close();
    }

    @Test
    void printsRowsBeyondThoseThatDecideTheWidths() {
        String numbers =
                "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 10001) SELECT iif(i > 10000, 'much wider', 'x') AS a, i FROM n";
        assertThat(agent.run("query", numbers).out()).endsWith("x  10000\nmuch wider  10001\n(10001 rows)\n");
    }

    @Test
    void warnsThatTheServicesOfANodeThatCannotWriteAreOutOfDate() {
        assertThat(agent.run("services").err()).doesNotContain("out of date");

        FailingDisk.fail(agent.node);
        assertThatThrownBy(() -> agent.write("INSERT INTO todo (id) VALUES (1)"))
                .isInstanceOf(CorrosionException.class);

        await().untilAsserted(() -> assertThat(agent.run("services").err()).contains("out of date", "cannot write"));
        await().untilAsserted(() ->
                assertThat(agent.run("members", "--csv").out()).contains(agent.node.actorId() + ",cannot write"));
    }

    @Test
    void printsRowsForPeopleAndPrograms() {
        agent.write(
                "INSERT INTO todo VALUES (1, 'a \"b\"', 1.5, x'00ff'), (2, 'line' || char(10) || char(27) || '[2J', NULL, NULL)");

        assertThat(agent.run("query", "SELECT * FROM todo ORDER BY id").out()).isEqualTo("""
                id  title            weight  data
                --  ---------------  ------  ------
                1   a "b"            1.5     \\x00ff
                2   line\\n\\u001b[2J  NULL    NULL
                (2 rows)
                """);
        assertThat(agent.run("query", "--json", "SELECT * FROM todo WHERE id = ?", "1")
                        .out())
                .isEqualTo("{\"id\":1,\"title\":\"a \\\"b\\\"\",\"weight\":1.5,\"data\":\"\\\\x00ff\"}\n");
        assertThat(agent.run("query", "--csv", "SELECT id, title, weight FROM todo WHERE id = 1")
                        .out())
                .isEqualToNormalizingNewlines("id,title,weight\n1,\"a \"\"b\"\"\",1.5\n");
    }

    @Test
    void changesRowsAndSaysHowMany() {
        Result inserted = agent.run("exec", "INSERT INTO todo (id, title) VALUES (?, ?)", "7", "$HOME; rm -rf");

        assertThat(inserted.status()).isZero();
        assertThat(inserted.err()).isEqualTo("1 row changed (version 1)\n");
        assertThat(agent.values("SELECT id, title FROM todo")).containsExactly(7L, "$HOME; rm -rf");
    }

    @Test
    void explainsErrors() {
        Result sql = agent.run("query", "SELECT missing FROM todo");
        assertThat(sql.status()).isEqualTo(1);
        assertThat(sql.err())
                .startsWith("corrosion: ")
                .contains("no such column: missing")
                .doesNotContain("\tat ");

        Result command = agent.run("querry", "SELECT 1");
        assertThat(command.status()).isEqualTo(2);
        assertThat(command.err()).contains("Did you mean").contains("query");
    }

    @Tag("medium")
    @Test
    void explainsThatNoAgentAnswers() {
        Result agentMissing = TestAgent.runWithoutAgent("members", "--agent=http://127.0.0.1:1");
        assertThat(agentMissing.status()).isEqualTo(1);
        assertThat(agentMissing.err()).contains("no agent answers at [http://127.0.0.1:1]", "or correct --agent");
    }

    @Test
    void describesNode() {
        assertThat(agent.run("status"))
                .satisfies(result -> assertThat(result.status()).isZero())
                .satisfies(result -> assertThat(result.out())
                        .contains("first (")
                        .contains("1 node")
                        .contains("only if they set corrosion.agent=http://127.0.0.1:")
                        .contains("All is well."));
        assertThat(agent.run("status", "--all", "--csv").out())
                .contains("first,127.0.0.1:")
                .contains(",ok,");
        assertThat(agent.run("members").out()).contains("first  alive (this node)");
        assertThat(agent.run("tables").out()).contains("todo").contains("services");
        assertThat(agent.run("subscriptions").out()).contains("(0 rows)");
    }

    @Test
    void statusWarnsOfServiceThatNobodyCanCall() {
        agent.write(
                "INSERT INTO services (instance_id, service, node_id, host, port, status)"
                        + " VALUES ('orders-1', 'orders', ?, '127.0.0.1', 80, 'OUT_OF_SERVICE')",
                agent.node.actorId());

        Result result = agent.run("status");
        assertThat(result.out()).contains("Service orders is OUT").doesNotContain("All is well");
        assertThat(result.status()).isZero();
        assertThat(agent.run("status", "--csv").out()).contains(",warning,");

        agent.write("UPDATE services SET status = 'UP', node_started = 9e15");
        assertThat(agent.run("status").out()).contains("All is well");
    }

    @Test
    void listsServicesWithReason() {
        agent.write(
                "INSERT INTO services (instance_id, service, node_id, host, port, status, status_detail, tags)"
                        + " VALUES ('orders-1', 'orders', ?, '10.0.0.1', 80, 'DOWN', 'db: timeout', '[\"a\",\"b\"]')",
                agent.node.actorId());

        assertThat(agent.run("services", "ORDERS").out())
                .contains("orders-1  10.0.0.1:80  OUT     DOWN db: timeout")
                .contains("a,b");
        assertThat(agent.run("services", "other").out()).contains("(0 rows)");
    }

    @Test
    void readsDatabaseFileOfStoppedNode() {
        agent.write("INSERT INTO todo (id, title) VALUES (1, 'kept')");
        agent.node.close();

        assertThat(TestAgent.runWithoutAgent(
                                "query", "--csv", "--file", agent.database.toString(), "SELECT title FROM todo")
                        .out())
                .isEqualToNormalizingNewlines("title\nkept\n");
    }

    @Test
    void createsCertificates() {
        Path authority = directory.resolve("ca");

        assertThat(TestAgent.runWithoutAgent("tls", "ca", "--out", authority.toString())
                        .status())
                .isZero();
        assertThat(authority.resolve("ca.crt")).exists();
        assertThat(TestAgent.runWithoutAgent("tls", "unknown").status()).isEqualTo(1);
    }

    @Test
    void managesConfiguration() throws IOException {
        Path yaml = directory.resolve("orders.yaml");
        Files.writeString(
                yaml, "\uFEFFserver:\r\n  ports: [1, 2]\r\ngreeting: 'a=b: ü'\r\n", StandardCharsets.UTF_16LE);

        assertThat(agent.run("config", "set").status()).isEqualTo(2);
        assertThat(config("import", yaml.toString(), "--application=orders").err())
                .isEqualTo("3 values set\n");
        assertThat(config("get", "server.ports[1]", "--application=orders").out())
                .isEqualTo("2\n");
        config("set", "greeting", "new", "--application=orders", "--profile=test");
        assertThat(config("list", "--csv").out()).isEqualToNormalizingNewlines("""
                application,profile,key,value,format,namespace
                orders,,greeting,a=b: ü,value,default
                orders,,server.ports[0],1,value,default
                orders,,server.ports[1],2,value,default
                orders,test,greeting,new,value,default
                """);
        assertThat(config("rm", "greeting", "--application=orders").status()).isZero();
        assertThat(config("rm", "greeting", "--application=orders").err()).contains("no value for greeting");
        assertThat(config("export", "--application=orders").out()).isEqualTo("server.ports[0]=1\nserver.ports[1]=2\n");
    }

    private Result config(String command, String... arguments) {
        String[] all = new String[arguments.length + 3];
        all[0] = "config";
        all[1] = command;
        all[2] = "--agent=" + agent.address();
        System.arraycopy(arguments, 0, all, 3, arguments.length);
        return TestAgent.runWithoutAgent(all);
    }
}
