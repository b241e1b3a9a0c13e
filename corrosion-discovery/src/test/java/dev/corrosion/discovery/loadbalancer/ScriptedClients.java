package dev.corrosion.discovery.loadbalancer;

import static org.springframework.cloud.gateway.support.ServerWebExchangeUtils.GATEWAY_REQUEST_URL_ATTR;

import dev.corrosion.discovery.FewerAutoConfigurations;
import dev.corrosion.discovery.loadbalancer.Script.Client;
import feign.Request;
import feign.RequestInterceptor;
import feign.Response;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.timelimiter.TimeLimiterConfig;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.NullUnmarked;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.http.client.ClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.HttpClientSettings;
import org.springframework.boot.http.client.HttpRedirects;
import org.springframework.boot.http.client.reactive.ClientHttpConnectorBuilder;
import org.springframework.boot.reactor.netty.NettyReactiveWebServerFactory;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.cloud.circuitbreaker.resilience4j.ReactiveResilience4JCircuitBreakerFactory;
import org.springframework.cloud.circuitbreaker.resilience4j.Resilience4JCircuitBreakerFactory;
import org.springframework.cloud.circuitbreaker.resilience4j.Resilience4JConfigBuilder;
import org.springframework.cloud.circuitbreaker.resilience4j.Resilience4JConfigBuilder.Resilience4JCircuitBreakerConfiguration;
import org.springframework.cloud.client.circuitbreaker.Customizer;
import org.springframework.cloud.gateway.filter.GatewayFilter;
import org.springframework.cloud.gateway.filter.OrderedGatewayFilter;
import org.springframework.cloud.gateway.route.RouteLocator;
import org.springframework.cloud.gateway.route.builder.GatewayFilterSpec;
import org.springframework.cloud.gateway.route.builder.RouteLocatorBuilder;
import org.springframework.cloud.gateway.server.mvc.filter.BeforeFilterFunctions;
import org.springframework.cloud.gateway.server.mvc.filter.CircuitBreakerFilterFunctions;
import org.springframework.cloud.gateway.server.mvc.filter.LoadBalancerFilterFunctions;
import org.springframework.cloud.gateway.server.mvc.handler.GatewayRouterFunctions;
import org.springframework.cloud.gateway.server.mvc.handler.HandlerFunctions;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplierBuilder;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.cloud.openfeign.FeignClientBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.http.HttpHeaders;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.reactive.ClientHttpConnector;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.reactive.socket.WebSocketMessage;
import org.springframework.web.reactive.socket.client.ReactorNettyWebSocketClient;
import org.springframework.web.servlet.function.HandlerFilterFunction;
import org.springframework.web.servlet.function.RequestPredicates;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.ServerResponse;
import reactor.core.publisher.Mono;

/**
 * Two applications, one for each kind of Gateway, which also hold the other clients. Behind the load balancer, each client
 * has an interceptor that adds a header, and that calls a dead host after the answer to a call with {@link #AUDIT}.
 */
@NullUnmarked
final class ScriptedClients implements AutoCloseable {

    static final String AUDIT = "x-audit";

    /** Services with this in their name have weights, hints and sticky sessions. */
    static final String SESSIONS = "sessions";

    private static final String SERVICE = "x-service";
    private static final Duration NO_TIMEOUT = Duration.ofMinutes(2);

    private final SslBundle tls;
    private final Caller reactive;
    private final Caller servlet;
    private final Map<String, ClientHttpRequestFactory> factories = new ConcurrentHashMap<>();
    private final Map<String, ClientHttpConnector> connectors = new ConcurrentHashMap<>();

    /** Returns whether the answer has status 200 and its whole body. */
    interface Exchange {
        boolean call(HttpHeaders headers) throws IOException;
    }

    /** @param deadPort refuses connections */
    ScriptedClients(boolean adaptive, SslBundle tls, int deadPort) throws SQLException {
        this.tls = tls;
        String balancer = "corrosion.discovery.loadbalancer.adaptive=" + adaptive;
        String dead = "test.dead-host=http://127.0.0.1:" + deadPort;
        String quiet = "logging.level.root=off";
        String packages = FewerAutoConfigurations.CLIENT_PACKAGES + "=circuitbreaker|timelimiter|bulkhead|";
        reactive = new Caller(
                WebApplicationType.REACTIVE,
                false,
                Reactive.class,
                balancer,
                dead,
                quiet,
                FewerAutoConfigurations.ALL,
                packages + "openfeign|gateway.config.Gateway(Auto|ReactiveLoadBalancer|Resilience)",
                "spring.cloud.gateway.server.webflux.httpclient.ssl.use-insecure-trust-manager=true");
        servlet = new Caller(
                WebApplicationType.SERVLET,
                false,
                Servlet.class,
                balancer,
                dead,
                quiet,
                FewerAutoConfigurations.ALL,
                packages + "gateway.server.mvc.(?!GatewayMvcClassPathWarning)");
        servlet.context.getBean(Servlet.class).byPath = path -> factory(Client.GATEWAY_MVC, path.endsWith("waiting"));
    }

    Caller caller(Client client) {
        return client == Client.GATEWAY_MVC ? servlet : reactive;
    }

    Exchange exchange(Script script, String service) {
        boolean waits = script.fault().letsCallsWait();
        String path = (script.circuitBreaker() ? "/breaker" : "/plain") + (waits ? "/waiting" : "/patient");
        String direct = "http://" + service + path;
        String gateway = caller(script.client()).url() + path;
        return switch (script.client()) {
            case WEB_REACTOR, WEB_JDK -> webClient(script, direct);
            case FEIGN -> feign(script, service);
            case GATEWAY_WEBSOCKET -> webSocket(gateway, service);
            case GATEWAY, GATEWAY_MVC ->
                restClient(
                        RestClient.builder()
                                .defaultHeader(SERVICE, service)
                                .requestFactory(factory(Client.GATEWAY, false)),
                        script,
                        gateway);
            default ->
                restClient(
                        reactive.context
                                .getBean(RestClient.Builder.class)
                                .clone()
                                .requestFactory(factory(script.client(), waits))
                                .requestInterceptor((request, body, execution) -> {
                                    request.getHeaders().add(HttpHeaders.AUTHORIZATION, "token");
                                    var response = execution.execute(request, body);
                                    if (request.getHeaders().containsHeader(AUDIT)) {
                                        response.close();
                                        callDeadHost(reactive.context.getEnvironment());
                                    }
                                    return response;
                                }),
                        script,
                        direct);
        };
    }

    private HttpClientSettings settings(Client client, boolean waits) {
        Duration timeout = waits ? Script.TIMEOUT : NO_TIMEOUT;
        return HttpClientSettings.ofSslBundle(tls)
                .withTimeouts(timeout, timeout)
                .withRedirects(client.isGateway() ? HttpRedirects.DONT_FOLLOW : HttpRedirects.FOLLOW);
    }

    private ClientHttpRequestFactory factory(Client client, boolean waits) {
        ClientHttpRequestFactoryBuilder<?> builder =
                switch (client) {
                    case REST_APACHE -> ClientHttpRequestFactoryBuilder.httpComponents();
                    case REST_JETTY -> ClientHttpRequestFactoryBuilder.jetty();
                    case REST_REACTOR, GATEWAY -> ClientHttpRequestFactoryBuilder.reactor();
                    case REST_URL_CONNECTION -> ClientHttpRequestFactoryBuilder.simple();
                    default -> ClientHttpRequestFactoryBuilder.jdk();
                };
        return factories.computeIfAbsent(client + " " + waits, key -> builder.build(settings(client, waits)));
    }

    private static Exchange restClient(RestClient.Builder builder, Script script, String url) {
        RestClient client = builder.build();
        return headers -> {
            var request = client.method(script.method()).uri(url).headers(all -> all.addAll(headers));
            var response = (script.hasBody() ? request.body("tea") : request)
                    .retrieve()
                    .toEntity(String.class);
            return response.getStatusCode().value() == 200;
        };
    }

    private Exchange webClient(Script script, String url) {
        boolean waits = script.fault().letsCallsWait();
        ClientHttpConnectorBuilder<?> builder = script.client() == Client.WEB_JDK
                ? ClientHttpConnectorBuilder.jdk()
                : ClientHttpConnectorBuilder.reactor();
        WebClient client = reactive.context
                .getBean(WebClient.Builder.class)
                .clone()
                .clientConnector(connectors.computeIfAbsent(
                        script.client() + " " + waits, key -> builder.build(settings(script.client(), waits))))
                .filter((request, next) -> next.exchange(ClientRequest.from(request)
                                .header(HttpHeaders.AUTHORIZATION, "token")
                                .build())
                        .delayUntil(response -> audit(request.headers(), reactive.context.getEnvironment())))
                .build();
        return headers -> {
            var request = client.method(script.method()).uri(url).headers(all -> all.addAll(headers));
            for (String cookie : headers.getOrEmpty(HttpHeaders.COOKIE)) { // the load balancer reads no such header
                request.headers(all -> all.remove(HttpHeaders.COOKIE))
                        .cookie(cookie.split("=", 2)[0], cookie.split("=", 2)[1]);
            }
            var response = (script.hasBody() ? request.bodyValue("tea") : request)
                    .retrieve()
                    .toEntity(String.class);
            return response.block().getStatusCode().value() == 200;
        };
    }

    interface Feign {
        @GetMapping("/")
        Response call(@RequestHeader Map<String, String> headers, Request.Options options);
    }

    private Exchange feign(Script script, String service) {
        RequestInterceptor kind = template -> {
            template.method(Request.HttpMethod.valueOf(script.method().name()));
            if (script.hasBody()) {
                template.body("tea".getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
            }
        };
        Feign client = new FeignClientBuilder(reactive.context)
                .forType(Feign.class, service)
                .customize(feign -> feign.requestInterceptor(kind))
                .build();
        Duration timeout = script.fault().letsCallsWait() ? Script.TIMEOUT : NO_TIMEOUT;
        return headers -> {
            try (Response response =
                    client.call(headers.toSingleValueMap(), new Request.Options(timeout, timeout, true))) {
                return response.status() == 200;
            }
        };
    }

    private static Exchange webSocket(String url, String service) {
        return headers -> {
            headers.set(SERVICE, service);
            AtomicReference<String> first = new AtomicReference<>();
            new ReactorNettyWebSocketClient()
                    .execute(URI.create(url.replace("http:", "ws:")), headers, session -> session.receive()
                            .map(WebSocketMessage::getPayloadAsText)
                            .next()
                            .doOnNext(first::set)
                            .then())
                    .block(url.endsWith("waiting") ? Script.TIMEOUT : NO_TIMEOUT);
            return "ok".equals(first.get());
        };
    }

    private static void callDeadHost(Environment environment) {
        RestClient.builder()
                .requestFactory(ClientHttpRequestFactoryBuilder.simple().build())
                .build()
                .get()
                .uri(environment.getProperty("test.dead-host"))
                .retrieve()
                .toBodilessEntity();
    }

    private static Mono<?> audit(HttpHeaders headers, Environment environment) {
        return headers.containsHeader(AUDIT)
                ? WebClient.create(environment.getProperty("test.dead-host"))
                        .get()
                        .retrieve()
                        .toBodilessEntity()
                : Mono.empty();
    }

    /** The scripts share their circuit breakers, so these never open. */
    private static Resilience4JCircuitBreakerConfiguration closedBreaker(String id) {
        return new Resilience4JConfigBuilder(id)
                .circuitBreakerConfig(CircuitBreakerConfig.custom()
                        .recordException(e -> false)
                        .build())
                .timeLimiterConfig(
                        TimeLimiterConfig.custom().timeoutDuration(NO_TIMEOUT).build())
                .build();
    }

    @Override
    public void close() throws SQLException {
        reactive.close();
        servlet.close();
        for (ClientHttpRequestFactory factory : factories.values()) {
            try {
                if (factory instanceof DisposableBean disposable) {
                    disposable.destroy();
                }
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }
    }

    static class Suppliers {
        @Bean
        ServiceInstanceListSupplier supplier(ConfigurableApplicationContext context) {
            ServiceInstanceListSupplierBuilder builder =
                    ServiceInstanceListSupplier.builder().withDiscoveryClient().withCaching();
            if (LoadBalancerClientFactory.getName(context.getEnvironment()).contains(SESSIONS)) {
                builder.withWeighted().withHints().withRequestBasedStickySession();
            }
            return builder.build(context);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @Import(ClientsTests.Clients.class)
    @LoadBalancerClients(defaultConfiguration = Suppliers.class)
    static class Reactive {

        /** Tomcat is on the class path, too. */
        @Bean
        NettyReactiveWebServerFactory server() {
            return new NettyReactiveWebServerFactory();
        }

        @Bean
        Customizer<ReactiveResilience4JCircuitBreakerFactory> breakers() {
            return factory -> factory.configureDefault(ScriptedClients::closedBreaker);
        }

        @Bean
        RouteLocator routes(RouteLocatorBuilder builder, Environment environment) {
            GatewayFilter toService = (exchange, chain) -> {
                String service = exchange.getRequest().getHeaders().getFirst(SERVICE);
                exchange.getAttributes().put(GATEWAY_REQUEST_URL_ATTR, URI.create("lb://" + service));
                return chain.filter(exchange);
            };
            GatewayFilter interceptor = (exchange, chain) -> chain.filter(exchange.mutate()
                            .request(request -> request.headers(all -> all.add(HttpHeaders.AUTHORIZATION, "token")))
                            .build())
                    .then(audit(exchange.getRequest().getHeaders(), environment))
                    .then();
            RouteLocatorBuilder.Builder routes = builder.routes();
            for (String path : List.of("/plain/patient", "/plain/waiting", "/breaker/patient", "/breaker/waiting")) {
                int timeout = (int) (path.endsWith("waiting") ? Script.TIMEOUT : NO_TIMEOUT).toMillis();
                Function<GatewayFilterSpec, GatewayFilterSpec> breaker = filters -> path.startsWith("/breaker")
                        ? filters.circuitBreaker(config -> config.setFallbackUri("forward:/fallback"))
                        : filters;
                routes.route(route -> route.path(path)
                        .filters(filters -> breaker.apply(filters)
                                .filter(new OrderedGatewayFilter(toService, 10_100))
                                .filter(new OrderedGatewayFilter(interceptor, 10_200)))
                        .metadata(Map.of("response-timeout", timeout, "connect-timeout", timeout))
                        .uri("lb://any"));
            }
            return routes.route(route -> route.path("/fallback").uri(environment.getProperty("test.dead-host")))
                    .build();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @LoadBalancerClients(defaultConfiguration = Suppliers.class)
    static class Servlet {

        private volatile Function<String, ClientHttpRequestFactory> byPath;

        @Bean
        ClientHttpRequestFactory requestFactory() {
            return (uri, method) -> byPath.apply(uri.getPath()).createRequest(uri, method);
        }

        @Bean
        Customizer<Resilience4JCircuitBreakerFactory> breakers() {
            return factory -> factory.configureDefault(ScriptedClients::closedBreaker);
        }

        @Bean
        RouterFunction<ServerResponse> routes(Environment environment) {
            HandlerFilterFunction<ServerResponse, ServerResponse> balance = (request, next) ->
                    LoadBalancerFilterFunctions.lb(request.headers().firstHeader(SERVICE))
                            .filter(request, next);
            HandlerFilterFunction<ServerResponse, ServerResponse> interceptor = (request, next) -> {
                ServerResponse response =
                        next.handle(BeforeFilterFunctions.addRequestHeader(HttpHeaders.AUTHORIZATION, "token")
                                .apply(request));
                if (request.headers().firstHeader(AUDIT) != null) {
                    callDeadHost(environment);
                }
                return response;
            };
            return GatewayRouterFunctions.route("plain")
                    .route(RequestPredicates.path("/plain/*"), HandlerFunctions.http())
                    .filter(balance.andThen(interceptor))
                    .build()
                    .and(GatewayRouterFunctions.route("breaker")
                            .route(RequestPredicates.path("/breaker/*"), HandlerFunctions.http())
                            .filter(CircuitBreakerFilterFunctions.circuitBreaker("all", "/fallback"))
                            .filter(balance.andThen(interceptor))
                            .build())
                    .and(GatewayRouterFunctions.route("fallback")
                            .route(RequestPredicates.path("/fallback"), HandlerFunctions.http())
                            .before(BeforeFilterFunctions.uri(environment.getProperty("test.dead-host")))
                            .build());
        }
    }
}
