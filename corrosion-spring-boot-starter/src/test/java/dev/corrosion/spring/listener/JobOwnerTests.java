package dev.corrosion.spring.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Statement;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.listener.OneTimeApplications.Calls;
import dev.corrosion.spring.listener.OneTimeApplications.Instance;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.CommandLineRunner;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;

/** Tests one-time jobs of one name in applications that are renamed, have no name, or are unrelated. */
@Tag("medium")
class JobOwnerTests {

    private static final String STORE = "spring.application.name=store";
    private static final String UNNAMED = "spring.application.name=";

    private static final String RECORD_OF_STORE =
            "INSERT INTO corrosion_listener_queries VALUES ('seed', -7, 'ran', 'store', '0',"
                    + " '1, 4998c3a1-4718-48d8-84bf-1f6d23b27087, 1, store, 127.0.0.1:1, Seed, prices')";

    private final OneTimeApplications cluster;
    private final CountDownLatch mayEnd = new CountDownLatch(1);

    JobOwnerTests(@TempDir Path directory) {
        cluster = new OneTimeApplications(directory);
    }

    @AfterEach
    void stop() {
        mayEnd.countDown();
        cluster.close();
    }

    record Runner(Calls calls) implements CommandLineRunner {
        @Override
        @OncePerCluster(value = "seed", group = "${group:}")
        public void run(String... arguments) throws Exception {
            calls.add("runner");
        }
    }

    record Moved(Calls calls) implements CommandLineRunner {
        @Override
        @OncePerCluster("seed")
        public void run(String... arguments) throws Exception {
            calls.add("moved");
        }
    }

    @EnableScheduling
    record Job(Calls calls) {
        @Scheduled(initialDelay = 0)
        @OncePerCluster(value = "seed", group = "${group:}")
        void run() throws Exception {
            calls.add("job");
        }
    }

    /** Restarts on one directory, which is faster than a second node. */
    private void startAndStop(Class<?> job, String... properties) {
        cluster.start("a", List.of(job), properties).whenReady().context().close();
    }

    private Instance afterJob(String... properties) {
        Instance first = cluster.start("a", List.of(Job.class), properties).whenReady();
        await().until(() -> !first.query("SELECT 1 FROM corrosion_deliveries").isEmpty());
        return first;
    }

    @Test
    void renamedApplicationIsRefusedUntilItsGroupSaysWhoseMigrationItIs() {
        startAndStop(Runner.class);

        assertThatThrownBy(() -> startAndStop(Moved.class, STORE))
                .hasStackTraceContaining("application shop has run")
                .hasStackTraceContaining("the table prices")
                .hasStackTraceContaining("group = \"shop\"")
                .hasStackTraceContaining("group = \"store\"");
        startAndStop(Runner.class, STORE, "group=shop");
        assertThat(cluster.calls.names).hasSize(1);

        startAndStop(Runner.class, STORE, "group=store");
        startAndStop(Runner.class, STORE);
        assertThat(cluster.calls.names).hasSize(2);
    }

    @Test
    @Tag("long")
    void renamedInstanceOnAnEmptyDirectoryWaitsForARunUnderTheFormerName() {
        cluster.calls.then = mayEnd::await;
        Instance old = cluster.start("a", List.of(Runner.class));
        await().until(() -> !cluster.calls.names.isEmpty());
        Instance renamed = cluster.start("b", List.of(Runner.class), STORE, old.seed());
        await().until(() ->
                cluster.calls.names.size() > 1 || renamed.health("waiting").contains("which has claimed it"));

        mayEnd.countDown();

        assertThatThrownBy(renamed::whenReady).hasStackTraceContaining("group = \"shop\"");
        assertThat(cluster.calls.names).hasSize(1);
    }

    /** The last release stores a mark, but no record. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("long")
    void scheduledJobOfARenamedApplicationIsListedAsFailed(boolean hasRecord) {
        Instance old = afterJob();
        if (!hasRecord) {
            old.write("DELETE FROM corrosion_listener_queries WHERE sql = 'ran'");
        }

        Instance renamed =
                cluster.start("b", List.of(Job.class), STORE, old.seed()).whenReady();

        await().until(() ->
                cluster.calls.names.size() > 1 || renamed.health("warnings").contains("store/seed"));
        assertThat(cluster.calls.names).hasSize(1);
        assertThat(renamed.query("SELECT error FROM corrosion_failed_deliveries"))
                .asString()
                .contains("group = \"shop\"");
    }

    /** Such a node forgets the tables that it has declared under its former name. */
    @Test
    void markOfTheFormerNameCountsOnANodeThatRunsAlone() {
        Instance old = afterJob();
        old.write("DELETE FROM corrosion_listener_queries WHERE sql = 'ran'");
        old.context().close();

        assertThatThrownBy(() -> startAndStop(Runner.class, STORE)).hasStackTraceContaining("group = \"shop\"");
        assertThat(cluster.calls.names).containsExactly("job");
    }

    @EnableScheduling
    static class Transacted {
        private final CorrosionTemplate template;

        Transacted(CorrosionTemplate template) {
            this.template = template;
        }

        @Scheduled(initialDelay = 0)
        @Transactional
        @OncePerCluster("seed")
        public void run() {
            // Another thread, whose write is no part of this transaction.
            CompletableFuture.runAsync(
                            () -> template.corrosion().write(Statement.of(RECORD_OF_STORE)),
                            task -> new Thread(task).start())
                    .join();
            template.execute("INSERT INTO prices VALUES ('tea', 5)").block();
        }
    }

    @Test
    void jobThatIsRefusedAtTheEndOfItsTransactionIsListedAsFailed() {
        Instance instance = cluster.start("a", List.of(Transacted.class)).whenReady();

        await().until(() ->
                !instance.query("SELECT 1 FROM corrosion_deliveries").isEmpty());

        assertThat(instance.price()).isZero();
        assertThat(instance.query("SELECT error FROM corrosion_failed_deliveries"))
                .asString()
                .contains("group = \"store\"");
    }

    @ParameterizedTest
    @CsvSource({"shop, billing", "shop, ''", "'', billing"})
    void applicationWithOtherTablesRunsItsOwnCopyOfTheSameClass(String first, String second) {
        Instance other =
                cluster.start("a", List.of(Runner.class), UNNAMED + first).whenReady();

        cluster.start("b", List.of(Runner.class), UNNAMED + second, "table=invoices", other.seed())
                .whenReady();

        assertThat(cluster.calls.names).hasSize(2);
    }

    @Test
    void applicationThatGetsOrLosesItsNameKeepsItsRecords() {
        startAndStop(Runner.class, UNNAMED);
        startAndStop(Runner.class);
        startAndStop(Moved.class);
        startAndStop(Runner.class, UNNAMED);

        assertThat(cluster.calls.names).containsExactly("runner");
    }

    /** An application without a name has no request of its own. */
    @Test
    @Tag("long")
    void scheduledJobThatSharesItsRequestWithAnotherApplicationSaysThatItDoesNotRun() {
        Instance other = afterJob();

        Instance unnamed = cluster.start("b", List.of(Job.class), UNNAMED, "table=invoices", other.seed())
                .whenReady();

        await().until(() -> unnamed.health("warnings").contains("One-time job seed does not run"));
        assertThat(cluster.calls.names).hasSize(1);
    }
}
