package dev.corrosion.spring.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionEvent.Columns;
import dev.corrosion.SubscriptionEvent.EndOfQuery;
import dev.corrosion.SubscriptionEvent.RowChange;
import dev.corrosion.SubscriptionEvent.RowSnapshot;
import dev.corrosion.SubscriptionLostException;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.internal.BackOff;
import dev.corrosion.spring.Change;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.LiveStreams;
import dev.corrosion.spring.StubCorrosion;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

/** Tests the error handling of listeners. */
@NullUnmarked
@ExtendWith(OutputCaptureExtension.class)
class RunningListenerTests {

    private static final UUID SUBSCRIPTION = new UUID(1, 2);

    private final StubCorrosion node = new StubCorrosion();
    private final CorrosionTemplate template = new CorrosionTemplate(node, new LiveStreams());
    private final CorrosionListeners listeners = new CorrosionListeners(
            template, Duration.ofMillis(5), Duration.ofMillis(20), 10, Duration.ZERO, () -> false);
    private final Target target = new Target();

    static class Target {

        final BlockingQueue<Object> calls = new LinkedBlockingQueue<>();
        final AtomicInteger failures = new AtomicInteger();
        volatile CountDownLatch gate = new CountDownLatch(0);
        volatile Mono<Void> result = Mono.empty();
        volatile boolean lacksClass;

        Mono<Void> onChange(Change<Long> change) throws Exception {
            calls.add(change.type() + " " + change.value());
            if (failures.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
                throw new IllegalStateException("not now");
            }
            if (lacksClass) {
                lacksClass = false;
                throw new NoClassDefFoundError("jakarta/mail/Message");
            }
            gate.await();
            return result;
        }

        void onResult(List<Long> rows) {
            calls.add(rows);
            if (failures.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
                throw new IllegalStateException("not now");
            }
        }
    }

    @BeforeEach
    void setColumns() {
        node.columns = List.of("n");
    }

    @AfterEach
    void close() {
        target.gate.countDown();
        listeners.close();
        template.close();
    }

    private void listen(String method, Class<?> parameter) throws Exception {
        listeners.add(
                ListenerMethod.of(target, Target.class, Target.class.getDeclaredMethod(method, parameter)),
                new ListenerSettings(
                        Statement.of("SELECT n FROM t"),
                        "",
                        Delivery.EVERY_INSTANCE,
                        List.of(),
                        1,
                        "",
                        StartFrom.EXISTING_ROWS));
        listeners.start();
    }

    private static Row row(long n) {
        return Row.of(List.of("n"), n);
    }

    private void emit(SubscriptionEvent event) {
        node.events.tryEmitNext(event).orThrow();
    }

    private void emitInitialResult(long... rows) {
        emit(new Columns(SUBSCRIPTION, List.of("n")));
        for (long n : rows) {
            emit(new RowSnapshot(n, row(n)));
        }
        emit(new EndOfQuery(10, Map.of()));
    }

    private void insert(long n, long changeId) {
        emit(new RowChange(SubscriptionEvent.Type.INSERT, n, row(n), null, changeId, null, 0, true));
    }

    private void expect(Object... calls) throws InterruptedException {
        for (Object call : calls) {
            assertThat(target.calls.poll(2, TimeUnit.MINUTES)).isEqualTo(call);
        }
    }

    @Test
    void failedChangeIsRetriedBeforeTheNextOne(CapturedOutput output) throws Exception {
        target.failures.set(2);
        listen("onChange", Change.class);

        emitInitialResult(1);
        insert(2, 11);

        expect("INSERT 1", "INSERT 1", "INSERT 1", "INSERT 2");
        assertThat(output.getOut())
                .contains("Target.onChange(Change) failed to handle a change of row 1", "not now")
                .contains("succeeded after 2 failed attempts");
        assertThat(output.getOut().lines().filter(line -> line.contains("ERROR")))
                .hasSize(1);
    }

    @Test
    void failedResultIsFollowedByTheLatest() throws Exception {
        Sinks.Many<List<Row>> results = Sinks.many().replay().latest();
        node.results = results;
        target.failures.set(1);
        listen("onResult", List.class);

        results.tryEmitNext(List.of(row(1))).orThrow();
        expect(List.of(1L), List.of(1L));
        results.tryEmitNext(List.of(row(1), row(2))).orThrow();
        expect(List.of(1L, 2L));
    }

    @Test
    void errorOfTheJvmIsAFailedCall(CapturedOutput output) throws Exception {
        target.lacksClass = true;
        listen("onChange", Change.class);

        emitInitialResult(1);

        expect("INSERT 1", "INSERT 1");
        assertThat(output.getOut()).contains("jakarta/mail/Message");
    }

    @Test
    void failedPublisherIsAFailedCall() throws Exception {
        target.result = Mono.defer(() -> {
            target.result = Mono.empty();
            return Mono.error(new IllegalStateException("later"));
        });
        listen("onChange", Change.class);

        emitInitialResult(1);

        expect("INSERT 1", "INSERT 1");
    }

    @Test
    void interruptedSubscriptionResumesAfterTheLastHandledChange() throws Exception {
        listen("onChange", Change.class);
        emitInitialResult(1);
        insert(2, 11);
        expect("INSERT 1", "INSERT 2");
        Sinks.Many<SubscriptionEvent> broken = node.events;
        node.events = Sinks.many().unicast().onBackpressureBuffer();

        broken.tryEmitError(new CorrosionException("the disk is slow")).orThrow();

        await().until(() -> node.subscribedWith.from() != null);
        assertThat(node.subscribedWith.from()).isEqualTo(new SubscriptionOptions.Position(SUBSCRIPTION, 11));
        emit(new Columns(SUBSCRIPTION, List.of("n")));
        insert(3, 12);
        expect("INSERT 3");
    }

    @Test
    void lostPositionRestartsWithCurrentRows(CapturedOutput output) throws Exception {
        listen("onChange", Change.class);
        emitInitialResult(1);
        insert(2, 11);
        expect("INSERT 1", "INSERT 2"); // so the end of the initial result has given it a position
        Sinks.Many<SubscriptionEvent> broken = node.events;
        Sinks.Many<SubscriptionEvent> lost = Sinks.many().unicast().onBackpressureBuffer();
        node.events = lost;
        broken.tryEmitError(new CorrosionException("the disk is slow")).orThrow();
        await().until(() -> node.subscribedWith.from() != null);
        node.events = Sinks.many().unicast().onBackpressureBuffer();

        lost.tryEmitError(new SubscriptionLostException("too long ago")).orThrow();
        await().until(() -> node.subscribedWith.from() == null);
        emitInitialResult(1, 2);

        expect("INSERT 1", "INSERT 2");
        assertThat(output.getOut()).contains("receives the current rows again");
    }

    @Test
    void goesOnWithoutStoringItsPosition(CapturedOutput output) throws Exception {
        RunningListener<Long> listener = new RunningListener<>(
                ListenerMethod.of(target, Target.class, Target.class.getDeclaredMethod("onChange", Change.class)),
                Statement.of("SELECT n FROM t"),
                node,
                template.mapper(Long.class),
                Schedulers.boundedElastic(),
                new BackOff(Duration.ofMillis(5), Duration.ofMillis(20)),
                new PositionFile(Path.of("target", "missing directory", "corrosion.db"), "cache"));
        listener.start();
        emitInitialResult(1);
        insert(2, 11);
        insert(3, 12);

        expect("INSERT 1", "INSERT 2", "INSERT 3");
        listener.dispose();
        assertThat(node.subscribedWith.from()).isNull();
        assertThat(output.getOut().lines().filter(line -> line.contains("ERROR")))
                .singleElement()
                .asString()
                .contains("failed to store its position");
    }

    @Test
    void stopWaitsForTheRunningCallAndPreventsFurtherOnes() throws Exception {
        target.gate = new CountDownLatch(1);
        listen("onChange", Change.class);
        emitInitialResult(1, 2);
        expect("INSERT 1");
        CountDownLatch stopped = new CountDownLatch(1);

        listeners.stop(stopped::countDown);
        assertThat(stopped.await(100, TimeUnit.MILLISECONDS)).isFalse();
        target.gate.countDown();

        assertThat(stopped.await(2, TimeUnit.MINUTES)).isTrue();
        assertThat(target.calls).isEmpty();
    }

    @Test
    void stopDoesNotWaitForARetry() throws Exception {
        target.failures.set(Integer.MAX_VALUE);
        listen("onChange", Change.class);
        emitInitialResult(1);
        expect("INSERT 1", "INSERT 1");
        CountDownLatch stopped = new CountDownLatch(1);

        listeners.stop(stopped::countDown);

        assertThat(stopped.await(2, TimeUnit.MINUTES)).isTrue();
    }
}
