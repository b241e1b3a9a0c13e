package dev.corrosion.discovery.loadbalancer;

import java.io.IOException;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequest;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequestAdapter;
import org.springframework.cloud.client.loadbalancer.RequestData;
import org.springframework.cloud.client.loadbalancer.RequestDataContext;
import org.springframework.cloud.loadbalancer.blocking.client.BlockingLoadBalancerClient;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.http.client.ClientHttpResponse;

/** Follows and retries the calls of {@code RestClient} and {@code RestTemplate}, whose interceptors buffer the body. */
final class RestClientAttempts extends BlockingLoadBalancerClient {

    private RestClientAttempts(LoadBalancerClientFactory factory) {
        super(factory);
    }

    static Object create(BeanFactory beans) {
        return new RestClientAttempts(beans.getBean(LoadBalancerClientFactory.class));
    }

    @Override
    public <T> T execute(String service, ServiceInstance first, LoadBalancerRequest<T> request) throws IOException {
        if (!(request instanceof LoadBalancerRequestAdapter<T, ?> adapter
                && adapter.getContext() instanceof RequestDataContext context
                && context.getClientRequest() != null)) {
            return super.execute(service, first, request); // not of an interceptor, so the caller wants this instance
        }
        RequestData data = context.getClientRequest();
        Attempts attempts = new Attempts();
        data.getAttributes().put(Attempts.ATTRIBUTE, attempts);
        ServiceInstance instance = first;
        while (true) {
            try {
                T response = super.execute(service, instance, request);
                if (response instanceof ClientHttpResponse http) {
                    requireStatus(http);
                }
                return response;
            } catch (IOException | RuntimeException e) {
                instance = attempts.retry(data.getHttpMethod(), true, e) ? choose(service, adapter) : null;
                if (instance == null) {
                    throw e;
                }
            } finally {
                attempts.cancel();
            }
        }
    }

    /** HttpURLConnection may wait for the answer only now, and Spring Cloud ignores a failure of that. */
    private static void requireStatus(ClientHttpResponse response) throws IOException {
        try {
            response.getStatusCode();
        } catch (IOException e) {
            response.close();
            throw e;
        }
    }
}
