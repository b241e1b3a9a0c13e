package dev.corrosion.discovery.loadbalancer;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.aot.hint.annotation.RegisterReflectionForBinding;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Actuator endpoint {@code loadbalancer}: which calls each instance gets from this process, and why. */
@Endpoint(id = "loadbalancer")
@RegisterReflectionForBinding(InstanceView.class)
public final class LoadBalancerEndpoint {

    /** After this time, the lists of the last calls are shown. */
    private static final Duration REFRESH_TIMEOUT = Duration.ofSeconds(1);

    private final LoadBalancers balancers;

    public LoadBalancerEndpoint(LoadBalancers balancers) {
        this.balancers = balancers;
    }

    /** Returns the instances of each service that this process has called. */
    @ReadOperation
    public Map<String, List<InstanceView>> services() {
        refresh(List.copyOf(balancers.services()));
        Map<String, List<InstanceView>> all = new LinkedHashMap<>();
        balancers.services().forEach(service -> all.put(service, balancers.instances(service)));
        return all;
    }

    @ReadOperation
    public List<InstanceView> service(@Selector String service) {
        refresh(List.of(service));
        return balancers.instances(service);
    }

    private void refresh(List<String> services) {
        Flux.fromIterable(services)
                .mapNotNull(balancers::get)
                .flatMap(AdaptiveLoadBalancer::refresh)
                .timeout(REFRESH_TIMEOUT, Mono.empty())
                .blockLast();
    }
}
