package dev.corrosion.discovery.loadbalancer;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Meters of the load balancers, for each of the first {@value #MAX_SERVICES} services that are called. */
public final class LoadBalancerMetrics implements MeterBinder {

    private static final int MAX_SERVICES = 500;
    private static final String PREFIX = "corrosion.loadbalancer.";

    private final LoadBalancers balancers;

    public LoadBalancerMetrics(LoadBalancers balancers) {
        this.balancers = balancers;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        AtomicInteger services = new AtomicInteger();
        balancers.listen(created -> {
            var unused = created.inUse.thenAccept(balancer -> {
                if (services.incrementAndGet() <= MAX_SERVICES) {
                    bind(balancer, registry);
                }
            });
        });
    }

    private void bind(AdaptiveLoadBalancer balancer, MeterRegistry registry) {
        Tags service = Tags.of("service", balancer.service);
        for (String state : InstanceView.STATES) {
            registry.gauge(PREFIX + "instances", service.and("state", state), balancer, same -> count(same, state));
        }
        MeterRegistry.More more = registry.more();
        more.counter(PREFIX + "ejections", service, balancer.ejections);
        more.counter(PREFIX + "retries", service.and("outcome", "sent"), balancer.retries);
        more.counter(PREFIX + "retries", service.and("outcome", "over-budget"), balancer.retriesOverBudget);
    }

    private double count(AdaptiveLoadBalancer balancer, String state) {
        balancer.refresh().subscribe();
        List<InstanceView> all =
                state.equals("excluded") ? balancers.instances(balancer.service) : balancer.instances();
        return (double) all.stream().filter(one -> one.state().equals(state)).count();
    }
}
