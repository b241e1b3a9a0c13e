package dev.corrosion.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Member;
import dev.corrosion.Statement;
import dev.corrosion.build.LongerAtNight;
import dev.corrosion.build.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Five processes that share orders while they are killed or restarted. */
class ShippingProcessesTest {

    private static final int PROCESSES = 5;
    private static final int ORDERS_PER_SECOND = 125;

    private final Path directory;
    private final Path log;
    private final Corrosion shop;
    private final List<ShippingProcess> processes = new ArrayList<>();
    private int written;

    ShippingProcessesTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        this.log = directory.resolve("shipped");
        this.shop = Corrosion.open(ShippingProcess.options(directory.resolve("shop"), 0, "127.0.0.1:1"));
        for (int i = 0; i < PROCESSES; i++) {
            processes.add(start(i));
        }
        awaitListenersOfAllProcesses();
    }

    private void awaitListenersOfAllProcesses() {
        await().until(() -> shop.status().members().stream()
                                .filter(member -> member.state() == Member.State.ALIVE)
                                .count()
                        == PROCESSES
                && shop.query(Statement.of("SELECT node FROM corrosion_listeners WHERE NOT leaving"))
                                .size()
                        == PROCESSES);
    }

    private ShippingProcess start(int number) throws IOException {
        String seed = "127.0.0.1:" + shop.status().address().getPort();
        return new ShippingProcess(directory.resolve("process" + number), 0, seed, log);
    }

    @AfterEach
    void close() {
        processes.forEach(ShippingProcess::kill);
        shop.close();
    }

    /** Writes orders evenly over this time. */
    private void write(int orders, Duration time) throws InterruptedException {
        long begin = System.nanoTime();
        for (int i = 1; i <= orders; i++) {
            shop.write(Statement.of("INSERT INTO orders VALUES (?, 'tea')", ++written));
            long ahead = begin + time.toNanos() / orders * i - System.nanoTime();
            if (ahead > 0) {
                TimeUnit.NANOSECONDS.sleep(ahead); // a steady rate, not a wait for a condition
            }
        }
    }

    private List<String> shipped() throws IOException {
        return Files.readAllLines(log);
    }

    private void awaitAll() {
        await().until(() -> new HashSet<>(shipped()).size() == written);
    }

    /** How many orders are repeated depends on the moment of the kill. {@code SharedWorkTest} bounds it in virtual time. */
    @LongerAtNight
    @Test
    void killedProcessesLoseNothing() throws Exception {
        shipWhileKilling(Tier.choose(2, 4), Tier.choose(1, 5));
    }

    @Tag("benchmark")
    @Test
    void ordersThatKilledProcessesRepeat() throws Exception {
        shipWhileKilling(8, 10);
        System.out.printf("%d of %d orders were shipped twice%n", shipped().size() - written, written);
    }

    private void shipWhileKilling(int kills, int secondsBetween) throws Exception {
        Random random = new Random(1);
        for (int i = 0; i < kills; i++) {
            write(ORDERS_PER_SECOND * secondsBetween, Duration.ofSeconds(secondsBetween));
            int victim = random.nextInt(PROCESSES);
            processes.get(victim).kill();
            processes.set(victim, start(victim));
        }
        awaitAll();
    }

    @LongerAtNight
    @Test
    void rollingRestartRepeatsNothing() throws Exception {
        int orders = Tier.choose(150, 500);
        Duration time = Duration.ofMillis(6L * orders);
        for (int i = 0; i < Tier.choose(2, PROCESSES); i++) {
            write(orders, time);
            processes.get(i).stop();
            processes.set(i, start(i));
            write(orders, time);
            awaitListenersOfAllProcesses(); // a rolling restart waits for each process, however slowly it starts
        }
        awaitAll();

        assertThat(shipped()).hasSize(written);
    }
}
