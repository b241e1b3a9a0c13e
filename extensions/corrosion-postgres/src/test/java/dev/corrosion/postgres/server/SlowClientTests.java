package dev.corrosion.postgres.server;

import static dev.corrosion.postgres.server.RawClient.message;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Statement;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests clients that do not read. */
@NullUnmarked
class SlowClientTests {

    /** Wide rows fill the buffers of a socket sooner. */
    private static final String ENDLESS = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT i, '"
            + "x".repeat(2000) + "' FROM n";

    @TempDir
    static Path directory;

    private static TestNode node;

    @BeforeAll
    static void start() {
        node = TestNode.start(directory, TestNode.limits(50, Duration.ofSeconds(10)));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    /** There are 16 readers. Those of clients that do not read are taken away after the idle timeout. */
    @Test
    void holdBackOnlyThemselves() throws IOException {
        List<RawClient> slow = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            RawClient client = RawClient.connect(node.port());
            client.send(message('Q', ENDLESS));
            slow.add(client);
        }
        try (RawClient client = RawClient.connect(node.port())) {
            client.send(message('Q', "SELECT count(*) FROM secret"));
            assertThat(client.answers()).containsExactly("T 1", "D 0", "C SELECT 1", "Z I");
        }
        for (RawClient client : slow) {
            client.close();
        }
        await().until(() -> node.server.connections() == 0);
    }

    /** The node keeps 4 MiB of changes for a subscriber. */
    @Test
    void listenerThatReadsTooLateIsToldSo() throws IOException {
        try (RawClient client = RawClient.connect(node.port())) {
            client.send(message('Q', "LISTEN \"SELECT id, title FROM todo\""));
            assertThat(client.answers()).containsExactly("C LISTEN", "Z I");
            String title = "x".repeat(60_000);
            // Different rows: a subscription that falls behind reports several changes of one row as one.
            for (int i = 0; i < 300; i++) {
                node.corrosion.write(Statement.of("INSERT INTO todo (id, title) VALUES (?, ?)", i, title));
            }

            List<String> answers = client.answers();
            assertThat(answers).as("not all changes").hasSizeLessThan(300);
            assertThat(answers.get(answers.size() - 2)).startsWith("E FATAL 54000 LISTEN has ended: ");
        }
    }
}
