package dev.corrosion.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.build.TestJvm;
import dev.corrosion.discovery.catalog.LiveCatalog;
import dev.corrosion.sql.ModuleQuery;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** The live queries of discovery, which each application has. */
class ModuleQueryTests {

    /** With the HTTP module, three queries are those of the catalogue, three of the registration and one of Consul's API. */
    private static final int QUERIES = 7;

    @Test
    void noQueryOfATableRunsAgainAfterAChange(@TempDir Path directory) {
        try (ConfigurableApplicationContext context = PlainApplication.start(directory)) {
            Corrosion node = context.getBean(Corrosion.class);
            LiveCatalog withoutHttp = LiveCatalog.ofNamespace(node, "default");
            try (withoutHttp) {
                await().until(() -> node.status().subscriptions().size() > QUERIES);

                assertThat(node.status().subscriptions())
                        .allMatch(query -> ModuleQuery.is(query.sql()))
                        .filteredOn(query -> query.tier() == 4)
                        .allMatch(query -> query.sql().contains("corrosion_members"));
            }
        }
    }

    @Tag("medium")
    @Test
    void plainApplicationDoesNotLoadTheTableOfJavaTypes(@TempDir Path directory) throws Exception {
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
                .filteredOn(line -> line.contains("dev.corrosion.values.internal.ValueType"))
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
