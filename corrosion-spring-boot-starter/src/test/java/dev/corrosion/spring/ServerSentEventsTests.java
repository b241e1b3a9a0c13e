package dev.corrosion.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.spring.internal.StreamSession;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.springframework.http.codec.ServerSentEvent;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;
import reactor.test.publisher.TestPublisher;

class ServerSentEventsTests {

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration HEARTBEAT = Duration.ofSeconds(15);

    private final LiveStreams liveStreams = new LiveStreams();
    private final TestPublisher<String> source = TestPublisher.create();
    private final TestPublisher<Integer> ticks = TestPublisher.create();
    private final ServerSentEvents events = new ServerSentEvents(liveStreams, ticks.flux());

    private static String text(ServerSentEvent<?> event) {
        return event.format() + (event.data() == null ? "" : event.data());
    }

    private StepVerifier.Step<String> inVirtualTime(Flux<String> stream, long demand) {
        return StepVerifier.withVirtualTime(
                        () -> new ServerSentEvents(liveStreams).of(stream).map(ServerSentEventsTests::text), demand)
                .expectSubscription();
    }

    private void assertNothingRuns() {
        source.assertWasSubscribed();
        source.assertNoSubscribers();
        ticks.assertWasSubscribed();
        ticks.assertNoSubscribers();
    }

    @Test
    void sendsCommentEvery15Seconds() {
        inVirtualTime(source.flux(), Long.MAX_VALUE)
                .expectNoEvent(HEARTBEAT)
                .expectNext("retry:1000\n:\n")
                .then(() -> source.next("a"))
                .expectNext("data:a")
                .expectNoEvent(HEARTBEAT)
                .expectNext(":\n")
                .thenCancel()
                .verify(PATIENCE);
    }

    @Test
    void streamThatRequestsShareOutlastsTheSessionOfTheFirst() {
        StreamSession ended = () -> Mono.just(Mono.just(false));
        Flux<String> shared = events.of(source.flux()).cache(1).map(ServerSentEventsTests::text);

        StepVerifier.create(shared.contextWrite(context -> context.put(StreamSession.class, ended)))
                .then(() -> ticks.next(1))
                .expectNext("retry:1000\n:\n")
                .then(() -> source.next("a"))
                .expectNext("data:a")
                .thenCancel()
                .verify(PATIENCE);
    }

    @Test
    void stalledClientGetsTheLatestResultAndNoOldComments() {
        inVirtualTime(source.flux().onBackpressureLatest(), 1)
                .then(() -> source.next("a", "b", "c"))
                .expectNext("retry:1000\ndata:a")
                .thenAwait(Duration.ofDays(1))
                .thenRequest(10)
                .then(source::complete)
                .expectNext("data:c")
                .expectComplete()
                .verify(PATIENCE);
    }

    @Test
    void holdsOneElementIfClientStallsAtComment() {
        AtomicLong requested = new AtomicLong();
        inVirtualTime(source.flux().doOnRequest(requested::addAndGet), 3)
                .thenAwait(Duration.ofHours(1))
                .expectNextCount(3)
                .then(() -> source.next("a"))
                .thenRequest(1)
                .expectNext("data:a")
                .then(() -> assertThat(requested).hasValue(1))
                .thenRequest(1)
                .then(() -> source.emit("b"))
                .expectNext("data:b")
                .expectComplete()
                .verify(PATIENCE);
    }

    @Test
    void completesWithItsSource() {
        StepVerifier.create(events.of(source), 0)
                .then(source::complete)
                .expectComplete()
                .verify(PATIENCE);
        assertNothingRuns();
    }

    @Test
    void failsWithItsSourceAfterTheLastElement() {
        StepVerifier.create(events.of(source).map(ServerSentEventsTests::text), 1)
                .then(() -> ticks.next(1))
                .expectNextCount(1)
                .then(() -> source.next("a").error(new IllegalStateException("lost")))
                .thenRequest(1)
                .expectNext("data:a")
                .expectErrorMessage("lost")
                .verify(PATIENCE);
        assertNothingRuns();
    }

    @Test
    void endsAnySourceAtTheStop() {
        StepVerifier.create(events.of(source), 0)
                .then(liveStreams::stop)
                .expectComplete()
                .verify(PATIENCE);
        assertThat(events.of(source).collectList().block(PATIENCE)).isEmpty();
        assertNothingRuns();
    }

    @Test
    void cancelsItsSource() {
        events.of(source).subscribe().dispose();
        assertNothingRuns();
    }

    @Test
    void keepsTheFieldsOfEvents() {
        var named = ServerSentEvent.builder("a").id("7").event("todo").comment("c");
        Flux<ServerSentEvent<Object>> twice = events.of(Flux.just(named.build(), named.build()));
        assertThat(twice.map(ServerSentEventsTests::text).toIterable())
                .containsExactly("id:7\nevent:todo\nretry:1000\n:c\ndata:a", "id:7\nevent:todo\n:c\ndata:a");

        Object slow = named.retry(Duration.ofSeconds(9)).build();
        assertThat(events.of(Mono.just(slow)).blockLast(PATIENCE)).isEqualTo(slow);
    }

    @Test
    void sourceSeesTheContextOfTheRequest() {
        Mono<String> user = Mono.deferContextual(context -> Mono.just(context.get("user")));
        assertThat(events.of(user)
                        .contextWrite(context -> context.put("user", "ann"))
                        .mapNotNull(ServerSentEvent::data)
                        .blockLast(PATIENCE))
                .isEqualTo("ann");
    }

    @Test
    void losesNothingAmongConcurrentComments() {
        Flux<Integer> numbers = Flux.range(0, 2000);
        ServerSentEvents busy =
                new ServerSentEvents(liveStreams, Flux.range(0, 200_000).subscribeOn(Schedulers.boundedElastic()));
        assertThat(busy.of(numbers.publishOn(Schedulers.boundedElastic(), 1))
                        .publishOn(Schedulers.boundedElastic(), 1)
                        .mapNotNull(ServerSentEvent::data)
                        .collectList()
                        .block(PATIENCE))
                .isEqualTo(numbers.collectList().block());
    }
}
