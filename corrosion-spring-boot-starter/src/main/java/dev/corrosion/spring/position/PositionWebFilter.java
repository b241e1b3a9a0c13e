package dev.corrosion.spring.position;

import dev.corrosion.spring.position.Positions.Received;
import java.util.LinkedHashMap;
import java.util.Map;
import org.springframework.core.Ordered;
import org.springframework.http.HttpHeaders;
import org.springframework.http.server.reactive.ServerHttpRequest;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** On WebFlux, lets a request wait for its position, and gives the response one. */
public final class PositionWebFilter implements WebFilter, Ordered {

    private final Positions positions;

    public PositionWebFilter(Positions positions) {
        this.positions = positions;
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE + 2;
    }

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
        ServerHttpRequest request = exchange.getRequest();
        HttpHeaders headers = request.getHeaders();
        Received received = positions.received(headers.getOrEmpty(Positions.HEADER), cookies(request));
        String origin = headers.getOrigin();
        boolean isCrossOrigin = origin != null
                && Origins.isOther(
                        origin,
                        headers::getFirst,
                        request.getURI().getHost(),
                        request.getURI().getPort());
        Mono<Void> wait =
                positions.await(received, isCrossOrigin, request.getMethod().name());
        ServerWebExchange followed = PositionExchange.of(exchange, positions, received, isCrossOrigin);
        if (wait == null) {
            return chain.filter(followed);
        }
        // A wait ends on a thread of the node, where no code of the application may run. On Tomcat, that code may
        // block.
        Scheduler next = Schedulers.isInNonBlockingThread() ? Schedulers.parallel() : Schedulers.boundedElastic();
        return wait.publishOn(next).then(Mono.defer(() -> chain.filter(followed)));
    }

    private static Map<String, String> cookies(ServerHttpRequest request) {
        if (!request.getHeaders().containsHeader(HttpHeaders.COOKIE)) {
            return Map.of();
        }
        Map<String, String> ours = new LinkedHashMap<>();
        request.getCookies().forEach((name, cookies) -> {
            if (PositionCookies.isName(name) && !cookies.isEmpty()) {
                ours.put(name, cookies.get(0).getValue());
            }
        });
        return ours;
    }
}
