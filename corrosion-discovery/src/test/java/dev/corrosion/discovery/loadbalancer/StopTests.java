package dev.corrosion.discovery.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Statement;
import dev.corrosion.discovery.CorrosionDiscovery;
import dev.corrosion.discovery.FewerAutoConfigurations;
import dev.corrosion.discovery.ServiceRows;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.eclipse.jetty.io.ByteBufferPool;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.reactor.netty.NettyReactiveWebServerFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.tomcat.reactive.TomcatReactiveWebServerFactory;
import org.springframework.boot.web.server.Shutdown;
import org.springframework.boot.web.server.WebServer;
import org.springframework.boot.web.server.reactive.ConfigurableReactiveWebServerFactory;
import org.springframework.cloud.gateway.route.RouteLocator;
import org.springframework.cloud.gateway.route.builder.RouteLocatorBuilder;
import org.springframework.cloud.gateway.server.mvc.filter.LoadBalancerFilterFunctions;
import org.springframework.cloud.gateway.server.mvc.handler.GatewayRouterFunctions;
import org.springframework.cloud.gateway.server.mvc.handler.HandlerFunctions;
import org.springframework.cloud.openfeign.FeignClientBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.HttpComponentsClientHttpRequestFactory;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.JettyClientHttpRequestFactory;
import org.springframework.http.client.ReactorClientHttpRequestFactory;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.http.client.reactive.ClientHttpConnector;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.http.client.reactive.ReactorClientHttpConnector;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.servlet.function.RequestPredicates;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.ServerResponse;
import reactor.core.publisher.Mono;
import reactor.netty.http.client.HttpClient;
import reactor.netty.resources.ConnectionProvider;

/** An instance stops while each client has more calls than connections. Prints the failed calls. */
@Tag("medium")
@NullUnmarked
@ExtendWith(OutputCaptureExtension.class)
class StopTests {

    private static final int CALLS = 16;
    private static final int POOL = 5;
    private static final AtomicInteger services = new AtomicInteger();
    private static final int MAX_SERVICES = 100;

    private static Caller reactive;
    private static Caller servlet;

    private final CompletableFuture<Boolean> mayAnswer = new CompletableFuture<>();
    private final List<String> received = new CopyOnWriteArrayList<>();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private String service;

    enum Client {
        REST_APACHE(POOL),
        REST_APACHE_LARGE_POOL(CALLS),
        REST_JETTY(POOL),
        REST_REACTOR(POOL),
        REST_JDK(CALLS),
        REST_URL_CONNECTION(CALLS),
        WEB_REACTOR(POOL),
        WEB_JDK(CALLS),
        FEIGN(CALLS),
        GATEWAY(POOL),
        GATEWAY_MVC(POOL);

        /** For each instance. */
        final int connections;

        Client(int connections) {
            this.connections = connections;
        }
    }

    @BeforeAll
    static void start() throws SQLException {
        reactive = new Caller(
                WebApplicationType.REACTIVE,
                false,
                Reactive.class,
                FewerAutoConfigurations.ALL,
                FewerAutoConfigurations.CLIENT_PACKAGES
                        + "=openfeign|gateway.config.Gateway(Auto|ReactiveLoadBalancer)",
                "spring.cloud.gateway.server.webflux.httpclient.pool.type=fixed",
                "spring.cloud.gateway.server.webflux.httpclient.pool.max-connections=" + POOL);
        servlet = new Caller(
                WebApplicationType.SERVLET,
                false,
                Servlet.class,
                FewerAutoConfigurations.ALL,
                FewerAutoConfigurations.CLIENT_PACKAGES + "=gateway.server.mvc.(?!GatewayMvcClassPathWarning)");
    }

    @AfterAll
    static void stop() throws SQLException {
        reactive.close();
        servlet.close();
    }

    @AfterEach
    void close() throws Exception {
        mayAnswer.complete(true);
        for (AutoCloseable one : opened) {
            one.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void noGetFails(Client client, CapturedOutput output) throws Exception {
        assertThat(failedAtStop(client, HttpMethod.GET, new TomcatReactiveWebServerFactory()))
                .isZero();
        assertThat(output).doesNotContain("of service " + service + " until it answers");
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource
    void postFailsOnlyIfItHasWaitedForAConnectionAndIsNeverRepeated(Client client) throws Exception {
        assertThat(failedAtStop(client, HttpMethod.POST, new TomcatReactiveWebServerFactory()))
                .isLessThanOrEqualTo(Math.max(0, CALLS / 2 - client.connections));
        assertThat(received).doesNotHaveDuplicates();
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource
    void noGetFailsAtNetty(Client client) throws Exception {
        assertThat(failedAtStop(client, HttpMethod.GET, new NettyReactiveWebServerFactory()))
                .isZero();
    }

    /** With {@code deregister=false}, the row stays. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void callMovesToAnInstanceThatHasStartedMeanwhile(boolean keepsRow) throws Exception {
        service = "stop" + services.incrementAndGet();
        WebServer old = serve(new TomcatReactiveWebServerFactory());
        reactive.register(service, old.getPort());
        List<CompletableFuture<Boolean>> calls = begin(Client.REST_APACHE, HttpMethod.GET, 1);

        reactive.register(
                service, "new", serve(new TomcatReactiveWebServerFactory()).getPort());
        stop(reactive, old, keepsRow ? ServiceRows.set(service + 0, "status = 'DOWN'") : deletion());

        assertThat(calls).allMatch(CompletableFuture::join);
    }

    /** The request may be what has killed it. */
    @Test
    void crashIsNoStop() throws Exception {
        service = "stop" + services.incrementAndGet();
        try (Backend dying = new Backend();
                Backend last = new Backend()) {
            dying.fault = Backend.Fault.RESETS;
            reactive.register(service, dying.port());
            RestClient client = reactive.context
                    .getBean(RestClient.Builder.class)
                    .clone()
                    .requestFactory(new ReactorClientHttpRequestFactory())
                    .requestInterceptor((request, body, execution) -> {
                        reactive.register(service, "new", last.port());
                        reactive.cluster.write(ServiceRows.set(service + 0, "node_started = 1"));
                        return execution.execute(request, body);
                    })
                    .build();

            assertThat(succeeds(path -> exchange(client, HttpMethod.GET, "http://" + service), 0))
                    .isFalse();
            assertThat(last.requests).isEmpty();
        }
    }

    private long failedAtStop(Client client, HttpMethod method, ConfigurableReactiveWebServerFactory servers)
            throws Exception {
        service = "stop" + services.incrementAndGet();
        WebServer stopping = serve(servers);
        caller(client).register(service, stopping.getPort(), serve(servers).getPort());
        List<CompletableFuture<Boolean>> calls = begin(client, method, 2);

        stop(caller(client), stopping, deletion());

        long failed = calls.stream().filter(call -> !call.join()).count();
        System.out.println("Stop of " + stopping.getClass().getSimpleName() + ", " + client + " " + method + ": "
                + failed + " of " + CALLS + " calls failed");
        return failed;
    }

    private Statement deletion() {
        return Statement.of("DELETE FROM services WHERE instance_id = ?", service + 0);
    }

    private WebServer serve(ConfigurableReactiveWebServerFactory servers) {
        servers.setAddress(InetAddress.getLoopbackAddress());
        servers.setPort(0);
        servers.setShutdown(Shutdown.GRACEFUL);
        WebServer server = servers.getWebServer((request, response) -> {
            received.add(request.getPath().value());
            return request.getBody().then(Mono.fromFuture(mayAnswer, true)).then();
        });
        server.start();
        opened.add(server::stop);
        opened.add(server::destroy);
        return server;
    }

    /** Returns when each call has its instance, and either has arrived or waits for a connection. */
    private List<CompletableFuture<Boolean>> begin(Client client, HttpMethod method, int instances) throws Exception {
        Consumer<String> exchange = exchange(client, method);
        List<CompletableFuture<Boolean>> calls = new ArrayList<>();
        for (int i = 0; i < CALLS; i++) {
            int call = i;
            calls.add(CompletableFuture.supplyAsync(() -> succeeds(exchange, call), task -> new Thread(task).start()));
            await().pollInterval(Duration.ofMillis(2))
                    .until(() -> caller(client).view(service).stream()
                                    .mapToLong(InstanceView::callsInFlight)
                                    .sum()
                            > call);
        }
        await().until(() -> received.size() == Math.min(CALLS, instances * client.connections));
        return calls;
    }

    /** Does what an application does at SIGTERM, and then lets the calls end. */
    private void stop(Caller caller, WebServer server, Statement deregistration) {
        int port = server.getPort();
        caller.cluster.write(deregistration);
        server.shutDownGracefully(result -> new Thread(server::stop).start());
        await().until(() -> refuses(port));
        mayAnswer.complete(true);
    }

    private static boolean refuses(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return !socket.isConnected();
        } catch (IOException e) {
            return true;
        }
    }

    private static boolean succeeds(Consumer<String> exchange, int call) {
        try {
            exchange.accept("c" + call);
            return true;
        } catch (RuntimeException e) {
            System.out.println("Call " + call + " failed: " + e);
            return false;
        }
    }

    private static Caller caller(Client client) {
        return client == Client.GATEWAY_MVC ? servlet : reactive;
    }

    private Consumer<String> exchange(Client client, HttpMethod method) throws Exception {
        return switch (client) {
            case REST_APACHE, REST_APACHE_LARGE_POOL -> restClient(apache(client.connections), method);
            case REST_JETTY -> {
                var jetty = new org.eclipse.jetty.client.HttpClient();
                jetty.setMaxConnectionsPerDestination(POOL);
                // With pooled buffers, a connection that the server closes can corrupt the response of another one.
                jetty.setByteBufferPool(ByteBufferPool.NON_POOLING);
                jetty.start();
                opened.add(jetty::stop);
                var factory = new JettyClientHttpRequestFactory(jetty);
                factory.setReadTimeout(Duration.ofMinutes(5));
                yield restClient(factory, method);
            }
            case REST_REACTOR -> restClient(new ReactorClientHttpRequestFactory(reactorNetty()), method);
            case REST_JDK -> restClient(new JdkClientHttpRequestFactory(), method);
            case REST_URL_CONNECTION -> restClient(new SimpleClientHttpRequestFactory(), method);
            case WEB_REACTOR -> webClient(new ReactorClientHttpConnector(reactorNetty()), method);
            case WEB_JDK -> webClient(new JdkClientHttpConnector(), method);
            case FEIGN -> {
                ClientsTests.Orders orders = new FeignClientBuilder(reactive.context)
                        .forType(ClientsTests.Orders.class, service)
                        .build();
                yield method.equals(HttpMethod.GET) ? orders::get : path -> orders.post(path, "tea");
            }
            case GATEWAY, GATEWAY_MVC -> {
                RestClient browser = RestClient.builder()
                        .requestFactory(new SimpleClientHttpRequestFactory())
                        .defaultHeader("service", service)
                        .build();
                yield path -> exchange(browser, method, caller(client).url() + "/" + path);
            }
        };
    }

    private static HttpComponentsClientHttpRequestFactory apache(int connections) {
        return new HttpComponentsClientHttpRequestFactory(HttpClients.custom()
                .setConnectionManager(PoolingHttpClientConnectionManagerBuilder.create()
                        .setMaxConnPerRoute(connections)
                        .setMaxConnTotal(MAX_SERVICES)
                        .build())
                .build());
    }

    private HttpClient reactorNetty() {
        ConnectionProvider pool = ConnectionProvider.builder(service)
                .maxConnections(POOL)
                .pendingAcquireMaxCount(CALLS)
                .build();
        opened.add(pool::dispose);
        return HttpClient.create(pool);
    }

    private Consumer<String> restClient(ClientHttpRequestFactory factory, HttpMethod method) {
        RestClient client = reactive.context
                .getBean(RestClient.Builder.class)
                .clone()
                .requestFactory(factory)
                .build();
        return path -> exchange(client, method, "http://" + service + "/" + path);
    }

    private static void exchange(RestClient client, HttpMethod method, String url) {
        RestClient.RequestBodySpec request = client.method(method).uri(url);
        (method.equals(HttpMethod.GET) ? request : request.body("tea"))
                .retrieve()
                .toBodilessEntity();
    }

    private Consumer<String> webClient(ClientHttpConnector connector, HttpMethod method) {
        WebClient client = reactive.context
                .getBean(WebClient.Builder.class)
                .clone()
                .clientConnector(connector)
                .build();
        return path -> {
            WebClient.RequestBodySpec request = client.method(method).uri("http://" + service + "/" + path);
            (method.equals(HttpMethod.GET) ? request : request.bodyValue("tea"))
                    .retrieve()
                    .toBodilessEntity()
                    .block();
        };
    }

    /** Each call counts as one that has waited for long, however fast the machine is. */
    static class AllCallsAreLate {
        @Bean
        @Primary
        LoadBalancers loadBalancersForLateCalls(CorrosionDiscovery discovery) {
            return new LoadBalancers(discovery, Duration.ZERO);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @Import({ClientsTests.Clients.class, AllCallsAreLate.class})
    static class Reactive {

        /** Tomcat is on the class path, too. */
        @Bean
        NettyReactiveWebServerFactory server() {
            return new NettyReactiveWebServerFactory();
        }

        @Bean
        RouteLocator routes(RouteLocatorBuilder builder) {
            RouteLocatorBuilder.Builder routes = builder.routes();
            Stream<String> names = IntStream.range(0, MAX_SERVICES).mapToObj(i -> "stop" + i);
            names.forEach(
                    name -> routes.route(route -> route.header("service", name).uri("lb://" + name)));
            return routes.build();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @Import(AllCallsAreLate.class)
    static class Servlet {

        @Bean
        ClientHttpRequestFactory requestFactory() {
            return apache(POOL);
        }

        @Bean
        RouterFunction<ServerResponse> routes() {
            return GatewayRouterFunctions.route("all")
                    .route(RequestPredicates.path("/c*"), HandlerFunctions.http())
                    .filter((request, next) -> LoadBalancerFilterFunctions.lb(
                                    request.headers().firstHeader("service"))
                            .filter(request, next))
                    .build();
        }
    }
}
