package dev.corrosion.sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests a gateway, one orders node and two stock nodes, each in its own process. Each test leaves them running. */
@Tag("long")
@NullUnmarked
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ClusterIT {

    private static final String SECRET = "random-key:AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";
    private static final int WRITES = 1000;
    private static final int WARM_UP_WRITES = 300;
    private static final int RACES = 20;
    private static final String COUNTED = "SELECT item FROM counts";
    private static final int ORDERS = 50;
    private static final String ONE_TEA = "{\"item\": \"tea\", \"quantity\": 1}";
    private static final String SHIPPERS = "SELECT DISTINCT shipped_by FROM shipments WHERE item = 'tea'";
    private static final Pattern SHIPPED_TEA = Pattern.compile("Order (tea-\\S+) is shipped");

    private static final String TEA = "SELECT on_hand FROM stock WHERE item = 'tea'";
    private static final String CONTESTED = "SELECT quantity, counted_by FROM counts WHERE item = 'contested'";

    @TempDir
    static Path directory;

    private static SampleNode gateway;
    private static SampleNode one;
    private static SampleNode two;
    private static SampleNode orders;

    @BeforeAll
    static void startNodes() {
        gateway = SampleNode.start(directory, "gateway", "gateway", SECRET, List.of())
                .ready();
        List<String> bootstrap = List.of(gateway.clusterAddress());
        SampleNode.Starting first = SampleNode.start(directory, "stock-1", "stock", SECRET, bootstrap);
        SampleNode.Starting second = SampleNode.start(directory, "stock-2", "stock", SECRET, bootstrap);
        SampleNode.Starting third = SampleNode.start(directory, "orders-1", "orders", SECRET, bootstrap);
        one = first.ready();
        two = second.ready();
        orders = third.ready();
        for (SampleNode node : List.of(gateway, one, two, orders)) {
            awaitStarting().until(() -> node.aliveMembers().size() == 3);
            awaitStarting().until(() -> stockUris(node).size() == 2);
        }
        await().until(() -> gateway.status("/orders") == 200);
    }

    @AfterAll
    static void stopNodes() {
        for (SampleNode node : new SampleNode[] {gateway, one, two, orders}) {
            if (node != null) {
                node.close();
            }
        }
    }

    /** A node that has just started refuses queries until it has the data of the cluster. */
    private static ConditionFactory awaitStarting() {
        return await().ignoreExceptionsInstanceOf(IllegalStateException.class);
    }

    private static List<String> stockUris(SampleNode node) {
        List<String> uris = new ArrayList<>();
        node.get("/api/services")
                .path("stock")
                .forEach(instance -> uris.add(instance.get("uri").asString()));
        return uris;
    }

    private static String add(SampleNode stock, String item) {
        stock.post("/stock/" + item + "/count", "{\"quantity\": 1}");
        return item;
    }

    @Test
    void writesReachSubscriptionsOnOtherNodes() {
        Set<String> atGateway = ConcurrentHashMap.newKeySet();
        Set<String> atTwo = ConcurrentHashMap.newKeySet();
        Runnable endGateway =
                gateway.follow(COUNTED, row -> atGateway.add(row.get(0).asString()));
        Runnable endTwo = two.follow(COUNTED, row -> atTwo.add(row.get(0).asString()));

        String item = add(one, "seen-everywhere");

        await().until(() -> atGateway.contains(item) && atTwo.contains(item));
        endGateway.run();
        endTwo.run();
    }

    /** Repeated, because concurrent writes may be merged in a different order each time. */
    @Test
    void concurrentCountsAddUp() {
        long counted = 0;
        for (int i = 0; i < RACES; i++) {
            for (JsonNode count : gateway.post("/api/races/contested")) {
                counted += count.get("quantity").asLong();
            }
            long sum = counted;
            await().untilAsserted(() -> {
                List<JsonNode> row = one.rows(CONTESTED);
                assertThat(row).hasSize(1);
                assertThat(row.get(0).get(0).asLong()).isEqualTo(sum);
                assertThat(two.rows(CONTESTED)).isEqualTo(row);
                assertThat(gateway.rows(CONTESTED)).isEqualTo(row);
            });
        }
    }

    /**
     * Prints the replication time to a subscription on another node, without a limit, since it depends on the machine.
     * Runs first, so that the table contains only these writes.
     */
    @Test
    @Order(1)
    void subscriptionReceivesManyWritesOfAnotherNode() {
        Map<String, Long> arrived = new ConcurrentHashMap<>();
        Runnable end = two.follow(COUNTED, row -> arrived.putIfAbsent(row.get(0).asString(), System.nanoTime()));
        for (int i = 0; i < WARM_UP_WRITES; i++) {
            String warmUp = add(one, "warm-up-" + i);
            await().pollInterval(Duration.ofMillis(1)).until(() -> arrived.containsKey(warmUp));
        }

        // Measured from before the request is sent, so the time includes the HTTP request.
        Map<String, Long> committed = new ConcurrentHashMap<>();
        for (int i = 0; i < WRITES; i++) {
            long sent = System.nanoTime();
            committed.put(add(one, "write-" + i), sent);
        }

        await().until(() -> arrived.keySet().containsAll(committed.keySet()));
        end.run();
        List<Long> nanos = committed.entrySet().stream()
                .map(entry -> arrived.get(entry.getKey()) - entry.getValue())
                .sorted()
                .toList();
        System.out.printf(
                "HTTP request to event on another node: p50 %.1f ms, p99 %.1f ms (%d writes after %d warm-up writes)%n",
                millis(nanos.get(WRITES / 2)), millis(nanos.get(WRITES * 99 / 100)), WRITES, WARM_UP_WRITES);
    }

    private static double millis(long nanos) {
        return nanos / (double) TimeUnit.MILLISECONDS.toNanos(1);
    }

    @Test
    void killedNodeReceivesNoCallsAndCatchesUpAfterRestart() {
        String killed = two.id();
        two.kill();
        for (SampleNode node : List.of(gateway, one)) {
            await().until(() -> stockUris(node).size() == 1);
        }
        for (int i = 0; i < 50; i++) {
            assertThat(gateway.get("/api/call/stock").get("node").asString()).isNotEqualTo(killed);
        }
        List<String> missed = new ArrayList<>();
        for (int i = 0; i < WRITES; i++) {
            missed.add(add(one, "missed-" + i));
        }

        two = SampleNode.start(directory, "stock-2", "stock", SECRET, List.of(gateway.clusterAddress()))
                .ready();

        assertThat(two.id()).isEqualTo(killed);
        awaitStarting().untilAsserted(() -> assertThat(
                        two.rows(COUNTED).stream().map(row -> row.get(0).asString()))
                .containsAll(missed));
        await().until(() -> stockUris(gateway).size() == 2 && stockUris(one).size() == 2);
    }

    @Test
    void orderIsRefusedIfThereIsTooLittle() {
        String order = "/orders/" + UUID.randomUUID();
        assertThat(gateway.statusOfPut(order, "{\"item\": \"cocoa\", \"quantity\": 1001}")
                        .join())
                .isEqualTo(409);
        assertThat(gateway.statusOfPut(order, "{\"item\": \"gold\", \"quantity\": 1}")
                        .join())
                .isEqualTo(404);
        assertThat(gateway.statusOfPut(order, "{\"quantity\": 1}").join()).isEqualTo(400);

        gateway.put(order, "{\"item\": \"cocoa\", \"quantity\": 1000}");
        await().until(() -> gateway.get("/stock/cocoa").get("onHand").asInt() == 0);

        // A repeated request is answered with the order, although there is no stock left.
        await().until(() -> gateway.put(order, "{\"item\": \"cocoa\", \"quantity\": 1000}")
                .get("shippedBy")
                .isString());
    }

    /** The killed instance may have shipped orders that nobody knows of. They are shipped again, with the same keys. */
    @Test
    void eachOrderIsShippedOnceAlthoughAnInstanceIsKilled() {
        Set<String> ids = new HashSet<>();
        await().until(() -> ids.addAll(order(ORDERS)) && gateway.rows(SHIPPERS).size() == 2);
        await().untilAsserted(() -> assertThat(calls()).containsExactlyInAnyOrderElementsOf(ids));

        ids.addAll(order(ORDERS));
        two.kill();
        for (int i = 0; i < ORDERS; i++) {
            // An order can fail until the crash is detected. A client then sends the order again with the same ID.
            String id = "tea-after-crash-" + i;
            await().until(() -> gateway.statusOfPut("/orders/" + id, ONE_TEA).join() == 200);
            ids.add(id);
        }

        await().untilAsserted(() -> assertThat(shippedOrders(gateway)).containsAll(ids));
        two = SampleNode.start(directory, "stock-2", "stock", SECRET, List.of(gateway.clusterAddress()))
                .ready();
        for (SampleNode node : List.of(gateway, one, two, orders)) {
            awaitStarting()
                    .untilAsserted(() ->
                            assertThat(node.rows(TEA).get(0).get(0).asInt()).isEqualTo(1000 - ids.size()));
        }
        await().until(() -> stockUris(gateway).size() == 2 && stockUris(one).size() == 2);
    }

    private static Set<String> order(int count) {
        Set<String> ids = new HashSet<>();
        for (int i = 0; i < count; i++) {
            String id = "tea-" + UUID.randomUUID();
            gateway.put("/orders/" + id, ONE_TEA);
            ids.add(id);
        }
        return ids;
    }

    /** Returns the tea orders that both stock nodes have logged as shipped since their start. */
    private static List<String> calls() {
        return Stream.of(one, two)
                .flatMap(node -> SHIPPED_TEA.matcher(node.log()).results())
                .map(found -> found.group(1))
                .toList();
    }

    private static List<String> shippedOrders(SampleNode node) {
        return node.rows("SELECT order_id FROM shipments").stream()
                .map(row -> row.get(0).asString())
                .toList();
    }

    @Test
    void nodeWithAnotherSecretIsRefused() {
        try (SampleNode stranger = SampleNode.start(
                        directory, "stranger", "stock", "quite another secret", List.of(gateway.clusterAddress()))
                .ready()) {
            for (SampleNode side : List.of(stranger, gateway)) {
                await().untilAsserted(() ->
                        assertThat(side.log()).containsPattern("Refused .*corrosion\\.security\\.secret"));
            }
            String id = stranger.id();

            await().during(Duration.ofSeconds(3))
                    .until(() -> !gateway.aliveMembers().contains(id));
            // It has no data, and so refuses queries.
            assertThat(stranger.log()).doesNotContain("is ALIVE");
            assertThat(gateway.log()).contains("is ALIVE");
            assertThat(stranger.status("/actuator/health/liveness")).isEqualTo(200);
        }
    }
}
