package dev.corrosion.discovery.eureka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.discovery.catalog.Catalog;
import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.discovery.catalog.LiveCatalog;
import dev.corrosion.discovery.entries.CatalogReader;
import dev.corrosion.discovery.entries.CatalogView;
import dev.corrosion.http.HttpApi;
import dev.corrosion.http.HttpApiLimits;
import dev.corrosion.http.HttpApiOptions;
import dev.corrosion.http.server.HttpServer;
import dev.corrosion.http.server.HttpServerOptions;
import dev.corrosion.internal.access.AccessToken;
import dev.corrosion.internal.access.Scope;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Eureka's API of a real node on an HTTP port. The time of its leases passes only when a test says so. */
final class TestEurekaNode implements AutoCloseable {

    static final String SECRET = "a-secret-of-some-length";
    static final String READER = "another-secret-to-read";
    static final JsonMapper JSON = new JsonMapper();

    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    final Corrosion node;
    private final AtomicLong millis = new AtomicLong(1_000_000);
    private final LiveCatalog catalog;
    private final EurekaApi api;
    private final HttpApi httpApi;
    private final HttpServer server;
    private final boolean ownsNode;

    TestEurekaNode(Corrosion node) {
        this(node, false, false, List.of());
    }

    TestEurekaNode(Path directory, URI... bridgeUrls) {
        this(Corrosion.open(options(directory).build()), true, false, List.of(bridgeUrls));
        // Right after the start, the node is not in the table of members yet.
        await().until(() -> !catalog.current().nodes().isEmpty());
    }

    TestEurekaNode(Corrosion node, boolean ownsNode, boolean hasSeeds, List<URI> bridgeUrls) {
        this.node = node;
        this.ownsNode = ownsNode;
        catalog = LiveCatalog.complete(node);
        api = new EurekaApi(node, catalog, "default", hasSeeds, bridgeUrls, () -> Instant.ofEpochMilli(millis.get()));
        List<AccessToken> tokens = List.of(
                new AccessToken("all", SECRET, Set.of(Scope.READ, Scope.WRITE), Set.of()),
                new AccessToken("reader", READER, Set.of(Scope.READ), Set.of()));
        httpApi = new HttpApi(node, new HttpApiOptions(tokens, true, HttpApiLimits.DEFAULT), List.of(api));
        server = HttpServer.start(httpApi, HttpServerOptions.of("127.0.0.1", 0));
    }

    static CorrosionOptions.Builder options(Path directory) {
        return CorrosionOptions.builder()
                .database(directory.resolve("data.db"))
                .schema(CatalogTables.SCHEMA.name(), CatalogTables.SCHEMA.sql())
                .host("127.0.0.1")
                .port(0);
    }

    /** Returns the fields of a registration as Spring's client sends it, with further ones. */
    static Map<String, Object> instance(String app, String id, Map<String, ?> more) {
        Map<String, Object> fields = new HashMap<>(Map.of(
                "instanceId",
                id,
                "app",
                app,
                "vipAddress",
                app,
                "hostName",
                "127.0.0.2",
                "ipAddr",
                "127.0.0.2",
                "port",
                Map.of("$", 8080, "@enabled", "true"),
                "lastDirtyTimestamp",
                "1000",
                "dataCenterInfo",
                Map.of("name", "MyOwn")));
        fields.putAll(more);
        return fields;
    }

    URI url() {
        return URI.create(
                "http://any:" + SECRET + "@127.0.0.1:" + server.address().getPort() + "/eureka");
    }

    HttpResponse<byte[]> register(String app, String id, Map<String, ?> more) {
        String body = JSON.writeValueAsString(Map.of("instance", instance(app, id, more)));
        return send("POST", "apps/" + app, body, Map.of("Content-Type", "application/json"));
    }

    int status(String method, String path) {
        return send(method, path, "", Map.of()).statusCode();
    }

    JsonNode get(String path) {
        HttpResponse<byte[]> response = send("GET", path, "", Map.of("Accept", "application/json"));
        if (response.statusCode() != 200) {
            throw new AssertionError(path + ": " + response.statusCode() + " " + text(response));
        }
        return JSON.readTree(response.body());
    }

    /** Returns the status of each listed instance by its ID. Fails if one is listed twice. */
    Map<String, String> statuses() {
        awaitCatalog();
        Map<String, String> statuses = new TreeMap<>();
        for (JsonNode application : get("apps").at("/applications/application")) {
            for (JsonNode instance : application.get("instance")) {
                statuses.merge(
                        instance.get("instanceId").asString(),
                        instance.get("status").asString(),
                        (one, two) -> {
                            throw new AssertionError("listed twice: " + instance);
                        });
            }
        }
        return statuses;
    }

    long absentNodes() {
        Catalog now = catalog.current();
        return now.nodes().keySet().stream()
                .filter(id -> !LeaseMonitor.isPresent(now, id))
                .count();
    }

    /** Returns the IDs that other callers get, once for each row. */
    List<String> healthy() {
        return node.query(Statement.of("SELECT instance_id FROM healthy_instances ORDER BY 1")).stream()
                .map(row -> String.valueOf(row.get(0)).replaceFirst("~.*", ""))
                .toList();
    }

    HttpResponse<byte[]> send(String method, String path, String body, Map<String, String> headers) {
        return send(method, path, body.getBytes(StandardCharsets.UTF_8), headers);
    }

    HttpResponse<byte[]> send(String method, String path, byte[] body, Map<String, String> headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + server.address().getPort() + "/eureka/" + path))
                .header("Authorization", basic(SECRET))
                .method(method, HttpRequest.BodyPublishers.ofByteArray(body));
        headers.forEach(request::setHeader);
        try {
            HttpResponse<byte[]> response = CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
            if (!method.equals("GET") && response.statusCode() < 300) {
                awaitCatalog(); // on a busy machine, the answer may come first
            }
            return response;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    static String basic(String password) {
        return "Basic " + Base64.getEncoder().encodeToString(("user:" + password).getBytes(StandardCharsets.UTF_8));
    }

    static String text(HttpResponse<byte[]> response) {
        return new String(response.body(), StandardCharsets.UTF_8);
    }

    /** Lets time pass while the node checks its leases, and runs its bridge, every 2 s. */
    void pass(Duration time) {
        awaitCatalog();
        api.runTasks();
        for (long left = time.toMillis(); left > 0; left -= Leases.MAX_STEP.toMillis()) {
            suspend(Duration.ofMillis(Math.min(left, Leases.MAX_STEP.toMillis())));
            awaitCatalog();
            api.runTasks();
        }
        awaitCatalog();
    }

    void runTasks() {
        api.runTasks();
    }

    /** Lets time pass in which the node does nothing. */
    void suspend(Duration time) {
        millis.addAndGet(time.toMillis());
    }

    /** Waits until the catalogue in memory has what is in the tables. */
    void awaitCatalog() {
        CatalogReader tables = new CatalogReader(node);
        await().pollInSameThread().untilAsserted(() -> {
            assertThat(catalog.problem()).isNull();
            assertThat(new CatalogView(catalog.current()).instances("default")).isEqualTo(tables.instances("default"));
        });
    }

    @Override
    public void close() {
        server.close();
        httpApi.close();
        catalog.close();
        if (ownsNode) {
            node.close();
        }
    }
}
