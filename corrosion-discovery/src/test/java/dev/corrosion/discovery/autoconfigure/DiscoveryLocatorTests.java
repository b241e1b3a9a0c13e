package dev.corrosion.discovery.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.discovery.FewerAutoConfigurations;
import dev.corrosion.discovery.registration.CorrosionServiceRegistry;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.reactor.netty.NettyReactiveWebServerFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.gateway.route.RouteLocator;
import org.springframework.cloud.gateway.route.builder.RouteLocatorBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.client.RestClient;
import reactor.core.publisher.Mono;
import reactor.netty.DisposableServer;
import reactor.netty.http.server.HttpServer;

/** A gateway with the discovery locator and routes of its own. All services answer with the path that they get. */
@Tag("medium")
@NullUnmarked
@ExtendWith(OutputCaptureExtension.class)
class DiscoveryLocatorTests {

    private static final String GATEWAY = "spring.cloud.gateway.server.webflux.";

    private static DisposableServer backend;
    private static TestApplications applications;
    private static ConfigurableApplicationContext gateway;

    @BeforeAll
    static void start() throws SQLException {
        backend = HttpServer.create()
                .host("127.0.0.1")
                .port(0)
                .handle((request, response) -> response.sendString(Mono.just(request.uri())))
                .bindNow();
        applications = new TestApplications();
        gateway = gateway(applications);
    }

    private static ConfigurableApplicationContext gateway(TestApplications cluster, String... properties) {
        Stream<String> routes = Stream.of(
                "discovery.locator.enabled=true",
                "routes[0].id=catalog",
                "routes[0].uri=lb://catalog-service",
                "routes[0].predicates[0]=Path=/catalog-service/**",
                "routes[1].id=reports",
                "routes[1].uri=lb://stock",
                "routes[1].predicates[0]=Method=GET",
                "routes[1].predicates[1]=Path=/other,/stock/reports/**",
                "routes[2].id=rest",
                "routes[2].uri=lb://catalog-service",
                "routes[2].predicates[0]=Path=/**",
                "routes[2].filters[0]=PrefixPath=/rest",
                "routes[2].order=7");
        Stream<String> others = Stream.of(
                "server.address=127.0.0.1",
                "server.shutdown=immediate",
                "corrosion.discovery.register=false",
                FewerAutoConfigurations.ALL,
                FewerAutoConfigurations.CLIENT_PACKAGES + "=gateway.*Gateway(Auto|ReactiveLoadBalancer|Discovery)");
        ConfigurableApplicationContext context = cluster.run(
                WebApplicationType.REACTIVE,
                Routes.class,
                Stream.concat(Stream.concat(routes, Stream.of(properties)).map(GATEWAY::concat), others)
                        .toArray(String[]::new));
        CorrosionServiceRegistry registry = context.getBean(CorrosionServiceRegistry.class);
        registry.register(registry.registration("stock-management")
                .host("127.0.0.1")
                .port(backend.port())
                .metadata("management-server", "true")
                .build());
        for (String service : List.of("catalog-service", "catalog", "stock", "billing", "last")) {
            registry.register(registry.registration(service)
                    .host("127.0.0.1")
                    .port(backend.port())
                    .build());
        }
        await().until(() -> get(context, "/last/x").equals("/x"));
        return context;
    }

    @AfterAll
    static void stop() throws SQLException {
        applications.close();
        backend.disposeNow();
    }

    private static String get(ConfigurableApplicationContext context, String path) {
        return RestClient.create("http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port"))
                .get()
                .uri(path)
                .exchange((request, response) -> String.valueOf(response.bodyTo(String.class)));
    }

    @ParameterizedTest
    @CsvSource({
        "/catalog-service/items, /catalog-service/items",
        "/stock/reports/1, /stock/reports/1",
        "/billing/1, /billing/1"
    })
    void explicitRouteForThePathOfAServiceWins(String path, String received) {
        assertThat(get(gateway, path)).isEqualTo(received);
    }

    @ParameterizedTest
    @CsvSource({"/catalog/items, /items", "/stock/level, /level", "/unknown/1, /rest/unknown/1"})
    void locatorKeepsTheOtherPaths(String path, String received) {
        assertThat(get(gateway, path)).isEqualTo(received);
    }

    @Test
    void managementServerHasNoRoute() {
        assertThat(get(gateway, "/stock-management/actuator/env")).isEqualTo("/rest/stock-management/actuator/env");
    }

    /** With that property the locator's route has won with Eureka too, and callers may rely on it. */
    @Test
    void onlyWarnsIfTheApplicationAsksForPathsInLowerCase(CapturedOutput output) throws SQLException {
        try (TestApplications cluster = new TestApplications()) {
            ConfigurableApplicationContext context = gateway(cluster, "discovery.locator.lower-case-service-id=true");

            assertThat(get(context, "/catalog-service/items")).isEqualTo("/items");
            assertThat(output.getOut())
                    .containsOnlyOnce("route 'catalog'")
                    .contains(GATEWAY + "discovery.locator.lower-case-service-id");
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Routes {

        /** Tomcat is on the class path, too. */
        @Bean
        NettyReactiveWebServerFactory server() {
            return new NettyReactiveWebServerFactory();
        }

        @Bean
        RouteLocator routes(RouteLocatorBuilder builder) {
            return builder.routes()
                    .route(route -> route.order(5).path("/billing/**").uri("lb://billing"))
                    .build();
        }
    }
}
