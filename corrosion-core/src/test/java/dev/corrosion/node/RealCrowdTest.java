package dev.corrosion.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.ActorId;
import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Member;
import dev.corrosion.NodeMetric;
import dev.corrosion.Statement;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.Disposable;

/** Many nodes with the default options, real threads and QUIC on loopback. Prints its figures and asserts no time. */
@Tag("nightly")
class RealCrowdTest {

    private static final int SIZE = Integer.getInteger("crowd.size", 100);
    private static final int WRITES = 30;
    private static final int SEED_NODES = 3;
    private static final Statement NOTES = Statement.of("SELECT id, written_at FROM note");

    /** @param latencies nanoseconds from the write to the event, by the ID of the note */
    private record Instance(Corrosion node, Disposable subscription, Map<Long, Long> latencies) {
        void stop() {
            subscription.dispose();
            node.close();
        }
    }

    private final Path directory;
    private final List<Instance> running = new ArrayList<>();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private final Random random = new Random(1);
    private int started;
    private long written;

    RealCrowdTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @AfterEach
    void stopAll() {
        running.forEach(Instance::stop);
    }

    @Test
    void formsDeliversAndReplacesAQuarter() {
        measure("start", this::fill);
        measure("writes", this::write);
        measure("stop of a quarter", () -> {
            for (int i = 0; i < SIZE / 4; i++) {
                running.remove(random.nextInt(running.size())).stop();
            }
            awaitWhole();
        });
        measure("replacement", this::fill);
        await().until(() ->
                running.stream().allMatch(one -> one.node().query(NOTES).size() == WRITES));
        measure("writes", this::write);
    }

    private void fill() {
        while (running.size() < SIZE) {
            start("node" + started++);
        }
        awaitWhole();
    }

    private void start(String name) {
        Corrosion node = Corrosion.open(CorrosionOptions.builder()
                .name(name)
                .database(directory.resolve(name).resolve("corrosion.db"))
                .schema("test", "CREATE TABLE note (id INTEGER PRIMARY KEY NOT NULL, written_at INTEGER);")
                .host("127.0.0.1")
                .port(0)
                .secret(TestCluster.SECRET)
                .bootstrap(running.stream()
                        .limit(SEED_NODES)
                        .map(seed -> TestCluster.address(seed.node()))
                        .toList())
                .build());
        Map<Long, Long> latencies = new ConcurrentHashMap<>();
        Disposable subscription = node.live(NOTES)
                .subscribe(
                        rows -> rows.forEach(row -> latencies.putIfAbsent(
                                row.getLong("id"), System.nanoTime() - row.getLong("written_at"))),
                        failures::add);
        running.add(new Instance(node, subscription, latencies));
    }

    private void awaitWhole() {
        Set<ActorId> all = running.stream().map(one -> one.node().actorId()).collect(Collectors.toSet());
        for (Instance one : running) {
            await().untilAsserted(() -> {
                assertThat(one.node().status().members())
                        .filteredOn(Member::isPresent)
                        .map(Member::id)
                        .hasSize(all.size() - 1)
                        .isSubsetOf(all);
                assertThat(one.node().syncState().isCurrent()).isTrue();
            });
        }
    }

    /** Each write begins when the previous one has reached all subscribers. */
    private void write() {
        List<Long> nanos = new ArrayList<>();
        for (int i = 0; i < WRITES; i++) {
            long id = ++written;
            running.get(random.nextInt(SIZE))
                    .node()
                    .write(Statement.of("INSERT INTO note VALUES (?, ?)", id, System.nanoTime()));
            await().until(() -> !failures.isEmpty()
                    || running.stream().allMatch(one -> one.latencies().containsKey(id)));
            assertThat(failures).isEmpty();
            running.forEach(one -> nanos.add(one.latencies().get(id)));
        }
        nanos.sort(Long::compare);
        System.out.printf(
                Locale.ROOT,
                "real crowd of %d: %d events, p50 %.0f ms, p99 %.0f ms%n",
                SIZE,
                nanos.size(),
                nanos.get(nanos.size() / 2) / 1e6,
                nanos.get(nanos.size() * 99 / 100) / 1e6);
    }

    private void measure(String name, Runnable step) {
        long begin = System.nanoTime();
        Duration cpu = cpu();
        step.run();
        System.out.printf(
                Locale.ROOT,
                "real crowd of %d: %s in %.1f s; for each node %d ms of CPU, %.1f links open, %.1f opened and %.1f failed so far%n",
                SIZE,
                name,
                (System.nanoTime() - begin) / 1e9,
                cpu().minus(cpu).toMillis() / SIZE,
                mean("corrosion.links"),
                mean("corrosion.links.opened"),
                mean("corrosion.links.failed"));
    }

    private static Duration cpu() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    }

    private double mean(String name) {
        return running.stream()
                .flatMap(one -> one.node().operations().metrics().stream())
                .filter(metric -> metric.name().equals(name))
                .mapToDouble(NodeMetric::value)
                .average()
                .orElseThrow();
    }
}
