package com.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.discovery.consul.filter.FilterParser;
import dev.corrosion.spring.actuate.CorrosionHealthIndicator;
import dev.corrosion.spring.autoconfigure.CorrosionAutoConfiguration;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Real nodes with the Netty and the SQLite that this version of Spring Boot manages, and the older libraries of the pom. */
@ExtendWith(OutputCaptureExtension.class)
class LibrariesTest {

    @TempDir
    Path directory;

    private void withNode(String name, String seeds, Consumer<Corrosion> test) {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(CorrosionAutoConfiguration.class))
                .withPropertyValues(
                        "corrosion.node.data-directory=" + directory.resolve(name),
                        "corrosion.cluster.host=127.0.0.1",
                        "corrosion.cluster.port=0",
                        "corrosion.cluster.bootstrap=" + seeds,
                        "corrosion.security.secret=Qm4vT8xZc1LpR7yHd2KwN9sB")
                .run(context -> test.accept(context.getBean(Corrosion.class)));
    }

    @Test
    void replicatesOverQuic() {
        withNode("first", "", first -> {
            first.write(Statement.of("INSERT INTO greetings VALUES ('a', 'hi')"));
            withNode("second", "127.0.0.1:" + first.status().address().getPort(), second -> await()
                    .atMost(Duration.ofMinutes(2))
                    .ignoreExceptions()
                    .until(() -> second.query(Statement.of("SELECT * FROM greetings")).size() == 1));
        });
    }

    @Test
    void parsesQueriesBesideTheOlderAntlrOfTheApplication() {
        withNode("node", "", node -> assertThat(node.live(Statement.of("SELECT text FROM greetings")).blockFirst())
                .isEmpty());
    }

    @Test
    void filtersWithTheOlderRe2jOfTheApplication() {
        assertThat(FilterParser.parse("ID matches `^web-\\d{2}$`").test(Map.of("ID", "web-12"))).isTrue();
        assertThatThrownBy(() -> FilterParser.parse("ID matches `(abc){1000}`")).hasMessageContaining("too complex");
    }

    @Test
    void warnsOnlyOfAnOldSqlite(CapturedOutput output) {
        boolean old = SpringBootVersion.getVersion().equals("4.0.0");
        String line = "<sqlite-jdbc.version>";
        withNode("node", "", node -> {
            Health health = new CorrosionHealthIndicator(node).health();
            assertThat(health.getStatus()).isEqualTo(Status.UP);
            assertThat(health.getDetails().get("warnings").toString().contains(line)).isEqualTo(old);
            assertThat(output.getAll().contains(line)).isEqualTo(old);
        });
    }
}
