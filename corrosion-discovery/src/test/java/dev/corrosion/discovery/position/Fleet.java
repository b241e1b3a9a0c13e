package dev.corrosion.discovery.position;

import com.sun.net.httpserver.HttpServer;
import dev.corrosion.Corrosion;
import dev.corrosion.discovery.CorrosionDiscovery;
import dev.corrosion.discovery.FewerAutoConfigurations;
import dev.corrosion.discovery.ServiceRows;
import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.internal.ModuleSql;
import dev.corrosion.spring.position.Positions;
import dev.corrosion.test.TestCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.jspecify.annotations.NullUnmarked;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.reactor.netty.NettyReactiveWebServerFactory;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.gateway.route.RouteLocator;
import org.springframework.cloud.gateway.route.builder.RouteLocatorBuilder;
import org.springframework.cloud.gateway.server.mvc.filter.BeforeFilterFunctions;
import org.springframework.cloud.gateway.server.mvc.filter.LoadBalancerFilterFunctions;
import org.springframework.cloud.gateway.server.mvc.handler.GatewayRouterFunctions;
import org.springframework.cloud.gateway.server.mvc.handler.HandlerFunctions;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.http.client.ReactorResourceFactory;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.servlet.function.RequestPredicates;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.ServerResponse;

/**
 * Three instances of the {@link Shop}, both kinds of gateway, and an application without tables that calls, each with a node of its
 * own. Each instance is a service, so that a test chooses it. The service {@link #OUTSIDE} is not in the catalogue, and answers
 * with the position and the cookies that it gets.
 */
@NullUnmarked
final class Fleet implements AutoCloseable {

    static final List<String> SHOPS = List.of("shop0", "shop1", "shop2");
    static final String OUTSIDE = "outside";

    /** A route with the address of {@link #OUTSIDE}. */
    static final String DIRECT = "direct";

    /** Header that tells a gateway the service. */
    static final String SERVICE = "service";

    final TestCluster cluster;
    final List<ConfigurableApplicationContext> shops = new ArrayList<>();
    final ConfigurableApplicationContext reactiveGateway;
    final ConfigurableApplicationContext servletGateway;
    final ConfigurableApplicationContext caller;

    private final List<ConfigurableApplicationContext> all = new ArrayList<>();
    private final HttpServer outside;
    private final boolean adaptive;

    Fleet(boolean adaptive) throws IOException {
        this.adaptive = adaptive;
        outside = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        outside.createContext("/", exchange -> {
            var headers = exchange.getRequestHeaders();
            byte[] body =
                    (headers.get(Positions.HEADER) + " " + headers.get("Cookie")).getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        outside.start();
        cluster = TestCluster.of(6)
                .seed(1)
                .schema(CatalogTables.SCHEMA.sql())
                .schema(Shop.SCHEMA)
                .start();
        shops.add(start(WebApplicationType.SERVLET, Shop.Servlet.class, "none"));
        shops.add(start(WebApplicationType.REACTIVE, Shop.Reactive.class, "none"));
        shops.add(start(WebApplicationType.SERVLET, Shop.Servlet.class, "none"));
        reactiveGateway = start(
                WebApplicationType.REACTIVE, ReactiveRoutes.class, "gateway.config.Gateway(Auto|ReactiveLoadBalancer)");
        servletGateway = start(
                WebApplicationType.SERVLET, ServletRoutes.class, "gateway.server.mvc.(?!GatewayMvcClassPathWarning)");
        caller = start(WebApplicationType.NONE, Clients.class, "openfeign");
        for (int i = 0; i < SHOPS.size(); i++) {
            Corrosion node = cluster.nodes().get(i).corrosion();
            String name = SHOPS.get(i);
            ModuleSql.write(
                    node,
                    ServiceRows.instance(node, name, name, port(shops.get(i))),
                    ServiceRows.set(name, "host = '127.0.0.1'"));
        }
        all.forEach(context -> Awaitility.await()
                .until(() ->
                        context.getBean(CorrosionDiscovery.class).services().containsAll(SHOPS)));
    }

    private ConfigurableApplicationContext start(WebApplicationType type, Class<?> configuration, String clients) {
        Corrosion node = cluster.nodes().get(all.size()).corrosion();
        String address = "http://127.0.0.1:" + outside.getAddress().getPort();
        ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class, configuration)
                .web(type)
                .initializers(starting -> starting.getBeanFactory().registerSingleton("corrosion", node))
                .properties("spring.main.banner-mode=off", "corrosion.discovery.register=false", "server.port=0")
                .properties("server.address=127.0.0.1", "server.shutdown=immediate", "logging.level.root=off")
                .properties(FewerAutoConfigurations.ALL, FewerAutoConfigurations.CLIENT_PACKAGES + "=" + clients)
                .properties("spring.http.clients.imperative.factory=reactor", "test.outside=" + address)
                .properties("spring.cloud.discovery.client.simple.instances." + OUTSIDE + "[0].uri=" + address)
                .properties("corrosion.discovery.loadbalancer.adaptive=" + adaptive)
                .run();
        all.add(context);
        return context;
    }

    static int port(ConfigurableApplicationContext context) {
        return context.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
    }

    @Override
    public void close() {
        all.forEach(ConfigurableApplicationContext::close);
        cluster.close();
        outside.stop(0);
    }

    @EnableAutoConfiguration
    static class Application {

        /** Waits however long a busy machine takes. */
        @Bean
        Positions patientPositions(Corrosion corrosion) {
            return new Positions(corrosion, Map.of(), null, Duration.ofMinutes(2));
        }

        /** With shared event loops, an application would stop those of the others. */
        @Bean
        ReactorResourceFactory ownEventLoops() {
            ReactorResourceFactory factory = new ReactorResourceFactory();
            factory.setUseGlobalResources(false);
            factory.setShutdownQuietPeriod(Duration.ZERO);
            return factory;
        }
    }

    static class Clients {

        @Bean
        @LoadBalanced
        RestClient.Builder restClients() {
            return RestClient.builder();
        }

        @Bean
        @LoadBalanced
        WebClient.Builder webClients() {
            return WebClient.builder();
        }
    }

    private static List<String> balanced() {
        List<String> services = new ArrayList<>(SHOPS);
        services.add(OUTSIDE);
        return services;
    }

    static class ReactiveRoutes {

        /** Tomcat is on the class path, too. */
        @Bean
        NettyReactiveWebServerFactory server() {
            return new NettyReactiveWebServerFactory();
        }

        @Bean
        RouteLocator routes(RouteLocatorBuilder builder, Environment environment) {
            RouteLocatorBuilder.Builder routes = builder.routes();
            balanced()
                    .forEach(name ->
                            routes.route(route -> route.header(SERVICE, name).uri("lb://" + name)));
            return routes.route(route -> route.header(SERVICE, DIRECT).uri(environment.getProperty("test.outside")))
                    .build();
        }
    }

    static class ServletRoutes {

        @Bean
        RouterFunction<ServerResponse> routes(Environment environment) {
            return GatewayRouterFunctions.route(DIRECT)
                    .route(
                            RequestPredicates.headers(all -> DIRECT.equals(all.firstHeader(SERVICE))),
                            HandlerFunctions.http())
                    .before(BeforeFilterFunctions.uri(environment.getProperty("test.outside")))
                    .build()
                    .and(GatewayRouterFunctions.route("balanced")
                            .route(RequestPredicates.all(), HandlerFunctions.http())
                            .filter((request, next) -> LoadBalancerFilterFunctions.lb(
                                            request.headers().firstHeader(SERVICE))
                                    .filter(request, next))
                            .build());
        }
    }
}
