package dev.corrosion.discovery;

import dev.corrosion.Internal;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * {@link ReactiveDiscoveryClient} that reads the in-memory snapshot of {@link CorrosionDiscovery}. Its streams complete
 * after the current instances, as load balancers expect; {@link CorrosionDiscovery#watch(String)} follows changes.
 */
@Internal
public final class CorrosionReactiveDiscoveryClient implements ReactiveDiscoveryClient {

    private final CorrosionDiscovery discovery;
    private final int order;
    private final OtherDiscoveryClients others;

    public CorrosionReactiveDiscoveryClient(CorrosionDiscovery discovery, int order) {
        this(discovery, order, OtherDiscoveryClients.NONE);
    }

    /** For the auto-configuration: until there is a snapshot, the client does not hold up the answers of others. */
    public CorrosionReactiveDiscoveryClient(CorrosionDiscovery discovery, int order, OtherDiscoveryClients others) {
        this.discovery = discovery;
        this.order = order;
        this.others = others;
    }

    CorrosionDiscovery discovery() {
        return discovery;
    }

    @Override
    public String description() {
        return "Corrosion Reactive Discovery Client";
    }

    @Override
    public Flux<ServiceInstance> getInstances(String serviceId) {
        return discovery
                .whenLoaded()
                .thenMany(Flux.defer(() -> Flux.fromIterable(InstanceCopies.of(discovery.instances(serviceId)))));
    }

    @Override
    public Flux<String> getServices() {
        Flux<String> own = discovery.whenLoaded().thenMany(Flux.defer(() -> Flux.fromIterable(discovery.services())));
        // For instances, the composite client takes the first answer. For services, it waits for all.
        return discovery.isLoaded() ? own : others.haveServices().flatMapMany(have -> have ? Flux.empty() : own);
    }

    /** Signals an error if the snapshot is not being updated. */
    @Override
    public Mono<Void> reactiveProbe() {
        return Mono.fromRunnable(discovery::probe);
    }

    @Override
    public int getOrder() {
        return order;
    }
}
