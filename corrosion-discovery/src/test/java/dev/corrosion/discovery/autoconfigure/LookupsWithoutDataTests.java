package dev.corrosion.discovery.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;

import dev.corrosion.Corrosion;
import dev.corrosion.discovery.CorrosionDiscoveryClient;
import dev.corrosion.discovery.CorrosionReactiveDiscoveryClient;
import dev.corrosion.discovery.FakeCluster;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** The node never gets the data of its cluster, so a lookup that waits for it fails. Other clients know some services. */
@NullUnmarked
class LookupsWithoutDataTests {

    private static final List<ServiceInstance> MIGRATING =
            List.of(new DefaultServiceInstance("m1", "migrating", "127.0.0.1", 80, false));

    private static FakeCluster cluster;
    private static ConfigurableApplicationContext context;

    @BeforeAll
    static void start() throws SQLException {
        cluster = new FakeCluster();
        Corrosion node = mock(Corrosion.class, delegatesTo(cluster.join(1, Instant.EPOCH)));
        doReturn(Optional.of("it copies")).when(node).unavailable();
        context = new SpringApplicationBuilder(App.class)
                .web(WebApplicationType.NONE)
                .initializers(starting -> starting.getBeanFactory().registerSingleton("corrosion", node))
                .properties(
                        "spring.main.banner-mode=off",
                        "corrosion.discovery.register=false",
                        "corrosion.discovery.order=-1",
                        "spring.cloud.discovery.client.simple.instances.legacy[0].uri=http://127.0.0.1:80")
                .run();
    }

    @AfterAll
    static void close() throws SQLException {
        context.close();
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"legacy", "migrating"})
    void instancesComeFromOtherClient(String service) {
        assertThat(context.getBean(DiscoveryClient.class).getInstances(service)).hasSize(1);
        assertThat(context.getBean(ReactiveDiscoveryClient.class)
                        .getInstances(service)
                        .toIterable())
                .hasSize(1);
        assertThat(context.getBean(LoadBalancerClient.class).choose(service)).isNotNull();
    }

    @Test
    void servicesComeFromOtherClients() {
        assertThat(context.getBean(DiscoveryClient.class).getServices()).contains("legacy", "migrating");
    }

    @Test
    void servicesComeFromOtherReactiveClients() {
        assertThat(context.getBean(ReactiveDiscoveryClient.class).getServices().toIterable())
                .contains("legacy", "migrating");
    }

    /** On this thread the lookup fails instead of waiting. */
    @Test
    void serviceThatNoClientKnowsIsNotSaidToHaveNoInstances() {
        DiscoveryClient client = context.getBean(DiscoveryClient.class);
        assertThatThrownBy(() -> Mono.fromCallable(() -> client.getInstances("orders"))
                        .subscribeOn(Schedulers.parallel())
                        .block())
                .hasMessageContaining("The service catalogue is unavailable, because it copies");
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class App {

        @Bean
        DiscoveryClient otherRegistry(CorrosionDiscoveryClient corrosion) {
            return new OtherRegistry(corrosion);
        }

        @Bean
        ReactiveDiscoveryClient otherReactiveRegistry(CorrosionReactiveDiscoveryClient corrosion) {
            return new OtherReactiveRegistry(corrosion);
        }
    }

    /** Also asks the client of Corrosion, as a decorator of the application does. */
    private record OtherRegistry(DiscoveryClient corrosion) implements DiscoveryClient {

        @Override
        public String description() {
            return "other";
        }

        @Override
        public List<ServiceInstance> getInstances(String service) {
            return service.equals("migrating") ? MIGRATING : corrosion.getInstances(service);
        }

        @Override
        public List<String> getServices() {
            return corrosion.getServices().isEmpty() ? List.of("migrating") : List.of();
        }
    }

    private record OtherReactiveRegistry(ReactiveDiscoveryClient corrosion) implements ReactiveDiscoveryClient {

        @Override
        public String description() {
            return "other";
        }

        @Override
        public Flux<ServiceInstance> getInstances(String service) {
            return service.equals("migrating") ? Flux.fromIterable(MIGRATING) : corrosion.getInstances(service);
        }

        @Override
        public Flux<String> getServices() {
            return corrosion.getServices().defaultIfEmpty("migrating");
        }
    }
}
