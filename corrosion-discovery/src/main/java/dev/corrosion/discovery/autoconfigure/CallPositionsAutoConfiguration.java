package dev.corrosion.discovery.autoconfigure;

import dev.corrosion.discovery.CorrosionDiscovery;
import dev.corrosion.discovery.loadbalancer.CallPositions;
import dev.corrosion.discovery.loadbalancer.RequestWithPosition;
import dev.corrosion.spring.autoconfigure.CorrosionPositionAutoConfiguration;
import dev.corrosion.spring.position.Positions;
import feign.Request;
import java.net.URI;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequestTransformer;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerClientRequestTransformer;
import org.springframework.cloud.gateway.filter.headers.HttpHeadersFilter;
import org.springframework.cloud.gateway.server.mvc.common.MvcUtils;
import org.springframework.cloud.gateway.server.mvc.filter.HttpHeadersFilter.RequestHttpHeadersFilter;
import org.springframework.cloud.gateway.support.ServerWebExchangeUtils;
import org.springframework.cloud.openfeign.loadbalancer.LoadBalancerFeignRequestTransformer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.HttpHeaders;
import org.springframework.http.client.support.HttpRequestWrapper;
import org.springframework.web.reactive.function.client.ClientRequest;

/** Connects {@link CallPositions} to each kind of load-balanced client. */
@AutoConfiguration(after = {CorrosionDiscoveryAutoConfiguration.class, CorrosionPositionAutoConfiguration.class})
@ConditionalOnClass(HttpHeaders.class)
@ConditionalOnBean({CorrosionDiscovery.class, Positions.class})
final class CallPositionsAutoConfiguration {

    @Bean
    CallPositions corrosionCallPositions(Positions positions, CorrosionDiscovery discovery) {
        return new CallPositions(positions, discovery);
    }

    @Bean
    LoadBalancerRequestTransformer corrosionRestClientPosition(CallPositions positions) {
        return (request, instance) -> {
            String position = positions.forCall(instance);
            if (position == null) {
                return request;
            }
            // A copy, since another attempt may go to an instance outside the catalogue.
            HttpHeaders headers = HttpHeaders.copyOf(request.getHeaders());
            headers.set(Positions.HEADER, position);
            return new HttpRequestWrapper(request) {
                @Override
                public HttpHeaders getHeaders() {
                    return headers;
                }
            };
        };
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ClientRequest.class)
    static class WebClient {

        @Bean
        LoadBalancerClientRequestTransformer corrosionWebClientPosition(CallPositions positions) {
            return (request, instance) -> {
                String position = positions.forCall(instance);
                return position == null ? request : new RequestWithPosition(request, position);
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LoadBalancerFeignRequestTransformer.class)
    static class Feign {

        @Bean
        LoadBalancerFeignRequestTransformer corrosionFeignPosition(CallPositions positions) {
            return (request, instance) -> {
                String position = positions.forCall(instance);
                if (position == null) {
                    return request;
                }
                Map<String, Collection<String>> headers = new HashMap<>(request.headers());
                headers.put(Positions.HEADER, List.of(position));
                return Request.create(
                        request.httpMethod(),
                        request.url(),
                        headers,
                        request.body(),
                        request.charset(),
                        request.requestTemplate());
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HttpHeadersFilter.class)
    static class GatewayForWebFlux {

        @Bean
        HttpHeadersFilter corrosionRoutePosition(CallPositions positions) {
            return (headers, exchange) -> {
                Response<ServiceInstance> chosen =
                        exchange.getAttribute(ServerWebExchangeUtils.GATEWAY_LOADBALANCER_RESPONSE_ATTR);
                ServiceInstance instance = chosen == null ? null : chosen.getServer();
                return positions.forRoute(
                        headers,
                        instance == null ? null : instance.getServiceId(),
                        exchange.getAttribute(ServerWebExchangeUtils.GATEWAY_REQUEST_URL_ATTR));
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(RequestHttpHeadersFilter.class)
    static class GatewayForWebMvc {

        @Bean
        RequestHttpHeadersFilter corrosionMvcRoutePosition(CallPositions positions) {
            return (headers, request) ->
                    positions.forRoute(headers, (String) request.attributes().get(CallPositions.SERVICE), (URI)
                            request.attributes().get(MvcUtils.GATEWAY_REQUEST_URL_ATTR));
        }
    }
}
