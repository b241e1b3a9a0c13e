package dev.corrosion.sample.orders;

import dev.corrosion.spring.CorrosionTemplate;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Profile;
import org.springframework.http.HttpStatus;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.server.ResponseStatusException;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Accepts orders for items in stock. The stock service ships them when it receives their rows. */
@RestController
@RequestMapping("/orders")
@Profile("orders")
class OrderController {

    private static final String ORDERS = """
            SELECT id, o.item, o.quantity, taken_by, shipped_by
            FROM orders o LEFT JOIN shipments ON order_id = id""";

    private final CorrosionTemplate corrosion;
    private final StockClient stock;
    private final WebClient http;
    private final String self;

    OrderController(
            CorrosionTemplate corrosion,
            StockClient stock,
            WebClient.Builder loadBalanced,
            @Value("${corrosion.node.name:${spring.application.name}}") String self) {
        this.corrosion = corrosion;
        this.stock = stock;
        this.http = loadBalanced.build();
        this.self = self;
    }

    record Wanted(@Nullable String item, int quantity) {}

    /** @param shippedBy null until the order is shipped */
    record Order(
            String id,
            String item,
            int quantity,
            String takenBy,
            @Nullable String shippedBy) {}

    /** Stock level, with the names of the instances of orders and stock that the call went through. */
    record Availability(String item, int onHand, String askedBy, String answeredBy) {}

    /** Returns the latest orders of all nodes from the local copy of the database. */
    @GetMapping
    Flux<Order> latest() {
        return corrosion.query(Order.class, ORDERS + " ORDER BY placed_at DESC, id LIMIT 50");
    }

    /**
     * Returns the stock level of an item, requested with OpenFeign. The call blocks, so it runs on a thread that may
     * block.
     */
    @GetMapping("/availability/{item}")
    Mono<Availability> availability(@PathVariable String item) {
        return Mono.fromCallable(() -> stock.level(item))
                .subscribeOn(Schedulers.boundedElastic())
                .map(level -> new Availability(level.item(), level.onHand(), self, level.answeredBy()));
    }

    /**
     * Places an order without waiting for its shipment. The client chooses the ID, so a repeated request does not create a
     * second order.
     */
    @PutMapping("/{id}")
    Mono<Order> place(@PathVariable String id, @RequestBody Wanted wanted) {
        if (wanted.item() == null || wanted.item().isBlank() || wanted.quantity() < 1) {
            return Mono.error(new ResponseStatusException(
                    HttpStatus.BAD_REQUEST, "An order needs an item and a quantity of at least 1"));
        }
        Mono<Order> placed = corrosion.queryOne(Order.class, ORDERS + " WHERE id = ?", id);
        return placed.switchIfEmpty(Mono.defer(() -> requireStock(wanted)
                .then(corrosion.execute(
                        "INSERT INTO orders (id, item, quantity, taken_by, placed_at) VALUES (?, ?, ?, ?, ?)"
                                + " ON CONFLICT DO NOTHING",
                        id,
                        wanted.item(),
                        wanted.quantity(),
                        self,
                        System.currentTimeMillis()))
                .then(placed)));
    }

    /** Fails if the stock service has too little, which it is asked with the load-balanced WebClient. */
    private Mono<Void> requireStock(Wanted wanted) {
        return http.get()
                .uri("http://stock/stock/{item}", wanted.item())
                .retrieve()
                .onStatus(HttpStatusCode::is4xxClientError, answer -> answer.bodyToMono(ProblemDetail.class)
                        .map(problem -> new ResponseStatusException(answer.statusCode(), problem.getDetail())))
                .bodyToMono(StockClient.Level.class)
                .flatMap(level -> level.onHand() >= wanted.quantity()
                        ? Mono.empty()
                        : Mono.error(new ResponseStatusException(
                                HttpStatus.CONFLICT, "Only " + level.onHand() + " of " + level.item() + " in stock")));
    }
}
