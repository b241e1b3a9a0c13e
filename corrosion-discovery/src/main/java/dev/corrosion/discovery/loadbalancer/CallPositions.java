package dev.corrosion.discovery.loadbalancer;

import dev.corrosion.discovery.CorrosionDiscovery;
import dev.corrosion.discovery.CorrosionServiceInstance;
import dev.corrosion.spring.position.Positions;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.CompletionContext;
import org.springframework.cloud.client.loadbalancer.LoadBalancerLifecycle;
import org.springframework.cloud.client.loadbalancer.LoadBalancerUriTools;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.RequestDataContext;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.cloud.client.loadbalancer.ResponseData;
import org.springframework.http.HttpHeaders;

/**
 * Exchanges positions with the instances of the catalogue. The application's own calls send and collect them. The routes of a gateway
 * only pass on those of each client.
 */
public final class CallPositions implements LoadBalancerLifecycle<Object, Object, ServiceInstance> {

    /** Attributes with the target of a route. They are spelled out, since either gateway may be missing. */
    private static final String WEBFLUX_TARGET =
            "org.springframework.cloud.gateway.support.ServerWebExchangeUtils.gatewayRequestUrl";

    private static final String MVC_TARGET = "GatewayServerMvc.gatewayRequestUrl";

    /** Attribute with the service of a route, which Gateway for Web MVC does not keep. */
    public static final String SERVICE = CallPositions.class.getName();

    private final Positions positions;
    private final CorrosionDiscovery discovery;

    public CallPositions(Positions positions, CorrosionDiscovery discovery) {
        this.positions = positions;
        this.discovery = discovery;
    }

    /** Returns the value of {@link Positions#HEADER} for a call of this instance, or null for none. */
    public @Nullable String forCall(@Nullable ServiceInstance instance) {
        String position = positions.forCall();
        // A supplier of the application may have wrapped the instance.
        return position != null
                        && instance != null
                        && (instance instanceof CorrosionServiceInstance
                                || isInCatalogue(instance.getServiceId(), instance.getUri()))
                ? position
                : null;
    }

    private boolean isInCatalogue(@Nullable String service, @Nullable URI target) {
        return service != null
                && target != null
                && discovery.instances(service).stream()
                        .anyMatch(instance -> instance.getPort() == target.getPort()
                                && LoadBalancerUriTools.reconstructURI(instance, target)
                                        .getRawAuthority()
                                        .equals(target.getRawAuthority()));
    }

    /** Returns the headers that a route sends to its target, which gets a position only if it is an instance in the catalogue. */
    public HttpHeaders forRoute(HttpHeaders headers, @Nullable String service, @Nullable URI target) {
        List<String> cookies = headers.getOrEmpty(HttpHeaders.COOKIE);
        boolean hasCookie = cookies.stream().anyMatch(line -> line.contains(Positions.COOKIE));
        if ((!hasCookie && !headers.containsHeader(Positions.HEADER)) || isInCatalogue(service, target)) {
            return headers;
        }
        HttpHeaders without = HttpHeaders.copyOf(headers);
        without.remove(Positions.HEADER);
        if (hasCookie) {
            String others = cookies.stream()
                    .flatMap(line -> Arrays.stream(line.split(";")))
                    .map(String::strip)
                    .filter(cookie -> !Positions.isCookie(cookie))
                    .collect(Collectors.joining("; "));
            without.remove(HttpHeaders.COOKIE);
            if (!others.isEmpty()) {
                without.set(HttpHeaders.COOKIE, others);
            }
        }
        return without;
    }

    void returned(HttpHeaders response) {
        positions.returned(response.getFirst(Positions.HEADER));
    }

    @Override
    public void onStart(Request<Object> request) {}

    @Override
    public void onStartRequest(Request<Object> request, Response<ServiceInstance> chosen) {
        Map<String, Object> attributes = attributes(request);
        ServiceInstance instance = chosen.getServer();
        if (instance != null && attributes.containsKey(MVC_TARGET)) {
            attributes.put(SERVICE, instance.getServiceId());
        }
    }

    @Override
    public void onComplete(CompletionContext<Object, ServiceInstance, Object> call) {
        if (call.getClientResponse() instanceof ResponseData response
                && response.getHeaders().containsHeader(Positions.HEADER)
                && !attributes(call.getLoadBalancerRequest()).containsKey(WEBFLUX_TARGET)) {
            returned(response.getHeaders());
        }
    }

    private static Map<String, Object> attributes(@Nullable Request<?> request) {
        return request != null
                        && request.getContext() instanceof RequestDataContext context
                        && context.getClientRequest() != null
                ? context.getClientRequest().getAttributes()
                : Map.of();
    }
}
