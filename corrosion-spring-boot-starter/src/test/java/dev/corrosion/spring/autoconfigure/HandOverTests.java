package dev.corrosion.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.DataSourceOptions;
import dev.corrosion.Member;
import dev.corrosion.Statement;
import dev.corrosion.build.BusyWriter;
import dev.corrosion.spring.CorrosionDatabases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Phaser;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ExitCodeGenerator;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.ContextClosedEvent;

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

    /** Stands for a request or a job that Spring lets finish. */
    private record LastWork(Runnable work) implements ApplicationListener<ContextClosedEvent> {
        @Override
        public void onApplicationEvent(ContextClosedEvent event) {
            work.run();
        }
    }

    /** Also waits for the first copy, without which a node refuses SQL once its peer has gone. */
    private static void awaitPeers(ApplicationContext context) {
        Stream<Corrosion> named = context.getBeanProvider(CorrosionDatabases.class).stream()
                .flatMap(databases -> databases.named().values().stream());
        Stream.concat(named, Stream.of(context.getBean("corrosion", Corrosion.class)))
                .forEach(node -> await().until(() -> node.unavailable().isEmpty()
                        && node.status().members().stream()
                                .anyMatch(member ->
                                        !member.id().equals(node.actorId()) && member.state() == Member.State.ALIVE)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void memberThatStopsAtTheSameTimeStaysForTheLastWrites(boolean named, CapturedOutput output) {
        String[] database =
                named ? new String[] {"corrosion.database.name=shop", "corrosion.database.port=0"} : new String[0];
        String patient = "spring.lifecycle.timeout-per-shutdown-phase=1h";
        application("member")
                .withPropertyValues(database)
                .withPropertyValues(patient)
                .run(member -> {
                    Thread closing = new Thread(member::close);
                    jobBeside(member)
                            .withPropertyValues(database)
                            .withPropertyValues(patient)
                            .run(job -> {
                                awaitPeers(job);
                                awaitPeers(member);
                                Corrosion node = job.getBean(Corrosion.class);
                                job.addApplicationListener(new LastWork(() -> {
                                    closing.start();
                                    await().until(() -> !closing.isAlive()
                                            || output.getAll().contains("members that stop too"));
                                    node.write(Statement.of("INSERT INTO t VALUES (1, zeroblob(300000))"));
                                }));
                            });
                    closing.join();
                });

        Path data = directory.resolve(named ? "member/databases/shop" : "member");
        assertThat(rows(data.resolve("corrosion.db"))).isEqualTo(1);
    }

    private static int rows(Path file) {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
                java.sql.Statement statement = connection.createStatement();
                ResultSet count = statement.executeQuery("SELECT count(*) FROM t")) {
            return count.getInt(1);
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void nodesThatListTheirDatabasesInOtherOrdersDoNotWaitForEachOther() {
        String patient = "spring.lifecycle.timeout-per-shutdown-phase=1h";
        Phaser together = new Phaser(2);
        holder("member", "shop", "billing").withPropertyValues(patient).run(member -> {
            Thread closing = new Thread(member::close);
            int port = member.getBean("corrosion", Corrosion.class)
                    .status()
                    .address()
                    .getPort();
            holder("job", "billing", "shop")
                    .withPropertyValues(patient, "corrosion.cluster.bootstrap=127.0.0.1:" + port)
                    .run(job -> {
                        awaitPeers(job);
                        awaitPeers(member);
                        job.addApplicationListener(new LastWork(together::arriveAndAwaitAdvance));
                        member.addApplicationListener(new LastWork(together::arriveAndAwaitAdvance));
                        closing.start();
                    });
            await().until(() -> !closing.isAlive());
        });
    }

    private ApplicationContextRunner holder(String name, String own, String held) {
        return application(name)
                .withPropertyValues(
                        "corrosion.database.name=" + own,
                        "corrosion.database.port=0",
                        "corrosion.database.held[0].name=" + held,
                        "corrosion.database.held[0].port=0");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void exitCodeTellsWhetherAnotherNodeHasTheRows(boolean memberHasStopped, CapturedOutput output) {
        application("member").run(member -> jobBeside(member).run(job -> {
            awaitPeers(job);
            if (memberHasStopped) {
                member.close();
            }
            writeLargeRow(job);

            assertThat(SpringApplication.exit(job.getSourceApplicationContext()))
                    .isEqualTo(memberHasStopped ? 1 : 0);
            assertThat(output.getAll().split("Failed to hand over", -1)).hasSize(memberHasStopped ? 2 : 1);
        }));
    }

    @Test
    void leavesTheExitCodeToTheApplicationIfThatHasOneOrNoCluster() {
        application("alone").run(alone -> {
            writeLargeRow(alone);
            assertThat(SpringApplication.exit(alone.getSourceApplicationContext()))
                    .isZero();
        });
        ExitCodeGenerator own = () -> 42;
        application("member").run(member -> jobBeside(member)
                .withBean(ExitCodeGenerator.class, () -> own)
                .run(job -> {
                    awaitPeers(job);
                    member.close();
                    writeLargeRow(job);

                    assertThat(job.getBean(ExitCodeGenerator.class)).isSameAs(own);
                    assertThat(SpringApplication.exit(job.getSourceApplicationContext()))
                            .isEqualTo(42);
                }));
    }

    /** Spring Batch has a generator with this condition. */
    @AutoConfiguration(after = CorrosionAutoConfiguration.class)
    static class Batch {
        @Bean
        @ConditionalOnMissingBean
        ExitCodeGenerator batchExitCode() {
            return () -> 5;
        }
    }

    @Test
    void displacesNoGeneratorOfAnotherLibrary() {
        application("alone")
                .withConfiguration(AutoConfigurations.of(Batch.class))
                .run(alone -> assertThat(SpringApplication.exit(alone.getSourceApplicationContext()))
                        .isEqualTo(5));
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
