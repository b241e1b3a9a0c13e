package dev.corrosion.sample.stock;

import dev.corrosion.spring.CorrosionTemplate;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Profile;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;
import reactor.core.publisher.Mono;

/**
 * Reads and writes stock in the local copy of the database. A PUT is idempotent, and can be repeated at any instance.
 */
@RestController
@RequestMapping("/stock/{item}")
@Profile("stock")
class StockController {

    private final CorrosionTemplate corrosion;
    private final String self;

    StockController(
            CorrosionTemplate corrosion, @Value("${corrosion.node.name:${spring.application.name}}") String self) {
        this.corrosion = corrosion;
        this.self = self;
    }

    record Quantity(int quantity) {}

    record Level(String item, int onHand, String answeredBy) {}

    record Count(String item, int quantity, String countedBy) {}

    @GetMapping
    Mono<Level> level(@PathVariable String item) {
        return corrosion
                .query(Level.class, "SELECT item, on_hand, ? AS answered_by FROM stock WHERE item = ?", self, item)
                .next()
                .switchIfEmpty(
                        Mono.error(() -> new ResponseStatusException(HttpStatus.NOT_FOUND, "Unknown item " + item)));
    }

    @PutMapping("/deliveries/{id}")
    Mono<Level> deliver(@PathVariable String item, @PathVariable String id, @RequestBody Quantity delivered) {
        return corrosion
                .execute(
                        "INSERT INTO deliveries (id, item, quantity) VALUES (?, ?, ?) ON CONFLICT DO NOTHING",
                        id,
                        item,
                        delivered.quantity())
                .then(level(item));
    }

    /** Adds the pieces that this instance has counted, to a row to which other nodes may add concurrently. */
    @PostMapping("/count")
    Mono<Count> count(@PathVariable String item, @RequestBody Quantity counted) {
        return corrosion
                .execute("""
                        INSERT INTO counts (item, quantity, counted_by) VALUES (?, ?, ?)
                        ON CONFLICT (item) DO UPDATE
                        SET quantity = quantity + excluded.quantity, counted_by = excluded.counted_by""", item, counted.quantity(), self)
                .thenReturn(new Count(item, counted.quantity(), self));
    }
}
