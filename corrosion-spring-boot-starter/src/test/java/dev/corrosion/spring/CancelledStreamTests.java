package dev.corrosion.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.NodeStatus;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionLimits;
import dev.corrosion.SubscriptionOptions;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CancelledStreamTests {

    @Test
    void onlyAQueryThatCanBeResumedOutlastsAWrite(@TempDir Path directory) {
        CorrosionOptions options = CorrosionOptions.builder()
                .database(directory.resolve("test.db"))
                .schema("CREATE TABLE t (id INTEGER PRIMARY KEY NOT NULL)")
                .subscriptions(
                        SubscriptionLimits.builder().linger(Duration.ofHours(1)).build())
                .host("127.0.0.1")
                .port(0)
                .build();
        String resumable = "SELECT id FROM t";
        try (Corrosion node = Corrosion.open(options);
                CorrosionTemplate template = new CorrosionTemplate(node, new LiveStreams())) {
            node.write(Statement.of("INSERT INTO t VALUES (1)"));
            template.subscribe(Long.class, Statement.of(resumable), SubscriptionOptions.DEFAULT)
                    .blockFirst();
            template.changes(Long.class, "SELECT id + 1 FROM t").blockFirst();
            template.live(Long.class, "SELECT id + 2 FROM t").blockFirst();

            await().untilAsserted(() -> {
                node.write(Statement.of("UPDATE t SET id = id + 1")); // a cancellation may still be on its way
                assertThat(node.status().subscriptions())
                        .extracting(NodeStatus.Subscription::sql)
                        .containsExactly(resumable);
            });
        }
    }
}
