package com.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.Corrosion;
import dev.corrosion.spring.autoconfigure.CorrosionAutoConfiguration;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Needs the SQLite of Spring Boot 4.0. Its name does not end in Test, so that it runs only where .ci/applications names it. */
class UnsafeSqlite {

    @Test
    void isRefusedBeforeItWrites(@TempDir Path directory) {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(CorrosionAutoConfiguration.class))
                .withPropertyValues(
                        "corrosion.node.data-directory=" + directory,
                        "corrosion.cluster.host=127.0.0.1",
                        "corrosion.cluster.port=0",
                        "corrosion.security.secret=Qm4vT8xZc1LpR7yHd2KwN9sB")
                .run(context -> assertThatThrownBy(() -> context.getBean(Corrosion.class))
                        .hasStackTraceContaining("can corrupt the database")
                        .hasStackTraceContaining("<sqlite-jdbc.version>"));
        assertThat(directory.resolve("corrosion.db").toFile().length()).isZero();
    }
}
