package dev.corrosion.discovery.autoconfigure;

import dev.corrosion.discovery.CorrosionDiscovery;
import dev.corrosion.internal.access.Caller;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.cloud.gateway.filter.headers.HttpHeadersFilter;
import org.springframework.cloud.gateway.server.mvc.filter.HttpHeadersFilter.RequestHttpHeadersFilter;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.HttpHeaders;

/**
 * Lets a gateway mark the requests that it forwards, which by default it does not. A route, or an instance that any local user has
 * registered, may lead to the port of a node, where the clients of the gateway would have the rights of its user. The standard
 * headers would change how services build their URLs.
 */
@AutoConfiguration(after = CorrosionDiscoveryAutoConfiguration.class)
@ConditionalOnClass(HttpHeaders.class)
@ConditionalOnBean(CorrosionDiscovery.class)
final class GatewayHeaderAutoConfiguration {

    private static HttpHeaders marked(HttpHeaders headers) {
        HttpHeaders marked = HttpHeaders.copyOf(headers);
        marked.set(Caller.FORWARDED_HEADER, "true");
        return marked;
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HttpHeadersFilter.class)
    static class WebFlux {

        @Bean
        HttpHeadersFilter corrosionForwardedHeaderFilter() {
            return (headers, exchange) -> marked(headers);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(RequestHttpHeadersFilter.class)
    static class WebMvc {

        @Bean
        RequestHttpHeadersFilter corrosionMvcForwardedHeaderFilter() {
            return (headers, request) -> marked(headers);
        }
    }
}
