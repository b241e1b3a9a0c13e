package dev.corrosion.discovery.loadbalancer;

import dev.corrosion.Corrosion;
import dev.corrosion.discovery.CorrosionDiscovery;
import dev.corrosion.discovery.FakeCluster;
import dev.corrosion.discovery.ServiceRows;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.http.client.ReactorResourceFactory;

/** An application that calls services, with a catalogue that the test fills. */
final class Caller implements AutoCloseable {

    final FakeCluster cluster = new FakeCluster();
    final ConfigurableApplicationContext context;
    private final Corrosion node = cluster.join(1, Instant.EPOCH);

    Caller(WebApplicationType type, boolean withSpringRetry, Class<?> configuration, String... properties)
            throws SQLException {
        context = new SpringApplicationBuilder(Application.class, configuration)
                .resourceLoader(new DefaultResourceLoader(
                        new FilteredClassLoader(withSpringRetry ? "none" : "org.springframework.retry")))
                .web(type)
                .initializers(starting -> starting.getBeanFactory().registerSingleton("corrosion", node))
                .properties("spring.main.banner-mode=off", "corrosion.discovery.register=false", "server.port=0")
                .properties("server.address=127.0.0.1", "server.shutdown=immediate")
                .properties("management.endpoints.web.exposure.include=loadbalancer")
                .properties(properties)
                .run();
    }

    /** Registers instances with the IDs {@code <service>0}, {@code <service>1} and so on. */
    void register(String service, int... ports) {
        for (int i = 0; i < ports.length; i++) {
            register(service, String.valueOf(i), ports[i]);
        }
    }

    void register(String service, String suffix, int port) {
        cluster.write(
                ServiceRows.instance(node, service, service + suffix, port),
                ServiceRows.set(service + suffix, "host = '127.0.0.1'"));
    }

    /** Changes the host of the first instance of a service. */
    void moveFirst(String service, String host) {
        cluster.write(ServiceRows.set(service + 0, "host = '" + host + "'"));
    }

    List<InstanceView> view(String service) {
        return new LoadBalancerEndpoint(context.getBean(LoadBalancers.class)).service(service);
    }

    String url() {
        return "http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port");
    }

    @Override
    public void close() throws SQLException {
        context.close();
        cluster.close();
    }

    /** Moves a call however long its first attempt took, so that the speed of the machine decides nothing. */
    static class WithoutTimeLimit {
        @Bean
        @Primary
        LoadBalancers loadBalancersWithoutTimeLimit(CorrosionDiscovery discovery) {
            return new LoadBalancers(discovery, Duration.ofHours(1));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {

        /** With shared event loops, the application would stop those of the backends. */
        @Bean
        ReactorResourceFactory ownEventLoops() {
            ReactorResourceFactory factory = new ReactorResourceFactory();
            factory.setUseGlobalResources(false);
            factory.setShutdownQuietPeriod(Duration.ZERO);
            return factory;
        }
    }
}
