package dev.corrosion.discovery;

import java.util.List;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.composite.reactive.ReactiveCompositeDiscoveryClient;
import org.springframework.cloud.client.discovery.simple.reactive.SimpleReactiveDiscoveryClient;
import org.springframework.context.ApplicationEventPublisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The reactive form of {@link MergedDiscoveryClient}. */
final class MergedReactiveDiscoveryClient implements ReactiveDiscoveryClient {

    private final ReactiveDiscoveryClient standard;
    private final ReactiveDiscoveryClient own;
    private final List<ReactiveDiscoveryClient> inTurn;
    private final MergedLookups lookups;

    MergedReactiveDiscoveryClient(
            ReactiveCompositeDiscoveryClient standard,
            CorrosionReactiveDiscoveryClient own,
            ApplicationEventPublisher events) {
        List<ReactiveDiscoveryClient> all = standard.getDiscoveryClients();
        List<ReactiveDiscoveryClient> peers = peers(all, own);
        this.standard = standard;
        this.own = own;
        this.inTurn = all.stream()
                .map(client -> peers.contains(client) ? own : client)
                .distinct()
                .toList();
        this.lookups = new MergedLookups(
                own.discovery(),
                false,
                peers.stream().map(MergedReactiveDiscoveryClient::source).toList(),
                events);
    }

    static List<ReactiveDiscoveryClient> peers(List<ReactiveDiscoveryClient> all, ReactiveDiscoveryClient own) {
        return all.stream()
                .filter(client -> !(client instanceof CorrosionReactiveDiscoveryClient
                        || client instanceof SimpleReactiveDiscoveryClient))
                .filter(client -> client.getOrder() == own.getOrder())
                .toList();
    }

    private static MergedLookups.Source source(ReactiveDiscoveryClient client) {
        return new MergedLookups.Source(
                client.description(),
                service -> Flux.defer(() -> client.getInstances(service)).collectList(),
                Flux.defer(client::getServices).collectList());
    }

    @Override
    public String description() {
        return standard.description();
    }

    @Override
    public Flux<ServiceInstance> getInstances(String serviceId) {
        return Flux.defer(() -> lookups.knows(serviceId)
                ? inTurn.stream()
                        .map(client -> Flux.defer(
                                () -> client.equals(own) ? merged(serviceId) : client.getInstances(serviceId)))
                        .reduce(Flux.empty(), Flux::switchIfEmpty)
                : standard.getInstances(serviceId));
    }

    private Flux<ServiceInstance> merged(String service) {
        return lookups.instances(service)
                .switchIfEmpty(Mono.defer(() -> standard.getInstances(service).collectList()))
                .flatMapIterable(found -> found);
    }

    @Override
    public Flux<String> getServices() {
        return Flux.defer(() -> lookups.isLoaded()
                ? Flux.fromIterable(inTurn)
                        .flatMap(client -> client.equals(own)
                                ? lookups.services().flatMapIterable(names -> names)
                                : client.getServices())
                : standard.getServices());
    }
}
