package dev.corrosion.sample.stock;

import dev.corrosion.SubscriptionEvent;
import dev.corrosion.spring.Change;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.listener.CorrosionListener;
import dev.corrosion.spring.listener.Delivery;
import dev.corrosion.spring.listener.StartFrom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Profile;
import org.springframework.stereotype.Component;
import reactor.core.publisher.Mono;

/**
 * Ships orders. All instances of stock receive them, and one instance ships each. The order is the key of its shipment, so
 * a repeated call changes nothing. Orders never leave the result of the query, so none is missed while no instance runs.
 * Orders that were placed before the first instance of stock started must be shipped too, as {@code startFrom} says.
 */
@Component
@Profile("stock")
class Shipping {

    private static final Logger log = LoggerFactory.getLogger(Shipping.class);

    private static final String SHIP = """
            INSERT INTO shipments (order_id, item, quantity, shipped_by)
            SELECT ?1, ?2, ?3, ?4 WHERE (SELECT on_hand FROM stock WHERE item = ?2) >= ?3
            ON CONFLICT DO NOTHING""";

    private final CorrosionTemplate corrosion;
    private final String self;

    Shipping(CorrosionTemplate corrosion, @Value("${corrosion.node.name:${spring.application.name}}") String self) {
        this.corrosion = corrosion;
        this.self = self;
    }

    record Order(String id, String item, int quantity) {}

    record Shipment(String shippedBy) {}

    /**
     * Ships an order, or fails if there is too little in stock, to be called again later. The stock level is read from the
     * local copy, so two instances may concurrently ship the last piece for two orders. Preventing this requires a database
     * with a central decision.
     */
    @CorrosionListener(
            value = "SELECT id, item, quantity FROM orders",
            name = "shipping",
            delivery = Delivery.ONE_INSTANCE,
            startFrom = StartFrom.EXISTING_ROWS)
    Mono<Shipment> ship(Change<Order> change) {
        if (change.type() == SubscriptionEvent.Type.DELETE) {
            return Mono.empty();
        }
        Order order = change.value();
        return corrosion
                .execute(SHIP, order.id(), order.item(), order.quantity(), self)
                .then(corrosion.queryOne(
                        Shipment.class, "SELECT shipped_by FROM shipments WHERE order_id = ?", order.id()))
                .switchIfEmpty(Mono.error(() -> new IllegalStateException("Order " + order.id()
                        + " is not shipped: less than " + order.quantity() + " of " + order.item() + " in stock")))
                .doOnNext(shipment -> log.info("Order {} is shipped", order.id()));
    }
}
