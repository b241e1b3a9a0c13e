package dev.corrosion.sample.page;

import dev.corrosion.Corrosion;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.ServerSentEvents;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.http.codec.ServerSentEvent;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Serves the page: its buttons, and a single stream with all live data, because browsers limit the number of
 * connections per server.
 */
@RestController
@RequestMapping("/api")
class PageController {

    private static final Duration ROUND_TRIP_INTERVAL = Duration.ofSeconds(2);

    private static final String NODES =
            "SELECT id, name, region, state, host || ':' || port AS address FROM corrosion_members ORDER BY name, id";

    private static final String INSTANCES = """
            SELECT i.instance_id, i.service, i.node_id, m.name, i.host || ':' || i.port AS address, i.standing, i.zone,
                s.node IS NOT NULL AS slow
            FROM service_instances i LEFT JOIN corrosion_members m ON m.id = i.node_id
                LEFT JOIN slow_nodes s ON s.node = i.node_id
            WHERE i.port > 0 ORDER BY i.service, address""";

    private static final String STOCK = """
            SELECT s.item, s.on_hand, c.quantity AS counted, c.counted_by
            FROM stock s LEFT JOIN counts c ON c.item = s.item ORDER BY s.item""";

    private static final String ORDERS = """
            SELECT o.id, o.item, o.quantity, o.taken_by, s.shipped_by
            FROM orders o LEFT JOIN shipments s ON s.order_id = o.id ORDER BY o.placed_at DESC, o.id LIMIT 5""";

    private final CorrosionTemplate corrosion;
    private final ServerSentEvents events;
    private final Pulses pulses;
    private final Calls calls;
    private final CountRace race;
    private final Slowdown slowdown;

    PageController(
            CorrosionTemplate corrosion,
            ServerSentEvents events,
            Pulses pulses,
            Calls calls,
            CountRace race,
            Slowdown slowdown) {
        this.corrosion = corrosion;
        this.events = events;
        this.pulses = pulses;
        this.calls = calls;
        this.race = race;
        this.slowdown = slowdown;
    }

    record NodeRow(String id, String name, String region, String state, String address) {}

    record InstanceRow(
            String instanceId,
            String service,
            String nodeId,
            @Nullable String name,
            String address,
            String standing,
            String zone,
            boolean slow) {}

    record StockRow(
            String item,
            int onHand,
            @Nullable Integer counted,
            @Nullable String countedBy) {}

    record OrderRow(
            String id,
            String item,
            int quantity,
            String takenBy,
            @Nullable String shippedBy) {}

    record Sent(String pulse) {}

    @GetMapping(path = "/live", produces = MediaType.TEXT_EVENT_STREAM_VALUE)
    Flux<ServerSentEvent<Object>> live() {
        return events.of(Flux.merge(
                1, // the default would queue 32 old results of each query for a slow client
                rows("nodes", NodeRow.class, NODES),
                rows("instances", InstanceRow.class, INSTANCES),
                rows("stock", StockRow.class, STOCK),
                rows("orders", OrderRow.class, ORDERS),
                roundTrips(),
                calls.seconds().map(second -> event("calls", second)),
                pulses.answers().map(answer -> event("answer", answer))));
    }

    @GetMapping("/calls")
    Mono<Calls.Way> call() {
        return calls.call();
    }

    @PostMapping("/pulses")
    Mono<Sent> pulse() {
        return pulses.send().map(Sent::new);
    }

    @PostMapping("/races/{item}")
    Flux<CountRace.Count> race(@PathVariable String item) {
        return race.run(item);
    }

    @PutMapping("/slow-nodes/{node}")
    Mono<Void> makeSlow(@PathVariable String node) {
        return slowdown.start(node).then();
    }

    @DeleteMapping("/slow-nodes/{node}")
    Mono<Void> makeNormal(@PathVariable String node) {
        return slowdown.end(node).then();
    }

    private <T> Flux<ServerSentEvent<Object>> rows(String name, Class<T> type, String sql) {
        return corrosion.live(type, sql).map(rows -> event(name, rows));
    }

    /** Emits the round-trip times measured by QUIC, in milliseconds by node ID. */
    private Flux<ServerSentEvent<Object>> roundTrips() {
        Corrosion node = corrosion.corrosion();
        return Flux.interval(Duration.ZERO, ROUND_TRIP_INTERVAL)
                .onBackpressureDrop()
                .publishOn(Schedulers.boundedElastic(), 1)
                .map(tick -> {
                    Map<String, Double> millis = new TreeMap<>();
                    node.status().activity().links().forEach((id, link) -> link.roundTrip()
                            .ifPresent(time -> millis.put(
                                    id.toString(), time.toNanos() / (double) TimeUnit.MILLISECONDS.toNanos(1))));
                    return event("roundTrips", millis);
                });
    }

    private static ServerSentEvent<Object> event(String name, Object data) {
        return ServerSentEvent.builder(data).event(name).build();
    }
}
