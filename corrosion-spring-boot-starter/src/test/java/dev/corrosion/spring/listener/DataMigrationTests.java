package dev.corrosion.spring.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.build.BusyWriter;
import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.actuate.CorrosionEndpoint;
import dev.corrosion.spring.listener.OneTimeApplications.Calls;
import dev.corrosion.spring.listener.OneTimeApplications.Instance;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.PersistenceContext;
import jakarta.persistence.Table;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import javax.sql.DataSource;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.annotation.Order;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Tests a migration that multiplies a price of 5 by 100, as a runner and as a job without a repeating schedule. */
@Tag("medium")
@NullUnmarked
class DataMigrationTests {

    private static final String RECORDS = "SELECT 1 FROM corrosion_listener_queries WHERE sql = 'ran'";

    /** A claim of an instance that no node knows any more. */
    private static final String LOST_CLAIM =
            "INSERT INTO corrosion_listener_queries VALUES ('to-cents', -7, 'runs', 'shop', '0',"
                    + " '1, 4998c3a1-4718-48d8-84bf-1f6d23b27087, 1, shop, 127.0.0.1:1')";

    private final OneTimeApplications shop;
    private final CountDownLatch mayEnd = new CountDownLatch(1);

    DataMigrationTests(@TempDir Path directory) {
        shop = new OneTimeApplications(directory);
    }

    @AfterEach
    void stop() {
        mayEnd.countDown();
        shop.close();
    }

    abstract static class Migration {
        @Autowired
        JdbcTemplate jdbc;

        @Autowired
        Calls calls;

        void migrate() throws Exception {
            jdbc.update("UPDATE prices SET n = n * 100");
            calls.add("migration");
        }
    }

    static class Runner extends Migration implements ApplicationRunner {
        @Override
        @Transactional
        @OncePerCluster("to-cents")
        public void run(ApplicationArguments arguments) throws Exception {
            migrate();
        }
    }

    static class WithoutTransaction extends Migration implements ApplicationRunner {
        @Override
        @OncePerCluster("to-cents")
        public void run(ApplicationArguments arguments) throws Exception {
            migrate();
        }
    }

    @EnableScheduling
    static class Job extends Migration {
        @Scheduled(initialDelayString = "${delay:0}")
        @Transactional
        @OncePerCluster("to-cents")
        void run() throws Exception {
            migrate();
        }
    }

    @Entity
    @Table(name = "prices")
    static class Price {
        @Id
        String id;

        long n;
    }

    @Configuration(proxyBeanMethods = false)
    static class Jpa {
        @Bean
        LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource source) {
            LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
            factory.setDataSource(source);
            factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            factory.setManagedTypes(PersistenceManagedTypes.of(Price.class.getName()));
            return factory;
        }

        @Bean
        JpaTransactionManager transactionManager(EntityManagerFactory factory) {
            return new JpaTransactionManager(factory);
        }
    }

    @Import(Jpa.class)
    static class WithJpa extends Migration implements ApplicationRunner {
        @PersistenceContext
        EntityManager entities;

        @Override
        @Transactional
        @OncePerCluster("to-cents")
        public void run(ApplicationArguments arguments) throws Exception {
            entities.find(Price.class, "tea").n *= 100;
            calls.add("migration");
        }
    }

    /** Starts an instance on a directory that has the price 5. */
    private Instance deploy(Class<?> migration, String... properties) {
        shop.withPrice("a", properties).context().close();
        return shop.start("a", List.of(migration), properties);
    }

    private static void awaitRows(Instance instance, String query) {
        await().until(() -> !instance.query(query).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(classes = {Runner.class, WithoutTransaction.class})
    void ofInstancesThatStartTogetherOneRunsAndTheOthersWaitForItsWrites(Class<?> migration) {
        Instance old = shop.withPrice("old");
        shop.calls.then = mayEnd::await;
        List<Instance> pods = List.of(
                shop.start("a", List.of(migration), old.seed()), shop.start("b", List.of(migration), old.seed()));
        await().until(() -> !shop.calls.names.isEmpty()
                && pods.stream().anyMatch(pod -> pod.health("waiting").contains("which has claimed it")));
        assertThat(pods).noneMatch(pod -> pod.ready().isDone());

        mayEnd.countDown();

        assertThat(pods).allMatch(pod -> pod.whenReady().price() == 500);
        assertThat(shop.start("c", List.of(migration), old.seed()).whenReady().price())
                .isEqualTo(500);
        assertThat(shop.calls.names).hasSize(1);
        assertThat(new CorrosionEndpoint(pods.get(0).node(), null).report().jobs())
                .singleElement()
                .satisfies(job -> {
                    assertThat(List.of(job.name(), job.application(), job.node()))
                            .containsExactly("to-cents", "shop", "shop");
                    assertThat(pods)
                            .anyMatch(pod -> pod.node().actorId().toString().equals(job.nodeId()));
                    assertThat(job.at()).isAfter(old.node().status().startedAt());
                });
    }

    @Test
    @Tag("long")
    void beginsWhenAllInstancesHaveItsClaim() throws Exception {
        Instance old = shop.withPrice("old");
        try (var connection = old.context().getBean(DataSource.class).getConnection()) {
            Instance next = shop.start("a", List.of(Runner.class, Blocker.class), old.seed());
            await().until(() -> next.price() == 5);
            BusyWriter.occupy(connection);
            next.context().getBean(Blocker.class).open.countDown();

            next.awaitWaiting("have confirmed its claim");
            assertThat(shop.calls.names).isEmpty();

            connection.rollback();
            assertThat(next.whenReady().price()).isEqualTo(500);
        }
    }

    @Order(0)
    static class Blocker implements ApplicationRunner {
        final CountDownLatch open = new CountDownLatch(1);

        @Override
        public void run(ApplicationArguments arguments) throws InterruptedException {
            open.await();
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Runner.class, WithJpa.class, Job.class})
    void recordCommitsWithTheWrites(Class<?> migration) {
        CompletableFuture<Instance> started = new CompletableFuture<>();
        List<Integer> records = new CopyOnWriteArrayList<>();
        shop.calls.then = () -> {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    records.add(started.join().query(RECORDS).size());
                }
            });
        };
        Instance instance = deploy(migration);
        started.complete(instance);

        await().until(() -> !records.isEmpty());
        assertThat(records).containsExactly(1);
        assertThat(instance.whenReady().price()).isEqualTo(500);
    }

    /** Spring would commit after a checked exception. */
    @ParameterizedTest
    @ValueSource(classes = {Runner.class, WithJpa.class})
    void failureFailsTheStartAndTheNextStartTriesAgain(Class<?> migration) {
        shop.calls.then = () -> {
            throw new IOException("no file");
        };
        assertThatThrownBy(deploy(migration)::whenReady).hasRootCauseMessage("no file");
        shop.calls.then =
                () -> TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
        assertThatThrownBy(shop.start("a", List.of(migration))::whenReady).hasStackTraceContaining("was rolled back");
        shop.calls.then = () -> {};

        assertThat(shop.start("a", List.of(migration)).whenReady().price()).isEqualTo(500);
    }

    @Test
    @Tag("long")
    void runnerInANamedDatabaseKeepsItsRecordThere() {
        String[] named = {"corrosion.database.name=orders"};
        Instance first = deploy(Runner.class, named).whenReady();
        assertThat(first.query(RECORDS)).hasSize(1);

        Instance second = shop.start("a2", List.of(Runner.class), named[0], seedOfGlobal(first));

        assertThat(second.whenReady().price()).isEqualTo(500);
        assertThat(shop.calls.names).hasSize(1);
    }

    private static String seedOfGlobal(Instance instance) {
        Corrosion global = instance.context().getBean(CorrosionDatabases.class).global();
        return "corrosion.cluster.bootstrap=127.0.0.1:"
                + global.status().address().getPort();
    }

    @Test
    @Tag("long")
    void newInstanceDoesNotRunItWithoutTheDataOfItsCluster() throws Exception {
        try (var silent = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            Instance alone = shop.start(
                    "a",
                    List.of(Runner.class),
                    "corrosion.cluster.bootstrap=127.0.0.1:" + silent.getLocalPort(),
                    "corrosion.readiness.wait-for=nothing");

            alone.awaitWaiting("cannot begin, since");
            alone.context().close();

            assertThatThrownBy(alone::whenReady).hasStackTraceContaining("does not wait for the one-time job");
            assertThat(shop.calls.names).isEmpty();
        }
    }

    @Test
    void jobDoesNotRunAgainWhenItsInstanceIsReplacedOrItsDelayChanges() {
        Instance first = deploy(Job.class).whenReady();
        awaitRows(first, "SELECT 1 FROM corrosion_deliveries");
        Instance second =
                shop.start("b", List.of(Job.class), first.seed(), "delay=1").whenReady();
        awaitRows(second, "SELECT 1 FROM corrosion_listeners GROUP BY listener HAVING count(*) = 2");
        first.context().close();

        requestAgain(second);

        assertThat(second.price()).isEqualTo(500);
        assertThat(shop.calls.names).hasSize(1);
    }

    /** Does what an instance of the last release does when all instances have been replaced, and waits for the call. */
    private static void requestAgain(Instance instance) {
        String mark = "SELECT state FROM corrosion_deliveries WHERE listener = 'to-cents'";
        long before = instance.query(mark).get(0).getLong("state");
        instance.write("UPDATE corrosion_scheduled_runs SET run = run + 1");
        await().until(() -> instance.query(mark).get(0).getLong("state") != before);
    }

    /** The last release stores a request and a mark, but no record. */
    @Test
    void jobThatOnlyHasAMarkDoesNotRunAgainAsAJobOrAsARunner() {
        Instance first = deploy(Job.class).whenReady();
        awaitRows(first, "SELECT 1 FROM corrosion_deliveries");
        first.write("DELETE FROM corrosion_listener_queries WHERE sql = 'ran'");
        first.write("UPDATE corrosion_scheduled_runs SET requested_at = 1000");
        first.context().close();

        Instance job = shop.start("a", List.of(Job.class)).whenReady();
        awaitRows(job, "SELECT 1 FROM corrosion_scheduled_runs WHERE task GLOB '*#once*' AND requested_at > 1000");
        requestAgain(job);
        job.context().close();
        Instance runner = shop.start("a", List.of(Runner.class)).whenReady();

        assertThat(runner.price()).isEqualTo(500);
        assertThat(new CorrosionEndpoint(runner.node(), null).part("jobs"))
                .asString()
                .contains("name=to-cents", "at=1970-01-01T00:00:01Z");
    }

    @Test
    void failedJobIsRolledBackAndRunsWhenItIsRetried() {
        shop.calls.then = () -> {
            throw new IOException("no file");
        };
        Instance instance = deploy(Job.class).whenReady();
        awaitRows(instance, "SELECT 1 FROM corrosion_failed_deliveries");
        assertThat(instance.price()).isEqualTo(5);
        assertThat(new CorrosionEndpoint(instance.node(), null).report().jobs()).isEmpty();
        shop.calls.then = () -> {};

        instance.write("UPDATE corrosion_failed_deliveries SET retry = 1");

        awaitRows(instance, RECORDS);
        assertThat(instance.price()).isEqualTo(500);
    }

    private Instance afterLostClaim(Class<?> migration, String... properties) {
        shop.withPrice("a").context().close();
        Instance before = shop.start("a", List.of(Job.class), "delay=1h").whenReady();
        before.write(LOST_CLAIM);
        before.context().close();
        Instance next = shop.start("a", List.of(migration), properties);
        next.awaitWaiting("which is lost");
        return next;
    }

    @Test
    @Tag("long")
    void stopDoesNotWaitForAJobThatWaitsAndDoesNotCountItAsRun() {
        Instance waiting = afterLostClaim(Job.class, "spring.lifecycle.timeout-per-shutdown-phase=1h");
        assertThat(waiting.health("warnings"))
                .containsPattern("to-cents was claimed by shop \\(127.0.0.1:1\\).* takes over at \\S+Z, in \\d+ s");
        waiting.context().close();

        Instance next = shop.start("a", List.of(Job.class)).whenReady();
        next.write("DELETE FROM corrosion_listener_queries WHERE query = -7");

        await().until(() -> next.price() == 500);
    }

    @Test
    @Tag("long")
    void anotherInstanceTakesOverALostClaim() {
        Instance next = afterLostClaim(Runner.class).whenReady();

        assertThat(next.price()).isEqualTo(500);
        assertThat(next.query("SELECT 1 FROM corrosion_listener_queries WHERE sql = 'runs'"))
                .isEmpty();
    }

    static class Overtaken implements ApplicationRunner {
        @Autowired
        CorrosionTemplate template;

        @Override
        @Transactional
        @OncePerCluster("to-cents")
        public void run(ApplicationArguments arguments) {
            // Another thread, whose write is no part of this transaction.
            CompletableFuture.runAsync(
                            () -> template.corrosion().write(Statement.of(LOST_CLAIM.replace("'runs'", "'ran'"))),
                            task -> new Thread(task).start())
                    .join();
            template.execute("UPDATE prices SET n = n * 100").block();
        }
    }

    @Test
    void transactionIsRolledBackIfTheRecordOfAnotherInstanceHasArrived() {
        Instance instance = deploy(Overtaken.class).whenReady();

        assertThat(instance.price()).isEqualTo(5);
        assertThat(instance.query(RECORDS)).hasSize(1);
    }
}
