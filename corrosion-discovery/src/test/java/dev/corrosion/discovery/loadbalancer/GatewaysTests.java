package dev.corrosion.discovery.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.discovery.FewerAutoConfigurations;
import dev.corrosion.discovery.loadbalancer.Backend.Fault;
import java.sql.SQLException;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.reactor.netty.NettyReactiveWebServerFactory;
import org.springframework.cloud.gateway.route.RouteLocator;
import org.springframework.cloud.gateway.route.builder.RouteLocatorBuilder;
import org.springframework.cloud.gateway.server.mvc.filter.FrameworkRetryFilterFunctions;
import org.springframework.cloud.gateway.server.mvc.filter.LoadBalancerFilterFunctions;
import org.springframework.cloud.gateway.server.mvc.handler.GatewayRouterFunctions;
import org.springframework.cloud.gateway.server.mvc.handler.HandlerFunctions;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.ReactorClientHttpRequestFactory;
import org.springframework.web.client.ResourceAccessException;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.servlet.function.HandlerFilterFunction;
import org.springframework.web.servlet.function.RequestPredicates;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.ServerResponse;
import reactor.core.Disposable;

/** Both kinds of Spring Cloud Gateway. The header {@code service} names the target, and {@code /retried} has a retry filter. */
@Tag("medium")
@NullUnmarked
class GatewaysTests {

    private static final RestClient client = RestClient.builder()
            .requestFactory(new ReactorClientHttpRequestFactory())
            .build();

    private static Caller reactive;
    private static Caller servlet;

    @BeforeAll
    static void start() throws SQLException {
        reactive = new Caller(
                WebApplicationType.REACTIVE,
                false,
                ReactiveRoutes.class,
                FewerAutoConfigurations.ALL,
                FewerAutoConfigurations.CLIENT_PACKAGES + "=gateway.config.Gateway(Auto|ReactiveLoadBalancer)");
        servlet = new Caller(
                WebApplicationType.SERVLET,
                false,
                ServletRoutes.class,
                FewerAutoConfigurations.ALL,
                FewerAutoConfigurations.CLIENT_PACKAGES + "=gateway.server.mvc.(?!GatewayMvcClassPathWarning)",
                "spring.http.clients.imperative.factory=reactor");
    }

    @AfterAll
    static void stop() throws SQLException {
        reactive.close();
        servlet.close();
    }

    abstract static class OfGateway extends ClientContract {

        @Override
        abstract Caller caller();

        @Override
        String exchange(HttpMethod method, String path, String body) {
            RestClient.RequestBodySpec request =
                    client.method(method).uri(caller().url() + path).header("service", service);
            return (body == null ? request : request.body(body)).retrieve().body(String.class);
        }

        @Test
        void attemptsOfRetryFilterAreNotMultiplied() {
            registerThreeThatReset();

            client.get()
                    .uri(caller().url() + "/retried")
                    .header("service", service)
                    .exchange((request, response) -> response.getStatusCode());

            assertThat(requests()).hasSize(3);
        }

        @Test
        void marksRequestsSoThatNoNodeTakesThemForLocalOnes() {
            caller().register(service, good.port());

            calls(HttpMethod.GET, 1);

            assertThat(good.wasMarkedAsForwarded).isTrue();
        }

        @Test
        void servesEndpoint() {
            caller().register(service, good.port());
            calls(HttpMethod.GET, 1);

            assertThat(client.get()
                            .uri(caller().url() + "/actuator/loadbalancer")
                            .retrieve()
                            .body(String.class))
                    .contains("\"" + service + "\":[{")
                    .contains("\"state\":\"active\",\"reason\":\"It gets its full share.\"");
        }
    }

    @Nested
    class ForWebFlux extends OfGateway {
        @Override
        Caller caller() {
            return reactive;
        }

        @Override
        boolean showsThatNothingWasSent() {
            return true;
        }

        @Test
        void callIsNoLongerInFlightWhenItsClientHasGone() {
            bad.fault = Fault.HANGS;
            reactive.register(service, bad.port());
            Disposable call = WebClient.create(reactive.url())
                    .get()
                    .header("service", service)
                    .retrieve()
                    .toBodilessEntity()
                    .subscribe();
            await().until(() -> bad.requests.size() == 1);
            assertThat(reactive.view(service).get(0).callsInFlight()).isOne();

            call.dispose();

            await().until(() -> reactive.view(service).get(0).callsInFlight() == 0);
        }
    }

    @Nested
    class ForWebMvc extends OfGateway {
        @Override
        Caller caller() {
            return servlet;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @Import(Caller.WithoutTimeLimit.class)
    static class ReactiveRoutes {

        /** Tomcat is on the class path, too. */
        @Bean
        NettyReactiveWebServerFactory server() {
            return new NettyReactiveWebServerFactory();
        }

        @Bean
        RouteLocator routes(RouteLocatorBuilder builder) {
            RouteLocatorBuilder.Builder routes = builder.routes();
            IntStream.range(0, ClientContract.MAX_SERVICES)
                    .mapToObj(i -> "s" + i + "x")
                    .forEach(service -> routes.route(route -> route.header("service", service)
                                    .and()
                                    .path("/retried")
                                    .filters(filters -> filters.retry(2))
                                    .uri("lb://" + service))
                            .route(route -> route.header("service", service).uri("lb://" + service)));
            return routes.build();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @Import(Caller.WithoutTimeLimit.class)
    static class ServletRoutes {

        @Bean
        @SuppressWarnings("deprecation") // the filter that uses spring-retry repeats no exception
        RouterFunction<ServerResponse> routes() {
            HandlerFilterFunction<ServerResponse, ServerResponse> balance = (request, next) ->
                    LoadBalancerFilterFunctions.lb(request.headers().firstHeader("service"))
                            .filter(request, next);
            return GatewayRouterFunctions.route("retried")
                    .GET("/retried", HandlerFunctions.http())
                    .filter(FrameworkRetryFilterFunctions.frameworkRetry(
                            retry -> retry.setRetries(2).setExceptions(Set.of(ResourceAccessException.class))))
                    .filter(balance)
                    .build()
                    .and(GatewayRouterFunctions.route("plain")
                            .route(RequestPredicates.path("/c*"), HandlerFunctions.http())
                            .filter(balance)
                            .build());
        }
    }
}
