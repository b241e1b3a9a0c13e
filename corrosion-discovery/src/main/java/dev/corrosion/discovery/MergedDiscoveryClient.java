package dev.corrosion.discovery;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.composite.CompositeDiscoveryClient;
import org.springframework.cloud.client.discovery.simple.SimpleDiscoveryClient;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.util.CollectionUtils;
import reactor.core.publisher.Mono;

/** A composite client in which the catalogue and the registries of the same order answer as one. */
final class MergedDiscoveryClient extends CompositeDiscoveryClient {

    private final DiscoveryClient own;
    private final List<DiscoveryClient> inTurn;
    private final MergedLookups lookups;

    MergedDiscoveryClient(
            List<DiscoveryClient> all,
            CorrosionDiscoveryClient own,
            boolean includeUnhealthy,
            ApplicationEventPublisher events) {
        super(new ArrayList<>(all));
        List<DiscoveryClient> peers = peers(all, own);
        this.own = own;
        this.inTurn = all.stream()
                .map(client -> peers.contains(client) ? own : client)
                .distinct()
                .toList();
        this.lookups = new MergedLookups(
                own.discovery(),
                includeUnhealthy,
                peers.stream().map(MergedDiscoveryClient::source).toList(),
                events);
    }

    /** Returns the clients to merge with. A static list is no registry: nothing removes an instance from it. */
    static List<DiscoveryClient> peers(List<DiscoveryClient> all, DiscoveryClient own) {
        return all.stream()
                .filter(client ->
                        !(client instanceof CorrosionDiscoveryClient || client instanceof SimpleDiscoveryClient))
                .filter(client -> client.getOrder() == own.getOrder())
                .toList();
    }

    private static MergedLookups.Source source(DiscoveryClient client) {
        return new MergedLookups.Source(
                client.description(),
                service -> Mono.fromSupplier(() -> client.getInstances(service)).defaultIfEmpty(List.of()),
                Mono.fromSupplier(client::getServices).defaultIfEmpty(List.of()));
    }

    @Override
    public List<ServiceInstance> getInstances(String serviceId) {
        if (!lookups.knows(serviceId)) {
            return super.getInstances(serviceId);
        }
        for (DiscoveryClient client : inTurn) {
            List<ServiceInstance> found = client.equals(own)
                    ? await(lookups.instances(serviceId)).orElseGet(() -> super.getInstances(serviceId))
                    : client.getInstances(serviceId);
            if (!CollectionUtils.isEmpty(found)) {
                return new ArrayList<>(found); // callers may sort the lists of Eureka and Consul
            }
        }
        return new ArrayList<>();
    }

    @Override
    public List<String> getServices() {
        if (!lookups.isLoaded()) {
            return super.getServices();
        }
        return inTurn.stream()
                .map(client -> client.equals(own) ? await(lookups.services()).orElseThrow() : client.getServices())
                .filter(Objects::nonNull)
                .flatMap(List::stream)
                .distinct()
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /** Unlike {@link Mono#block}, this works on an event loop, where applications do call Eureka's client. */
    private static <T> Optional<T> await(Mono<T> answer) {
        try {
            return Optional.ofNullable(answer.toFuture().join());
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }
}
