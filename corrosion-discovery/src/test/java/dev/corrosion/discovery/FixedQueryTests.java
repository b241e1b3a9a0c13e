package dev.corrosion.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.build.TestJvm;
import dev.corrosion.discovery.catalog.LiveCatalog;
import dev.corrosion.query.QueryEngine;
import dev.corrosion.sql.FixedQuery;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** Discovery follows its tables without the SQL parser, whose loading slows the start. */
class FixedQueryTests {

    /** With the HTTP module, three queries are those of the catalogue, three of the registration and one of Consul's API. */
    private static final int QUERIES = 7;

    @Test
    void eachQueryHasThePlanThatTheParserFinds(@TempDir Path directory) throws SQLException {
        try (ConfigurableApplicationContext context = PlainApplication.start(directory)) {
            Corrosion node = context.getBean(Corrosion.class);
            LiveCatalog withoutHttp = LiveCatalog.ofNamespace(node, "default");
            try (withoutHttp;
                    Connection connection = DriverManager.getConnection(
                            "jdbc:sqlite:" + node.status().database())) {
                await().until(() -> node.status().subscriptions().size() > QUERIES);
                for (var subscription : node.status().subscriptions()) {
                    assertSamePlan(connection, subscription.sql());
                }
            }
        }
    }

    private static void assertSamePlan(Connection connection, String sql) throws SQLException {
        FixedQuery fixed = Objects.requireNonNull(FixedQuery.withText(sql), "not a FixedQuery: " + sql);
        Object[] parameters = Collections.nCopies(fixed.equal().size(), "").toArray();
        QueryEngine engine = new QueryEngine(1, () -> 0);
        var parsed = engine.analyze(connection, Statement.of(sql.replace("SELECT", "select"), parameters));
        var planned = engine.analyze(connection, Statement.of(sql, parameters));

        assertThat(FixedQuery.withText(parsed.sql())).isNull();
        assertThat(planned.reason()).isEqualTo(parsed.reason());
        if (!sql.contains("corrosion_members")) { // a query of a view runs again, so its plan is its text
            assertThat(planned.plan()).isEqualTo(parsed.plan());
        }
    }

    @Tag("medium")
    @Test
    void plainApplicationLoadsNeitherTheParserNorTheTableOfJavaTypes(@TempDir Path directory) throws Exception {
        Path log = directory.resolve("log");
        Process process = new ProcessBuilder(
                        TestJvm.command("-Xlog:class+load:file=classes::filecount=0", PlainApplication.class.getName()))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor())
                    .as(Files.readString(log, StandardCharsets.ISO_8859_1))
                    .isZero();
        } finally {
            process.destroyForcibly();
        }

        assertThat(Files.readAllLines(directory.resolve("classes"), StandardCharsets.ISO_8859_1))
                .anyMatch(line -> line.contains("dev.corrosion.query.plan.GroupPlan"))
                .filteredOn(line -> line.contains("dev.corrosion.query.grammar.")
                        || line.contains("dev.corrosion.values.internal.ValueType"))
                .isEmpty();
    }

    @EnableAutoConfiguration
    static class PlainApplication {

        public static void main(String[] args) {
            start(Path.of("data")).close();
            System.exit(0);
        }

        static ConfigurableApplicationContext start(Path directory) {
            ConfigurableApplicationContext context = new SpringApplicationBuilder(PlainApplication.class)
                    .web(WebApplicationType.NONE)
                    .run(
                            "--spring.application.name=orders",
                            "--corrosion.node.data-directory=" + directory,
                            "--corrosion.security.secret=random-key:AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=",
                            "--corrosion.cluster.host=127.0.0.1",
                            "--corrosion.cluster.port=0",
                            "--corrosion.discovery.hostname=127.0.0.1",
                            "--corrosion.discovery.port=8080");
            Corrosion node = context.getBean(Corrosion.class);
            // TestDefaults does not run in a process without JUnit.
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> node.status().subscriptions().size() >= QUERIES);
            return context;
        }
    }
}
