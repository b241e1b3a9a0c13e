package dev.corrosion.discovery.autoconfigure;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.context.annotation.Bean;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

/** The clients of another registry, which spells names as Eureka does. */
final class ListedInstances implements DiscoveryClient {

    final List<ServiceInstance> instances = new CopyOnWriteArrayList<>();
    final AtomicInteger lookups = new AtomicInteger();

    /** Lookups wait for it, and fail with it. */
    volatile CompletableFuture<Boolean> available = CompletableFuture.completedFuture(true);

    void add(String service, String host, int port, Map<String, String> metadata) {
        instances.add(new DefaultServiceInstance(
                "other-" + port, service.toUpperCase(Locale.ROOT), host, port, false, metadata));
    }

    @Override
    public String description() {
        return "another registry";
    }

    @Override
    public List<ServiceInstance> getInstances(String service) {
        lookups.incrementAndGet();
        available.join();
        return instances.stream()
                .filter(one -> service.equalsIgnoreCase(one.getServiceId()))
                .toList();
    }

    @Override
    public List<String> getServices() {
        available.join();
        return instances.stream()
                .map(one -> one.getServiceId().toLowerCase(Locale.ROOT))
                .distinct()
                .toList();
    }

    private record Reactive(DiscoveryClient blocking) implements ReactiveDiscoveryClient {

        @Override
        public String description() {
            return blocking.description();
        }

        @Override
        public Flux<ServiceInstance> getInstances(String service) {
            return Flux.defer(() -> Flux.fromIterable(blocking.getInstances(service)))
                    .subscribeOn(Schedulers.boundedElastic());
        }

        @Override
        public Flux<String> getServices() {
            return Flux.defer(() -> Flux.fromIterable(blocking.getServices()));
        }
    }

    static class Clients {

        @Bean
        ListedInstances listedInstances() {
            return new ListedInstances();
        }

        @Bean
        ReactiveDiscoveryClient reactiveListedInstances(ListedInstances blocking) {
            return new Reactive(blocking);
        }
    }
}
