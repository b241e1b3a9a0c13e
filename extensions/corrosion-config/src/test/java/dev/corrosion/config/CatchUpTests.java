package dev.corrosion.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.spring.CorrosionSchema;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Tests starts of an application whose copy of the configuration is out of date. */
@Tag("long")
@ExtendWith(OutputCaptureExtension.class)
class CatchUpTests {

    private static final String NO_PEER = "Starting with the local copy of the configuration";

    private final Fleet fleet;

    CatchUpTests(@TempDir Path directory) {
        fleet = new Fleet(directory, ConfigTable.SCHEMA.sql());
    }

    @AfterEach
    void close() {
        fleet.close();
    }

    @Test
    void startReadsWhatHasChangedMeanwhileAndLeavesTheSchemaAlone(CapturedOutput output) {
        fleet.set("pool.size=1");
        List<String> schema;
        try (ConfigurableApplicationContext app = fleet.run(Beans.class)) {
            schema = schema(app);
        }
        fleet.set("pool.size=2");
        ConfigurableApplicationContext app = startWithPeer(output);
        assertThat(app.getBean(Pool.class).size()).isEqualTo(2);
        assertThat(schema(app)).isEqualTo(schema);
    }

    @Test
    void badValueThatWasCorrectedOnAPeerDoesNotStopTheStart(CapturedOutput output) {
        fleet.set("pool.size=2O");
        assertThatThrownBy(() -> fleet.run(Beans.class)).hasRootCauseInstanceOf(NumberFormatException.class);
        fleet.set("pool.size=20");
        assertThat(startWithPeer(output).getBean(Pool.class).size()).isEqualTo(20);
    }

    @Test
    void withoutAPeerTheStartUsesItsCopyAndSaysSo(CapturedOutput output) {
        fleet.set("pool.size=1");
        fleet.run(Beans.class).close();
        fleet.peer.close();
        ConfigurableApplicationContext app = fleet.run(Beans.class, "--corrosion.config.first-sync-timeout=1h");
        assertThat(app.getBean(Pool.class).size()).isEqualTo(1);
        assertThat(output).contains(NO_PEER);
    }

    @Test
    void databaseOfAnImageThatNeverMetItsClusterIsNoCopy() {
        fleet.run(Beans.class, "--corrosion.cluster.bootstrap=").close();
        fleet.set("pool.size=1");
        for (int start = 0; start < 2; start++) {
            assertThatThrownBy(() -> fleet.run(
                            Beans.class,
                            "--corrosion.cluster.bootstrap=127.0.0.1:1",
                            "--corrosion.config.first-sync-timeout=200ms"))
                    .hasStackTraceContaining("there is no local copy");
        }
        assertThat(fleet.run(Beans.class).getBean(Pool.class).size()).isEqualTo(1);
    }

    @Test
    void dryRunReadsTheConfigurationWithoutJoining(@TempDir Path job, CapturedOutput output) {
        fleet.set("pool.size=1");

        assertThatThrownBy(() -> fleet.run(
                        Beans.class,
                        "--corrosion.schema.dry-run=true",
                        "--corrosion.node.data-directory=" + job.resolve("data")))
                .hasStackTraceContaining("would be admitted");

        assertThat(fleet.peer.status().members()).isEmpty();
        assertThat(job.resolve("data")).doesNotExist();
        assertThat(output).contains("Loaded 1 configuration rows");
    }

    @Test
    void firstCopyMayChangeADefaultIfThatIsAllowed(@TempDir Path files) throws IOException {
        fleet.set("pool.size=1");
        try (ConfigurableApplicationContext first = release(files, 0, false)) {
            assertThat(first.getBean(Pool.class).size()).isEqualTo(1);
            await().ignoreExceptions()
                    .until(() -> fleet.peer.query(Statement.of("SELECT * FROM owners")), List::isEmpty);
        }

        assertThatThrownBy(() -> release(files, 1, false)).hasStackTraceContaining("default 1 instead of 0");
        assertThat(release(files, 1, true).getBean(Pool.class).size()).isEqualTo(1);
    }

    @Test
    void firstCopyLeavesTheTablesOfBeansOnANodeThatRunsAlone(@TempDir Path files) throws IOException {
        String[] alone = {"--corrosion.cluster.bootstrap=", "--corrosion.security.secret=a secret of this test only"};
        try (ConfigurableApplicationContext app = release(files, 0, true, alone)) {
            app.getBean(Corrosion.class).write(Statement.of("INSERT INTO notes VALUES ('a', 'kept')"));
        }
        Files.createFile(files.resolve("data0/corrosion.db-first-copy"));

        Corrosion node = release(files, 0, true, alone).getBean(Corrosion.class);

        assertThat(files.resolve("data0/corrosion.db-first-copy")).doesNotExist();
        assertThat(node.query(Statement.of("SELECT * FROM notes"))).hasSize(1);
    }

    private ConfigurableApplicationContext release(Path files, int newsletter, boolean allowed, String... more)
            throws IOException {
        Path schema = Files.writeString(
                files.resolve("owners.sql"),
                "CREATE TABLE owners (id TEXT PRIMARY KEY, newsletter INTEGER DEFAULT " + newsletter + ");");
        Stream<String> arguments = Stream.of(
                "--corrosion.schema.locations=" + schema.toUri(),
                "--corrosion.schema.allow-destructive=" + allowed,
                "--corrosion.node.data-directory=" + files.resolve("data" + newsletter));
        return fleet.run(Beans.class, Stream.concat(arguments, Stream.of(more)).toArray(String[]::new));
    }

    @Test
    void standaloneNodeDoesNotWait(CapturedOutput output) {
        String[] alone = {"--corrosion.cluster.bootstrap=", "--corrosion.security.secret=a secret of this test only"};
        fleet.run(Beans.class, alone).close();
        fleet.run(Beans.class, alone);
        assertThat(output).doesNotContain(NO_PEER);
    }

    /** On a busy machine the peer may answer too late. The start then says so, and is repeated. */
    private ConfigurableApplicationContext startWithPeer(CapturedOutput output) {
        for (int attempt = 0; attempt < 10; attempt++) {
            int before = output.length();
            try {
                ConfigurableApplicationContext app = fleet.run(Beans.class);
                if (output.getAll().indexOf(NO_PEER, before) < 0) {
                    return app;
                }
                app.close();
            } catch (RuntimeException e) {
                if (output.getAll().indexOf(NO_PEER, before) < 0) {
                    throw e;
                }
            }
        }
        throw new AssertionError("No start has reached the peer");
    }

    /** SQLite counts the changes of its schema, so objects that were dropped and created again show. */
    private static List<String> schema(ConfigurableApplicationContext app) {
        Corrosion node = app.getBean(Corrosion.class);
        await().until(() -> node.status().activity().sync().synced());
        return Stream.of(
                        "SELECT * FROM pragma_schema_version",
                        "SELECT * FROM __corrosion_schema",
                        "SELECT count(*) FROM __corrosion_declaration")
                .map(sql -> node.query(Statement.of(sql)).toString())
                .toList();
    }

    record Pool(int size) {}

    @Configuration(proxyBeanMethods = false)
    static class Beans {

        @Bean
        Pool pool(@Value("${pool.size:0}") int size) {
            return new Pool(size);
        }

        /** Unknown before the beans exist. */
        @Bean
        static CorrosionSchema notes() {
            return new CorrosionSchema("notes", """
                    -- corrosion:priority notes
                    CREATE TABLE notes (
                        -- @corrosion latest-write-wins
                        id TEXT PRIMARY KEY, text TEXT);
                    CREATE INDEX by_text ON notes (text);
                    CREATE VIEW texts AS SELECT text FROM notes;
                    CREATE VIEW all_texts AS SELECT * FROM texts;
                    CREATE TRIGGER noted AFTER INSERT ON notes BEGIN SELECT 1; END;
                    CREATE TRIGGER edited AFTER UPDATE ON notes WHEN (new.text > '') BEGIN SELECT 1; END;
                    CREATE TABLE sessions (
                        -- @corrosion expires-at until
                        id TEXT PRIMARY KEY, until TEXT);
                    """);
        }
    }
}
