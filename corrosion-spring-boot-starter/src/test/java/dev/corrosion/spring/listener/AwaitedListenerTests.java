package dev.corrosion.spring.listener;

import static dev.corrosion.spring.listener.Applications.ONE_ROW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.spring.Change;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.support.SimpleThreadScope;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import reactor.adapter.JdkFlowAdapter;
import reactor.core.publisher.Mono;

/** Tests listeners that return before their work is done. */
@ExtendWith(OutputCaptureExtension.class)
class AwaitedListenerTests {

    /** Work that lasts until the test ends it. */
    static class Work {
        final CompletableFuture<String> begun = new CompletableFuture<>();
        final CompletableFuture<Void> end = new CompletableFuture<>();

        void run() {
            begun.complete(Thread.currentThread().getName() + " "
                    + TransactionSynchronizationManager.isActualTransactionActive());
            end.join();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAsync
    @EnableTransactionManagement
    static class Advice {
        @Bean
        Executor mail() {
            return task -> new Thread(task, "mail").start();
        }

        @Bean
        DataSourceTransactionManager transactions() {
            return new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:sqlite::memory:"));
        }
    }

    static class Shapes {
        private final Executor threads = new SimpleAsyncTaskExecutor();

        @Async("mail")
        @Transactional
        void async(List<Work> work) {
            work.get(0).run();
        }

        @Async("mail")
        Future<Void> asyncFuture(List<Work> work) {
            return completable(work);
        }

        @Async("mail")
        CompletionStage<Void> asyncStage(List<Work> work) {
            return stage(work);
        }

        @Async("mail")
        Mono<Void> asyncMono(List<Work> work) {
            return Mono.fromFuture(() -> completable(work));
        }

        CompletableFuture<Void> completable(List<Work> work) {
            return CompletableFuture.runAsync(work.get(0)::run, threads);
        }

        CompletionStage<Void> stage(List<Work> work) {
            return completable(work).minimalCompletionStage();
        }

        Future<Void> future(List<Work> work) {
            FutureTask<Void> task = new FutureTask<>(work.get(0)::run, null);
            threads.execute(task);
            return task;
        }

        Flow.Publisher<Void> flow(List<Work> work) {
            return JdkFlowAdapter.publisherToFlowPublisher(asyncMono(work));
        }

        @SuppressWarnings("FutureReturnValueIgnored") // the listener finds it
        final Object isFinal(List<Work> work) {
            return CompletableFuture.runAsync(work.get(0)::run, threads);
        }
    }

    @Scope(value = "thread", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class Scoped extends Shapes {}

    @ParameterizedTest
    @ValueSource(
            strings = {
                "async",
                "asyncFuture",
                "asyncStage",
                "asyncMono",
                "completable",
                "stage",
                "future",
                "flow",
                "isFinal"
            })
    void callEndsWithTheWork(String shape) {
        for (Class<?> type : List.of(Shapes.class, Scoped.class)) {
            new ApplicationContextRunner()
                    .withInitializer(
                            context -> context.getBeanFactory().registerScope("thread", new SimpleThreadScope()))
                    .withUserConfiguration(Advice.class, type)
                    .run(context -> {
                        ListenerMethod method = ListenerMethod.of(
                                context.getBean(type), type, Shapes.class.getDeclaredMethod(shape, List.class));
                        Work work = new Work();
                        CompletableFuture<?> call = method.call(List.of(work)).toFuture();
                        assertThat(call).isNotDone();
                        work.end.complete(null);
                        call.join();
                        if (shape.equals("async")) {
                            assertThat(work.begun).isCompletedWithValue("mail true");
                        }
                        Work failing = new Work();
                        failing.end.completeExceptionally(new NoClassDefFoundError("no mail"));
                        assertThatThrownBy(method.call(List.of(failing))::block).hasStackTraceContaining("no mail");
                    });
        }
    }

    static class Mailer {
        private final List<String> calls = new CopyOnWriteArrayList<>();

        List<String> calls() {
            return calls;
        }

        private void failOnce(String name) {
            boolean isFirst = !calls.contains(name);
            calls.add(name);
            if (isFirst) {
                throw new StackOverflowError(name);
            }
        }

        @Async("mail")
        @CorrosionListener(ONE_ROW)
        void change(Change<String> change) {
            failOnce("change");
        }

        @CorrosionListener(ONE_ROW)
        CompletableFuture<Void> result(List<String> rows) {
            return CompletableFuture.runAsync(() -> failOnce("result"));
        }

        @Async("mail")
        @CorrosionListener(
                value = ONE_ROW,
                name = "mailer",
                key = "id",
                delivery = Delivery.ONE_INSTANCE,
                startFrom = StartFrom.EXISTING_ROWS)
        void shared(Change<String> change) {
            failOnce("shared");
        }

        @CorrosionListener(ONE_ROW)
        List<Future<Void>> several(List<String> rows) {
            return List.of();
        }

        @CorrosionListener(ONE_ROW)
        Thread thread(List<String> rows) {
            return Thread.currentThread();
        }

        @CorrosionListener(ONE_ROW)
        String text(List<String> rows) {
            return "";
        }
    }

    @Test
    void failuresAreRetriedAndWhatCannotBeAwaitedIsReported(@TempDir Path directory, CapturedOutput log) {
        Applications.in(directory, Advice.class, Mailer.class).run(context -> {
            assertThat(log.getAll().lines().filter(line -> line.contains("cannot be awaited")))
                    .hasSize(2)
                    .anyMatch(line -> line.contains("several(List)"))
                    .anyMatch(line -> line.contains("thread(List)"));
            await().untilAsserted(() -> assertThat(context.getBean(Mailer.class).calls())
                    .containsExactlyInAnyOrder("change", "change", "result", "result", "shared", "shared"));
        });
    }
}
