package dev.corrosion.discovery;

import static dev.corrosion.discovery.StreamVerification.tck;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.client.ClientOptions;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.http.HttpApi;
import dev.corrosion.http.HttpApiOptions;
import dev.corrosion.http.server.HttpServer;
import dev.corrosion.http.server.HttpServerOptions;
import dev.corrosion.internal.Pool;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.LiveStreams;
import dev.corrosion.spring.RowMapper;
import dev.corrosion.spring.autoconfigure.lifecycle.HandOverTime;
import dev.corrosion.spring.autoconfigure.lifecycle.RestartableCorrosion;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.core.env.StandardEnvironment;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;

/** Runs the TCK of Reactive Streams against each kind of {@link Flux} of the API. This module can reach all of them. */
@Tag("nightly")
class ReactiveStreamsTests {

    private static final int ROWS = 20;
    private static final long ENDLESS = Long.MAX_VALUE - 1;
    private static final Statement ONE = Statement.of("SELECT n FROM ticks");
    private static final Statement MANY = Statement.of("SELECT instance_id FROM services");
    private static final Statement MISSING = Statement.of("SELECT * FROM missing");

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final LiveStreams streams = new LiveStreams();
    private final Corrosion node;

    ReactiveStreamsTests(@TempDir Path directory) {
        node = closing(Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("corrosion.db"))
                .schema(CatalogTables.SCHEMA.sql())
                .schema(
                        "ticks",
                        "CREATE TABLE ticks (id INTEGER PRIMARY KEY, n INTEGER); CREATE TABLE items (id INTEGER PRIMARY KEY);")
                .host("127.0.0.1")
                .port(0)
                .build()));
        node.write(Statement.of("INSERT INTO ticks VALUES (1, 0)"));
        for (int i = 0; i < ROWS; i++) {
            node.write(
                    ServiceRows.instance(node, "orders", "order-" + i, 80),
                    ServiceRows.instance(node, "service-" + i, "other-" + i, 80),
                    Statement.of("INSERT INTO items VALUES (?)", i));
        }
    }

    private <T extends AutoCloseable> T closing(T resource) {
        opened.push(resource);
        return resource;
    }

    @AfterEach
    void close() throws Exception {
        streams.stop();
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    /** Gives the live streams elements until the test ends. */
    private void keepWriting(Statement change) {
        Disposable writes = Flux.interval(Duration.ofMillis(2), Pool.elastic()).subscribe(tick -> node.write(change));
        closing(writes::dispose);
    }

    private Stream<DynamicContainer> streamsOf(Corrosion corrosion) {
        keepWriting(Statement.of("UPDATE ticks SET n = n + 1"));
        return Stream.of(
                tck("subscribe", corrosion.subscribe(ONE), ENDLESS, corrosion.subscribe(MISSING)),
                tck("live", corrosion.live(ONE), ENDLESS, corrosion.live(MISSING)),
                tck("updates", corrosion.updates("ticks"), ENDLESS, corrosion.updates("missing")),
                tck("members", corrosion.members(), 1, null));
    }

    @Tag("medium")
    @TestFactory
    Stream<DynamicContainer> node() {
        return streamsOf(node);
    }

    @TestFactory
    Stream<DynamicContainer> client() {
        HttpServer server = closing(HttpServer.start(
                closing(new HttpApi(node, HttpApiOptions.DEFAULT)), HttpServerOptions.of("127.0.0.1", 0)));
        CorrosionClient client = closing(CorrosionClient.connect(
                ClientOptions.of(List.of("http://127.0.0.1:" + server.address().getPort()))));
        return Stream.concat(
                streamsOf(client),
                Stream.of(
                        tck("rows", client.rows(MANY), ROWS, client.rows(MISSING)),
                        tck("connections", client.connections(), 1, null)));
    }

    @TestFactory
    Stream<DynamicContainer> template() {
        RestartableCorrosion bean =
                new RestartableCorrosion(() -> node, () -> false, HandOverTime.of(new StandardEnvironment()));
        CorrosionTemplate template = closing(new CorrosionTemplate(bean, streams));
        RowMapper<Row> row = same -> same;
        SubscriptionOptions options = SubscriptionOptions.DEFAULT;
        keepWriting(Statement.of("UPDATE ticks SET n = n + 1"));
        return Stream.of(
                tck("query", template.query(row, MANY), ROWS, template.query(row, MISSING)),
                tck(
                        "returning",
                        template.returning(row, Statement.of("UPDATE items SET id = id RETURNING id")),
                        ROWS,
                        template.returning(row, MISSING)),
                tck("changes", template.changes(row, ONE.sql()), ENDLESS, template.changes(row, MISSING.sql())),
                tck(
                        "subscribe",
                        template.subscribe(row, ONE, options),
                        ENDLESS,
                        template.subscribe(row, MISSING, options)),
                tck("live", template.live(row, ONE), ENDLESS, template.live(row, MISSING)),
                tck("updates", template.updates("ticks"), ENDLESS, template.updates("missing")));
    }

    @TestFactory
    Stream<DynamicContainer> discovery() {
        CorrosionDiscovery discovery = closing(new CorrosionDiscovery(node, streams, DiscoveryOptions.DEFAULT));
        CorrosionReactiveDiscoveryClient client = new CorrosionReactiveDiscoveryClient(discovery, 0);
        keepWriting(ServiceRows.set("other-0", "port = port % 60000 + 1"));
        return Stream.of(
                tck("changes", discovery.changes(), ENDLESS, null),
                tck("watch", discovery.watch("service-0"), ENDLESS, null),
                tck(
                        "watch of a query",
                        discovery.watch(InstanceQuery.where("service = 'service-0'")),
                        ENDLESS,
                        discovery.watch(InstanceQuery.where("missing = 1"))),
                tck("catalogs", discovery.catalogs(), ENDLESS, null),
                tck("getServices", client.getServices(), ROWS, null),
                tck("getInstances", client.getInstances("orders"), ROWS, null));
    }
}
