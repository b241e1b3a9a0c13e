package dev.corrosion.discovery.loadbalancer;

import static org.springframework.cloud.gateway.support.ServerWebExchangeUtils.CLIENT_RESPONSE_ATTR;
import static org.springframework.cloud.gateway.support.ServerWebExchangeUtils.GATEWAY_REQUEST_URL_ATTR;
import static org.springframework.cloud.gateway.support.ServerWebExchangeUtils.GATEWAY_ROUTE_ATTR;
import static org.springframework.cloud.gateway.support.ServerWebExchangeUtils.GATEWAY_SCHEME_PREFIX_ATTR;

import java.net.URI;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.cloud.gateway.config.GatewayLoadBalancerProperties;
import org.springframework.cloud.gateway.filter.GatewayFilterChain;
import org.springframework.cloud.gateway.filter.ReactiveLoadBalancerClientFilter;
import org.springframework.cloud.gateway.route.Route;
import org.springframework.cloud.gateway.support.ServerWebExchangeUtils;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.server.reactive.ServerHttpRequest;
import org.springframework.http.server.reactive.ServerHttpRequestDecorator;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;

/** Records the results of the calls of Spring Cloud Gateway for WebFlux, and retries calls at another instance. */
final class GatewayAttempts extends ReactiveLoadBalancerClientFilter {

    private static final String LB = "lb";

    GatewayAttempts(BeanFactory beans) {
        super(new ReactiveClientFactory(beans), beans.getBean(GatewayLoadBalancerProperties.class));
    }

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, GatewayFilterChain chain) {
        URI target = exchange.getAttribute(GATEWAY_REQUEST_URL_ATTR);
        if (target == null
                || !(LB.equals(target.getScheme()) || LB.equals(exchange.getAttribute(GATEWAY_SCHEME_PREFIX_ATTR)))) {
            return chain.filter(exchange);
        }
        Attempts attempts = new Attempts(true);
        exchange.getAttributes().put(Attempts.ATTRIBUTE, attempts);
        ServerHttpRequest request = exchange.getRequest();
        if ("websocket".equalsIgnoreCase(request.getHeaders().getUpgrade())) { // see WebSocketAttempts
            return super.filter(exchange, chain).contextWrite(Context.of(Attempts.class, attempts));
        }
        // Gateway subscribes to the body once it is connected, even if there is none.
        AtomicBoolean written = new AtomicBoolean();
        AtomicBoolean safe = new AtomicBoolean(Attempts.isSafe(request.getMethod(), request.getHeaders()));
        ServerHttpRequest watched = new ServerHttpRequestDecorator(request) {
            @Override
            public Flux<DataBuffer> getBody() {
                return super.getBody()
                        .doOnSubscribe(subscription -> written.set(true))
                        .doOnNext(buffer -> safe.set(false)); // with HTTP/2, no header has to announce a body
            }
        };
        ServerWebExchange followed = exchange.mutate().request(watched).build();
        Runnable restoreRequest = Attempts.restorer(request.getHeaders());
        Runnable restoreResponse = Attempts.restorer(exchange.getResponse().getHeaders());
        GatewayFilterChain reporting =
                sent -> attempts.follow(chain.filter(sent).doOnSuccess(none -> {
                    HttpStatusCode status = exchange.getResponse().getStatusCode();
                    if (status != null) {
                        attempts.answered(status.value());
                    }
                }));
        return attempts.run(() -> super.filter(followed, reporting), failure -> {
            attempts.retriedByApplication = hasRetryFilter(exchange);
            if (exchange.getAttribute(CLIENT_RESPONSE_ATTR) != null
                    || exchange.getResponse().isCommitted()
                    || !attempts.move(failure, safe.get(), !written.get())) {
                return false;
            }
            ServerWebExchangeUtils.reset(exchange);
            restoreRequest.run();
            restoreResponse.run();
            exchange.getAttributes().put(GATEWAY_REQUEST_URL_ATTR, target);
            return true;
        });
    }

    /** The filters of a route are anonymous classes, but describe themselves by name. */
    private static boolean hasRetryFilter(ServerWebExchange exchange) {
        return exchange.getAttribute(GATEWAY_ROUTE_ATTR) instanceof Route route
                && route.getFilters().toString().contains("[Retry ");
    }
}
