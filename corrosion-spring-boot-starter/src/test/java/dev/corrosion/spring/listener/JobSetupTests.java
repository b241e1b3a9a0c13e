package dev.corrosion.spring.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.autoconfigure.CorrosionJobsOffAutoConfiguration;
import dev.corrosion.spring.listener.JobCluster.Scheduling;
import io.micrometer.observation.ObservationRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;

/** Tests jobs in applications that are set up, stopped and started in different ways. */
@ExtendWith(OutputCaptureExtension.class)
class JobSetupTests {

    private final JobCluster cluster = new JobCluster();
    private final Path directory;

    JobSetupTests(@TempDir Path directory) {
        this.directory = directory;
    }

    private ApplicationContextRunner instance(String name, Class<?>... beans) {
        return cluster.prepare(Applications.in(directory.resolve(name), beans))
                .withConfiguration(AutoConfigurations.of(CorrosionJobsOffAutoConfiguration.class));
    }

    static class Report extends JobTable.Jobs {
        @Scheduled(cron = "${cron:*/10 * * * * *}")
        @OncePerCluster("report")
        void create() {
            runs.add("report", 0);
        }
    }

    record Caller(Report report) {
        @Scheduled(initialDelay = 5000)
        void call() {
            report.create();
        }
    }

    @Test
    void applicationMayDeclareSpringsProcessorItself() {
        instance("a", Report.class, Caller.class)
                .withBean(ScheduledAnnotationBeanPostProcessor.class)
                .run(context -> {
                    cluster.join(context, 1);
                    cluster.advanceTo(20);
                    assertThat(cluster.runs.get("report")).containsExactly(5.0, 10.0, 20.0);
                });
        instance("a", JobTable.Shapes.class)
                .withBean(ScheduledAnnotationBeanPostProcessor.class)
                .run(context ->
                        assertThat(context).getFailure().hasStackTraceContaining("use @EnableScheduling instead"));
    }

    @Test
    void lazyJobRunsAlthoughAClockWasFarAheadUntilItsTaskIsCancelled() {
        instance("a", Scheduling.class, Report.class)
                .withInitializer(context ->
                        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                .run(context -> {
                    cluster.join(context, 1);
                    cluster.advanceTo(10);
                    context.getBean(CorrosionTemplate.class)
                            .execute(List.of(Statement.of(
                                    "UPDATE corrosion_scheduled_runs SET requested_at = requested_at * 2")))
                            .block();
                    cluster.advanceTo(20);
                    Set<ScheduledTask> tasks =
                            context.getBean(ScheduledTaskHolder.class).getScheduledTasks();
                    assertThat(tasks).singleElement().hasToString(Report.class.getName() + ".create");
                    tasks.forEach(ScheduledTask::cancel);
                    cluster.advanceTo(40);
                    assertThat(cluster.runs.get("report")).containsExactly(10.0, 20.0);
                });
    }

    @Test
    void callsOfALateSchedulerNeitherAddNorShiftRuns() {
        instance("a", Scheduling.class, Report.class, Deployed.class).run(context -> {
            cluster.join(context, 3);
            cluster.advanceTo(14);
            context.getBean(ScheduledTaskHolder.class)
                    .getScheduledTasks()
                    .forEach(task -> task.getTask().getRunnable().run());
            cluster.advanceTo(20);
            assertThat(cluster.runs)
                    .isEqualTo(Map.of("report", List.of(10.0, 20.0), "once", List.of(1.0), "rate", List.of(0.0, 15.0)));
        });
    }

    @Test
    void instanceThatDoesNotScheduleAJobTakesNoPartInIt(CapturedOutput log) {
        for (ApplicationContextRunner runner : List.of(
                instance("a", Report.class),
                instance("a", Scheduling.class, Report.class).withPropertyValues("cron=-"))) {
            runner.run(context -> {
                assertThat(context.getBean(CorrosionListeners.class))
                        .hasFieldOrPropertyWithValue("listeners", List.of());
            });
        }
        assertThat(log).containsOnlyOnce("create() does not run on this instance: add @EnableScheduling");
    }

    @Test
    void jobDoesNotRunWithoutListenersAndIsPlainWithoutCorrosion(CapturedOutput log) {
        ApplicationContextRunner runner = instance("a", Scheduling.class, Report.class);
        runner.withPropertyValues("corrosion.listener.enabled=false").run(context -> cluster.advanceTo(10));
        runner.withPropertyValues("corrosion.enabled=false").run(context -> cluster.advanceTo(20));
        assertThat(cluster.runs.get("report")).containsExactly(20.0);
        assertThat(log).contains("since corrosion.listener.enabled is false", "@OncePerCluster has no effect");
    }

    @Test
    void invalidScheduleFailsTheStartWithSpringsReason() {
        instance("a", Scheduling.class, Report.class)
                .withPropertyValues("cron=* *")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContaining("'create': Cron expression must consist of 6 fields"));
    }

    @Test
    void jobInAParentContextFailsTheStart() {
        new ApplicationContextRunner()
                .withUserConfiguration(Scheduling.class, Report.class)
                .withBean(JobTable.Runs.class, () -> (job, seconds) -> {})
                .run(parent -> instance("a").withParent(parent).run(context -> assertThat(context)
                        .getFailure()
                        .isInstanceOf(InvalidListenerException.class)
                        .hasMessageContainingAll("create()", "move its bean from the parent context")));
    }

    static class Deployed extends JobTable.Jobs {
        @Scheduled(initialDelay = 1000)
        @OncePerCluster("once")
        void once() {
            runs.add("once", 0);
        }

        @Scheduled(fixedRate = 15_000)
        @OncePerCluster("rate")
        void rate() {
            runs.add("rate", 0);
        }
    }

    @Test
    @Tag("medium")
    void rollingUpdateKeepsARateAndDoesNotRepeatAOneTimeJob() {
        instance("old", Scheduling.class, Deployed.class).run(old -> {
            cluster.join(old, 2);
            cluster.advanceTo(4);
            instance("new", Scheduling.class, Deployed.class).run(next -> {
                cluster.join(next, 2);
                cluster.advanceTo(10);
                old.close();
                ScheduledRuns once = new ScheduledRuns(next.getBean(Corrosion.class), "once", "once");
                await().until(() ->
                        !once.hasInstanceSince(once.node().status().startedAt().minusMillis(1)));
                cluster.advanceTo(30);
                assertThat(cluster.runs).isEqualTo(Map.of("once", List.of(1.0), "rate", List.of(0.0, 15.0, 30.0)));
            });
        });
    }

    record Qualified(ObservationRegistry observations) {
        @Scheduled(initialDelay = 0, scheduler = "reports")
        @OncePerCluster("qualified")
        CompletableFuture<Void> run() {
            String where = Thread.currentThread().getName() + " "
                    + Objects.requireNonNull(observations.getCurrentObservation())
                            .getContext()
                            .getName();
            return CompletableFuture.runAsync(() -> {
                throw new IllegalStateException(where);
            });
        }
    }

    static class LongAndShort {
        final CountDownLatch shortRuns = new CountDownLatch(2);
        volatile boolean isWaiting;

        @Scheduled(initialDelay = 0)
        @OncePerCluster("long")
        void waitForTheOther() throws InterruptedException {
            isWaiting = true;
            shortRuns.await();
        }

        @Scheduled(fixedRate = 1000)
        @OncePerCluster("short")
        void fail() {
            if (isWaiting) {
                shortRuns.countDown();
            }
            throw new IllegalStateException("of the job");
        }
    }

    @Test
    @Tag("medium")
    void longJobDoesNotHoldUpOthersAndFailuresReachTheErrorHandler() {
        List<Throwable> handled = new CopyOnWriteArrayList<>();
        ThreadPoolTaskScheduler oneThread = new ThreadPoolTaskScheduler();
        oneThread.setErrorHandler(handled::add);
        Applications.in(directory, Scheduling.class)
                .withBean(LongAndShort.class)
                .withBean("taskScheduler", TaskScheduler.class, () -> oneThread)
                .run(context -> {
                    await().until(() ->
                            context.getBean(LongAndShort.class).shortRuns.getCount() == 0 && !handled.isEmpty());
                    assertThat(handled.get(0)).hasMessage("of the job");
                });
    }

    /** Spring Boot uses this kind of scheduler for virtual threads. */
    @Test
    void runIsObservedOnItsSchedulerAndALaterFailureIsListed() {
        SimpleAsyncTaskScheduler reports = new SimpleAsyncTaskScheduler();
        reports.setThreadNamePrefix("reports-");
        ObservationRegistry observations = ObservationRegistry.create();
        observations.observationConfig().observationHandler(any -> true);
        Applications.in(directory, Scheduling.class)
                .withBean(Qualified.class, () -> new Qualified(observations))
                .withBean("taskScheduler", ThreadPoolTaskScheduler.class)
                .withBean("reports", TaskScheduler.class, () -> reports)
                .withBean(SchedulingConfigurer.class, () -> registrar -> registrar.setObservationRegistry(observations))
                .run(context -> {
                    Statement errors = Statement.of("SELECT error FROM corrosion_failed_deliveries");
                    List<Row> failed = await().until(
                                    () -> context.getBean(Corrosion.class).query(errors), rows -> !rows.isEmpty());
                    assertThat(failed.get(0).get("error"))
                            .asString()
                            .matches("java.lang.IllegalStateException: reports-\\d+ tasks.scheduled.execution");
                });
    }
}
