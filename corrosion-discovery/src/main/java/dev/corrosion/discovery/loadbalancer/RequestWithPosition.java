package dev.corrosion.discovery.loadbalancer;

import dev.corrosion.spring.position.Positions;
import org.springframework.http.HttpHeaders;
import org.springframework.http.client.reactive.ClientHttpRequest;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ExchangeStrategies;
import reactor.core.publisher.Mono;

/** A request of {@code WebClient} with the header {@link Positions#HEADER}. */
public final class RequestWithPosition extends RequestView {

    private final String position;

    public RequestWithPosition(ClientRequest request, String position) {
        super(request);
        this.position = position;
    }

    /** Only a later filter and an error ask for these. */
    @Override
    public HttpHeaders headers() {
        HttpHeaders headers = HttpHeaders.copyOf(request.headers());
        headers.set(Positions.HEADER, position);
        return HttpHeaders.readOnlyHttpHeaders(headers);
    }

    @Override
    public Mono<Void> writeTo(ClientHttpRequest message, ExchangeStrategies strategies) {
        message.getHeaders().set(Positions.HEADER, position);
        return request.writeTo(message, strategies);
    }
}
