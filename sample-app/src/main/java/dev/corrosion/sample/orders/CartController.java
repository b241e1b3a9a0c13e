package dev.corrosion.sample.orders;

import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.LiveStreams;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.springframework.context.annotation.Profile;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;
import reactor.core.publisher.Flux;

/** Keeps shopping carts in a named database. The latest change of an item wins, and an item that is left alone expires. */
@RestController
@RequestMapping("/orders/carts/{customer}")
@Profile("orders")
class CartController {

    private static final Duration VALIDITY = Duration.ofHours(1);

    private final CorrosionTemplate carts;

    CartController(CorrosionDatabases databases, LiveStreams liveStreams) {
        this.carts =
                new CorrosionTemplate(Objects.requireNonNull(databases.named().get("carts")), liveStreams);
    }

    record Amount(int quantity) {}

    record Item(String item, int quantity) {}

    /** A new instance refuses until it has copied the database, since an empty cart would be a wrong answer. */
    @GetMapping
    Flux<Item> cart(@PathVariable String customer) {
        carts.corrosion().unavailable().ifPresent(reason -> {
            throw new ResponseStatusException(HttpStatus.SERVICE_UNAVAILABLE, reason);
        });
        return carts.query(
                Item.class,
                "SELECT item, quantity FROM carts WHERE customer = ? AND quantity > 0 ORDER BY item",
                customer);
    }

    /** Sets the quantity of an item, and returns the cart. The quantity 0 keeps the row, since a delete would beat a later write. */
    @PutMapping("/{item}")
    Flux<Item> put(@PathVariable String customer, @PathVariable String item, @RequestBody Amount amount) {
        if (amount.quantity() < 0) {
            throw new ResponseStatusException(HttpStatus.BAD_REQUEST, "The quantity must be at least 0");
        }
        return carts.execute(
                        "INSERT OR REPLACE INTO carts VALUES (?, ?, ?, ?)",
                        customer,
                        item,
                        amount.quantity(),
                        Instant.now().plus(VALIDITY))
                .thenMany(cart(customer));
    }
}
