package dev.corrosion.discovery.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.discovery.FewerAutoConfigurations;
import dev.corrosion.discovery.ServiceRows;
import dev.corrosion.discovery.loadbalancer.Backend.Fault;
import feign.Retryer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.openfeign.FeignClientBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.retry.RetryException;
import org.springframework.core.retry.RetryPolicy;
import org.springframework.core.retry.RetryTemplate;
import org.springframework.http.HttpEntity;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.HttpComponentsClientHttpRequestFactory;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.ReactorClientHttpRequestFactory;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.http.client.reactive.ReactorClientHttpConnector;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;
import reactor.netty.http.client.HttpClient;

/** The clients of an application without any setting, and without spring-retry. */
@NullUnmarked
class ClientsTests {

    private static Caller caller;

    @BeforeAll
    static void start() throws SQLException {
        caller = new Caller(
                WebApplicationType.NONE,
                false,
                PatientClients.class,
                FewerAutoConfigurations.CLIENT_PACKAGES + "=openfeign");
    }

    @AfterAll
    static void stop() throws SQLException {
        caller.close();
    }

    abstract static class OfApplication extends ClientContract {
        @Override
        Caller caller() {
            return caller;
        }
    }

    abstract static class OfRestClient extends OfApplication {
        final RestClient client;

        OfRestClient(ClientHttpRequestFactory factory) {
            client = caller.context
                    .getBean(RestClient.Builder.class)
                    .clone()
                    .requestFactory(factory)
                    .build();
        }

        @Override
        String exchange(HttpMethod method, String path, String body) {
            RestClient.RequestBodySpec request = client.method(method).uri("http://" + service + path);
            return (body == null ? request : request.body(body)).retrieve().body(String.class);
        }
    }

    @Nested
    class RestClientOfJdk extends OfRestClient {
        RestClientOfJdk() {
            super(new JdkClientHttpRequestFactory());
        }
    }

    @Nested
    class RestClientOfApache extends OfRestClient {
        RestClientOfApache() {
            super(new HttpComponentsClientHttpRequestFactory(
                    HttpClients.custom().disableAutomaticRetries().build()));
        }
    }

    @Nested
    class RestClientOfNetty extends OfRestClient {
        RestClientOfNetty() {
            super(new ReactorClientHttpRequestFactory());
        }

        @Test
        void secondAttemptStartsFromOriginalHeaders() {
            bad.fault = Fault.RESETS;
            caller.register(service, bad.port(), good.port(), third.port());
            List<List<String>> sent = new ArrayList<>();
            RestClient signing = client.mutate()
                    .requestInterceptor((request, body, execution) -> {
                        request.getHeaders().add("Authorization", "token");
                        sent.add(List.copyOf(request.getHeaders().get("Authorization")));
                        return execution.execute(request, body);
                    })
                    .build();

            for (int i = 0; i < 3; i++) {
                signing.get().uri("http://" + service + "/").retrieve().toBodilessEntity();
            }

            assertThat(sent).hasSizeGreaterThan(3).containsOnly(List.of("token"));
        }

        @Test
        void retriesDryUpIfNoInstanceAnswers() {
            registerThreeThatReset();
            MeterRegistry meters = new SimpleMeterRegistry();
            caller.context.getBean(LoadBalancerMetrics.class).bindTo(meters);

            assertThat(calls(HttpMethod.GET, 80)).containsOnly(FAILED);

            assertThat(requests().size()).isEqualTo(80 + 50);
            assertThat(List.of("sent", "over-budget"))
                    .map(outcome -> meters.get("corrosion.loadbalancer.retries")
                            .tags("service", service, "outcome", outcome)
                            .functionCounter()
                            .count())
                    .containsExactly(50.0, 30.0);
        }

        @Test
        void attemptsOfApplicationAreNotMultiplied() {
            registerThreeThatReset();
            RetryTemplate threeAttempts = new RetryTemplate(
                    RetryPolicy.builder().maxRetries(2).delay(Duration.ZERO).build());

            assertThatThrownBy(() -> threeAttempts.execute(() -> exchange(HttpMethod.GET, "/", null)))
                    .isInstanceOf(RetryException.class);

            assertThat(requests().size()).isEqualTo(3);
        }

        @Test
        void endpointAndMetersSayWhyInstancesGetNoCalls() {
            caller.register(service, refusing.getLocalPort(), good.port(), bad.port());
            caller.cluster.write(ServiceRows.set(service + 2, "status = 'OUT_OF_SERVICE'"));
            assertThat(caller.view(service).get(1).reason()).contains("no load balancer for the service yet");
            MeterRegistry meters = new SimpleMeterRegistry();
            caller.context.getBean(LoadBalancerMetrics.class).bindTo(meters);

            calls(HttpMethod.GET, 40);
            awaitEjection();

            List<InstanceView> view = caller.view(service);
            assertThat(view).extracting(InstanceView::id).containsExactly(service + 0, service + 1, service + 2);
            assertThat(view.get(0).reason()).contains("refuse");
            assertThat(view.get(1).calls()).isEqualTo(40);
            assertThat(view.get(2).state()).isEqualTo("excluded");
            assertThat(view.get(2).reason()).contains("OUT_OF_SERVICE");
            assertThat(meters.get("corrosion.loadbalancer.ejections")
                            .tag("service", service)
                            .functionCounter()
                            .count())
                    .isOne();
            assertThat(meters.get("corrosion.loadbalancer.instances")
                            .tags("service", service, "state", "excluded")
                            .gauge()
                            .value())
                    .isOne();
        }

        @Test
        void namesWithoutInstancesGetNoMeters() {
            MeterRegistry meters = new SimpleMeterRegistry();
            caller.context.getBean(LoadBalancerMetrics.class).bindTo(meters);

            assertThat(calls(HttpMethod.GET, 1)).containsOnly(FAILED);

            assertThat(meters.getMeters())
                    .noneMatch(meter -> service.equals(meter.getId().getTag("service")));
        }
    }

    @Nested
    class OfRestTemplate extends OfApplication {
        @Override
        String exchange(HttpMethod method, String path, String body) {
            return caller.context
                    .getBean(RestTemplate.class)
                    .exchange("http://" + service + path, method, new HttpEntity<>(body), String.class)
                    .getBody();
        }
    }

    @Nested
    class OfWebClient extends OfApplication {
        private final WebClient client =
                caller.context.getBean(WebClient.Builder.class).build();

        @Override
        boolean showsThatNothingWasSent() {
            return true;
        }

        @Override
        String exchange(HttpMethod method, String path, String body) {
            WebClient.RequestBodySpec request = client.method(method).uri("http://" + service + path);
            return (body == null ? request : request.bodyValue(body))
                    .retrieve()
                    .bodyToMono(String.class)
                    .block();
        }

        @Test
        void cancelledCallsAreNoLongerInFlight() {
            bad.fault = Fault.HANGS;
            caller.register(service, bad.port());
            Disposable calls = Flux.range(0, 3)
                    .flatMap(i ->
                            client.get().uri("http://" + service).retrieve().toBodilessEntity())
                    .subscribe();
            await().until(() -> bad.requests.size() == 3);
            assertThat(caller.view(service).get(0).callsInFlight()).isEqualTo(3);

            calls.dispose();

            await().until(() -> caller.view(service).get(0).callsInFlight() == 0);
        }

        /** The filter sends a request of its own making, so the load balancer does not learn that it was written. */
        @Test
        void refusalByAnotherHostMovesNoRequest() {
            bad.location = "http://127.0.0.1:" + refusing.getLocalPort();
            good.location = bad.location;
            caller.register(service, bad.port(), good.port());

            client.mutate()
                    .clientConnector(
                            new ReactorClientHttpConnector(HttpClient.create().followRedirect(true)))
                    .filter((request, next) -> next.exchange(ClientRequest.create(request.method(), request.url())
                            .build()))
                    .build()
                    .post()
                    .uri("http://" + service + "/")
                    .retrieve()
                    .toBodilessEntity()
                    .onErrorComplete()
                    .block();

            assertThat(requests()).hasSize(1);
        }

        /** This connector reads the body before it connects. */
        @Test
        void bodyThatHasBeenReadIsNotSentAgain() {
            caller.register(service, refusing.getLocalPort(), good.port());
            WebClient early = client.mutate()
                    .clientConnector(new JdkClientHttpConnector())
                    .build();

            for (int i = 0; i < 4; i++) {
                Sinks.Many<String> once = Sinks.many().multicast().onBackpressureBuffer();
                once.tryEmitNext("tea").orThrow();
                once.tryEmitComplete().orThrow();
                early.post()
                        .uri("http://" + service + "/")
                        .body(once.asFlux().singleOrEmpty(), String.class)
                        .retrieve()
                        .toBodilessEntity()
                        .onErrorComplete()
                        .block();
            }

            assertThat(good.requests).containsOnly("POST / tea");
        }
    }

    interface Orders {
        @GetMapping("/{path}")
        String get(@PathVariable String path);

        @PostMapping("/{path}")
        String post(@PathVariable String path, @RequestBody String body);

        @PostMapping("/{path}")
        String post(@PathVariable String path);
    }

    @Nested
    class OfFeign extends OfApplication {
        private Orders orders;

        private FeignClientBuilder.Builder<Orders> builder() {
            return new FeignClientBuilder(caller.context).forType(Orders.class, service);
        }

        @Override
        String exchange(HttpMethod method, String path, String body) {
            orders = orders == null ? builder().build() : orders;
            String name = path.substring(1);
            if (method.equals(HttpMethod.GET)) {
                return orders.get(name);
            }
            return body == null ? orders.post(name) : orders.post(name, body);
        }

        @Test
        void attemptsOfRetryerAreNotMultiplied() {
            registerThreeThatReset();
            orders = builder()
                    .customize(feign -> feign.retryer(new Retryer.Default(0, 0, 3)))
                    .build();

            assertThat(calls(HttpMethod.GET, 1)).containsOnly(FAILED);

            assertThat(caller.view(service).stream()
                            .mapToLong(InstanceView::calls)
                            .sum())
                    .isEqualTo(3);
        }
    }

    @Import({Clients.class, Caller.WithoutTimeLimit.class})
    static class PatientClients {}

    @Configuration(proxyBeanMethods = false)
    static class Clients {

        @Bean
        @LoadBalanced
        RestClient.Builder restClients() {
            return RestClient.builder();
        }

        @Bean
        @LoadBalanced
        RestTemplate restTemplate() {
            return new RestTemplate();
        }

        @Bean
        @LoadBalanced
        WebClient.Builder webClients() {
            return WebClient.builder();
        }
    }
}
