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

/** Actuator endpoint {@code loadbalancer}: which calls each instance gets from this process, and why. */
@Endpoint(id = "loadbalancer")
@RegisterReflectionForBinding(InstanceView.class)
public final class LoadBalancerEndpoint {

    private final LoadBalancers balancers;

    public LoadBalancerEndpoint(LoadBalancers balancers) {
        this.balancers = balancers;
    }

    /** Returns the instances of each service that this process has called. */
    @ReadOperation
    public Map<String, List<InstanceView>> services() {
        refresh();
        Map<String, List<InstanceView>> all = new LinkedHashMap<>();
        balancers.all().forEach(balancer -> all.put(balancer.service, balancers.instances(balancer.service)));
        return all;
    }

    @ReadOperation
    public List<InstanceView> service(@Selector String service) {
        refresh();
        return balancers.instances(service);
    }

    /** Asks the load balancers for their instances. After a timeout, the endpoint shows the previous lists. */
    private void refresh() {
        Flux<Void> all = Flux.fromIterable(balancers.all()).flatMap(AdaptiveLoadBalancer::refresh);
        all.take(Duration.ofSeconds(1)).blockLast();
    }
}
