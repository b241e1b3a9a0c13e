package dev.corrosion.discovery.loadbalancer;

import java.net.URI;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.cloud.gateway.server.mvc.common.MvcUtils;
import org.springframework.cloud.gateway.server.mvc.filter.HttpHeadersFilter;
import org.springframework.cloud.gateway.server.mvc.handler.ProxyExchange;
import org.springframework.cloud.gateway.server.mvc.handler.ProxyExchangeHandlerFunction;
import org.springframework.web.servlet.function.ServerRequest;
import org.springframework.web.servlet.function.ServerResponse;

/**
 * Records and retries the calls of Gateway for Web MVC. The load balancer filter of that gateway is not a bean and
 * cannot be replaced, so this class replaces the handler that sends the request.
 */
final class GatewayMvcAttempts extends ProxyExchangeHandlerFunction {

    GatewayMvcAttempts(BeanFactory beans) {
        super(
                beans.getBean(ProxyExchange.class),
                beans.getBeanProvider(HttpHeadersFilter.RequestHttpHeadersFilter.class),
                beans.getBeanProvider(HttpHeadersFilter.ResponseHttpHeadersFilter.class));
    }

    @Override
    public ServerResponse handle(ServerRequest request) {
        // The attempts outlast their route, as when a fallback forwards the request to another one.
        if (!(request.attributes().get(Attempts.ATTRIBUTE) instanceof Attempts attempts
                && request.attributes().get(MvcUtils.GATEWAY_REQUEST_URL_ATTR) instanceof URI uri
                && attempts.isRunning()
                && attempts.isTarget(uri))) {
            return super.handle(request);
        }
        try {
            ServerResponse response = super.handle(request);
            attempts.answered(response.statusCode().value());
            return response;
        } catch (RuntimeException e) {
            if (!attempts.move(
                    e, Attempts.isSafe(request.method(), request.headers().asHttpHeaders()), false)) {
                throw e;
            }
            attempts.awaitTarget().block();
            MvcUtils.setRequestUrl(request, attempts.atTarget(uri));
            attempts.start();
            return handle(request);
        }
    }
}
