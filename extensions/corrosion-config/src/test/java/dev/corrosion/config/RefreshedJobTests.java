package dev.corrosion.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.spring.Change;
import dev.corrosion.spring.autoconfigure.CorrosionAutoConfiguration;
import dev.corrosion.spring.autoconfigure.CorrosionListenerAutoConfiguration;
import dev.corrosion.spring.listener.CorrosionListener;
import dev.corrosion.spring.listener.Delivery;
import dev.corrosion.spring.listener.OncePerCluster;
import dev.corrosion.spring.listener.StartFrom;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.scope.GenericScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.KotlinDetector;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;

/** Tests a job and a listener in the refresh scope, in a module that has no Kotlin. */
class RefreshedJobTests {

    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    @EnableAsync
    static class Scheduling {}

    @RefreshScope
    static class Report {

        @CorrosionListener(
                value = "SELECT id FROM corrosion_members",
                name = "members",
                key = "id",
                delivery = Delivery.ONE_INSTANCE,
                startFrom = StartFrom.EXISTING_ROWS)
        void listen(Change<String> member) {
            create();
        }

        @Async
        @Scheduled(cron = "${cron:-}")
        @OncePerCluster("report")
        void create() {
            throw new IllegalStateException("no paper");
        }
    }

    /** Has no listener: a call through the proxy holds a lock of the scope, for which a refresh in the constructor would wait. */
    static class Cleanup implements DisposableBean {

        Cleanup(Runnable duringCreation) {
            duringCreation.run();
        }

        @Scheduled(cron = "${cron:-}")
        @OncePerCluster("cleanup")
        void run() {}

        @Override
        public void destroy() {}
    }

    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    static class InterruptedCreation {

        final AtomicReference<Runnable> duringNextCreation = new AtomicReference<>(() -> {});

        @Bean
        @RefreshScope
        Cleanup cleanup() {
            return new Cleanup(duringNextCreation.getAndSet(() -> {}));
        }

        @Bean
        ThreadPoolTaskScheduler taskScheduler() {
            return new ThreadPoolTaskScheduler();
        }
    }

    private final Path directory;

    RefreshedJobTests(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void refreshChangesTheScheduleAndTheRunIsAwaited() {
        assertThat(KotlinDetector.isKotlinPresent()).isFalse();
        application().withUserConfiguration(Scheduling.class, Report.class).run(context -> {
            for (String cron : List.of("0 0 0 29 2 *", "0 0 1 29 2 *", "* * * * * *")) {
                refresh(context, cron);
                awaitOnlySchedule(context, cron);
            }
            Statement failed = Statement.of("SELECT 1 FROM corrosion_failed_deliveries WHERE error LIKE '%no paper'");
            await().until(() -> context.getBean(Corrosion.class).query(failed).size() == 2);
        });
    }

    /** If another instance is created meanwhile, the scope takes the destruction of the dropped one for that of the other. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refreshDuringTheCreationLeavesOneScheduleThatFollowsLaterRefreshes(boolean isOvertaken) {
        application().withUserConfiguration(InterruptedCreation.class).run(context -> {
            ThreadPoolTaskScheduler scheduler = context.getBean(ThreadPoolTaskScheduler.class);
            CompletableFuture<Void> interrupted = new CompletableFuture<>();
            context.getBean(InterruptedCreation.class).duringNextCreation.set(() -> {
                context.getBean(GenericScope.class).destroy();
                if (isOvertaken) {
                    CompletableFuture.runAsync(() -> context.getBean(ScopedProxyUtils.getTargetBeanName("cleanup")))
                            .join();
                }
                interrupted.complete(null);
            });
            refresh(context, "0 0 0 29 2 *");
            interrupted.join();
            scheduler.submit(() -> {}).get(); // the creation has ended
            scheduler.submit(() -> {}).get(); // and so have the tasks that the creation has scheduled
            awaitOnlySchedule(context, "0 0 0 29 2 *");

            refresh(context, "0 0 1 29 2 *");

            awaitOnlySchedule(context, "0 0 1 29 2 *");
        });
    }

    private ApplicationContextRunner application() {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        RefreshAutoConfiguration.class,
                        CorrosionAutoConfiguration.class,
                        CorrosionListenerAutoConfiguration.class))
                .withPropertyValues(
                        "corrosion.node.data-directory=" + directory,
                        "corrosion.cluster.host=127.0.0.1",
                        "corrosion.listener.max-attempts=1",
                        "corrosion.cluster.port=0");
    }

    private static void refresh(ConfigurableApplicationContext context, String cron) {
        TestPropertyValues.of("cron=" + cron).applyTo(context);
        context.getBean(GenericScope.class).destroy();
    }

    private static void awaitOnlySchedule(ConfigurableApplicationContext context, String cron) {
        await().untilAsserted(() -> assertThat(
                        context.getBean(ScheduledTaskHolder.class).getScheduledTasks())
                .map(task -> ((CronTask) task.getTask()).getExpression())
                .containsExactly(cron));
    }
}
