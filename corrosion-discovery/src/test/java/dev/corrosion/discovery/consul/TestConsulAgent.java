package dev.corrosion.discovery.consul;

import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.discovery.catalog.LiveCatalog;
import dev.corrosion.discovery.entries.CatalogReader;
import dev.corrosion.discovery.entries.CatalogView;
import dev.corrosion.discovery.foreign.ForeignRegistry;
import dev.corrosion.http.HttpApi;
import dev.corrosion.http.HttpApiLimits;
import dev.corrosion.http.HttpApiOptions;
import dev.corrosion.http.server.HttpServer;
import dev.corrosion.http.server.HttpServerOptions;
import dev.corrosion.internal.access.AccessToken;
import dev.corrosion.internal.access.Scope;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Real node that offers the agent API on an HTTP port, with a client that sends requests like Consul's clients. */
final class TestConsulAgent implements AutoCloseable {

    static final String SECRET = "a-secret-of-some-length";
    static final String READER = "another-secret-to-read";

    final Corrosion node;
    final ForeignRegistry registry;
    final ConsulAgentApi api;
    private final LiveCatalog catalog;
    private final HttpApi httpApi;
    private final HttpServer server;
    private final HttpClient client = HttpClient.newHttpClient();

    TestConsulAgent(Path directory) {
        this(directory, node -> {});
    }

    /** @param beforeRegistry what happens to the node before its registry starts */
    TestConsulAgent(Path directory, Consumer<Corrosion> beforeRegistry) {
        node = Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("data.db"))
                .schema(CatalogTables.SCHEMA.sql())
                .host("127.0.0.1")
                .port(0)
                .build());
        beforeRegistry.accept(node);
        registry = new ForeignRegistry(node);
        registry.start();
        HttpApiOptions options = new HttpApiOptions(
                List.of(
                        new AccessToken("all", SECRET, Set.of(Scope.READ, Scope.WRITE), Set.of()),
                        new AccessToken("reader", READER, Set.of(Scope.READ), Set.of())),
                true,
                HttpApiLimits.DEFAULT);
        catalog = LiveCatalog.complete(node);
        api = new ConsulAgentApi(node, registry, "default", "dc1", catalog);
        httpApi = new HttpApi(node, options, List.of(api));
        server = HttpServer.start(httpApi, HttpServerOptions.of("127.0.0.1", 0));
        // Right after the start, the node is not in the table of members yet.
        await().until(() -> !catalog.current().nodes().isEmpty());
    }

    /** Returns the instance ID of a service in the catalogue. */
    String instance(String id) {
        return id + "@" + node.actorId().shortId();
    }

    /** Also waits for lookups to show the change, which on a busy machine may be after the answer. */
    HttpResponse<String> put(String path, String body) throws Exception {
        HttpResponse<String> response = send("PUT", path, body, SECRET);
        awaitLookups();
        return response;
    }

    /** Waits until the catalogue in memory has what is registered, and what is in the tables. */
    void awaitLookups() {
        registry.published().block();
        CatalogReader tables = new CatalogReader(node);
        await().pollInSameThread().until(() -> {
            CatalogView memory = new CatalogView(catalog.current());
            return node.query(Statement.of("SELECT namespace FROM services UNION SELECT 'default'")).stream()
                    .map(row -> String.valueOf(row.get(0)))
                    .allMatch(namespace -> memory.instances(namespace).equals(tables.instances(namespace)));
        });
    }

    HttpResponse<String> get(String path) throws Exception {
        return send("GET", path, "", SECRET);
    }

    HttpResponse<String> send(String method, String path, String body, String token) throws Exception {
        return client.send(request(method, path, body, token), BodyHandlers.ofString());
    }

    CompletableFuture<HttpResponse<String>> getLater(String path) {
        return client.sendAsync(request("GET", path, "", SECRET), BodyHandlers.ofString());
    }

    static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    private HttpRequest request(String method, String path, String body, String token) {
        return HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + server.address().getPort() + path))
                .header("X-Consul-Token", token)
                .method(
                        method,
                        body.isEmpty()
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofString(body))
                .build();
    }

    @Override
    public void close() {
        api.stop();
        server.close();
        httpApi.close();
        registry.stop();
        catalog.close();
        node.close();
    }
}
