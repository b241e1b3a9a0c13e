package dev.corrosion.spring.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.corrosion.spring.LiveStreams;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.test.StepVerifier;

class LatestValueTests {

    private final LatestValue<Integer> value = new LatestValue<>();

    @Test
    void slowAndLateSubscribersGetLastValueBeforeTheEnd() {
        value.set(1);
        StepVerifier.create(value.asFlux(), 1)
                .expectNext(1)
                .then(() -> List.of(2, 3).forEach(value::set))
                .then(value::complete)
                .thenRequest(1)
                .expectNext(3)
                .verifyComplete();
        StepVerifier.create(value.asFlux()).expectNext(3).verifyComplete();
    }

    @Test
    void changeDuringFirstDeliveryFollowsIt() {
        List<Integer> seen = new ArrayList<>();
        value.set(1);

        value.asFlux().take(2).doOnNext(now -> value.set(now + 1)).subscribe(seen::add);

        assertThat(seen).containsExactly(1, 2);
    }

    @Test
    void liveStreamCostsNoMoreAmongManyOthers() {
        Flux<Object> stream = new LiveStreams().untilStop(Flux.never());
        long amongFew = bytesForEach(stream, 500);

        assertThat(bytesForEach(stream, 10_000)).isLessThan(2 * amongFew);
    }

    private static long bytesForEach(Flux<Object> stream, int subscribers) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        Stream.<Disposable>generate(stream::subscribe)
                .limit(subscribers)
                .toList()
                .forEach(Disposable::dispose);
        return (threads.getCurrentThreadAllocatedBytes() - before) / subscribers;
    }
}
