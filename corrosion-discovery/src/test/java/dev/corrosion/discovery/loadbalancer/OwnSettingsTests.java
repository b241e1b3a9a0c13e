package dev.corrosion.discovery.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Member;
import dev.corrosion.Statement;
import dev.corrosion.discovery.FewerAutoConfigurations;
import dev.corrosion.discovery.PortChecks;
import dev.corrosion.discovery.ServiceRows;
import dev.corrosion.discovery.loadbalancer.Backend.Fault;
import java.io.IOException;
import java.net.Socket;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.CompletionContext;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients;
import org.springframework.cloud.loadbalancer.core.ReactorLoadBalancer;
import org.springframework.cloud.loadbalancer.core.RoundRobinLoadBalancer;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.ReactorClientHttpRequestFactory;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientException;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.service.annotation.PostExchange;
import org.springframework.web.service.registry.ImportHttpServices;

/** What an application has set or defined takes precedence. */
@Tag("medium")
@NullUnmarked
class OwnSettingsTests {

    private final Backend first = new Backend();
    private final Backend second = new Backend();
    private Caller caller;

    @AfterEach
    void close() throws SQLException {
        caller.close();
        first.close();
        second.close();
    }

    private void start(boolean withSpringRetry, String... properties) throws SQLException {
        caller = new Caller(WebApplicationType.NONE, withSpringRetry, ClientsTests.Clients.class, properties);
    }

    private long failedCalls(HttpMethod method, int count) {
        RestClient client = caller.context
                .getBean(RestClient.Builder.class)
                .requestFactory(new ReactorClientHttpRequestFactory())
                .build();
        return IntStream.range(0, count)
                .filter(i -> {
                    try {
                        client.method(method).uri("http://orders/").retrieve().toBodilessEntity();
                        return false;
                    } catch (RestClientException e) {
                        return true;
                    }
                })
                .count();
    }

    private List<String> chosen(int count) {
        LoadBalancerClient client = caller.context.getBean(LoadBalancerClient.class);
        return IntStream.range(0, count)
                .mapToObj(i -> client.choose("orders").getInstanceId())
                .toList();
    }

    @Test
    void onePropertyBringsBackRoundRobin() throws SQLException, IOException {
        start(false, "corrosion.discovery.loadbalancer.adaptive=false");
        try (Socket refusing = Backend.refusing()) {
            caller.register("orders", refusing.getLocalPort(), first.port());

            assertThat(failedCalls(HttpMethod.GET, 40)).isEqualTo(20);
        }
    }

    @Test
    void ownBalancerStaysEvenIfItIsConditionalAndNamedLikeSpringClouds() throws SQLException {
        caller = new Caller(WebApplicationType.NONE, false, WithOwnBalancer.class);

        assertThat(caller.context.getBean(LoadBalancerClientFactory.class).getInstance("orders"))
                .isExactlyInstanceOf(RoundRobinLoadBalancer.class);
    }

    @Test
    void ownLifecycleHearsOfEachReactiveCall() throws SQLException {
        caller = new Caller(WebApplicationType.NONE, false, WithOwnLifecycle.class);
        caller.register("orders", first.port());
        WebClient client = caller.context.getBean(WebClient.Builder.class).build();

        client.get()
                .uri("http://orders/")
                .retrieve()
                .toBodilessEntity()
                .repeat(2)
                .blockLast();

        assertThat(caller.context.getBean(ReportedCalls.class).ends)
                .hasSize(3)
                .containsOnly(CompletionContext.Status.SUCCESS);
        assertThat(caller.view("orders").get(0).calls()).isEqualTo(3);
    }

    @Configuration(proxyBeanMethods = false)
    @Import({ClientsTests.Clients.class, ReportedCalls.class})
    static class WithOwnLifecycle {}

    @ParameterizedTest
    @ValueSource(strings = {"retry.enabled=false", "clients.orders.retry.max-retries-on-next-service-instance=0"})
    void retrySettingsSwitchOffRetriesButNotEjection(String setting) throws SQLException, IOException {
        start(false, "spring.cloud.loadbalancer." + setting);
        try (Socket refusing = Backend.refusing()) {
            caller.register("orders", refusing.getLocalPort(), first.port());

            assertThat(failedCalls(HttpMethod.GET, 40)).isOne();
            await().until(() -> caller.view("orders").get(0).reason().contains("refuses connections"));
        }
    }

    @Test
    void attemptsOfSpringCloudAreNotMultiplied() throws SQLException {
        start(
                true,
                "spring.cloud.loadbalancer.retry.enabled=true",
                "spring.cloud.loadbalancer.retry.max-retries-on-next-service-instance=3");
        first.fault = Fault.RESETS;
        second.fault = Fault.RESETS;
        caller.register("orders", first.port(), second.port());

        failedCalls(HttpMethod.GET, 1);
        caller.context
                .getBean(WebClient.Builder.class)
                .build()
                .get()
                .uri("http://orders/")
                .retrieve()
                .toBodilessEntity()
                .onErrorComplete()
                .block();

        assertThat(first.requests).hasSize(4);
        assertThat(second.requests).hasSize(4);
        assertThat(caller.view("orders")).allMatch(view -> view.calls() == 4 && view.callsInFlight() == 0);
    }

    @Test
    void springRetryWithoutSettingsRetriesGetAndLeavesTheRest() throws SQLException, IOException {
        start(true);
        try (Socket refusing = Backend.refusing()) {
            caller.register("orders", refusing.getLocalPort(), first.port(), second.port());
            assertThat(failedCalls(HttpMethod.POST, 6)).isOne();
            first.fault = Fault.RESETS;
            second.fault = Fault.RESETS;

            assertThat(failedCalls(HttpMethod.GET, 1)).isOne();

            assertThat(first.requests.size() + second.requests.size()).isEqualTo(5 + 2);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void zonePreferenceRespectsWeightsAndSpillsOver(boolean direct) throws SQLException {
        start(
                direct,
                "spring.cloud.loadbalancer.configurations=zone-preference",
                "corrosion.discovery.zone=north",
                "corrosion.discovery.loadbalancer.direct=" + direct);
        caller.register("orders", 1, 2, 3);
        caller.cluster.write(
                ServiceRows.set("orders0", "zone = 'north', weight = 3"),
                ServiceRows.set("orders1", "zone = 'north'"),
                ServiceRows.set("orders2", "zone = 'south', weight = 5"));
        assertThat(chosen(40))
                .doesNotContain("orders2")
                .filteredOn("orders1"::equals)
                .hasSizeBetween(9, 11);

        caller.cluster.write(ServiceRows.set("orders0", "status = 'DOWN'"));

        assertThat(chosen(40)).filteredOn("orders2"::equals).hasSizeBetween(19, 21);
    }

    @Test
    @ExtendWith(PortChecks.class)
    void httpServiceClientsAreCovered() throws SQLException, IOException {
        caller = new Caller(WebApplicationType.NONE, false, WithHttpService.class, FewerAutoConfigurations.ALL);
        Socket refusing = Backend.refusing();
        try (refusing) {
            caller.register("orders", refusing.getLocalPort(), first.port());
            Orders orders = caller.context.getBean(Orders.class);

            assertThat(IntStream.range(0, 6).mapToObj(i -> catchThrowable(() -> orders.add("tea"))))
                    .filteredOn(Objects::nonNull)
                    .hasSize(1);
            assertThat(first.requests).hasSize(5);

            Corrosion lost = caller.cluster.join(2, Instant.EPOCH);
            caller.cluster.write(Statement.of(
                    "UPDATE services SET node_id = ?", lost.actorId().toString()));
            caller.cluster.state(lost, Member.State.DOWN);
            await().until(() -> caller.view("orders").stream()
                    .anyMatch(view -> view.reason().contains("has refused")));
        }
        try (Backend stranger = new Backend(refusing.getLocalPort())) {
            Orders orders = caller.context.getBean(Orders.class);
            assertThat(IntStream.range(0, 6).mapToObj(i -> orders.add("tea"))).containsOnly("got tea");
            assertThat(stranger.requests).isEmpty();
        }
    }

    interface Orders {
        @PostExchange("/")
        String add(@RequestBody String item);
    }

    @Configuration(proxyBeanMethods = false)
    @ImportHttpServices(group = "orders", types = Orders.class)
    static class WithHttpService {}

    @Test
    void supplierOfConfigurationDecidesAndLearnsTheChoice() throws SQLException {
        start(true, "spring.cloud.loadbalancer.configurations=same-instance-preference");
        caller.register("orders", 1, 2);

        assertThat(chosen(10).stream().distinct()).hasSize(1);
    }

    @Configuration(proxyBeanMethods = false)
    @Import(ClientsTests.Clients.class)
    @LoadBalancerClients(defaultConfiguration = OwnBalancer.class)
    static class WithOwnBalancer {}

    static class OwnBalancer {
        @Bean
        @ConditionalOnMissingBean
        ReactorLoadBalancer<ServiceInstance> reactorServiceInstanceLoadBalancer(
                ObjectProvider<ServiceInstanceListSupplier> supplier) {
            return new RoundRobinLoadBalancer(supplier, "orders");
        }
    }
}
