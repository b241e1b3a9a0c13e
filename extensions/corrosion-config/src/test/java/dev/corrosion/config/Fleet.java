package dev.corrosion.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.NodeStatus;
import dev.corrosion.Statement;
import dev.corrosion.http.HttpApi;
import dev.corrosion.http.HttpApiOptions;
import dev.corrosion.http.server.HttpServer;
import dev.corrosion.http.server.HttpServerOptions;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

/** A node on which configuration is written, and instances of the application {@code orders} that import it. */
final class Fleet implements AutoCloseable {

    final Corrosion peer;
    private final int port;
    private final Path directory;
    private final Deque<Runnable> closers = new ArrayDeque<>();

    Fleet(Path directory, String schema) {
        this(directory, schema, CorrosionOptions.builder());
    }

    Fleet(Path directory, String schema, CorrosionOptions.Builder options) {
        this.directory = directory;
        peer = Corrosion.open(options.database(directory.resolve("peer.db"))
                .schema(schema)
                .host("127.0.0.1")
                .port(0)
                .build());
        port = peer.status().address().getPort();
        closers.push(peer::close);
    }

    /** Sets values in one transaction; a key without a value is deleted. */
    void set(String... assignments) {
        write(
                peer,
                Stream.of(assignments)
                        .map(assignment -> assignment.split("=", 2))
                        .map(parts -> parts.length == 1
                                ? Statement.of("DELETE FROM config WHERE key = ?", parts[0])
                                : Statement.of("REPLACE INTO config (key, value) VALUES (?, ?)", parts[0], parts[1]))
                        .toArray(Statement[]::new));
    }

    /** Writes and waits for the flush, before which a node offers the change to no application that starts. */
    static void write(Corrosion node, Statement... statements) {
        long version = node.write(statements).version();
        await().until(() -> {
            NodeStatus.Versions own = node.status().versions().get(node.actorId());
            return (own == null ? 0 : own.head()) >= version;
        });
    }

    List<String> rejections() {
        return peer.query(Statement.of("SELECT keys || ': ' || reason FROM config_rejections")).stream()
                .map(row -> String.valueOf(row.get(0)))
                .toList();
    }

    void awaitRejection(String start) {
        await().untilAsserted(() ->
                assertThat(rejections()).singleElement().asString().startsWith(start));
    }

    /** Returns the argument that makes the peer the agent of an application. */
    String agent() {
        HttpApi api = new HttpApi(peer, HttpApiOptions.DEFAULT);
        closers.push(api::close);
        HttpServer server = HttpServer.start(api, HttpServerOptions.of("127.0.0.1", 0));
        closers.push(server::close);
        return "--corrosion.agent=http://127.0.0.1:" + server.address().getPort();
    }

    ConfigurableApplicationContext run(Class<?> beans, String... arguments) {
        ConfigurableApplicationContext context = new SpringApplicationBuilder(App.class, beans)
                .web(WebApplicationType.NONE)
                .properties(
                        "spring.application.name=orders",
                        "spring.config.import=corrosion:",
                        "corrosion.node.data-directory=" + directory.resolve("orders"),
                        "corrosion.cluster.host=127.0.0.1",
                        "corrosion.cluster.port=0",
                        "corrosion.cluster.bootstrap=127.0.0.1:" + port)
                .run(arguments);
        closers.push(context::close);
        return context;
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class App {}
}
