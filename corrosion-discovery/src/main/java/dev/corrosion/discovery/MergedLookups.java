package dev.corrosion.discovery;

import dev.corrosion.discovery.catalog.ServiceName;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationEventPublisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Lookups in the catalogue and in other registries at once, for blocking and reactive clients. Thread-safe. */
final class MergedLookups {

    /** The client of another registry. Its lookups may block. */
    record Source(
            String description, Function<String, Mono<List<ServiceInstance>>> instances, Mono<List<String>> services) {}

    private final CorrosionDiscovery discovery;
    private final boolean includeUnhealthy;
    private final InstanceMerger merger;
    private final List<Source> sources;
    private final ApplicationEventPublisher events;
    private final List<RegistryLookup<String>> services;
    private final Map<String, List<RegistryLookup<ServiceInstance>>> instances = new ConcurrentHashMap<>();

    MergedLookups(
            CorrosionDiscovery discovery,
            boolean includeUnhealthy,
            List<Source> sources,
            ApplicationEventPublisher events) {
        this.discovery = discovery;
        this.includeUnhealthy = includeUnhealthy || discovery.options().includeUnhealthy();
        this.merger = new InstanceMerger(discovery, this.includeUnhealthy);
        this.sources = sources;
        this.events = events;
        this.services = sources.stream()
                .map(source -> new RegistryLookup<>(
                        "the services in " + source.description(),
                        source.services(),
                        name -> name,
                        this::publishHeartbeat))
                .toList();
    }

    boolean isLoaded() {
        return discovery.isLoaded();
    }

    /** A gateway looks up each listed service, and one failure would abort the refresh of all its routes. */
    boolean knows(String service) {
        return merger.knows(service) || services.stream().anyMatch(names -> names.hasListed(service::equalsIgnoreCase));
    }

    private boolean registriesWork() {
        return services.stream().noneMatch(RegistryLookup::isFailing);
    }

    /** Is empty if a source is no registry, but a client of the application that wraps ours, perhaps to filter its instances. */
    Mono<List<ServiceInstance>> instances(String service) {
        var lookups = instances.computeIfAbsent(
                service,
                key -> sources.stream().map(source -> lookup(source, service)).toList());
        return answers(lookups, discovery.catalog().instances(service).isEmpty() && registriesWork())
                .filter(listed -> listed.stream().noneMatch(CorrosionServiceInstance.class::isInstance))
                .map(listed -> InstanceCopies.of(merger.merge(service, listed)));
    }

    private RegistryLookup<ServiceInstance> lookup(Source source, String service) {
        return new RegistryLookup<>(
                service + " in " + source.description(),
                source.instances().apply(service),
                InstanceMerger::address,
                () -> {
                    discovery.invalidate(service);
                    publishHeartbeat();
                });
    }

    /** Prefers the spelling of the other registry, since the catalogue accepts any. */
    Mono<List<String>> services() {
        return answers(services, registriesWork())
                .onErrorResume(e -> answers(services, false))
                .map(listed -> {
                    Set<String> keys =
                            listed.stream().map(ServiceName::normalize).collect(Collectors.toSet());
                    InstanceIndex catalog = discovery.catalog();
                    List<String> own = includeUnhealthy ? catalog.applicationNames() : catalog.serviceNames();
                    return Stream.concat(
                                    own.stream().filter(name -> !keys.contains(ServiceName.normalize(name))),
                                    listed.stream())
                            .distinct()
                            .toList();
                });
    }

    private static <T> Mono<List<T>> answers(List<RegistryLookup<T>> lookups, boolean required) {
        return Flux.fromIterable(lookups)
                .flatMapSequential(lookup -> lookup.answer(required))
                .flatMapIterable(answer -> answer)
                .collectList();
    }

    private void publishHeartbeat() {
        events.publishEvent(new HeartbeatEvent(discovery, new Object()));
    }
}
