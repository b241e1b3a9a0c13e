package dev.corrosion.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WritePacerTests {

    @Test
    void holdsBackWritesWhileTheProbeIsOverdue(@TempDir Path directory) throws InterruptedException {
        try (Corrosion node = Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("node.db"))
                .schema("CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY)")
                .port(0)
                .build())) {
            CompletableFuture<Boolean> answer = new CompletableFuture<>();
            CompletableFuture<Boolean> probing = new CompletableFuture<>();
            Corrosion slow = (Corrosion) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {Corrosion.class}, (self, method, args) -> {
                        if (probing.complete(true)) {
                            answer.join();
                        }
                        return method.invoke(node, args);
                    });
            AtomicLong now = new AtomicLong();
            WritePacer pacer = new WritePacer(slow, 1, now::get);
            Thread probe = new Thread(() -> pacer.write(Statement.of("INSERT INTO t VALUES (1)")));
            probe.start();
            probing.join();
            pacer.write(Statement.of("INSERT INTO t VALUES (2)"));
            now.addAndGet(WritePacer.INTERVAL.toNanos());
            Thread late = new Thread(() -> pacer.write(Statement.of("INSERT INTO t VALUES (3)")));
            late.start();
            await().until(() -> late.getState() == Thread.State.WAITING);
            node.write(Statement.of("INSERT INTO t VALUES (4)"));
            assertThat(node.query(Statement.of("SELECT id FROM t"))).hasSize(2);
            answer.complete(true);
            probe.join();
            late.join();
            assertThat(node.query(Statement.of("SELECT id FROM t"))).hasSize(4);
        }
    }
}
