package dev.corrosion.discovery.loadbalancer;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerClientRequestTransformer;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerRetryPolicy;
import org.springframework.cloud.client.loadbalancer.reactive.ReactorLoadBalancerExchangeFilterFunction;
import org.springframework.cloud.client.loadbalancer.reactive.RetryableLoadBalancerExchangeFilterFunction;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import org.springframework.web.reactive.function.client.WebClientRequestException;
import reactor.core.publisher.Mono;

/** Records the results of the calls of {@code WebClient}, and retries calls at another instance. */
final class WebClientAttempts {

    private WebClientAttempts() {}

    static Object create(BeanFactory beans) {
        CallPositions positions = beans.getBeanProvider(CallPositions.class).getIfAvailable();
        return new ReactorLoadBalancerExchangeFilterFunction(new ReactiveClientFactory(beans), transformers(beans)) {
            @Override
            public Mono<ClientResponse> filter(ClientRequest request, ExchangeFunction next) {
                return Mono.defer(() -> call(request, next, super::filter, positions));
            }
        };
    }

    /**
     * Replaces the retrying filter of Spring Cloud. The application has configured its own retries then, so the
     * replacement only records results.
     */
    static Object createRetryable(BeanFactory beans) {
        CallPositions positions = beans.getBeanProvider(CallPositions.class).getIfAvailable();
        return new RetryableLoadBalancerExchangeFilterFunction(
                beans.getBean(LoadBalancerRetryPolicy.Factory.class),
                new ReactiveClientFactory(beans),
                transformers(beans)) {
            @Override
            public Mono<ClientResponse> filter(ClientRequest request, ExchangeFunction next) {
                return Mono.defer(() -> call(request, next, super::filter, positions));
            }
        };
    }

    private static List<LoadBalancerClientRequestTransformer> transformers(BeanFactory beans) {
        var all = beans.getBeanProvider(LoadBalancerClientRequestTransformer.class);
        return all.orderedStream().toList();
    }

    private static Mono<ClientResponse> call(
            ClientRequest request,
            ExchangeFunction next,
            ExchangeFilterFunction balancer,
            @Nullable CallPositions positions) {
        Attempts attempts = new Attempts(true);
        FollowedRequest followed = new FollowedRequest(request, attempts);
        ExchangeFunction reporting =
                sent -> attempts.follow(Mono.defer(() -> next.exchange(sent)).doOnNext(response -> {
                    attempts.answered(response.statusCode().value());
                    if (positions != null) {
                        positions.returned(response.headers().asHttpHeaders());
                    }
                }));
        return attempts.runSubscribed(
                () -> balancer.filter(followed, reporting),
                failure -> failure instanceof WebClientRequestException failed
                        && attempts.isTarget(failed.getUri()) // and not a call that a later filter has made
                        && attempts.move(
                                failed,
                                followed.isEmpty() && Attempts.isSafe(failed.getMethod(), request.headers()),
                                !followed.isWritten()));
    }
}
