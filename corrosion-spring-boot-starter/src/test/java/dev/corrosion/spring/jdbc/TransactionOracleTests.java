package dev.corrosion.spring.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.Seeds;
import dev.corrosion.spring.CorrosionSchema;
import dev.corrosion.spring.entity.Item;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import javax.sql.DataSource;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Generated methods keep the rules of transactions.
 *
 * <ol>
 *   <li>What has joined a transaction is stored with it or not at all.
 *   <li>Any other write is stored if it reports success.
 *   <li>A method fails only by its own exception, or because a write conflicts with its transaction.
 *   <li>No method waits for itself: the timeouts of the node would fail it with another exception.
 *   <li>Two methods are never within one lock at once. Only a method that awaits another thread has an idle timeout.
 * </ol>
 */
@NullUnmarked
class TransactionOracleTests {

    enum Manager {
        JDBC,
        JPA
    }

    @TempDir
    Path directory;

    private final AtomicInteger conflicts = new AtomicInteger();

    @Tag("medium")
    @Test
    void keepsTheRules() {
        check(Manager.JDBC, Seeds.range("transactions", 1, 6), 1);
    }

    /** Methods spend most of their time in deadlock timeouts, so several nodes share the seeds. */
    @Tag("long")
    @Tag("nightly")
    @ParameterizedTest
    @EnumSource
    void keepsTheRulesWithManySeeds(Manager manager) {
        int seeds = check(manager, Seeds.upTo("transactions", 200, 2000), 12);

        System.out.println(manager + ": " + conflicts + " of " + seeds + " methods had a conflict");
        if (Seeds.areFixed("transactions")) {
            assertThat(conflicts).hasValueBetween(1, seeds / 3);
        }
    }

    private int check(Manager manager, LongStream all, int nodes) {
        Queue<Long> seeds = new ConcurrentLinkedQueue<>(all.boxed().toList());
        int count = seeds.size();
        List<CompletableFuture<?>> runs = new ArrayList<>();
        for (int i = 0; i < Math.min(nodes, count); i++) {
            ApplicationContextRunner application = application(manager, directory.resolve("node" + i));
            runs.add(inThread(
                    false,
                    () -> application.run(context -> {
                        OracleNode node = new OracleNode(context);
                        assertThat(node.hasSavepoints()).isEqualTo(manager == Manager.JDBC);
                        for (Long seed = seeds.poll(); seed != null; seed = seeds.poll()) {
                            long next = seed;
                            inThread(seed % 2 == 0, () -> check(node, next)).join();
                        }
                    })));
        }
        CompletableFuture.allOf(runs.toArray(CompletableFuture[]::new)).join();
        return count;
    }

    private static ApplicationContextRunner application(Manager manager, Path directory) {
        ApplicationContextRunner application = manager == Manager.JDBC
                ? NodeContext.in(directory)
                : NodeContext.in(directory, HibernateJpaAutoConfiguration.class)
                        .withBean(
                                PersistenceManagedTypes.class, () -> PersistenceManagedTypes.of(Item.class.getName()));
        BeanPostProcessor exchangeable = new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                return bean instanceof DataSource source ? new DelegatingDataSource(source) : bean;
            }
        };
        return application
                .withBean("exchangeable", BeanPostProcessor.class, () -> exchangeable)
                .withBean("items", CorrosionSchema.class, () -> new CorrosionSchema("t", OracleNode.SCHEMA));
    }

    private void check(OracleNode node, long seed) {
        Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        boolean contended = random.nextBoolean();
        List<GeneratedMethod.Step> method = GeneratedMethod.of(random);
        node.reset(GeneratedMethod.awaitsOtherThread(method) ? Duration.ofSeconds(2) : OracleNode.TIMEOUT);
        AtomicBoolean done = new AtomicBoolean(!contended);
        AtomicInteger increments = new AtomicInteger();
        AtomicInteger counts = new AtomicInteger();
        CompletableFuture<?> others = CompletableFuture.allOf(
                inThread(seed % 2 == 0, () -> {
                    while (!done.get()) {
                        node.template.execute(OracleNode.INCREMENT).block();
                        increments.incrementAndGet();
                    }
                }),
                inThread(seed % 2 == 0, () -> {
                    while (!done.get()) {
                        counts.addAndGet(count(node) ? 1 : 0);
                    }
                }));
        try {
            MethodRun run = new MethodRun(node, contended);
            try {
                conflicts.addAndGet(run.run(method) ? 1 : 0);
            } finally {
                done.set(true);
                others.join();
            }
            assertThat(node.committed(OracleNode.SUM)).containsExactly("" + (increments.get() + run.increments()));
            assertThat(node.committed(OracleNode.COUNT)).containsExactly("" + (counts.get() + run.counts()));
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError("seed " + seed + (contended ? " with other writers: " : ": ") + method, e);
        }
    }

    private static boolean count(OracleNode node) {
        try {
            return new TransactionTemplate(node.manager).execute(status -> node.template
                    .queryOne(Long.class, OracleNode.COUNT)
                    .doOnNext(read -> node.payments.incrementAndGet())
                    .flatMap(read -> node.template.execute(OracleNode.setCount(read + 1)))
                    .hasElement()
                    .block());
        } catch (ConcurrencyFailureException e) {
            return false; // a busy machine can pause this thread for the idle timeout
        }
    }

    /** @param virtual applies from Java 21 on */
    private static CompletableFuture<?> inThread(boolean virtual, Runnable work) {
        SimpleAsyncTaskExecutor threads = new SimpleAsyncTaskExecutor();
        threads.setVirtualThreads(virtual && Runtime.version().feature() >= 21);
        return CompletableFuture.runAsync(work, threads);
    }
}
