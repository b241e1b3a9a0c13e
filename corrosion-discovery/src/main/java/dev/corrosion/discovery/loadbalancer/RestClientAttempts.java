package dev.corrosion.discovery.loadbalancer;

import java.io.IOException;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.cloud.client.loadbalancer.HttpRequestLoadBalancerRequest;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequest;
import org.springframework.cloud.loadbalancer.blocking.client.BlockingLoadBalancerClient;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.http.HttpRequest;

/**
 * Retries the calls of {@code RestClient} and {@code RestTemplate} at another instance. These clients do not report
 * whether a request was sent, so only GET and HEAD are retried.
 */
final class RestClientAttempts extends BlockingLoadBalancerClient {

    RestClientAttempts(BeanFactory beans) {
        super(beans.getBean(LoadBalancerClientFactory.class));
    }

    @Override
    public <T> T execute(String service, LoadBalancerRequest<T> request) throws IOException {
        HttpRequest http = request instanceof HttpRequestLoadBalancerRequest<T> of ? of.getHttpRequest() : null;
        boolean safe = http != null && Attempts.isSafe(http.getMethod(), http.getHeaders());
        Runnable restore = safe && http != null ? Attempts.restorer(http.getHeaders()) : () -> {};
        return new Attempts(false).runBlocking(safe, second -> {
            if (second) {
                restore.run();
            }
            return super.execute(service, request);
        });
    }
}
