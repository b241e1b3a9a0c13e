package dev.corrosion.node.members;

import static dev.corrosion.transport.network.DescribedNetwork.ip;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SeedHostsTest {

    @Test
    void laterCallGetsTheAnswerOfASlowLookup() {
        Semaphore answers = new Semaphore(0);
        AtomicInteger lookups = new AtomicInteger();
        SeedHosts seeds = new SeedHosts(
                List.of("tasks.orders"),
                null,
                (host, port) -> {
                    if (lookups.incrementAndGet() == 1) {
                        answers.acquireUninterruptibly();
                    }
                    return List.of(new InetSocketAddress(ip("10.0.1.6"), port));
                },
                Duration.ofMillis(1));

        assertThat(seeds.get()).isEmpty();
        assertThat(seeds.get()).isEmpty();
        await().until(() -> lookups.get() == 1);

        answers.release();
        await().until(() -> seeds.get().equals(List.of(ip("10.0.1.6"))));
    }
}
