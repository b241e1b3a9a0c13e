package dev.corrosion.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.build.Project;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.LiveStreams;
import dev.corrosion.test.TestCluster;
import dev.corrosion.test.TestNode;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.util.ReflectionTestUtils;
import reactor.core.publisher.Mono;

/** Runs examples of the pages on tables, their options and their values. */
@Tag("long")
class TableExamplesTests {

    private final Path directory;

    TableExamplesTests(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void acknowledgedWriteIsOnAnotherNodeOrFailsAndArrivesLater() throws Exception {
        MarkdownPage page = page("docs/guides/tables.md");
        try (URLClassLoader classes = compile(page);
                TestCluster cluster = cluster(2, sql(page, "such as a UUID"));
                CorrosionTemplate template = template(cluster.node(0))) {
            Object todos = BeanUtils.instantiateClass(classes.loadClass(JavaBlocks.classWith(page, "byNodes")));
            TestNode other = cluster.node(1);

            call(todos, "add", template, "1", "Order tea");
            assertThat(other.query("SELECT * FROM todos")).hasSize(1);

            cluster.isolate(other);
            assertThatThrownBy(() -> call(todos, "add", template, "2", "Order rice"))
                    .isInstanceOf(CorrosionException.class)
                    .hasMessageContaining("is committed here");
            cluster.heal();
            cluster.awaitConverged(Duration.ofMinutes(2));
            assertThat(other.query("SELECT * FROM todos")).hasSize(2);
        }
    }

    @Test
    void existingRowsGetTheDefaultOfANewColumn() throws IOException {
        MarkdownPage page = page("docs/guides/tables.md");
        try (var first = start(sql(page, "such as a UUID"))) {
            first.getBean(CorrosionTemplate.class)
                    .execute("INSERT INTO todos (id, title) VALUES ('1', 'Order tea')")
                    .block();
        }
        try (var second = start(sql(page("docs/guides/changing-tables.md"), "priority"))) {
            assertThat(second.getBean(CorrosionTemplate.class)
                            .queryOne(Long.class, "SELECT priority FROM todos")
                            .block())
                    .isZero();
        }
    }

    @Test
    void renewedSessionStaysAndExpiredOneGoes() throws Exception {
        MarkdownPage page = page("docs/guides/table-options.md");
        try (URLClassLoader classes = compile(page);
                TestCluster cluster = cluster(1, sql(page, "CREATE TABLE sessions"));
                CorrosionTemplate template = template(cluster.node(0))) {
            Object sessions = BeanUtils.instantiateClass(
                    classes.loadClass("Sessions").getDeclaredConstructor(CorrosionTemplate.class), template);
            TestNode node = cluster.node(0);
            node.write("INSERT INTO sessions VALUES ('active', 'a1', NULL), ('idle', 'a2', ?)", Instant.now());

            call(sessions, "renew", "active");

            assertThat(call(sessions, "account", "active")).isEqualTo("a1");
            assertThat(call(sessions, "account", "idle")).isNull();
            await().atMost(Duration.ofMinutes(2))
                    .untilAsserted(() -> assertThat(ids(node.query("SELECT id FROM sessions")))
                            .containsExactly("active"));
        }
    }

    @Test
    void pagesHaveEachEventOnceAndDefaultComparesWithInstants() throws IOException {
        MarkdownPage page = page("docs/guides/values.md");
        try (TestCluster cluster = cluster(1, sql(page, "CREATE TABLE events"))) {
            TestNode node = cluster.node(0);
            node.write("INSERT INTO events (id) VALUES ('now')");
            Instant earlier = Instant.now().minusSeconds(600);
            assertThat(ids(node.query("SELECT id FROM events WHERE at > ?", earlier)))
                    .containsExactly("now");

            Instant noon = Instant.parse("2020-03-01T12:00:00Z");
            for (int i = 0; i < 150; i++) {
                node.write("INSERT INTO events VALUES (?, ?)", "e" + i, noon.plusMillis(200L * (i % 3)));
            }
            List<Row> rows = new ArrayList<>(node.query(sql(page, "LIMIT 100"), Instant.EPOCH, ""));
            Row last = rows.get(99);
            Instant at = Instant.parse(Objects.requireNonNull(last.getString("at")));
            rows.addAll(node.query(sql(page, "LIMIT 100"), at, last.get("id")));
            assertThat(ids(rows)).hasSize(151).doesNotHaveDuplicates();
        }
    }

    private static List<String> ids(List<Row> rows) {
        return rows.stream().map(row -> String.valueOf(row.get("id"))).toList();
    }

    private static MarkdownPage page(String path) throws IOException {
        return MarkdownPage.parse(Path.of(path), Files.readAllLines(Project.ROOT.resolve(path)));
    }

    private static String sql(MarkdownPage page, String part) {
        return page.blocks().stream()
                .filter(block -> block.language().equals("sql") && block.text().contains(part))
                .findFirst()
                .orElseThrow()
                .text();
    }

    private URLClassLoader compile(MarkdownPage page) throws IOException {
        Path classes = directory.resolve("classes");
        assertThat(JavaBlocks.errors(page, classes)).isEmpty();
        return new URLClassLoader(
                new URL[] {classes.toUri().toURL()}, getClass().getClassLoader());
    }

    private static TestCluster cluster(int nodes, String schema) {
        return TestCluster.of(nodes).schema(schema).start();
    }

    private static CorrosionTemplate template(TestNode node) {
        return new CorrosionTemplate(node.corrosion(), new LiveStreams());
    }

    /** Calls a method of an example that returns a {@link Mono}, and waits for its value. */
    private static @Nullable Object call(Object example, String method, Object... arguments) {
        Mono<?> result = ReflectionTestUtils.invokeMethod(example, method, arguments);
        return Objects.requireNonNull(result).block();
    }

    /** Starts an application with this schema, always on the same data directory. */
    private ConfigurableApplicationContext start(String schema) throws IOException {
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .properties(
                        "spring.config.name=none",
                        "spring.cloud.gateway.server.webflux.enabled=false",
                        "spring.autoconfigure.exclude=org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration",
                        "corrosion.discovery.register=false",
                        "corrosion.cluster.host=127.0.0.1",
                        "corrosion.cluster.port=0",
                        "corrosion.security.secret=random-key:AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=",
                        "corrosion.node.data-directory=" + directory.resolve("data"),
                        "corrosion.schema.locations="
                                + Files.writeString(directory.resolve("schema.sql"), schema)
                                        .toUri())
                .run();
    }

    @EnableAutoConfiguration
    static class Application {}
}
