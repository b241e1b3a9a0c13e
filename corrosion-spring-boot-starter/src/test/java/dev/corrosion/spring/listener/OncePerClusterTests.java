package dev.corrosion.spring.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.spring.autoconfigure.CorrosionAutoConfiguration;
import dev.corrosion.spring.autoconfigure.CorrosionListenerAutoConfiguration;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.reactivestreams.Publisher;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Mono;

/** Tests scheduled methods that one instance runs, with real nodes. */
@Tag("medium")
class OncePerClusterTests {

    private static final Statement RUNS = Statement.of("SELECT run FROM corrosion_scheduled_runs");
    private static final Statement FAILED = Statement.of("SELECT listener, error FROM corrosion_failed_deliveries");

    private final Path directory;

    OncePerClusterTests(@TempDir Path directory) {
        this.directory = directory;
    }

    private ApplicationContextRunner runner(String node, Class<?> task) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        PropertyPlaceholderAutoConfiguration.class,
                        CorrosionAutoConfiguration.class,
                        CorrosionListenerAutoConfiguration.class))
                .withUserConfiguration(Scheduling.class)
                .withBean(task)
                .withPropertyValues(
                        "corrosion.node.data-directory=" + directory.resolve(node),
                        "corrosion.cluster.host=127.0.0.1",
                        "corrosion.cluster.port=0");
    }

    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    @EnableAsync
    static class Scheduling {}

    /** Counts runs. Its fields cannot be read from outside, since the beans are proxies. */
    abstract static class Task {

        final AtomicInteger runs = new AtomicInteger();

        int runs() {
            return runs.get();
        }
    }

    static class Report extends Task {

        @Scheduled(cron = "* * * * * *")
        @OncePerCluster("report")
        void create() {
            runs.incrementAndGet();
        }
    }

    @Test
    void eachRunIsThatOfOneInstance() {
        runner("a", Report.class).run(one -> {
            Corrosion node = one.getBean(Corrosion.class);
            String seed = "corrosion.cluster.bootstrap=127.0.0.1:"
                    + node.status().address().getPort();
            runner("b", Report.class).withPropertyValues(seed).run(two -> {
                Report first = one.getBean(Report.class);
                Report second = two.getBean(Report.class);
                await().until(() -> node.query(Statement.of("SELECT node FROM corrosion_listeners"))
                                .size()
                        == 2);
                await().until(() -> !node.query(RUNS).isEmpty());
                long begin = node.query(RUNS).get(0).getLong("run");
                int before = first.runs() + second.runs();
                await().until(() -> first.runs() + second.runs() >= before + 3);
                int runs = first.runs() + second.runs() - before;
                // The request for the latest run may not have reached the other node yet.
                long end = Stream.of(node, two.getBean(Corrosion.class))
                        .flatMap(each -> each.query(RUNS).stream())
                        .mapToLong(row -> row.getLong("run"))
                        .max()
                        .orElseThrow();
                long seconds = (end - begin) / 1000;
                assertThat(runs).isLessThanOrEqualTo((int) seconds + 1);
            });
        });
    }

    static class Background extends Task {

        @Async
        @Scheduled(fixedRate = 3_600_000)
        @OncePerCluster("background")
        public void run() {
            runs.incrementAndGet();
        }
    }

    @Test
    void callInTheBackgroundIsRecognizedAsOneOfTheScheduler() {
        runner("a", Background.class).run(context -> {
            Background task = context.getBean(Background.class);
            await().until(() -> task.runs() == 1);
            assertThat(context.getBean(Corrosion.class).query(RUNS))
                    .extracting(Row::values)
                    .containsExactly(List.of(1L));
        });
    }

    static class Reactive extends Task {

        @Scheduled(fixedDelay = 3_600_000)
        @OncePerCluster("reactive")
        Publisher<Integer> run() {
            return Mono.fromCallable(runs::incrementAndGet);
        }
    }

    @Test
    void otherCallersRunTheMethodAtOnce() {
        runner("a", Reactive.class).run(context -> {
            Reactive task = context.getBean(Reactive.class);
            await().until(() -> task.runs() == 1);
            assertThat(Mono.from(task.run()).block()).isEqualTo(2);
            assertThat(context.getBean(Corrosion.class).query(RUNS)).hasSize(1);
        });
    }

    static class Failing {

        private volatile boolean isFull = true;

        void free() {
            isFull = false;
        }

        @Scheduled(fixedRate = 1000)
        @OncePerCluster("${task:cleanup}")
        void run() {
            if (isFull) {
                throw new IllegalStateException("disk full");
            }
        }
    }

    @Test
    void failedRunIsReportedUntilALaterOneSucceeds() {
        runner("a", Failing.class).run(context -> {
            Corrosion node = context.getBean(Corrosion.class);
            await().until(() -> !node.query(FAILED).isEmpty());
            assertThat(node.query(FAILED))
                    .extracting(Row::values)
                    .containsExactly(List.of("cleanup", "java.lang.IllegalStateException: disk full"));
            context.getBean(Failing.class).free();
            await().until(() -> node.query(FAILED).isEmpty());
        });
    }

    static class Cleanup extends Task {

        @Scheduled(cron = "${cron:* * * * * *}")
        @OncePerCluster(value = "cleanup", group = "${group:}")
        void run() {
            runs.incrementAndGet();
        }
    }

    @Test
    void namesBelongToTheApplicationUnlessItGivesAGroup() {
        Statement names = Statement.of("SELECT listener FROM corrosion_listeners");
        runner("a", Cleanup.class)
                .withPropertyValues("spring.application.name=shop", "cron=0 0 0 29 2 *")
                .run(shop -> {
                    Corrosion node = shop.getBean(Corrosion.class);
                    await().until(() -> node.query(names).size() == 1);
                    ApplicationContextRunner other = runner("b", Cleanup.class)
                            .withPropertyValues(
                                    "spring.application.name=billing",
                                    "corrosion.cluster.bootstrap=127.0.0.1:"
                                            + node.status().address().getPort());
                    other.run(billing -> {
                        await().until(() -> billing.getBean(Cleanup.class).runs() > 0);
                        await().untilAsserted(() -> assertThat(node.query(names))
                                .extracting(row -> row.get(0))
                                .containsExactly("billing/cleanup", "cleanup"));
                    });
                    assertThat(shop.getBean(Cleanup.class).runs()).isZero();
                    other.withPropertyValues("group=shop")
                            .run(billing -> await().untilAsserted(() -> assertThat(node.query(names))
                                    .extracting(row -> row.get(0))
                                    .containsExactly("cleanup", "cleanup")));
                });
    }

    static class WithoutSchedule {
        @OncePerCluster("task")
        void run() {}
    }

    static class TooOften {
        @Scheduled(fixedDelay = 100)
        @OncePerCluster("task")
        void run() {}
    }

    private void assertFailure(Class<?> task, String reason) {
        runner("a", task).run(context -> assertThat(context).getFailure().hasStackTraceContaining(reason));
    }

    @Test
    void invalidTaskFailsTheStart() {
        assertFailure(WithoutSchedule.class, "@OncePerCluster needs a @Scheduled method without parameters");
        assertFailure(TooOften.class, "its period is 100 ms, but @OncePerCluster needs at least 1 s");
    }
}
