package dev.corrosion.sample.page;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.stereotype.Component;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Makes the calls of the page, and counts which instances answer them. A window cannot count that itself: instances get calls in turn,
 * so each of two windows may always reach the same one.
 */
@Component
class Calls {

    private static final Duration SECOND = Duration.ofSeconds(1);

    private final WebClient http;
    private final Sinks.Many<Way> ways = Sinks.many().multicast().directBestEffort();

    Calls(WebClient.Builder loadBalanced) {
        this.http = loadBalanced.build();
    }

    /** Names of the instances of orders and stock that a call went through. */
    record Way(String askedBy, String answeredBy) {}

    /** Number of all calls in a second, and of those that went through each instance. */
    record Second(int calls, Map<String, Integer> byInstance) {

        Second plus(Way way) {
            Map<String, Integer> counts = new HashMap<>(byInstance);
            List.of(way.askedBy(), way.answeredBy()).forEach(name -> counts.merge(name, 1, Integer::sum));
            return new Second(calls + 1, counts);
        }
    }

    Mono<Way> call() {
        return http.get()
                .uri("http://orders/orders/availability/tea")
                .retrieve()
                .bodyToMono(Way.class)
                .doOnNext(this::count);
    }

    private synchronized void count(Way way) {
        ways.emitNext(way, Sinks.EmitFailureHandler.FAIL_FAST);
    }

    /** Emits the calls of all windows once a second. A client that does not read misses seconds. */
    Flux<Second> seconds() {
        return ways.asFlux()
                .window(SECOND)
                .flatMap(second -> second.reduce(new Second(0, Map.of()), Second::plus))
                .onBackpressureDrop();
    }
}
