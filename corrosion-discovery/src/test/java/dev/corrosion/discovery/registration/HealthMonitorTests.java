package dev.corrosion.discovery.registration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.discovery.ServiceStatus;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.scheduler.Schedulers;

@NullUnmarked
class HealthMonitorTests {

    private static final Duration NEVER = Duration.ofHours(1);
    private static final HealthReport UNHEALTHY = new HealthReport(ServiceStatus.DOWN, "db DOWN");

    private final List<HealthReport> reports = new CopyOnWriteArrayList<>();
    private volatile HealthReport health = HealthReport.UP;
    private HealthMonitor follower;

    @AfterEach
    void stop() {
        follower.stop();
    }

    private void startMonitor(ApplicationHealth asked, Duration interval, Duration timeout) {
        follower = new HealthMonitor(asked, interval, timeout, reports::add);
        follower.start();
    }

    @Test
    void runsCheckOnRequest() {
        startMonitor(() -> health, NEVER, NEVER);
        assertThat(follower.check()).isEqualTo(HealthReport.UP);
        health = UNHEALTHY;
        follower.requestCheck();
        await().until(() -> reports.contains(UNHEALTHY));
        health = HealthReport.UP;
        assertThat(follower.check()).isEqualTo(HealthReport.UP);
    }

    @Test
    void schedulesOnlyTheNextCheckWhileIdle() {
        Thread test = Thread.currentThread();
        List<Runnable> scheduled = new CopyOnWriteArrayList<>();
        Schedulers.onScheduleHook("count", task -> {
            if (test.equals(Thread.currentThread())) {
                scheduled.add(task);
            }
            return task;
        });
        try {
            startMonitor(() -> health, NEVER, NEVER);
        } finally {
            Schedulers.resetOnScheduleHook("count");
        }

        assertThat(scheduled).hasSize(1);
    }

    @Test
    void runsChecksPeriodically() {
        startMonitor(() -> health, Duration.ofMillis(50), NEVER);
        assertThat(follower.check()).isEqualTo(HealthReport.UP);
        health = UNHEALTHY;
        await().until(() -> reports.contains(UNHEALTHY));
    }

    @Test
    void reportsFailedCheckAsDownWithoutExceptionMessage() {
        startMonitor(
                () -> {
                    throw new IllegalStateException("the password is 123");
                },
                NEVER,
                NEVER);
        assertThat(follower.check().status()).isEqualTo(ServiceStatus.DOWN);
        assertThat(follower.check().detail()).contains("IllegalStateException").doesNotContain("123");
    }

    @Test
    void reportsDownOnTimeoutAndRecoversWhenCheckCompletes() {
        CountDownLatch answer = new CountDownLatch(1);
        startMonitor(
                () -> {
                    try {
                        answer.await();
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                    return HealthReport.UP;
                },
                Duration.ofMillis(50),
                Duration.ofMillis(100));
        for (int i = 0; i < 10; i++) {
            follower.requestCheck();
        }
        assertThat(follower.check().status()).isEqualTo(ServiceStatus.DOWN);
        await().until(() -> reports.stream().anyMatch(report -> report.status() == ServiceStatus.DOWN));
        answer.countDown();
        await().until(() -> reports.contains(HealthReport.UP));
        await().until(() -> follower.check().equals(HealthReport.UP));
    }

    @Test
    void canBeRestarted() {
        startMonitor(() -> health, NEVER, NEVER);
        follower.check();
        follower.stop();
        health = UNHEALTHY;
        follower.start();
        assertThat(follower.check()).isEqualTo(UNHEALTHY);
    }
}
