package dev.corrosion.discovery.loadbalancer;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerClientRequestTransformer;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerRetryPolicy;
import org.springframework.cloud.client.loadbalancer.reactive.ReactorLoadBalancerExchangeFilterFunction;
import org.springframework.cloud.client.loadbalancer.reactive.RetryableLoadBalancerExchangeFilterFunction;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.web.reactive.function.BodyInserters;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import reactor.core.publisher.Mono;

/** Follows and retries the calls of {@code WebClient}. */
final class WebClientAttempts {

    private WebClientAttempts() {}

    static Object create(BeanFactory beans) {
        return new ReactorLoadBalancerExchangeFilterFunction(
                beans.getBean(LoadBalancerClientFactory.class), transformers(beans)) {
            @Override
            public Mono<ClientResponse> filter(ClientRequest request, ExchangeFunction next) {
                return Mono.defer(() -> call(request, followed -> super.filter(followed, next)));
            }
        };
    }

    /** Spring Cloud's filter that retries exists only with retry settings, so its calls are just followed. */
    static Object createRetryable(BeanFactory beans) {
        return new RetryableLoadBalancerExchangeFilterFunction(
                beans.getBean(LoadBalancerRetryPolicy.Factory.class),
                beans.getBean(LoadBalancerClientFactory.class),
                transformers(beans)) {
            @Override
            public Mono<ClientResponse> filter(ClientRequest request, ExchangeFunction next) {
                return Mono.defer(() -> call(request, followed -> super.filter(followed, next)));
            }
        };
    }

    private static List<LoadBalancerClientRequestTransformer> transformers(BeanFactory beans) {
        var all = beans.getBeanProvider(LoadBalancerClientRequestTransformer.class);
        return all.orderedStream().toList();
    }

    private static Mono<ClientResponse> call(
            ClientRequest request, Function<ClientRequest, Mono<ClientResponse>> balanced) {
        Attempts attempts = new Attempts();
        AtomicBoolean bodyRead = new AtomicBoolean();
        ClientRequest.Builder builder = ClientRequest.from(request).attribute(Attempts.ATTRIBUTE, attempts);
        if (!request.body().equals(BodyInserters.empty())) {
            builder.body((message, context) -> {
                bodyRead.set(true); // it may be a stream
                return request.body().insert(message, context);
            });
        }
        ClientRequest followed = builder.build();
        return attempts.run(() -> balanced.apply(followed), e -> attempts.retry(request.method(), !bodyRead.get(), e));
    }
}
