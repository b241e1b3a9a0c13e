package dev.corrosion.sample.orders;

import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.ServerSentEvents;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.springframework.context.annotation.Profile;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.codec.ServerSentEvent;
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

    private static final String CART =
            "SELECT item, quantity FROM carts WHERE customer = ? AND quantity > 0 ORDER BY item";

    private final CorrosionTemplate carts;
    private final ServerSentEvents events;

    CartController(CorrosionTemplate corrosion, CorrosionDatabases databases, ServerSentEvents events) {
        this.carts =
                corrosion.forDatabase(Objects.requireNonNull(databases.named().get("carts")));
        this.events = events;
    }

    record Amount(int quantity) {}

    record Item(String item, int quantity) {}

    @GetMapping
    Flux<Item> cart(@PathVariable String customer) {
        requireCopy();
        return carts.query(Item.class, CART, customer);
    }

    /**
     * Sends the cart, and again after each change. Each customer has their own query, and a write reaches only that of its
     * customer. The sample has no login; with one, take the customer from the {@code Principal}.
     */
    @GetMapping(path = "/live", produces = MediaType.TEXT_EVENT_STREAM_VALUE)
    Flux<ServerSentEvent<List<Item>>> live(@PathVariable String customer) {
        requireCopy();
        return events.of(carts.live(Item.class, CART, customer));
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

    /** A new instance refuses until it has copied the database, since an empty cart would be a wrong answer. */
    private void requireCopy() {
        carts.corrosion().unavailable().ifPresent(reason -> {
            throw new ResponseStatusException(HttpStatus.SERVICE_UNAVAILABLE, reason);
        });
    }
}
