package dev.corrosion.discovery.loadbalancer;

import java.lang.reflect.Proxy;
import java.net.URI;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.LoadBalancerUriTools;
import org.springframework.cloud.gateway.server.mvc.filter.HttpHeadersFilter;
import org.springframework.cloud.gateway.server.mvc.handler.ProxyExchange;
import org.springframework.cloud.gateway.server.mvc.handler.ProxyExchangeHandlerFunction;
import org.springframework.util.ReflectionUtils;
import org.springframework.web.servlet.function.ServerRequest;
import org.springframework.web.servlet.function.ServerResponse;
import org.springframework.web.util.ContentCachingRequestWrapper;

/**
 * Follows and retries the calls of Spring Cloud Gateway for Web MVC. Its filter for load balancing is no bean, so this
 * works below that filter, where the request is sent.
 */
final class GatewayMvcAttempts implements ProxyExchange {

    private final ProxyExchange sender;

    private GatewayMvcAttempts(ProxyExchange sender) {
        this.sender = sender;
    }

    static Object create(BeanFactory beans) {
        return new ProxyExchangeHandlerFunction(
                new GatewayMvcAttempts(beans.getBean(ProxyExchange.class)),
                beans.getBeanProvider(HttpHeadersFilter.RequestHttpHeadersFilter.class),
                beans.getBeanProvider(HttpHeadersFilter.ResponseHttpHeadersFilter.class));
    }

    @Override
    public RequestBuilder request(ServerRequest request) {
        return sender.request(request);
    }

    @Override
    public ServerResponse exchange(Request request) {
        ServerRequest incoming = request.getServerRequest();
        URI uri = request.getUri();
        if (uri == null || !(incoming.attributes().get(Attempts.ATTRIBUTE) instanceof Attempts attempts)) {
            return sender.exchange(request);
        }
        while (true) {
            ContentCachingRequestWrapper body = new ContentCachingRequestWrapper(incoming.servletRequest(), 1);
            RequestBuilder copy = sender.request(reading(incoming, body))
                    .method(request.getMethod())
                    .uri(uri)
                    .headers(request.getHeaders());
            request.getResponseConsumers().forEach(copy::responseConsumer);
            try {
                ServerResponse response = sender.exchange(copy.build());
                attempts.answered(response.statusCode().value());
                return response;
            } catch (RuntimeException e) {
                boolean unread = body.getContentAsByteArray().length == 0;
                ServiceInstance next = attempts.retry(request.getMethod(), unread, e) ? attempts.startNext() : null;
                if (next == null) {
                    throw e;
                }
                uri = LoadBalancerUriTools.reconstructURI(next, uri);
            }
        }
    }

    /** Returns a request that differs only in where its body is read. Spring has no decorator for this type. */
    private static ServerRequest reading(ServerRequest request, ContentCachingRequestWrapper body) {
        return (ServerRequest) Proxy.newProxyInstance(
                ServerRequest.class.getClassLoader(),
                new Class<?>[] {ServerRequest.class},
                (proxy, method, arguments) -> method.getName().equals("servletRequest")
                        ? body
                        : ReflectionUtils.invokeMethod(method, request, arguments));
    }
}
