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
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.http.HttpHeaders;
import org.springframework.http.server.reactive.ServerHttpRequest;
import org.springframework.http.server.reactive.ServerHttpRequestDecorator;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Follows and retries the calls of Spring Cloud Gateway for WebFlux. */
final class GatewayAttempts extends ReactiveLoadBalancerClientFilter {

    private static final String LB = "lb";

    private GatewayAttempts(BeanFactory beans) {
        super(beans.getBean(LoadBalancerClientFactory.class), beans.getBean(GatewayLoadBalancerProperties.class));
    }

    static Object create(BeanFactory beans) {
        return new GatewayAttempts(beans);
    }

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, GatewayFilterChain chain) {
        URI target = exchange.getAttribute(GATEWAY_REQUEST_URL_ATTR);
        if (target == null
                || !(LB.equals(target.getScheme()) || LB.equals(exchange.getAttribute(GATEWAY_SCHEME_PREFIX_ATTR)))) {
            return chain.filter(exchange);
        }
        Attempts attempts = new Attempts();
        exchange.getAttributes().put(Attempts.ATTRIBUTE, attempts);
        AtomicBoolean bodyRead = new AtomicBoolean();
        ServerHttpRequest request = exchange.getRequest();
        ServerWebExchange followed =
                exchange.mutate().request(notingReads(request, bodyRead)).build();
        return attempts.run(() -> super.filter(followed, chain), failure -> {
            if (hasRetryFilter(exchange)) {
                attempts.retriedByApplication();
            }
            boolean repeatable = !bodyRead.get()
                    && exchange.getAttribute(CLIENT_RESPONSE_ATTR) == null
                    && !exchange.getResponse().isCommitted();
            if (!attempts.retry(request.getMethod(), repeatable, failure)) {
                return false;
            }
            ServerWebExchangeUtils.reset(exchange);
            exchange.getAttributes().put(GATEWAY_REQUEST_URL_ATTR, target);
            return true;
        });
    }

    /** Gateway subscribes to the body even if there is none. With HTTP/2, no header has to announce it. */
    private static ServerHttpRequest notingReads(ServerHttpRequest request, AtomicBoolean bodyRead) {
        HttpHeaders headers = request.getHeaders();
        boolean announced = headers.getContentLength() > 0 || headers.containsHeader(HttpHeaders.TRANSFER_ENCODING);
        return new ServerHttpRequestDecorator(request) {
            @Override
            public Flux<DataBuffer> getBody() {
                return super.getBody()
                        .doOnSubscribe(subscription -> bodyRead.compareAndSet(false, announced))
                        .doOnNext(buffer -> bodyRead.set(true));
            }
        };
    }

    /** The filters of a route are anonymous classes, but describe themselves by name. */
    private static boolean hasRetryFilter(ServerWebExchange exchange) {
        return exchange.getAttribute(GATEWAY_ROUTE_ATTR) instanceof Route route
                && route.getFilters().toString().contains("[Retry ");
    }
}
