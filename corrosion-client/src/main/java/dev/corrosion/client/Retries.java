package dev.corrosion.client;

import dev.corrosion.CorrosionException;
import java.util.concurrent.atomic.AtomicInteger;
import reactor.core.publisher.Flux;
import reactor.util.retry.Retry;

/** Repeats requests on the next connection. */
final class Retries {
    private Retries() {}

    /** Sends a request at most twice, since it may be what ends the agents. */
    static <T> Flux<T> bounded(Flux<T> request) {
        return Flux.defer(() -> {
            AtomicInteger sent = new AtomicInteger();
            return request.retryWhen(Retry.indefinitely()
                            .filter(e -> e instanceof DisconnectedException lost
                                    && (!lost.wasSent() || sent.incrementAndGet() < 2)))
                    .onErrorMap(
                            DisconnectedException.class,
                            e -> new CorrosionException(
                                    e.getMessage()
                                            + ", the second loss during this request. It is not sent again: see the log of the agent",
                                    e));
        });
    }
}
