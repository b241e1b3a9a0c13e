package dev.corrosion.sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.build.Capability;
import dev.corrosion.build.Needs;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests calls through Spring Cloud Gateway to orders, and from there with OpenFeign and a load-balanced WebClient to
 * stock, while a stock process is suspended and another one killed. In addition to orders as configured in the sample, there is an instance
 * without retries.
 */
@Tag("long")
@Needs(Capability.POSIX_SHELL)
@NullUnmarked
class GatewayIT {

    private static final String SECRET = "random-key:AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";
    private static final String ORDER = "{\"item\": \"tea\", \"quantity\": 1}";
    private static final String UNSHIPPED = "SELECT id FROM orders WHERE id NOT IN (SELECT order_id FROM shipments)";
    private static final int INTERVAL_MILLIS = 100;
    private static final int WARM_UP_CALLS = 100;
    private static final int MAX_WAITING = 3;

    /** Calls in progress at which no more are sent, so that a slow machine is not overloaded. */
    private static final int MAX_IN_PROGRESS = 10;

    /** Enough calls to reach each stock process several times. */
    private static final int ROUND = 20;

    @TempDir
    static Path directory;

    private static final List<SampleNode> nodes = new ArrayList<>();
    private static SampleNode gateway;
    private static String logOfStart;
    private static SampleNode paused;
    private static SampleNode killed;

    /** Call with its start time and result, which is the status code or the reason why there is none. */
    private record Call(long sentNanos, CompletableFuture<String> result) {

        boolean failed() {
            return !result.join().equals("200");
        }

        /** Describes a failed call. */
        String describe(long since) {
            return String.format("%.1f s: %s", (sentNanos - since) / 1e9, result.join());
        }
    }

    @BeforeAll
    static void start() {
        gateway = SampleNode.start(directory, "gateway", "gateway", SECRET, List.of())
                .ready();
        nodes.add(gateway);
        logOfStart = gateway.log();
        List<String> bootstrap = List.of(gateway.clusterAddress());
        List<SampleNode.Starting> starting = List.of(
                SampleNode.start(directory, "stock-1", "stock", SECRET, bootstrap),
                SampleNode.start(directory, "stock-2", "stock", SECRET, bootstrap),
                SampleNode.start(directory, "stock-3", "stock", SECRET, bootstrap),
                SampleNode.start(directory, "orders-1", "orders", SECRET, bootstrap),
                SampleNode.start(
                        directory,
                        "plain-1",
                        "orders",
                        SECRET,
                        bootstrap,
                        "--spring.application.name=plain",
                        "--spring.cloud.loadbalancer.retry.enabled=false"));
        starting.forEach(node -> nodes.add(node.ready()));
        paused = nodes.get(2);
        killed = nodes.get(3);
        for (SampleNode node : nodes) {
            await().ignoreExceptionsInstanceOf(IllegalStateException.class) // refused until the node has the catalogue
                    .until(() -> node.get("/api/services").path("stock").size() == 3);
        }
        nodes.get(1).put("/stock/tea/deliveries/enough", "{\"quantity\": 1000000}");
        // Wait for the routes of the discovery locator.
        await().until(() -> gateway.status("/plain/orders") == 200);
        await().until(() -> gateway.status("/orders") == 200);
    }

    @AfterAll
    static void stop() {
        for (SampleNode node : nodes) {
            if (node == paused) {
                node.kill(); // a suspended process does not stop in order
            } else {
                node.close();
            }
        }
    }

    @Test
    void gatewayStartsWithoutWarning() {
        assertThat(SampleNode.warnings(logOfStart)).isEmpty();
    }

    @Test
    void cartsReachTheirHoldersOnly() {
        SampleNode orders = nodes.get(4);
        SampleNode plain = nodes.get(5);
        await().until(() -> orders.status("/orders/carts/c1") == 200 && plain.status("/orders/carts/c1") == 200);

        orders.put("/orders/carts/c1/tea", "{\"quantity\": 2}");

        await().untilAsserted(() ->
                assertThat(plain.get("/orders/carts/c1")).hasToString("[{\"item\":\"tea\",\"quantity\":2}]"));
        assertThat(gateway.rows("SELECT name FROM sqlite_schema WHERE name = 'carts'"))
                .isEmpty();
    }

    @Test
    void openCartDoesNotDelayTheStopOfAGateway() throws Exception {
        SampleNode stopping = SampleNode.start(
                        directory, "gateway-2", "gateway", SECRET, List.of(gateway.clusterAddress()))
                .ready();
        Iterator<String> events;
        try (stopping) {
            await().until(() -> stopping.status("/orders/carts/c2") == 200);
            events = stopping.events("/orders/carts/c2/live")
                    .filter(line -> line.startsWith("data:"))
                    .iterator();
            assertThat(events.next()).isEqualTo("data:[]");
        }

        assertThat(stopping.log()).contains("Graceful shutdown complete");
        assertThat(events).isExhausted();
    }

    @Test
    void tokenIsForLocalHostNamesOnly() throws Exception {
        for (String path : List.of("/api/read-token", "/plain/api/read-token")) {
            assertThat(gateway.statusLine(path, "localhost")).contains("200");
            assertThat(gateway.statusLine(path, "other.example")).contains("403");
        }
    }

    @Test
    void lostInstancesFailCallsOnlyUntilDetected() throws Exception {
        AtomicBoolean go = new AtomicBoolean(true);
        ScheduledExecutorService clock = Executors.newScheduledThreadPool(2);
        List<Call> tried = new ArrayList<>();
        List<Call> plain = new ArrayList<>();
        List<Runnable> calls = List.of(
                () -> call(go, tried, () -> gateway.statusOfPut("/orders/" + UUID.randomUUID(), ORDER)),
                () -> call(go, tried, () -> gateway.statusOfGet("/orders/availability/tea")),
                () -> call(go, plain, () -> gateway.statusOfPut("/plain/orders/" + UUID.randomUUID(), ORDER)));
        List<ScheduledFuture<?>> running = calls.stream()
                .<ScheduledFuture<?>>map(
                        call -> clock.scheduleAtFixedRate(call, 0, INTERVAL_MILLIS, TimeUnit.MILLISECONDS))
                .toList();
        await().until(() -> isWarm(tried) && isWarm(plain));
        assertThat(completed(plain, 0)).noneMatch(Call::failed);
        assertThat(completed(tried, 0)).noneMatch(Call::failed);

        paused.pause();
        assertFailuresEndWithDetection("kill -STOP", List.of(tried, plain), 2);
        completed(tried, 0); // some calls still wait for the suspended process
        await().until(() -> isWarm(tried) && isWarm(plain));
        killed.kill();
        assertFailuresEndWithDetection("kill -9", List.of(tried, plain), 1);
        go.set(false);
        assertThat(running).noneMatch(ScheduledFuture::isDone); // a task that throws an exception is done
        clock.shutdown();
        assertThat(clock.awaitTermination(2, TimeUnit.MINUTES)).isTrue();

        assertThat(gateway.rows("SELECT id FROM orders")).isNotEmpty();
        await().untilAsserted(() -> assertThat(gateway.rows(UNSHIPPED)).isEmpty());
    }

    private static void assertFailuresEndWithDetection(String event, List<List<Call>> series, int remaining) {
        long since = System.nanoTime();
        for (SampleNode node : nodes) {
            if (node != paused && node != killed) {
                await().until(() -> node.get("/api/services").path("stock").size() == remaining);
            }
        }
        for (List<Call> calls : series) {
            nextRound(calls); // the load balancers learn of it after the catalogue
            assertThat(nextRound(calls))
                    .as("calls after %s was detected", event)
                    .noneMatch(Call::failed);
            System.out.printf(
                    "%s: calls that failed: %s%n",
                    event,
                    completed(calls, 0).stream()
                            .filter(call -> call.sentNanos() > since && call.failed())
                            .map(call -> call.describe(since))
                            .toList());
        }
    }

    /** Returns calls that are sent from now on, with their results. */
    private static List<Call> nextRound(List<Call> calls) {
        int from = copy(calls).size();
        await().until(() -> copy(calls).size() >= from + ROUND);
        return completed(calls, from);
    }

    private static List<Call> completed(List<Call> calls, int from) {
        List<Call> sent = copy(calls).stream().skip(from).toList();
        await().until(() -> waiting(sent) == 0);
        return sent;
    }

    private static long waiting(List<Call> calls) {
        return copy(calls).stream().filter(call -> !call.result().isDone()).count();
    }

    private static List<Call> copy(List<Call> calls) {
        synchronized (calls) {
            return List.copyOf(calls);
        }
    }

    /**
     * Returns whether the processes keep up with the calls after their start, so that no old calls are in progress when
     * the process is killed.
     */
    private static boolean isWarm(List<Call> calls) {
        return copy(calls).size() > WARM_UP_CALLS && waiting(calls) <= MAX_WAITING;
    }

    private static void call(AtomicBoolean go, List<Call> calls, Supplier<CompletableFuture<Integer>> request) {
        if (go.get() && waiting(calls) < MAX_IN_PROGRESS) {
            Call call = new Call(
                    System.nanoTime(),
                    request.get().handle((status, e) -> e == null ? status.toString() : e.toString()));
            synchronized (calls) {
                calls.add(call);
            }
        }
    }
}
