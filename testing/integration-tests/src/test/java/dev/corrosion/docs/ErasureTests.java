package dev.corrosion.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.build.Capability;
import dev.corrosion.build.Needs;
import dev.corrosion.build.Project;
import dev.corrosion.cli.CorrosionCommand;
import dev.corrosion.http.autoconfigure.HttpServerLifecycle;
import dev.corrosion.spring.Change;
import dev.corrosion.spring.listener.CorrosionListener;
import dev.corrosion.spring.listener.Delivery;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import picocli.CommandLine;

/** Follows the page on erasing a person, and then searches all files. */
@Tag("long")
@Needs(Capability.POSIX_SHELL)
class ErasureTests {

    private static final String NAME = "Zara Quillfeather";
    private static final String ADDRESS = "zq@example.org";
    private static final String SSN = "987-65-4320";
    private static final List<String> PERSONAL = List.of("Quillfeather", ADDRESS, SSN);

    private final Path directory;
    private final MarkdownPage page;
    private final Map<String, ConfigurableApplicationContext> running = new LinkedHashMap<>();

    ErasureTests(@TempDir Path directory) throws IOException {
        this.directory = directory;
        Path path = Path.of("docs/operating/erasure.md");
        this.page = MarkdownPage.parse(path, Files.readAllLines(Project.ROOT.resolve(path)));
    }

    @AfterEach
    void stop() {
        running.values().forEach(ConfigurableApplicationContext::close);
    }

    @EnableAutoConfiguration
    static class Shop {

        record Customer(String id, String name) {}

        final List<String> indexed = new CopyOnWriteArrayList<>();

        @CorrosionListener(
                value = "SELECT id, name FROM customers WHERE name GLOB 'Zara*'",
                name = "mailer",
                delivery = Delivery.ONE_INSTANCE)
        void mail(Change<Customer> change) {
            throw new IllegalStateException("cannot mail " + change.value().name());
        }

        @CorrosionListener(value = "SELECT address FROM emails", name = "newsletter", delivery = Delivery.ONE_INSTANCE)
        void subscribe(Change<String> change) {}

        @CorrosionListener(value = "SELECT name FROM customers WHERE name IS NOT NULL", name = "index")
        void index(Change<String> change) {
            if (change.type() == SubscriptionEvent.Type.INSERT) {
                indexed.add(change.value());
            }
        }
    }

    @Test
    void noFileHasThePersonAfterTheSteps() throws Exception {
        String schema = block("CREATE TABLE");
        Corrosion first = start("a", schema.replace("name TEXT", "name TEXT, ssn TEXT"));
        first.write(
                Statement.of(
                        "INSERT INTO customers VALUES ('gone', ?1, ?2), ('anonymous', 'Yan', ?2), ('other', 'Stayer', NULL)",
                        NAME,
                        SSN),
                Statement.of("INSERT INTO emails VALUES (?, 'gone')", ADDRESS));
        await().until(() -> count(first, "corrosion_failed_deliveries WHERE retry = 0") == 1
                && count(first, "corrosion_deliveries WHERE listener = 'newsletter'") == 1);
        Corrosion second = start("b", schema);
        start("stopped", schema);
        for (ConfigurableApplicationContext each : running.values()) {
            await().until(() -> each.getBean(Shop.class).indexed.contains(NAME));
        }
        stop("stopped");
        stop("a");
        start("a", schema);
        second.backup(directory.resolve("earlier.db"));

        // 1.
        start("stopped", schema);
        run(second, "DELETE FROM emails", Map.of("id", "gone"));
        run(second, "REPLACE INTO", Map.of("id", "anonymous"));

        // 2. A saved row is like a failed one, except that it waits for a call.
        second.write(Statement.of(
                "INSERT INTO corrosion_failed_deliveries (listener, row_key, content, error, retry)"
                        + " VALUES ('stopped listener', 'gone', json_object('name', ?), 'Not delivered yet', 1)",
                NAME));
        await().until(() -> count(second, "corrosion_deliveries WHERE listener GLOB 'newsletter left *'") > 0
                && count(second, "corrosion_deliveries WHERE listener = 'newsletter'") == 0);
        await().until(() -> {
            List<Row> copies = second.query(statement(block("SELECT listener"), Map.of("text", "Quillfeather")));
            for (Row copy : copies) {
                run(
                        second,
                        "DELETE FROM corrosion_failed",
                        Map.of("listener", String.valueOf(copy.get(0)), "row_key", String.valueOf(copy.get(1))));
            }
            run(second, "DELETE FROM corrosion_deliveries", Map.of("address", ADDRESS));
            // 3.
            return copies.isEmpty() && running.values().stream().allMatch(ErasureTests::hasNeitherRowNorTombstone);
        });

        // 4.
        for (String name : List.copyOf(running.keySet())) {
            stop(name);
            Process commands = new ProcessBuilder("sh", "-c", block("rm -rf"))
                    .directory(directory.resolve(name).toFile())
                    .redirectErrorStream(true)
                    .start();
            assertThat(commands.getInputStream())
                    .asString(StandardCharsets.UTF_8)
                    .isEmpty();
            assertThat(commands.waitFor()).as("grep finds nothing").isEqualTo(1);
            start(name, schema);
        }

        // 5.
        String[] backup = block("corrosion backup").strip().split(" ", -1);
        String agent = "http://127.0.0.1:"
                + context("b").getBean(HttpServerLifecycle.class).port();
        assertThat(new CommandLine(new CorrosionCommand())
                        .execute(backup[1], directory.resolve(backup[2]).toString(), "--agent", agent))
                .isZero();
        stop();
        for (String text : PERSONAL) {
            assertThat(filesWith(text)).as(text).containsExactly("earlier.db");
        }
        assertThat(filesWith("Stayer")).contains("a/corrosion.db", "b/corrosion.db", "stopped/corrosion.db", backup[2]);
    }

    private static boolean hasNeitherRowNorTombstone(ConfigurableApplicationContext context) {
        Corrosion node = context.getBean(Corrosion.class);
        return count(node, "emails") == 0
                && count(node, "corrosion_failed_deliveries") == 0
                && count(node, "corrosion_deliveries WHERE row_key GLOB 'zq*'") == 0
                && Stream.of("emails", "corrosion_deliveries", "corrosion_failed_deliveries")
                        .allMatch(table -> node.operations()
                                        .table(table)
                                        .orElseThrow()
                                        .tombstones()
                                        .orElse(1)
                                == 0);
    }

    private static long count(Corrosion node, String rows) {
        return node.query(Statement.of("SELECT 1 FROM " + rows)).size();
    }

    private String block(String start) {
        return page.blocks().stream()
                .map(MarkdownPage.CodeBlock::text)
                .filter(text -> text.startsWith(start))
                .findFirst()
                .orElseThrow();
    }

    private void run(Corrosion node, String start, Map<String, String> values) {
        node.write(Stream.of(block(start).strip().split(";\n", -1))
                .map(sql -> statement(sql, values))
                .toArray(Statement[]::new));
    }

    private static Statement statement(String sql, Map<String, String> values) {
        String text = sql;
        for (Map.Entry<String, String> value : values.entrySet()) {
            text = text.replace(":" + value.getKey(), "'" + value.getValue() + "'");
        }
        return Statement.of(text);
    }

    private Corrosion start(String name, String schema) throws IOException {
        List<String> seeds = running.values().stream()
                .map(other -> "127.0.0.1:"
                        + other.getBean(Corrosion.class).status().address().getPort())
                .toList();
        Path file = Files.writeString(directory.resolve("schema.sql"), schema);
        running.put(
                name,
                new SpringApplicationBuilder(Shop.class)
                        .web(WebApplicationType.NONE)
                        .properties(
                                "spring.config.name=none",
                                "spring.cloud.gateway.server.webflux.enabled=false",
                                "spring.autoconfigure.exclude=org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration",
                                "spring.application.name=shop",
                                "corrosion.schema.locations=" + file.toUri(),
                                "corrosion.cluster.host=127.0.0.1",
                                "corrosion.cluster.port=0",
                                "corrosion.cluster.bootstrap=" + String.join(",", seeds),
                                "corrosion.http.port=0",
                                "corrosion.listener.max-attempts=1",
                                "corrosion.store.tombstone-retention=3s",
                                "corrosion.security.secret=random-key:AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=",
                                "corrosion.node.data-directory=" + directory.resolve(name))
                        .run());
        return context(name).getBean(Corrosion.class);
    }

    private ConfigurableApplicationContext context(String name) {
        return Objects.requireNonNull(running.get(name));
    }

    private void stop(String name) {
        context(name).close();
        running.remove(name);
    }

    private List<String> filesWith(String text) throws IOException {
        List<String> found = new ArrayList<>();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
                    found.add(directory.relativize(file).toString());
                }
            }
        }
        return found;
    }
}
