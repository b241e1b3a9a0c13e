package dev.corrosion.discovery.loadbalancer;

import static org.springframework.cloud.loadbalancer.core.CachingServiceInstanceListSupplier.SERVICE_INSTANCE_CACHE_NAME;

import dev.corrosion.discovery.CorrosionDiscovery;
import dev.corrosion.discovery.InstanceCopies;
import dev.corrosion.discovery.catalog.ServiceName;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cache.Cache;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;
import org.springframework.context.SmartLifecycle;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Writes changed services to the cache of Spring Cloud LoadBalancer immediately, so that the next call uses the current
 * instances. Without this, the cache would return removed instances for up to 35 seconds. Only services that are looked up through
 * the cache are written; see {@link SnapshotSuppliers} for the others.
 *
 * <p>The cache contains the combined result of all discovery clients. It is therefore written only if no other client
 * has instances of the service. Otherwise, or if no instances are left, the service is evicted, and the next call asks
 * all clients.
 *
 * <p>If clients use different spellings of a service name, the cache has an entry for each; all of them are refreshed.
 */
public final class LoadBalancerCacheRefresher implements SmartLifecycle {

    /**
     * A lookup that started before the change may write an outdated list to the cache afterwards. After this delay, it
     * has completed, and the cache is refreshed again.
     */
    private static final Duration SECOND_REFRESH_DELAY = Duration.ofMillis(500);

    private static final Logger log = LoggerFactory.getLogger(LoadBalancerCacheRefresher.class);

    private final CorrosionDiscovery discovery;
    private final ObjectProvider<LoadBalancerCacheManager> caches;
    private final Predicate<String> isOnlyProvider;
    private final Supplier<? extends Collection<String>> clients;
    private final Scheduler scheduler;

    /** The timers of the second refreshes, by service. */
    private final Map<String, Disposable> timers = new ConcurrentHashMap<>();

    private CorrosionDiscovery.@Nullable Listening listener;

    /**
     * Creates the bean, which follows changes while it is running.
     *
     * @param caches provides the cache manager, if caching is enabled; called at each change
     * @param isOnlyProvider returns whether no other discovery client has instances of a service
     * @param clients returns the service names of the load-balanced clients that may read the cache
     * @param scheduler runs the second refreshes
     */
    public LoadBalancerCacheRefresher(
            CorrosionDiscovery discovery,
            ObjectProvider<LoadBalancerCacheManager> caches,
            Predicate<String> isOnlyProvider,
            Supplier<? extends Collection<String>> clients,
            Scheduler scheduler) {
        this.discovery = discovery;
        this.caches = caches;
        this.isOnlyProvider = isOnlyProvider;
        this.clients = clients;
        this.scheduler = scheduler;
    }

    @Override
    public synchronized void start() {
        if (listener == null) {
            listener = discovery.addCache(this::onChange);
        }
    }

    @Override
    public synchronized void stop() {
        if (listener != null) {
            listener.close();
            listener = null;
        }
    }

    @Override
    public synchronized boolean isRunning() {
        return listener != null;
    }

    /** Stops last, like the node, so that requests in progress during shutdown still find instances. */
    @Override
    public int getPhase() {
        return Integer.MIN_VALUE;
    }

    private void onChange(String service) {
        if (refresh(service)) {
            Disposable timer = Mono.delay(SECOND_REFRESH_DELAY, scheduler).subscribe(tick -> refreshAgain(service));
            Optional.ofNullable(timers.put(service, timer)).ifPresent(Disposable::dispose);
        }
    }

    /** Does nothing after a stop, since the context and its cache may be closed. */
    private synchronized void refreshAgain(String service) {
        timers.remove(service);
        try {
            if (listener != null) {
                refresh(service);
            }
        } catch (RuntimeException e) {
            log.warn(
                    "Failed to refresh the load balancer's cache, whose entry for {} stays until it expires",
                    service,
                    e);
        }
    }

    /** Returns whether anything looks the service up through the cache. */
    private boolean refresh(String service) {
        LoadBalancerCacheManager manager = caches.getIfAvailable();
        Cache cache = manager == null ? null : manager.getCache(SERVICE_INSTANCE_CACHE_NAME);
        if (cache == null) {
            return false;
        }
        List<String> spellings = Stream.concat(
                        Stream.of(service).filter(name -> cache.get(name) != null),
                        clients.get().stream().filter(name -> ServiceName.same(name, service)))
                .distinct()
                .toList();
        spellings.forEach(spelling -> refresh(cache, spelling));
        return !spellings.isEmpty();
    }

    private void refresh(Cache cache, String spelling) {
        List<ServiceInstance> instances = discovery.instances(spelling);
        if (instances.isEmpty() || !isOnlyProvider.test(spelling)) {
            cache.evict(spelling);
        } else {
            cache.put(spelling, InstanceCopies.of(instances));
        }
    }
}
