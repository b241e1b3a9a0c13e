package dev.corrosion.discovery.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

import dev.corrosion.discovery.FewerAutoConfigurations;
import dev.corrosion.discovery.loadbalancer.Backend.Fault;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.cloud.circuitbreaker.resilience4j.Resilience4JCircuitBreakerFactory;
import org.springframework.cloud.openfeign.FeignClientBuilder;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.http.client.ReactorClientHttpRequestFactory;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

/** The application's retries are not multiplied, also if another thread sends the request or learns of its failure. */
@Tag("medium")
@NullUnmarked
class RetryLoopsTests {

    private static final AtomicInteger services = new AtomicInteger();

    private static Caller caller;

    private final List<Backend> instances = List.of(new Backend(), new Backend(), new Backend());
    private final String service = "retried" + services.incrementAndGet();

    enum Call {
        FEIGN_IN_BREAKER,
        REST_CLIENT_IN_BREAKER,
        REST_CLIENT_IN_TWO_BREAKERS,
        WEB_CLIENT_THAT_BLOCKS
    }

    public static class Retries {

        @Retryable(maxRetries = 2, delay = 0)
        public Object blocking(Supplier<?> call) {
            return call.get();
        }

        @Retryable(maxRetries = 2, delay = 0)
        public Mono<?> reactive(Mono<?> call) {
            return call;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableResilientMethods
    @Import({ClientsTests.PatientClients.class, Retries.class})
    static class Application {}

    @BeforeAll
    static void start() throws SQLException {
        caller = new Caller(
                WebApplicationType.NONE,
                false,
                Application.class,
                FewerAutoConfigurations.CLIENT_PACKAGES + "=openfeign|circuitbreaker|timelimiter|bulkhead",
                "spring.cloud.openfeign.circuitbreaker.enabled=true",
                "resilience4j.timelimiter.configs.default.timeout-duration=1m");
    }

    @AfterAll
    static void stop() throws SQLException {
        caller.close();
    }

    @BeforeEach
    void registerInstancesThatReset() {
        instances.forEach(one -> one.fault = Fault.RESETS);
        caller.register(service, instances.stream().mapToInt(Backend::port).toArray());
    }

    @AfterEach
    void close() {
        instances.forEach(Backend::close);
    }

    @ParameterizedTest
    @EnumSource
    void retryableMakesAllAttempts(Call kind) {
        Supplier<?> call = call(kind);

        assertThatException().isThrownBy(() -> bean(Retries.class).blocking(call));

        // HttpURLConnection sends each request twice.
        assertThat(arrived()).isEqualTo(kind == Call.FEIGN_IN_BREAKER ? 6 : 3);
    }

    @ParameterizedTest
    @EnumSource
    void callWithoutRetriesKeepsItsSecondAttempt(Call kind) {
        assertThatException().isThrownBy(call(kind)::get);

        assertThat(instances).filteredOn(one -> !one.requests.isEmpty()).hasSize(2);
    }

    @Test
    void retryableOfMonoMakesAllAttempts() {
        assertThatException().isThrownBy(bean(Retries.class).reactive(webClient())::block);

        assertThat(arrived()).isEqualTo(3);
    }

    @Test
    void reactorMakesAllAttempts() {
        assertThatException().isThrownBy(webClient().retry(2)::block);

        assertThat(arrived()).isEqualTo(3);
    }

    private int arrived() {
        return instances.stream().mapToInt(one -> one.requests.size()).sum();
    }

    private Supplier<?> call(Call kind) {
        return switch (kind) {
            case FEIGN_IN_BREAKER -> {
                ClientsTests.Orders orders = new FeignClientBuilder(caller.context)
                        .forType(ClientsTests.Orders.class, service)
                        .build();
                yield () -> orders.get("tea");
            }
            case REST_CLIENT_IN_BREAKER -> inBreaker("only", this::restClient);
            case REST_CLIENT_IN_TWO_BREAKERS -> inBreaker("outer", inBreaker("inner", this::restClient));
            case WEB_CLIENT_THAT_BLOCKS -> webClient()::block;
        };
    }

    private Supplier<?> inBreaker(String name, Supplier<?> call) {
        return () -> bean(Resilience4JCircuitBreakerFactory.class)
                .create(service + name)
                .run(call);
    }

    private Object restClient() {
        return bean(RestClient.Builder.class)
                .clone()
                .requestFactory(new ReactorClientHttpRequestFactory())
                .build()
                .get()
                .uri("http://" + service)
                .retrieve()
                .toBodilessEntity();
    }

    private Mono<?> webClient() {
        return bean(WebClient.Builder.class)
                .build()
                .get()
                .uri("http://" + service)
                .retrieve()
                .toBodilessEntity();
    }

    private static <T> T bean(Class<T> type) {
        return caller.context.getBean(type);
    }
}
