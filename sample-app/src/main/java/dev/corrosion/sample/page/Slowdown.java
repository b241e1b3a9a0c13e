package dev.corrosion.sample.page;

import dev.corrosion.WriteResult;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.listener.CorrosionListener;
import java.time.Duration;
import java.util.List;
import org.springframework.stereotype.Component;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;
import reactor.core.publisher.Mono;

/**
 * Delays the responses of orders and stock while their node is in the table {@code slow_nodes}. The instance stays
 * healthy and registered, and no load balancer reads the table: callers notice only that their calls take longer.
 */
@Component
class Slowdown implements WebFilter {

    private static final Duration DELAY = Duration.ofSeconds(1);

    private final CorrosionTemplate corrosion;
    private final String self;
    private volatile boolean slow;

    Slowdown(CorrosionTemplate corrosion) {
        this.corrosion = corrosion;
        this.self = corrosion.corrosion().actorId().toString();
    }

    /** Makes any node of the cluster slow. An unknown ID is ignored. */
    Mono<WriteResult> start(String node) {
        return corrosion.execute(
                "INSERT INTO slow_nodes (node) SELECT id FROM corrosion_members WHERE id = ? ON CONFLICT DO NOTHING",
                node);
    }

    Mono<WriteResult> end(String node) {
        return corrosion.execute("DELETE FROM slow_nodes WHERE node = ?", node);
    }

    @CorrosionListener("SELECT node FROM slow_nodes")
    void onChange(List<String> nodes) {
        slow = nodes.contains(self);
    }

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
        String path = exchange.getRequest().getPath().value();
        return slow && (path.startsWith("/orders") || path.startsWith("/stock"))
                ? chain.filter(exchange).delaySubscription(DELAY)
                : chain.filter(exchange);
    }
}
