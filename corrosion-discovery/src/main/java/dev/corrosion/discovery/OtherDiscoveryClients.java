package dev.corrosion.discovery;

import dev.corrosion.Internal;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.composite.CompositeDiscoveryClient;
import org.springframework.cloud.client.discovery.composite.reactive.ReactiveCompositeDiscoveryClient;
import org.springframework.util.CollectionUtils;
import org.springframework.util.function.SingletonSupplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The discovery clients that Spring Cloud's composite clients ask besides those of this module. A composite client waits for ours
 * and fails with it. So while there is no snapshot, ours leaves a lookup to the others if one of them has an answer.
 *
 * <p>A client of the application may delegate to ours. Such a nested lookup is left to the others without asking them again.
 */
@Internal
public final class OtherDiscoveryClients {

    static final OtherDiscoveryClients NONE = new OtherDiscoveryClients(new StaticListableBeanFactory());

    private static final ThreadLocal<Boolean> ASKING = new ThreadLocal<>();

    private static final Logger log = LoggerFactory.getLogger(OtherDiscoveryClients.class);

    private final Supplier<List<DiscoveryClient>> blocking;
    private final Supplier<List<ReactiveDiscoveryClient>> reactive;

    /** @param beans searched on first use, since discovery clients may be created late */
    public OtherDiscoveryClients(ListableBeanFactory beans) {
        this.blocking = SingletonSupplier.of(() -> beans.getBeanProvider(DiscoveryClient.class)
                .orderedStream()
                .filter(client ->
                        !(client instanceof CorrosionDiscoveryClient || client instanceof CompositeDiscoveryClient))
                .toList());
        this.reactive = SingletonSupplier.of(() -> beans.getBeanProvider(ReactiveDiscoveryClient.class).stream()
                .filter(client -> !(client instanceof CorrosionReactiveDiscoveryClient
                        || client instanceof ReactiveCompositeDiscoveryClient))
                .toList());
    }

    public List<DiscoveryClient> blocking() {
        return blocking.get();
    }

    public List<ReactiveDiscoveryClient> reactive() {
        return reactive.get();
    }

    /** Returns whether a blocking client has a result for the lookup. */
    boolean answer(Function<DiscoveryClient, List<?>> lookup) {
        if (ASKING.get() != null) {
            return true;
        }
        ASKING.set(true);
        try {
            return blocking().stream().anyMatch(client -> !CollectionUtils.isEmpty(lookup.apply(client)));
        } catch (RuntimeException e) {
            return failed(e);
        } finally {
            ASKING.remove();
        }
    }

    /** Emits whether a reactive client has any service. */
    Mono<Boolean> haveServices() {
        return Mono.deferContextual(context -> context.hasKey(OtherDiscoveryClients.class)
                ? Mono.just(true)
                : Flux.defer(() -> Flux.fromIterable(reactive()))
                        .flatMap(ReactiveDiscoveryClient::getServices)
                        .hasElements()
                        .onErrorResume(e -> Mono.just(failed(e)))
                        .contextWrite(nested -> nested.put(OtherDiscoveryClients.class, true)));
    }

    private static boolean failed(Throwable cause) {
        log.debug("Another discovery client has failed, so the lookup waits for the service catalogue", cause);
        return false;
    }
}
