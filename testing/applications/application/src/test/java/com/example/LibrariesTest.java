package com.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.discovery.consul.filter.FilterParser;
import dev.corrosion.spring.autoconfigure.CorrosionAutoConfiguration;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Real nodes with the Netty that this version of Spring Boot manages, and the older libraries of the pom. */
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
    void filtersWithTheOlderRe2jOfTheApplication() {
        assertThat(FilterParser.parse("ID matches `^web-\\d{2}$`").test(Map.of("ID", "web-12"))).isTrue();
        assertThatThrownBy(() -> FilterParser.parse("ID matches `(abc){1000}`")).hasMessageContaining("too complex");
    }
}
