package dev.corrosion.discovery.loadbalancer;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.springframework.http.client.reactive.ClientHttpRequest;
import org.springframework.web.reactive.function.BodyInserter;
import org.springframework.web.reactive.function.BodyInserters;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ExchangeStrategies;
import reactor.core.publisher.Mono;

/** A request of {@code WebClient} that carries its {@link Attempts}, and notes when it is written. */
final class FollowedRequest extends RequestView {

    private final Map<String, Object> attributes;
    private volatile boolean written;

    FollowedRequest(ClientRequest request, Attempts attempts) {
        super(request);
        this.attributes = new LinkedHashMap<>(request.attributes());
        attributes.put(Attempts.ATTRIBUTE, attempts);
    }

    boolean isEmpty() {
        return request.body().equals(BodyInserters.empty());
    }

    /**
     * Returns whether the HTTP client or a later filter has asked for the body. A request without a body counts only if Spring Cloud's
     * copy keeps {@link #httpRequest}, which it need not do.
     */
    boolean isWritten() {
        return written;
    }

    @Override
    public BodyInserter<?, ? super ClientHttpRequest> body() {
        if (isEmpty()) {
            return request.body();
        }
        // A later filter may read the body by itself, and the body may be a stream.
        BodyInserter<Object, ClientHttpRequest> noting = (message, context) -> {
            written = true;
            return request.body().insert(message, context);
        };
        return noting;
    }

    @Override
    public Consumer<ClientHttpRequest> httpRequest() {
        Consumer<ClientHttpRequest> noting = connected -> written = true;
        Consumer<ClientHttpRequest> own = request.httpRequest();
        return own == null ? noting : own.andThen(noting);
    }

    @Override
    public Mono<Void> writeTo(ClientHttpRequest message, ExchangeStrategies strategies) {
        return ClientRequest.from(this).build().writeTo(message, strategies);
    }

    @Override
    public Map<String, Object> attributes() {
        return Collections.unmodifiableMap(attributes);
    }
}
