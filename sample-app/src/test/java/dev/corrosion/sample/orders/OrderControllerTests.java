package dev.corrosion.sample.orders;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.sample.orders.OrderController.Wanted;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.test.context.ActiveProfiles;
import reactor.test.StepVerifier;

/** One application plays both services. It registers as stock, for which it needs a real port, and calls that name. */
@SpringBootTest(
        webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
        properties = {"spring.http.clients.connect-timeout=1m", "spring.http.clients.read-timeout=1m"})
@ActiveProfiles({"orders", "stock"})
class OrderControllerTests {

    private final OrderController orders;

    @Autowired
    OrderControllerTests(OrderController orders) {
        this.orders = orders;
    }

    @BeforeEach
    void awaitRegistration(@Autowired DiscoveryClient discovery) {
        await().until(() -> !discovery.getInstances("stock").isEmpty());
    }

    @Test
    void orderIsTakenIfStockHasEnough() {
        StepVerifier.create(orders.place("small", new Wanted("tea", 3)))
                .assertNext(order -> assertThat(order.quantity()).isEqualTo(3))
                .expectComplete()
                .verify(Duration.ofMinutes(2));
    }

    @Test
    void orderIsRefusedWithTheLevelThatStockReports() {
        StepVerifier.create(orders.place("large", new Wanted("cocoa", 1001)))
                .expectErrorSatisfies(error -> assertThat(error).hasMessageContaining("Only 1000 of cocoa in stock"))
                .verify(Duration.ofMinutes(2));
    }
}
