package dev.corrosion.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.DataSourceOptions;
import dev.corrosion.Statement;
import dev.corrosion.build.BusyWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;

/** A job without a volume writes and ends. */
@Tag("medium")
@ExtendWith(OutputCaptureExtension.class)
class HandOverTests {

    private final Path directory;

    HandOverTests(@TempDir Path directory) {
        this.directory = directory;
    }

    private ApplicationContextRunner application(String name) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(CorrosionAutoConfiguration.class))
                .withPropertyValues(
                        "corrosion.node.data-directory=" + directory.resolve(name),
                        "corrosion.cluster.port=0",
                        "corrosion.schema.locations="
                                + directory.resolve("schema.sql").toUri());
    }

    @BeforeEach
    void writeSchema() throws IOException {
        Files.writeString(directory.resolve("schema.sql"), "CREATE TABLE t (k INTEGER PRIMARY KEY, v);");
    }

    private ApplicationContextRunner jobBeside(ApplicationContext member) {
        int port =
                member.getBean("corrosion", Corrosion.class).status().address().getPort();
        return application("job").withPropertyValues("corrosion.cluster.bootstrap=127.0.0.1:" + port);
    }

    private static void writeLargeRow(ApplicationContext job) {
        job.getBean(Corrosion.class).write(Statement.of("INSERT INTO t VALUES (1, zeroblob(300000))"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void memberHasTheRowsWhenTheContextIsClosed(boolean named, CapturedOutput output) {
        String[] database =
                named ? new String[] {"corrosion.database.name=shop", "corrosion.database.port=0"} : new String[0];
        application("member").withPropertyValues(database).run(member -> {
            jobBeside(member).withPropertyValues(database).run(HandOverTests::writeLargeRow);

            assertThat(member.getBean(Corrosion.class).query(Statement.of("SELECT k FROM t")))
                    .hasSize(1);
            assertThat(output).doesNotContain("Failed to hand over");
        });
    }

    @Test
    void givesUpAtTheTimeoutOfSpring(CapturedOutput output) {
        Duration hour = Duration.ofHours(1);
        DataSourceOptions patient =
                DataSourceOptions.defaults().withTransactionTimeout(hour).withIdleTimeout(hour);
        application("member").run(member -> {
            try (Connection blocking =
                    member.getBean(Corrosion.class).dataSource(patient).getConnection()) {
                jobBeside(member)
                        .withPropertyValues("spring.lifecycle.timeout-per-shutdown-phase=3s")
                        .run(job -> {
                            await().until(() ->
                                    job.getBean(Corrosion.class).syncState().synced());
                            BusyWriter.occupy(blocking);
                            writeLargeRow(job);
                        });
            }

            assertThat(output)
                    .contains("for at most 3 s", "Failed to hand over 1 transaction(s)", "timeout-per-shutdown-phase");
        });
    }
}
