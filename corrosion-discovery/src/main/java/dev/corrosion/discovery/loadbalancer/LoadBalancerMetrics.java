package dev.corrosion.discovery.loadbalancer;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToLongFunction;

/** Meters of the load balancers, for each of the first {@value #MAX_SERVICES} services that are called. */
public final class LoadBalancerMetrics implements MeterBinder {

    private static final int MAX_SERVICES = 500;
    private static final String RETRIES = "Calls that were moved to another instance, or were not for lack of budget";

    private final LoadBalancers balancers;

    public LoadBalancerMetrics(LoadBalancers balancers) {
        this.balancers = balancers;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        AtomicInteger services = new AtomicInteger();
        balancers.listen(service -> {
            if (services.incrementAndGet() <= MAX_SERVICES) {
                bind(service, registry);
            }
        });
    }

    private void bind(String service, MeterRegistry registry) {
        for (InstanceView.State state : InstanceView.State.values()) {
            Gauge.builder("corrosion.loadbalancer.instances", () -> count(service, state))
                    .description("Instances by how this process treats them")
                    .tags("service", service, "state", state.word())
                    .register(registry);
        }
        counter("ejections", service, AdaptiveLoadBalancer::ejections)
                .description("Times that an instance was ejected")
                .register(registry);
        counter("retries", service, AdaptiveLoadBalancer::retries)
                .description(RETRIES)
                .tag("outcome", "sent")
                .register(registry);
        counter("retries", service, AdaptiveLoadBalancer::retriesOverBudget)
                .description(RETRIES)
                .tag("outcome", "over-budget")
                .register(registry);
    }

    private long count(String service, InstanceView.State state) {
        AdaptiveLoadBalancer balancer = balancers.get(service);
        if (balancer != null) {
            balancer.refresh().subscribe();
        }
        return balancers.instances(service).stream()
                .filter(instance -> instance.state().equals(state.word()))
                .count();
    }

    private FunctionCounter.Builder<LoadBalancers> counter(
            String name, String service, ToLongFunction<AdaptiveLoadBalancer> value) {
        return FunctionCounter.builder("corrosion.loadbalancer." + name, balancers, all -> {
                    AdaptiveLoadBalancer balancer = all.get(service);
                    return balancer == null ? 0 : (double) value.applyAsLong(balancer);
                })
                .tag("service", service);
    }
}
