package dev.corrosion.discovery.autoconfigure;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.discovery.FakeCluster;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.client.ReactorResourceFactory;

/** Runs applications whose nodes share a database. */
final class TestApplications implements AutoCloseable {

    static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    final FakeCluster cluster;
    private final Corrosion node;
    private final List<ConfigurableApplicationContext> contexts = new ArrayList<>();

    TestApplications() throws SQLException {
        cluster = new FakeCluster();
        node = cluster.join(1, START);
    }

    /** Runs an application. One without a web server is given a port, so that it registers. */
    ConfigurableApplicationContext run(WebApplicationType type, Class<?> configuration, String... properties) {
        Stream<String> port =
                type == WebApplicationType.NONE ? Stream.of("corrosion.discovery.port=7") : Stream.empty();
        return runAsGiven(
                type, configuration, Stream.concat(port, Stream.of(properties)).toArray(String[]::new));
    }

    ConfigurableApplicationContext runAsGiven(WebApplicationType type, Class<?> configuration, String... properties) {
        ConfigurableApplicationContext context = new SpringApplicationBuilder(App.class, configuration)
                .web(type)
                .initializers(starting -> starting.getBeanFactory().registerSingleton("corrosion", node))
                .properties(
                        "spring.application.name=orders",
                        "server.port=0",
                        "spring.main.banner-mode=off",
                        "corrosion.discovery.deregister-delay=0",
                        "management.endpoints.web.exposure.include=*")
                .properties(properties)
                .run();
        contexts.add(context);
        return context;
    }

    /** Runs a child context, which uses the node of its parent. */
    ConfigurableApplicationContext child(
            ConfigurableApplicationContext parent, WebApplicationType type, String... properties) {
        ConfigurableApplicationContext context = new SpringApplicationBuilder(App.class)
                .parent(parent)
                .web(type)
                .properties(
                        "spring.application.name=orders",
                        "server.port=0",
                        "spring.main.banner-mode=off",
                        "corrosion.discovery.deregister-delay=0",
                        "management.endpoints.web.exposure.include=*")
                .properties(properties)
                .run();
        contexts.add(0, context);
        return context;
    }

    /** Returns the values of a column or expression for all instances, sorted by service. */
    List<String> services(String expression) {
        return cluster.query(Statement.of("SELECT " + expression + " FROM services ORDER BY service")).stream()
                .map(row -> String.valueOf(row.get(0)))
                .toList();
    }

    @Override
    public void close() throws SQLException {
        contexts.forEach(ConfigurableApplicationContext::close);
        cluster.close();
    }

    /** Application with auto-configuration only. */
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class App {

        /**
         * Applications in one process need separate event loops: with shared ones, the first application to stop would
         * shut them down for all.
         */
        @Bean
        ReactorResourceFactory ownEventLoops() {
            ReactorResourceFactory factory = new ReactorResourceFactory();
            factory.setUseGlobalResources(false);
            factory.setShutdownQuietPeriod(Duration.ZERO);
            return factory;
        }
    }
}
