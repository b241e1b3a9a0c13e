package dev.corrosion.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.build.BusyWriter;
import dev.corrosion.http.HttpApi;
import dev.corrosion.http.HttpApiOptions;
import dev.corrosion.internal.NodeInternals;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which transactions the event loop submits itself, and which ones occupy a worker. */
@Tag("medium")
class DirectWriteTests {

    private static final int MAX_DIRECT = 16;

    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final TestServer node;
    private final HttpApi api;
    private final HttpServer server;
    private int rows;

    DirectWriteTests(@TempDir Path directory) {
        node = TestServer.start(directory);
        Corrosion recording = (Corrosion) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Corrosion.class, NodeInternals.class},
                (proxy, method, arguments) -> {
                    if (List.of("submit", "write").contains(method.getName())) {
                        calls.add(method.getName());
                    }
                    try {
                        return method.invoke(node.corrosion, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                });
        api = new HttpApi(recording, HttpApiOptions.DEFAULT);
        server = HttpServer.start(api, HttpServerOptions.of("127.0.0.1", 0));
    }

    @AfterEach
    void stop() {
        server.close();
        api.close();
        node.close();
    }

    private CompletableFuture<Integer> insert(String table, String title) {
        HttpRequest request = node.request("")
                .uri(URI.create("http://127.0.0.1:" + server.address().getPort() + "/v1/transactions"))
                .POST(HttpRequest.BodyPublishers.ofString(
                        "[\"INSERT INTO " + table + " (id, title) VALUES (" + ++rows + ", '" + title + "')\"]"))
                .build();
        return node.client
                .sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .thenApply(HttpResponse::statusCode);
    }

    @Test
    void smallTransactionsNeedNoWorker() {
        for (int i = 0; i <= MAX_DIRECT; i++) {
            assertThat(insert("todo", "small").join()).isEqualTo(200);
            assertThat(insert("missing", "small").join()).isEqualTo(400);
        }

        assertThat(calls).containsOnly("submit");
    }

    @Test
    void largeTransactionTakesAWorker() {
        assertThat(insert("todo", "x".repeat(20_000)).join()).isEqualTo(200);

        assertThat(calls).containsExactly("write");
    }

    @Test
    void furtherTransactionsTakeWorkersWhileTheWriterIsBusy() throws SQLException {
        List<CompletableFuture<Integer>> statuses = new ArrayList<>();
        try (Connection busy = node.corrosion.dataSource().getConnection();
                var statement = busy.createStatement()) {
            BusyWriter.occupy(busy);
            statement.executeUpdate("INSERT INTO todo (id) VALUES (1)");
            for (int i = 0; i < MAX_DIRECT + 2; i++) {
                statuses.add(insert("todo", "waits"));
            }
            await().until(() -> calls.size() == statuses.size());
            busy.rollback();
        }

        assertThat(statuses).map(CompletableFuture::join).containsOnly(200);
        assertThat(calls).filteredOn("submit"::equals).hasSize(MAX_DIRECT);
        assertThat(node.corrosion.query(Statement.of("SELECT id FROM todo"))).hasSameSizeAs(statuses);
    }
}
