package dev.corrosion.discovery.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.discovery.CorrosionDiscovery;
import dev.corrosion.discovery.FakeCluster;
import dev.corrosion.discovery.ServiceRows;
import dev.corrosion.discovery.loadbalancer.DirectLoadBalancerConfiguration;
import dev.corrosion.discovery.loadbalancer.InstanceCacheManager;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cache.Cache;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;
import org.springframework.cloud.loadbalancer.core.CachingServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.DelegatingServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.RetryAwareServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.PriorityOrdered;

/** Integration with the standard configurations of Spring Cloud LoadBalancer. */
@NullUnmarked
class LoadBalancerTests {

    private static final String DIRECT = "corrosion.discovery.loadbalancer.direct=true";
    private static final String OWN_SUPPLIER = "test.own-supplier=true";

    private FakeCluster cluster;
    private Corrosion node;
    private ConfigurableApplicationContext context;

    @BeforeEach
    void registerInstanceInZoneNorth() throws SQLException {
        cluster = new FakeCluster();
        node = cluster.join(1, Instant.EPOCH);
        cluster.write(
                ServiceRows.instance(node, "orders", "n1", 80), ServiceRows.set("n1", "zone = 'north', weight = 3"));
    }

    @AfterEach
    void close() throws SQLException {
        context.close();
        cluster.close();
    }

    private void run(String... properties) {
        context = new SpringApplicationBuilder(App.class)
                .web(WebApplicationType.NONE)
                .initializers(starting -> starting.getBeanFactory().registerSingleton("corrosion", node))
                .properties("spring.main.banner-mode=off", "corrosion.discovery.register=false")
                .properties(properties)
                .run();
    }

    private void registerInstanceInZoneSouth() {
        cluster.write(ServiceRows.instance(node, "orders", "s1", 80), ServiceRows.set("s1", "zone = 'south'"));
    }

    private ServiceInstanceListSupplier supplier() {
        return supplier("orders");
    }

    private ServiceInstanceListSupplier supplier(String client) {
        return context.getBean(LoadBalancerClientFactory.class).getInstance(client, ServiceInstanceListSupplier.class);
    }

    private List<String> suppliedIds() {
        return ids(supplier().get().blockFirst());
    }

    private List<String> cachedIds() {
        return cachedIds("orders");
    }

    private List<String> cachedIds(String client) {
        Cache cache = context.getBean(LoadBalancerCacheManager.class)
                .getCache(CachingServiceInstanceListSupplier.SERVICE_INSTANCE_CACHE_NAME);
        @SuppressWarnings("unchecked")
        List<ServiceInstance> list = Objects.requireNonNull(cache).get(client, List.class);
        return list == null ? null : ids(list);
    }

    private static List<String> ids(List<ServiceInstance> instances) {
        return instances.stream().map(ServiceInstance::getInstanceId).toList();
    }

    @Test
    void replacesTheCacheForDevelopment() {
        run();
        assertThat(context.getBean(LoadBalancerCacheManager.class)).isInstanceOf(InstanceCacheManager.class);
        assertThat(context.containsBean("caffeineWarnLogger")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a=b", DIRECT, OWN_SUPPLIER})
    void aLoadBalancerOfTheApplicationMayChangeWhatItIsSupplied(String property) {
        run(property);
        assertThat(suppliedIds()).containsExactly("n1");
        registerInstanceInZoneSouth();
        List<ServiceInstance> supplied = supplier().get().blockFirst();
        // The adaptive load balancer plans again for each new list.
        assertThat(supplier().get().blockFirst()).isSameAs(supplied);

        supplied.sort(Comparator.comparing(ServiceInstance::getInstanceId).reversed());
        supplied.remove(1).getMetadata().put("zone", "west");

        assertThat(ids(supplied)).containsExactly("s1");
        assertThat(context.getBean(CorrosionDiscovery.class).instances("orders"))
                .extracting(instance -> instance.getMetadata().get("zone"))
                .containsExactly("north", "south");
        if (!property.equals(OWN_SUPPLIER)) { // Spring Cloud's cache keeps a changed list until it expires
            assertThat(suppliedIds()).containsExactly("n1", "s1");
        }
    }

    @Test
    void cachedInstancesExpire() {
        run(OWN_SUPPLIER, "spring.cloud.loadbalancer.cache.ttl=0s");
        assertThat(suppliedIds()).containsExactly("n1");
        assertThat(cachedIds()).isNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "default",
                "zone-preference",
                "weighted",
                "subset",
                "same-instance-preference",
                "request-based-sticky-session"
            })
    void standardSuppliersKeepTheirLayersAndReadTheSnapshot(String configuration) {
        String property = "spring.cloud.loadbalancer.configurations=" + configuration;
        run(property);
        assertThat(suppliedIds()).containsOnly("n1");
        registerInstanceInZoneSouth();
        assertThat(suppliedIds()).containsOnly("n1", "s1");
        assertThat(cachedIds()).isNull();

        var original = context.getBean(LoadBalancerClientFactory.class).getInstance("orders", OriginalSupplier.class);
        assertThat(layersAboveTheCache(supplier())).isEqualTo(layersAboveTheCache(original.standard));
    }

    private static List<Class<?>> layersAboveTheCache(ServiceInstanceListSupplier supplier) {
        List<Class<?>> layers = new ArrayList<>();
        for (var layer = supplier;
                layer instanceof DelegatingServiceInstanceListSupplier outer;
                layer = outer.getDelegate()) {
            layers.add(layer.getClass());
        }
        layers.removeAll(
                List.of(RetryAwareServiceInstanceListSupplier.class, CachingServiceInstanceListSupplier.class));
        return layers;
    }

    @Test
    void writesChangesToTheCacheOfAnOwnSupplierImmediately() {
        run(OWN_SUPPLIER);
        assertThat(suppliedIds()).containsExactly("n1");
        registerInstanceInZoneSouth();

        assertThat(cachedIds()).containsExactly("n1", "s1");
        assertThat(suppliedIds()).containsExactly("n1", "s1");
        cluster.write(ServiceRows.set("n1", "status = 'DOWN'"));
        assertThat(cachedIds()).containsExactly("s1");
        cluster.write(ServiceRows.set("s1", "status = 'DOWN'"));
        assertThat(cachedIds()).isNull();
        assertThat(suppliedIds()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refreshesAllSpellingsOfServiceName(boolean direct) {
        run(direct ? DIRECT : OWN_SUPPLIER);
        assertThat(ids(supplier("ORDERS").get().blockFirst())).containsExactly("n1");
        registerInstanceInZoneSouth();

        assertThat(ids(supplier("ORDERS").get().blockFirst())).containsExactly("n1", "s1");
        assertThat(cachedIds("ORDERS")).containsExactly("n1", "s1");
    }

    @Test
    void evictsCacheIfOtherDiscoveryClientMayHaveInstances() {
        context = new SpringApplicationBuilder(App.class, OtherRegistry.class)
                .web(WebApplicationType.NONE)
                .initializers(starting -> starting.getBeanFactory().registerSingleton("corrosion", node))
                .properties("spring.main.banner-mode=off", "corrosion.discovery.register=false")
                .run();
        assertThat(suppliedIds()).containsExactly("n1");
        registerInstanceInZoneSouth();

        assertThat(cachedIds()).isNull();
        assertThat(suppliedIds()).containsExactly("n1", "s1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "spring.cloud.discovery.client.simple.instances.orders[0].uri=http://10.0.0.9:80",
                "corrosion.discovery.loadbalancer.write-through=false"
            })
    void evictsCacheIfConfiguredOrWithStaticInstances(String property) {
        run(property);
        assertThat(suppliedIds()).isNotEmpty();
        registerInstanceInZoneSouth();

        assertThat(cachedIds()).isNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void supportsWeightedConfiguration(boolean direct) {
        run("spring.cloud.loadbalancer.configurations=weighted", direct ? DIRECT : "a=b");
        registerInstanceInZoneSouth();

        assertThat(suppliedIds()).containsExactlyInAnyOrder("n1", "n1", "n1", "s1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void supportsZonePreferenceConfiguration(boolean direct) {
        run(
                "spring.cloud.loadbalancer.configurations=zone-preference",
                "corrosion.discovery.zone=south",
                direct ? DIRECT : "a=b");
        assertThat(suppliedIds()).containsExactly("n1");
        registerInstanceInZoneSouth();

        assertThat(suppliedIds()).containsExactly("s1");
    }

    @Test
    void directModeReadsCatalogueOnEachCall() {
        // With spring-retry on the classpath, Spring Cloud wraps each supplier.
        run(DIRECT, "spring.cloud.loadbalancer.retry.enabled=false");
        assertThat(supplier())
                .extracting(Object::getClass)
                .extracting(Class::getEnclosingClass)
                .isEqualTo(DirectLoadBalancerConfiguration.class);
        assertThat(suppliedIds()).containsExactly("n1");
        registerInstanceInZoneSouth();

        assertThat(suppliedIds()).containsExactly("n1", "s1");
    }

    @Test
    void directModeDoesNotReplaceUnsupportedConfigurations() {
        run(DIRECT, "spring.cloud.loadbalancer.clients.orders.configurations=health-check");
        assertThat(context.getBean(LoadBalancerClientFactory.class)
                        .getInstances("orders", ServiceInstanceListSupplier.class))
                .allSatisfy((name, supplier) -> assertThat(name).doesNotContain("corrosion"));
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @LoadBalancerClients(defaultConfiguration = {OwnSupplier.class, OriginalSupplier.class})
    static class App {}

    static class OwnSupplier {
        @Bean
        @ConditionalOnBooleanProperty("test.own-supplier")
        ServiceInstanceListSupplier own(ConfigurableApplicationContext context) {
            return ServiceInstanceListSupplier.builder()
                    .withBlockingDiscoveryClient()
                    .withCaching()
                    .build(context);
        }
    }

    /** Sees the first supplier of a client as Spring Cloud has built it. */
    static class OriginalSupplier implements BeanPostProcessor, PriorityOrdered {
        ServiceInstanceListSupplier standard;

        @Override
        public Object postProcessBeforeInitialization(Object bean, String name) {
            if (standard == null && bean instanceof ServiceInstanceListSupplier supplier) {
                standard = supplier;
            }
            return bean;
        }

        @Override
        public int getOrder() {
            return 0;
        }
    }

    /** Simulates the discovery client of another registry, such as Consul or Eureka. */
    static class OtherRegistry implements DiscoveryClient {

        @Override
        public String description() {
            return "another registry";
        }

        @Override
        public List<ServiceInstance> getInstances(String serviceId) {
            return List.of();
        }

        @Override
        public List<String> getServices() {
            return List.of();
        }
    }
}
