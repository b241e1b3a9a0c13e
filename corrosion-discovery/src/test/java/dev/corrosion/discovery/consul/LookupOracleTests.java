package dev.corrosion.discovery.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.OverloadedException;
import dev.corrosion.Statement;
import dev.corrosion.build.Seeds;
import dev.corrosion.build.Tier;
import dev.corrosion.discovery.FakeCluster;
import dev.corrosion.discovery.RandomCatalogHistory;
import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.discovery.catalog.LiveCatalog;
import dev.corrosion.discovery.entries.CatalogReader;
import dev.corrosion.discovery.entries.CatalogView;
import dev.corrosion.discovery.foreign.ForeignRegistry;
import dev.corrosion.discovery.prometheus.PrometheusTargets;
import dev.corrosion.http.ApiExtension;
import dev.corrosion.http.ApiExtension.Call;
import dev.corrosion.http.ApiRequest;
import dev.corrosion.http.ApiResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.Mockito;
import reactor.core.publisher.Mono;

/**
 * After each step of random histories, the catalogue in memory must equal the SQL views, kept answers must equal new ones, and
 * exactly those blocking queries must end whose answer has changed.
 */
@Tag("medium")
@NullUnmarked
class LookupOracleTests {

    private static final int STEPS = 40;
    private static final List<String> SERVICES = List.of("web", "Web", "web_1", "web-1", "zürich", "ZÜRICH");
    private static final ApiExtension.Permissions ALL = Mockito.mock(ApiExtension.Permissions.class);

    private static final List<String> LOOKUPS = List.of(
            "health/service/web",
            "health/service/WEB?passing",
            "health/service/web_1?tag=x",
            "health/service/web?ns=second",
            "health/checks/web-1",
            "health/node/alpha",
            "health/state/critical",
            "catalog/service/zürich?node-meta=zone:north",
            "catalog/services",
            "catalog/services?ns=second",
            "catalog/services?node-meta=zone:north",
            "catalog/nodes",
            "catalog/node/beta");

    static LongStream manySeeds() {
        return Seeds.range("discovery", 2, Tier.choose(4, 20));
    }

    @Tag("long")
    @Tag("nightly")
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("manySeeds")
    void answersFollowTheViewsWithManySeeds(long seed) throws Exception {
        answersFollowTheViews(seed);
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = 1)
    void answersFollowTheViews(long seed) throws Exception {
        try (FakeCluster cluster = new FakeCluster()) {
            RandomCatalogHistory history = new RandomCatalogHistory(cluster, seed, SERVICES, statement -> {});
            Corrosion node = history.localNode();
            try (LiveCatalog catalog = LiveCatalog.complete(node)) {
                ConsulAgentApi api = api(node, catalog);
                Map<String, ApiResponse> known = new HashMap<>();
                Map<String, CompletableFuture<ApiResponse>> watches = new HashMap<>();
                LOOKUPS.forEach(lookup -> known.put(lookup, send(api, lookup).block()));
                AtomicInteger snapshots = new AtomicInteger();
                catalog.listen(snapshot -> snapshots.incrementAndGet());
                for (int step = 0; step < STEPS; step++) {
                    snapshots.set(0);
                    known.forEach((lookup, last) -> watches.computeIfAbsent(lookup, same -> watch(api, lookup, last)));
                    String description = "seed " + seed + ", step " + step + ": " + history.step();
                    assertEqualsViews(node, catalog, description);
                    try (LiveCatalog reread = LiveCatalog.complete(node)) {
                        ConsulAgentApi fresh = api(node, reread);
                        for (String lookup : LOOKUPS) {
                            String expected = text(send(fresh, lookup).block());
                            if (!expected.equals(text(known.get(lookup)))) {
                                known.put(lookup, awaitAnswer(api, lookup, watches.remove(lookup), expected));
                            } else if (snapshots.get() > 1) {
                                // The answer may have changed and changed back, and the watch may have seen that.
                                watches.remove(lookup).cancel(false);
                            } else {
                                assertThat(watches.get(lookup))
                                        .as(description + lookup)
                                        .isNotDone();
                            }
                            assertThat(text(send(api, lookup).block()))
                                    .as(description + lookup)
                                    .isEqualTo(expected);
                        }
                    }
                }
                api.stop();
            }
        }
    }

    /** Members and instances arrive one after the other, so that a watch may end with the state between them. */
    private static ApiResponse awaitAnswer(
            ConsulAgentApi api, String lookup, CompletableFuture<ApiResponse> watch, String expected) {
        await().alias(lookup).until(watch::isDone);
        ApiResponse answer = watch.join();
        return text(answer).equals(expected) ? answer : awaitAnswer(api, lookup, watch(api, lookup, answer), expected);
    }

    @Test
    void subscriptionOfNodeFollowsTheViews(@TempDir Path directory) throws Exception {
        try (FakeCluster cluster = new FakeCluster();
                Corrosion node = Corrosion.open(CorrosionOptions.builder()
                        .database(directory.resolve("data.db"))
                        .schema(CatalogTables.SCHEMA.sql())
                        .host("127.0.0.1")
                        .port(0)
                        .build());
                LiveCatalog catalog = LiveCatalog.complete(node)) {
            List<Statement> transaction = new ArrayList<>();
            RandomCatalogHistory history = new RandomCatalogHistory(cluster, 1, SERVICES, transaction::add);
            for (int step = 0; step < STEPS; step++) {
                String description = "step " + step + ": " + history.step();
                transaction.add(Statement.of("UPDATE services SET weight = " + step + " WHERE instance_id = 'i1'"));
                node.write(transaction.toArray(Statement[]::new));
                transaction.clear();
                await().untilAsserted(() -> assertEqualsViews(node, catalog, description));
            }
            assertThat(node.status().subscriptions())
                    .filteredOn(subscription -> subscription.tables().contains("services")
                            || subscription.tables().contains("checks"))
                    .as("maintained, not run again after each change")
                    .hasSize(2)
                    .allMatch(subscription -> subscription.tier() < 4);
        }
    }

    @Test
    void answerIsKeptUntilItsServiceChanges() throws Exception {
        try (FakeCluster cluster = new FakeCluster()) {
            Corrosion node = new RandomCatalogHistory(cluster, 1, SERVICES, statement -> {}).localNode();
            try (LiveCatalog catalog = LiveCatalog.complete(node)) {
                ConsulAgentApi api = api(node, catalog);
                List<String> lookups = List.of("health/service/web", "catalog/services", "catalog/nodes");
                lookups.forEach(lookup -> api.answer(call(lookup)));

                cluster.write(Statement.of("UPDATE services SET port = 81 WHERE service = 'web-1'"));
                assertThat(lookups).allMatch(lookup -> api.answerWithoutBlocking(call(lookup)) != null);

                cluster.write(Statement.of("UPDATE services SET port = 81 WHERE service = 'web'"));
                assertThat(lookups)
                        .filteredOn(lookup -> api.answerWithoutBlocking(call(lookup)) == null)
                        .containsExactly("health/service/web");
            }
        }
    }

    @Test
    void catalogueThatIsNotUpdatedGivesNoAnswers() throws Exception {
        try (FakeCluster cluster = new FakeCluster()) {
            Corrosion node = new RandomCatalogHistory(cluster, 1, SERVICES, statement -> {}).localNode();
            try (LiveCatalog catalog = LiveCatalog.complete(node)) {
                ConsulAgentApi api = api(node, catalog);
                CompletableFuture<ApiResponse> watch = watch(
                        api, "catalog/services", send(api, "catalog/services").block());

                cluster.failFeeds(new CorrosionException("disk failure"));
                cluster.write(Statement.of("DELETE FROM services"));
                for (String lookup : List.of("catalog/services", "catalog/nodes")) {
                    assertThatThrownBy(() -> send(api, lookup))
                            .isInstanceOf(OverloadedException.class)
                            .hasMessageContaining("disk failure");
                }
                assertThatThrownBy(() -> new PrometheusTargets("default", catalog).answer(call("prometheus/targets")))
                        .isInstanceOf(OverloadedException.class);
                assertThat(text(send(api, "agent/services").block())).isEqualTo("{}");

                cluster.failFeeds(null);
                assertThat(text(watch.get())).isEqualTo("{}");
            }
        }
    }

    @Test
    void answeredQueryLeavesItsPlaceBeforeTheClientKnows() throws Exception {
        try (FakeCluster cluster = new FakeCluster()) {
            Corrosion node = new RandomCatalogHistory(cluster, 1, SERVICES, statement -> {}).localNode();
            try (LiveCatalog catalog = LiveCatalog.complete(node)) {
                ConsulAgentApi api = api(node, catalog);
                ApiResponse last = send(api, "catalog/services").block();
                CompletableFuture<Integer> waiting =
                        watch(api, "catalog/services", last).thenApply(answer -> api.waiting());

                cluster.write(Statement.of("DELETE FROM services"));

                assertThat(waiting.get()).isZero();
            }
        }
    }

    @Test
    void startsThoughTheCatalogueCannotBeRead() throws Exception {
        try (FakeCluster cluster = new FakeCluster()) {
            Corrosion node = new RandomCatalogHistory(cluster, 1, SERVICES, statement -> {}).localNode();
            cluster.write(Statement.of("ALTER TABLE checks RENAME TO away"));
            try (LiveCatalog catalog = LiveCatalog.complete(node)) {
                assertThat(catalog.problem()).hasMessageContaining("reading it failed");

                cluster.write(Statement.of("ALTER TABLE away RENAME TO checks"));
                await().until(() -> catalog.problem() == null);
                assertEqualsViews(node, catalog, "after the retry");
            }
        }
    }

    private static void assertEqualsViews(Corrosion node, LiveCatalog catalog, String description) {
        CatalogReader views = new CatalogReader(node);
        CatalogView memory = new CatalogView(catalog.current());
        assertThat(memory.nodes()).as(description).isEqualTo(views.nodes());
        for (String namespace : List.of("default", "second")) {
            assertThat(memory.instances(namespace)).as(description).isEqualTo(views.instances(namespace));
        }
        for (String service : SERVICES) {
            assertThat(memory.instances("default", service))
                    .as(description)
                    .isEqualTo(views.instances("default", service));
        }
    }

    private static ConsulAgentApi api(Corrosion node, LiveCatalog catalog) {
        return new ConsulAgentApi(node, new ForeignRegistry(node), "default", "dc1", catalog);
    }

    private static CompletableFuture<ApiResponse> watch(ConsulAgentApi api, String lookup, ApiResponse last) {
        return send(api, lookup + "&index=" + last.headers().get("x-consul-index"))
                .toFuture();
    }

    /** Asks as the HTTP API does. */
    private static Mono<ApiResponse> send(ConsulAgentApi api, String lookup) {
        Mono<ApiResponse> kept = api.answerWithoutBlocking(call(lookup));
        return kept == null ? api.answerLater(call(lookup)) : kept;
    }

    private static Call call(String lookup) {
        String[] parts = lookup.split("[?&]", -1);
        Map<String, String> query = new HashMap<>();
        for (int i = 1; i < parts.length; i++) {
            String[] parameter = (parts[i] + "=").split("=", -1);
            query.put(parameter[0], parameter[1]);
        }
        return new Call("GET", "/v1/" + parts[0], query, ApiRequest.each(query), new byte[0], ALL);
    }

    private static String text(ApiResponse response) {
        assertThat(response.status()).isEqualTo(200);
        return new String(((ApiResponse.Content) response.body()).bytes(), StandardCharsets.UTF_8);
    }
}
