package dev.corrosion.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.management.OperatingSystemMXBean;
import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.build.Tier;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Many instances of a listener share its rows while they join. */
class ManyInstancesTest {

    private static final int INSTANCES = Tier.choose(25, 100);
    private static final int ORDERS = 3000;
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private final Corrosion corrosion;

    ManyInstancesTest(@TempDir Path directory) {
        corrosion = Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("corrosion.db"))
                .host("127.0.0.1")
                .port(0)
                .schema("orders", ShippingProcess.SCHEMA)
                .build());
    }

    @AfterEach
    void close() {
        corrosion.close();
    }

    private void addOrders(int number) {
        corrosion.write(Statement.of(
                "WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ?)"
                        + " INSERT INTO orders SELECT i, 'item ' || i FROM n",
                number));
    }

    private static double seconds(long begin) {
        return (System.nanoTime() - begin) / 1e9;
    }

    private static long processorNanos() {
        return ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getProcessCpuTime();
    }

    @Tag("medium")
    @Tag("nightly")
    @Test
    void instancesJoinOneAfterTheOtherAndAllAtOnce() {
        AtomicLong calls = new AtomicLong();
        DeliveryHandler handler = order -> CompletableFuture.completedFuture(calls.incrementAndGet());
        for (boolean atOnce : new boolean[] {false, true}) {
            corrosion.write(Statement.of("DELETE FROM corrosion_listeners"));
            try (ManyInstances all = new ManyInstances(corrosion, handler)) {
                long begin = System.nanoTime();
                for (int i = 0; i < INSTANCES; i++) {
                    all.add();
                    if (!atOnce) {
                        await().atMost(PATIENCE).until(all::isSettled);
                    }
                }
                await().atMost(PATIENCE).until(all::isSettled);
                System.out.printf(
                        "%d instances %s: %.1f s, %d rows written with %d bytes in all%n",
                        INSTANCES,
                        atOnce ? "at once" : "one after the other",
                        seconds(begin),
                        all.writes.get(),
                        all.bytes.get());
                if (atOnce) {
                    long work = System.nanoTime();
                    long processor = processorNanos();
                    addOrders(ORDERS);
                    await().atMost(PATIENCE).until(() -> calls.get() >= ORDERS);
                    System.out.printf(
                            "%d orders handled after %.1f s, with %.0f ms of processor time for each instance%n",
                            ORDERS, seconds(work), (processorNanos() - processor) / 1e6 / INSTANCES);
                }
            }
        }
        assertThat(calls.get()).isEqualTo(ORDERS);
    }
}
