package dev.corrosion.discovery.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

import dev.corrosion.discovery.FewerAutoConfigurations;
import dev.corrosion.discovery.loadbalancer.Backend.Fault;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.ObservationRegistry;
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
import org.springframework.cloud.circuitbreaker.resilience4j.ReactiveResilience4JCircuitBreakerFactory;
import org.springframework.cloud.circuitbreaker.resilience4j.Resilience4JCircuitBreaker;
import org.springframework.cloud.circuitbreaker.resilience4j.Resilience4JCircuitBreakerFactory;
import org.springframework.cloud.client.circuitbreaker.CircuitBreaker;
import org.springframework.cloud.openfeign.FeignClientBuilder;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.http.client.ReactorClientHttpRequestFactory;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

/** Retries of the application around a call, and circuit breakers between the two. */
@Tag("medium")
@NullUnmarked
class RetryLoopsTests {

    private static final AtomicInteger services = new AtomicInteger();

    private static Caller caller;

    private final List<Backend> instances = List.of(new Backend(), new Backend(), new Backend());
    private final String service = "retried" + services.incrementAndGet();

    enum Call {
        REST_CLIENT,
        FEIGN_IN_BREAKER,
        REST_CLIENT_IN_BREAKER,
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
    void eachRetryHasOneAttemptOnItsOwnStackAndAtMostTwoElsewhere(Call kind) {
        Supplier<?> call = call(kind);

        assertThatException().isThrownBy(() -> bean(Retries.class).blocking(call));

        int attempts =
                arrived() / (kind == Call.FEIGN_IN_BREAKER ? 2 : 1); // HttpURLConnection sends each request twice
        assertThat(attempts).isBetween(3, kind == Call.REST_CLIENT ? 3 : 6);
    }

    @ParameterizedTest
    @EnumSource
    void callWithoutRetriesKeepsItsSecondAttempt(Call kind) {
        assertThatException().isThrownBy(call(kind)::get);

        assertThat(instances).filteredOn(one -> !one.requests.isEmpty()).hasSize(2);
    }

    @Test
    void eachRetryOfAMonoHasAtMostTwoAttempts() {
        assertThatException().isThrownBy(bean(Retries.class).reactive(webClient())::block);

        assertThat(arrived()).isBetween(3, 6);
    }

    @Test
    void reactorMakesAllAttemptsOfABlockingCall() {
        assertThatException().isThrownBy(Mono.fromSupplier(this::restClient).retry(2)::block);

        assertThat(arrived()).isEqualTo(3);
    }

    @Test
    void circuitBreakersAndTheirFactoriesKeepTheirClasses() {
        assertThat(bean(Resilience4JCircuitBreakerFactory.class).create(service))
                .isInstanceOf(Resilience4JCircuitBreaker.class);
        for (Class<?> factory :
                List.of(Resilience4JCircuitBreakerFactory.class, ReactiveResilience4JCircuitBreakerFactory.class)) {
            assertThat(bean(factory)).isExactlyInstanceOf(factory);
        }
    }

    @Test
    void circuitBreakerCountsEachFailureOnce() {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        ObservationRegistry observations = ObservationRegistry.create();
        observations.observationConfig().observationHandler(new DefaultMeterObservationHandler(meters));
        var factory = bean(Resilience4JCircuitBreakerFactory.class);
        factory.setObservationRegistry(observations);
        CircuitBreaker breaker = factory.create(service);
        factory.setObservationRegistry(ObservationRegistry.NOOP);

        for (int i = 0; i < 5; i++) {
            assertThatException().isThrownBy(() -> breaker.run(this::restClient));
        }

        assertThat(meters.get("spring.cloud.circuitbreaker").timers().stream()
                        .mapToLong(Timer::count)
                        .sum())
                .isEqualTo(5);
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
            case REST_CLIENT_IN_BREAKER -> inBreaker(this::restClient);
            case REST_CLIENT -> this::restClient;
            case WEB_CLIENT_THAT_BLOCKS -> webClient()::block;
        };
    }

    private Supplier<?> inBreaker(Supplier<?> call) {
        return () ->
                bean(Resilience4JCircuitBreakerFactory.class).create(service).run(call);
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
