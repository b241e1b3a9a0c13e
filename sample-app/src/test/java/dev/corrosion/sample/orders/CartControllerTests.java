package dev.corrosion.sample.orders;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.sample.orders.CartController.Amount;
import dev.corrosion.sample.orders.CartController.Item;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.http.codec.ServerSentEvent;
import org.springframework.test.context.ActiveProfiles;
import reactor.test.StepVerifier;

/** Has the configuration of {@link OrderControllerTests}, so that both share one application. */
@SpringBootTest(
        webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
        properties = {"spring.http.clients.connect-timeout=1m", "spring.http.clients.read-timeout=1m"})
@ActiveProfiles({"orders", "stock"})
class CartControllerTests {

    private final CartController carts;

    @Autowired
    CartControllerTests(CartController carts) {
        this.carts = carts;
    }

    private void put(String customer, String item, int quantity) {
        carts.put(customer, item, new Amount(quantity)).blockLast();
    }

    @Test
    void customerFollowsOnlyTheirOwnCart() {
        // Heartbeats have no data. Each result is awaited before the next write, since a live query may skip results.
        StepVerifier.create(carts.live("first").mapNotNull(ServerSentEvent::data))
                .expectNext(List.of())
                .then(() -> put("second", "cocoa", 1))
                .then(() -> put("first", "tea", 2))
                .expectNext(List.of(new Item("tea", 2)))
                .then(() -> put("first", "tea", 0))
                .expectNext(List.of())
                .thenCancel()
                .verify(Duration.ofMinutes(2));
    }

    @Test
    void queriesOfCartsAreObserved(@Autowired MeterRegistry meters) {
        long before = queries(meters);

        carts.cart("third").blockLast();

        assertThat(queries(meters)).isGreaterThan(before);
    }

    private static long queries(MeterRegistry meters) {
        return meters.find("corrosion.query").timers().stream()
                .mapToLong(timer -> timer.count())
                .sum();
    }
}
