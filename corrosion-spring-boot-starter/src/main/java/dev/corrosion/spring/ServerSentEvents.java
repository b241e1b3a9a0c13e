package dev.corrosion.spring;

import dev.corrosion.spring.internal.StreamSession;
import dev.corrosion.spring.transaction.BlockedChain;
import java.time.Duration;
import java.util.Objects;
import org.reactivestreams.Publisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.http.codec.ServerSentEvent;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Turns live streams into server-sent events, for controllers of Web MVC and WebFlux. The bean exists if the application has
 * {@code spring-web}.
 *
 * <pre>{@code
 * return events.of(corrosion.live(String.class, "SELECT text FROM greetings"));
 * }</pre>
 */
// Not a method of the template: reflection on a bean fails if one of its signatures names a missing class.
public final class ServerSentEvents {

    private static final Logger log = LoggerFactory.getLogger(ServerSentEvents.class);

    private static final Duration HEARTBEAT = Duration.ofSeconds(15);

    /** Browsers would wait several seconds, and again if they reach the instance that is stopping. */
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final LiveStreams liveStreams;
    private final Flux<?> ticks;

    /** Creates an instance whose streams end when {@code liveStreams} stops. */
    @Autowired // for @Import, since there is a second constructor
    public ServerSentEvents(LiveStreams liveStreams) {
        this(liveStreams, Flux.defer(() -> Flux.interval(HEARTBEAT)));
    }

    ServerSentEvents(LiveStreams liveStreams, Flux<?> ticks) {
        this.liveStreams = liveStreams;
        this.ticks = ticks;
    }

    /**
     * Returns an event for each element of a stream, and a comment every 15 seconds. The comments keep proxies from closing a
     * quiet connection, and let Web MVC notice that a client has left.
     *
     * <p>The result completes or fails with the stream, and completes when the application begins to stop. It holds at most one
     * element for a client that does not read. Its first event tells the browser to reconnect after one second, unless that
     * event has its own {@code retry}.
     *
     * <p>If a controller returns the result to a request with an HTTP session, it also completes in place of the first comment after
     * the session has ended or changed its ID, as by a logout. The stream does not keep the session alive.
     *
     * @param stream the data of the events. To give events a name or an ID, emit {@link ServerSentEvent}s, which are not wrapped
     *     again, and declare the result as {@code Flux<ServerSentEvent<Object>>}.
     */
    public <T> Flux<ServerSentEvent<T>> of(Publisher<? extends T> stream) {
        Flux<ServerSentEvent<T>> events = Flux.from(stream).map(ServerSentEvents::event);
        ServerSentEvent<T> comment = ServerSentEvent.<T>builder().comment("").build();
        Flux<ServerSentEvent<T>> beating = Flux.from(subscriber -> {
            // A shared stream has the context of its first request, whose logout must not end it for the others.
            boolean isShared = BlockedChain.isShared(BlockedChain.lastStage(subscriber));
            Flux.deferContextual(context -> context.hasKey(StreamSession.class) && !isShared
                            ? whileValid(context.get(StreamSession.class), events, comment)
                            : Heartbeats.add(events, ticks, comment))
                    .subscribe(subscriber);
        });
        // An opening event for the retry would commit the status 200 before the stream can refuse the request.
        return liveStreams.untilStop(beating.index((index, event) -> index == 0 ? withRetry(event) : event));
    }

    /** The check comes before the heartbeat, since a response saves its session when it sends its first bytes. */
    private <T> Flux<T> whileValid(StreamSession session, Flux<T> events, T heartbeat) {
        Sinks.Empty<Void> ended = Sinks.empty();
        Flux<Boolean> beats = session.find()
                .timeout(HEARTBEAT)
                .onErrorComplete() // only a session that the request has not used needs a lookup
                .defaultIfEmpty(Mono.just(true))
                .flatMapMany(check -> ticks.onBackpressureDrop().concatMap(tick -> orInvalid(check), 1))
                .doOnNext(valid -> {
                    if (!valid) {
                        ended.emitEmpty(Sinks.EmitFailureHandler.FAIL_FAST);
                    }
                })
                .takeWhile(valid -> valid);
        return Heartbeats.add(events, beats, heartbeat).takeUntilOther(ended.asMono());
    }

    /** Without an answer, the stream ends too. The browser reconnects, and the application then checks its login. */
    private static Mono<Boolean> orInvalid(Mono<Boolean> check) {
        return check.timeout(HEARTBEAT)
                .doOnError(e -> log.debug("Ending a stream, because its session cannot be read", e))
                .onErrorReturn(false);
    }

    @SuppressWarnings("unchecked") // T is Object for a stream of events
    private static <T> ServerSentEvent<T> event(T element) {
        return element instanceof ServerSentEvent<?> event
                ? (ServerSentEvent<T>) event
                : ServerSentEvent.builder(element).build();
    }

    private static <T> ServerSentEvent<T> withRetry(ServerSentEvent<T> event) {
        ServerSentEvent.Builder<T> copy =
                ServerSentEvent.<T>builder().data(event.data()).retry(Objects.requireNonNullElse(event.retry(), RETRY));
        if (event.id() != null) {
            copy.id(event.id());
        }
        if (event.event() != null) {
            copy.event(event.event());
        }
        if (event.comment() != null) {
            copy.comment(event.comment());
        }
        return copy.build();
    }
}
