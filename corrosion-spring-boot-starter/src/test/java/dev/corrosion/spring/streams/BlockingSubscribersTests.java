package dev.corrosion.spring.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.LiveStreams;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

/** Subscribers that block the threads on which they are called. */
class BlockingSubscribersTests {

    private static final String QUERY = "SELECT id FROM t";
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private final AtomicInteger blocked = new AtomicInteger();
    private final Corrosion node;
    private final CorrosionTemplate template;

    BlockingSubscribersTests(@TempDir Path directory) {
        node = Nodes.open(directory);
        template = new CorrosionTemplate(node, new LiveStreams());
        Nodes.fill(node, 1, 1);
    }

    @AfterEach
    void stop() {
        released.complete(true);
        template.close();
        node.close();
    }

    private void block(Flux<?> stream, int subscribers) {
        for (int i = 0; i < subscribers; i++) {
            stream.subscribe(event -> {
                blocked.incrementAndGet();
                released.join();
            });
        }
    }

    /** Leaves out the warnings that a busy machine causes. */
    private List<String> warnings() {
        return node.status().warnings().stream()
                .filter(warning -> warning.contains("subscribers"))
                .toList();
    }

    @Test
    void delayNobodyElse() {
        int many = Schedulers.DEFAULT_BOUNDED_ELASTIC_SIZE + 20;
        block(template.live(Long.class, QUERY), many);
        block(template.changes(Long.class, QUERY), many);
        await().untilAsserted(() -> assertThat(blocked).hasValue(2 * many));

        template.execute("INSERT INTO t VALUES (2, '')").block();

        assertThat(template.live(Long.class, QUERY).blockFirst(PATIENCE)).hasSize(2);
        assertThat(template.query(Long.class, QUERY).count().block()).isEqualTo(2);
        assertThat(warnings()).isEmpty();
    }

    @Test
    void ofQueriesDelayNoLiveStream() {
        block(template.query(Long.class, QUERY), Schedulers.DEFAULT_BOUNDED_ELASTIC_SIZE);
        await().untilAsserted(() -> assertThat(blocked).hasValue(Schedulers.DEFAULT_BOUNDED_ELASTIC_SIZE));

        assertThat(template.live(Long.class, QUERY).blockFirst(PATIENCE)).hasSize(1);
    }

    @Test
    void showInTheStatusBeyondTheLimit() {
        int limit = Schedulers.DEFAULT_BOUNDED_ELASTIC_SIZE + 250;
        block(template.live(Long.class, QUERY), limit + 1);

        await().untilAsserted(() -> assertThat(warnings())
                .singleElement()
                .asString()
                .contains(limit + " threads of corrosion-subscribers"));
        await().untilAsserted(() -> assertThat(blocked).hasValue(limit));

        released.complete(true);
        await().untilAsserted(() -> assertThat(warnings()).isEmpty());
    }
}
