package dev.corrosion.discovery.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.discovery.CorrosionDiscovery;
import dev.corrosion.discovery.DiscoveryOptions;
import dev.corrosion.discovery.FakeCluster;
import dev.corrosion.discovery.ServiceRows;
import dev.corrosion.spring.LiveStreams;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cloud.loadbalancer.cache.DefaultLoadBalancerCacheManager;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheProperties;
import reactor.test.scheduler.VirtualTimeScheduler;

/** Second refresh of the load balancer's cache after a change, in virtual time. */
@NullUnmarked
class LoadBalancerCacheRefresherTests {

    private static final Duration DELAY = Duration.ofSeconds(1);

    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final AtomicInteger cacheLookups = new AtomicInteger();
    private FakeCluster cluster;
    private CorrosionDiscovery discovery;
    private LoadBalancerCacheRefresher refresher;

    @BeforeEach
    void registerInstanceAndAwaitFirstRefresh() throws SQLException {
        cluster = new FakeCluster();
        Corrosion node = cluster.join(1, Instant.EPOCH);
        discovery = new CorrosionDiscovery(node, new LiveStreams(), DiscoveryOptions.DEFAULT);
        LoadBalancerCacheManager manager = new DefaultLoadBalancerCacheManager(new LoadBalancerCacheProperties());
        ObjectProvider<LoadBalancerCacheManager> caches = new ObjectProvider<>() {
            @Override
            public LoadBalancerCacheManager getObject() {
                return manager;
            }

            @Override
            public LoadBalancerCacheManager getIfAvailable() {
                cacheLookups.incrementAndGet();
                return manager;
            }
        };
        refresher = new LoadBalancerCacheRefresher(discovery, caches, service -> true, () -> List.of("orders"), time);
        refresher.start();
        cluster.write(ServiceRows.instance(node, "orders", "o", 80));
        await().until(() ->
                !discovery.instances("orders").isEmpty() && cacheLookups.get() > 0 && time.getScheduledTaskCount() > 0);
    }

    @AfterEach
    void close() throws SQLException {
        refresher.stop();
        discovery.close();
        cluster.close();
    }

    @Test
    void refreshesAgainAfterDelay() {
        int before = cacheLookups.get();
        time.advanceTimeBy(DELAY);
        assertThat(cacheLookups.get()).isGreaterThan(before);
    }

    /** The context and its cache may be closed by then. */
    @Test
    void doesNotRefreshAfterStop() {
        refresher.stop();
        int before = cacheLookups.get();
        time.advanceTimeBy(DELAY);
        assertThat(cacheLookups.get()).isEqualTo(before);
    }
}
