package dev.corrosion.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.build.FailingDisk;
import dev.corrosion.client.ClientOptions;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.discovery.CorrosionDiscovery;
import dev.corrosion.discovery.DiscoveryOptions;
import dev.corrosion.discovery.catalog.LiveCatalog;
import dev.corrosion.dns.autoconfigure.DnsServerLifecycle;
import dev.corrosion.http.autoconfigure.HttpServerLifecycle;
import dev.corrosion.postgres.autoconfigure.PostgresServerLifecycle;
import dev.corrosion.spring.LiveStreams;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.ServiceUnavailableException;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.context.ConfigurableApplicationContext;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Each way into an agent says "unavailable" until its first answer has the data of the cluster, and does not mislead when the agent lacks later data. */
class UnsyncedAgentTests {

    private static final String TOKEN = "a-token-for-this-test-only-0123456789";
    private static final List<String> LOOKUPS =
            List.of("/v1/health/service/db?passing", "/v1/catalog/service/db", "/v1/prometheus/targets");

    private final HttpClient http = HttpClient.newHttpClient();
    private final Path directory;

    UnsyncedAgentTests(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    @Tag("long")
    void refusesUntilItHasTheData() throws Exception {
        try (ConfigurableApplicationContext source = run("source", "", context -> {})) {
            register(source, "db");
            await().until(() -> get(source, LOOKUPS.get(0)).body().contains("5432"));
            // A node that has never had a member would count as new when it gets a seed node.
            int port = source.getBean(Corrosion.class).status().address().getPort();
            run("member", "127.0.0.1:" + port, context -> {}).close();
        }
        CompletableFuture<ConfigurableApplicationContext> started = new CompletableFuture<>();
        try (DatagramSocket silent = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            CompletableFuture<?> ready = CompletableFuture.runAsync(
                    () -> run("new", "127.0.0.1:" + silent.getLocalPort(), started::complete),
                    task -> new Thread(task).start());
            CompletableFuture.anyOf(started, ready).join();
            try (ConfigurableApplicationContext agent = started.join()) {
                assertUnavailable(agent);
                assertThat(ready).isNotDone();
                CompletableFuture<List<ServiceInstance>> watched = agent.getBean(CorrosionDiscovery.class)
                        .watch("db")
                        .next()
                        .toFuture();
                String seed = "127.0.0.1:"
                        + agent.getBean(Corrosion.class).status().address().getPort();
                try (ConfigurableApplicationContext source = run("source", seed, context -> {})) {
                    assertFirstAnswersAreRight(agent);
                    assertThat(watched.join()).hasSize(1);
                    ready.join();
                    await().until(() ->
                            get(source, "/v1/catalog/services").body().contains("early"));
                }
            }
        }
    }

    @Test
    @Tag("long")
    void emptiesNoCacheAfterGivingUpOnItsSeedsButServesWhatItHas() throws Exception {
        try (DatagramSocket silent = new DatagramSocket(0, InetAddress.getLoopbackAddress());
                ConfigurableApplicationContext agent =
                        run("first", "127.0.0.1:" + silent.getLocalPort(), Duration.ZERO, context -> {})) {
            await().until(() -> probe(agent) == 200);
            for (String path : Stream.concat(LOOKUPS.stream(), Stream.of("/v1/catalog/services", "/eureka/apps"))
                    .toList()) {
                assertThat(get(agent, path).statusCode()).as(path).isEqualTo(503);
            }
            assertThatThrownBy(() -> resolve(agent)).isInstanceOf(ServiceUnavailableException.class);

            register(agent, "local");
            await().until(() -> get(agent, "/v1/catalog/services").body().contains("local"));
            assertThat(get(agent, LOOKUPS.get(0)).statusCode()).isEqualTo(503);
            assertThat(get(agent, "/v1/prometheus/targets?service=db").statusCode())
                    .isEqualTo(503);
            assertThatThrownBy(() -> resolve(agent)).isInstanceOf(ServiceUnavailableException.class);

            register(agent, "db");
            assertFirstAnswersAreRight(agent);
            send(agent, "PUT", "/v1/agent/service/deregister/db", "");
            await().until(() -> get(agent, LOOKUPS.get(0)).body().strip().equals("[]"));
        }
    }

    @Test
    @Tag("long")
    void isNotReadyButDropsStoppedInstancesWhileItCannotWrite() throws Exception {
        try (ConfigurableApplicationContext agent = run("full", "", context -> {});
                CorrosionClient client = CorrosionClient.connect(client(agent));
                CorrosionDiscovery ofClient =
                        new CorrosionDiscovery(client, new LiveStreams(), DiscoveryOptions.DEFAULT)) {
            Corrosion node = agent.getBean(Corrosion.class);
            try (ConfigurableApplicationContext other =
                    run("other", "127.0.0.1:" + node.status().address().getPort(), Duration.ZERO, context -> {})) {
                Corrosion provider = other.getBean(Corrosion.class);
                provider.write(Statement.of(
                        "INSERT INTO services (instance_id, service, host, port, node_id, node_started, status)"
                                + " VALUES ('db', 'db', '127.0.0.7', 5432, ?, ?, 'UP')",
                        provider.actorId().toString(),
                        provider.status().startedAt().toEpochMilli()));
                await().until(() -> ofClient.instances("db").size() == 1 && isListed(agent));
                FailingDisk.fail(node);
            }

            await().until(() -> ofClient.instances("db").isEmpty() && !isListed(agent));
            await().untilAsserted(
                            () -> assertThatThrownBy(() -> resolve(agent)).isInstanceOf(NameNotFoundException.class));
            await().until(() -> probe(agent) == 503);

            FailingDisk.repair(node);
            await().until(() -> probe(agent) == 200);
            agent.getBean(LiveCatalog.class).close();
            assertThat(probe(agent)).isEqualTo(503);
            assertThat(get(agent, "/v1/health").body()).contains("not being updated");
        }
    }

    /** Returns whether any API offers the instance. Fails if one refuses to answer. */
    private boolean isListed(ConfigurableApplicationContext agent) throws Exception {
        boolean listed = false;
        for (String path : List.of(LOOKUPS.get(0), "/v1/prometheus/targets?healthy", "/eureka/apps")) {
            HttpResponse<String> answer = get(agent, path);
            assertThat(answer.statusCode()).as(path).isEqualTo(200);
            // Eureka's API also lists instances that are DOWN.
            listed |= answer.body().contains(path.startsWith("/eureka") ? "UP_1" : "127.0.0.7");
        }
        return listed;
    }

    private void assertUnavailable(ConfigurableApplicationContext agent) throws Exception {
        for (String path : Stream.concat(LOOKUPS.stream(), Stream.of("/v1/health", "/corrosion/api/services"))
                .toList()) {
            HttpResponse<String> answer = get(agent, path);
            assertThat(answer.statusCode()).as(path).isEqualTo(503);
            assertThat(answer.body()).as(path).contains("not synced yet");
        }
        for (String path : List.of("/v1/queries", "/v1/subscriptions", "/v1/transactions", "/v1/updates/services")) {
            assertThat(send(agent, "POST", path, "[]").statusCode()).as(path).isEqualTo(503);
        }
        assertThat(probe(agent)).isEqualTo(503);
        assertThatThrownBy(() -> resolve(agent)).isInstanceOf(ServiceUnavailableException.class);
        assertThat(connectToPostgres(agent)).contains("57P03");
        assertThatThrownBy(() -> CorrosionClient.connect(
                        client(agent).withTimeouts(Duration.ofSeconds(2), Duration.ofSeconds(2))))
                .hasMessageContaining("not synced yet");
        assertThatThrownBy(() -> Mono.fromSupplier(agent.getBean(CorrosionDiscovery.class)::services)
                        .subscribeOn(Schedulers.parallel())
                        .block())
                .hasMessageContaining("not synced yet");

        try (CorrosionClient status = CorrosionClient.connectForDiagnostics(client(agent))) {
            assertThat(status.status().unavailable()).isPresent();
        }
        assertThat(get(agent, "/corrosion/api/node").body()).contains("not synced yet", "\"synced\":false");
        assertThat(get(agent, "/v1/metrics").statusCode()).isEqualTo(200);
        register(agent, "early");
    }

    private void assertFirstAnswersAreRight(ConfigurableApplicationContext agent) throws Exception {
        assertThat(await().pollInterval(Duration.ofMillis(1))
                        .ignoreException(ServiceUnavailableException.class)
                        .until(() -> resolve(agent), Objects::nonNull))
                .isEqualTo("127.0.0.7");
        assertThat(probe(agent)).isEqualTo(200);
        for (String path : LOOKUPS) {
            assertThat(get(agent, path).body()).as(path).contains("127.0.0.7");
        }
        assertThat(connectToPostgres(agent)).contains("SCRAM");
        try (CorrosionClient client = CorrosionClient.connect(client(agent))) {
            assertThat(client.live(Statement.of("SELECT port FROM healthy_instances WHERE service = 'db'"))
                            .blockFirst())
                    .hasSize(1);
        }
    }

    private ConfigurableApplicationContext run(
            String name, String seeds, Consumer<ConfigurableApplicationContext> started) {
        return run(name, seeds, Duration.ofHours(1), started);
    }

    private ConfigurableApplicationContext run(
            String name, String seeds, Duration timeout, Consumer<ConfigurableApplicationContext> started) {
        SpringApplication application = AgentApplication.application();
        application.addListeners(event -> {
            if (event instanceof ApplicationStartedEvent start) {
                started.accept(start.getApplicationContext());
            }
        });
        return application.run(
                "--corrosion.http.port=0",
                "--corrosion.dns.port=0",
                "--corrosion.postgres.port=0",
                "--corrosion.cluster.port=0",
                "--corrosion.console.enabled=true",
                "--corrosion.http.tokens[0].name=test",
                "--corrosion.http.tokens[0].token=" + TOKEN,
                "--corrosion.http.tokens[0].scopes=read,write",
                "--corrosion.cluster.bootstrap=" + seeds,
                "--corrosion.readiness.wait-for=" + (timeout.isZero() ? "nothing" : "synced"),
                "--corrosion.readiness.timeout=" + (timeout.isZero() ? "1h" : timeout),
                "--corrosion.node.data-directory=" + directory.resolve(name));
    }

    private void register(ConfigurableApplicationContext agent, String service) throws Exception {
        String body = "{\"Name\": \"" + service + "\", \"Address\": \"127.0.0.7\", \"Port\": 5432}";
        assertThat(send(agent, "PUT", "/v1/agent/service/register", body).statusCode())
                .isEqualTo(200);
    }

    /** Asks as Kubernetes does, without a token. */
    private int probe(ConfigurableApplicationContext agent) throws Exception {
        return http.send(
                        HttpRequest.newBuilder(URI.create(url(agent) + "/v1/ready"))
                                .build(),
                        HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    private HttpResponse<String> get(ConfigurableApplicationContext agent, String path) throws Exception {
        return send(agent, "GET", path, "");
    }

    private HttpResponse<String> send(ConfigurableApplicationContext agent, String method, String path, String body)
            throws Exception {
        return http.send(
                HttpRequest.newBuilder(URI.create(url(agent) + path))
                        .header("Authorization", "Bearer " + TOKEN)
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static String url(ConfigurableApplicationContext agent) {
        return "http://127.0.0.1:" + agent.getBean(HttpServerLifecycle.class).port();
    }

    private static ClientOptions client(ConfigurableApplicationContext agent) {
        return ClientOptions.of(List.of(url(agent))).withToken(TOKEN);
    }

    @SuppressWarnings({"BanJNDI", "JdkObsolete"}) // the client that every JDK has; the server is that of this test
    private static Object resolve(ConfigurableApplicationContext agent) throws Exception {
        DirContext dns = new InitialDirContext(new Hashtable<>(Map.of(
                Context.INITIAL_CONTEXT_FACTORY,
                "com.sun.jndi.dns.DnsContextFactory",
                Context.PROVIDER_URL,
                "dns://127.0.0.1:" + agent.getBean(DnsServerLifecycle.class).port())));
        try {
            return dns.getAttributes("db.service.consul", new String[] {"A"})
                    .get("A")
                    .get();
        } finally {
            dns.close();
        }
    }

    /** Sends a startup message of protocol 3.0, and returns the body of the first answer. */
    private static String connectToPostgres(ConfigurableApplicationContext agent) throws IOException {
        try (Socket socket = new Socket(
                InetAddress.getLoopbackAddress(),
                agent.getBean(PostgresServerLifecycle.class).port())) {
            socket.getOutputStream().write("\0\0\0\23\0\3\0\0user\0test\0\0".getBytes(StandardCharsets.UTF_8));
            DataInputStream in = new DataInputStream(socket.getInputStream());
            in.skipNBytes(1);
            return new String(in.readNBytes(in.readInt() - Integer.BYTES), StandardCharsets.UTF_8);
        }
    }
}
