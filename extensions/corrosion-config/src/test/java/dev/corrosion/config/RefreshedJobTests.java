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
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.scope.GenericScope;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.KotlinDetector;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;

/** Tests a job and a listener in the refresh scope, in a module that has no Kotlin. */
class RefreshedJobTests {

    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    @EnableAsync
    static class Scheduling {

        @Bean
        AtomicBoolean refreshesDuringCreation() {
            return new AtomicBoolean();
        }
    }

    @RefreshScope
    static class Report {

        Report(GenericScope scope, AtomicBoolean refreshesDuringCreation) {
            if (refreshesDuringCreation.getAndSet(false)) {
                scope.destroy();
            }
        }

        @CorrosionListener(
                value = "SELECT id FROM corrosion_members",
                name = "members",
                key = "id",
                delivery = Delivery.ONE_INSTANCE)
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

    @Test
    void refreshChangesTheScheduleAndTheRunIsAwaited(@TempDir Path directory) {
        assertThat(KotlinDetector.isKotlinPresent()).isFalse();
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        RefreshAutoConfiguration.class,
                        CorrosionAutoConfiguration.class,
                        CorrosionListenerAutoConfiguration.class))
                .withUserConfiguration(Scheduling.class, Report.class)
                .withPropertyValues(
                        "corrosion.node.data-directory=" + directory,
                        "corrosion.cluster.host=127.0.0.1",
                        "corrosion.listener.max-attempts=1",
                        "corrosion.cluster.port=0")
                .run(context -> {
                    Statement failed =
                            Statement.of("SELECT 1 FROM corrosion_failed_deliveries WHERE error LIKE '%no paper'");
                    for (String cron : List.of("0 0 0 29 2 *", "0 0 1 29 2 *", "* * * * * *")) {
                        context.getBean(AtomicBoolean.class).set(cron.startsWith("0 0 0"));
                        TestPropertyValues.of("cron=" + cron).applyTo(context);
                        context.getBean(GenericScope.class).destroy();
                        await().untilAsserted(() -> assertThat(context.getBean(ScheduledTaskHolder.class)
                                        .getScheduledTasks())
                                .map(task -> ((CronTask) task.getTask()).getExpression())
                                .containsExactly(cron));
                    }
                    await().until(() ->
                            context.getBean(Corrosion.class).query(failed).size() == 2);
                });
    }
}
