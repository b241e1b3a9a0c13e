package dev.corrosion.faults;

import static java.util.stream.Collectors.joining;

import dev.corrosion.Corrosion;
import dev.corrosion.build.FailingDisk;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.test.network.InMemoryNetwork;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.util.ReflectionTestUtils;

/** One instance of {@link Shop} over all its starts, and the faults that it can have. */
@NullUnmarked
final class Application {

    static final String PROVIDER = "stock";
    static final String CALLER = "orders";

    /** The class path also has JPA, a gateway and more, which would only make each start slower. */
    private static final String UNUSED = ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
            .filter(name -> !name.matches("dev\\.corrosion\\..*|org\\.springframework\\.("
                    + "boot\\.(autoconfigure|health|validation|actuate\\.autoconfigure\\.endpoint)"
                    + "|cloud\\.(autoconfigure|client|commons|loadbalancer))\\..*"))
            .collect(joining(","));

    final String service;

    /** Of the node, and of the registration. Nothing listens there. */
    final int port;

    private final Path directory;
    private final InMemoryNetwork network;

    /** Null while the application does not run. */
    ConfigurableApplicationContext context;

    int starts;
    boolean full;

    /** Null unless the node is frozen. */
    private CompletableFuture<Void> thawed;

    Application(String service, int port, Path parent, InMemoryNetwork network) {
        this.service = service;
        this.port = port;
        this.directory = parent.resolve(service + port);
        this.network = network;
    }

    void start(String seedNodes) {
        starts++;
        context = new SpringApplicationBuilder(Shop.class)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties(
                        "spring.config.name=none",
                        "spring.config.import=corrosion:",
                        "spring.application.name=" + service,
                        "spring.autoconfigure.exclude=" + UNUSED,
                        "spring.main.banner-mode=off",
                        "management.health.diskspace.enabled=false",
                        "corrosion.schema.locations=",
                        "corrosion.node.name=" + this,
                        "corrosion.node.data-directory=" + directory,
                        "corrosion.cluster.host=127.0.0.1",
                        "corrosion.cluster.port=" + port,
                        "corrosion.cluster.bootstrap=" + seedNodes,
                        "corrosion.cluster.sync-interval=300ms",
                        "corrosion.cluster.membership.small-probe-interval=100ms",
                        "corrosion.cluster.membership.min-suspicion=800ms",
                        "corrosion.cluster.membership.suspicion-stretch=2",
                        "corrosion.cluster.membership.gossip-interval=20ms",
                        "corrosion.cluster.membership.compare-interval=500ms",
                        "corrosion.discovery.ip-address=127.0.0.1",
                        "corrosion.discovery.port=" + port,
                        "corrosion.discovery.metadata.start=" + starts,
                        "corrosion.discovery.health.interval=500ms",
                        "corrosion.discovery.deregister-delay=100ms",
                        "corrosion.discovery.reap-after=1s")
                .run();
    }

    /** Also frees the disk. */
    void stop() {
        if (context != null) {
            thaw();
            context.close();
            context = null;
            full = false;
        }
    }

    /** Nothing more is sent or written, and the open read keeps the WAL for the recovery. */
    void crash() {
        network.unplug(InMemoryNodes.address(port));
        FailingDisk.fail(node());
        try (Connection reader =
                DriverManager.getConnection("jdbc:sqlite:file:" + directory.resolve("corrosion.db") + "?mode=ro")) {
            PlainSql.execute(reader, "BEGIN");
            PlainSql.execute(reader, "SELECT count(*) FROM sqlite_schema");
            stop();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Blocks the event loop of the node, so that it neither answers nor notices that time passes. */
    void freeze() {
        thawed = new CompletableFuture<>();
        Object loop = node();
        for (String field : List.of("node", "context", "loop")) {
            loop = ReflectionTestUtils.getField(loop, field);
        }
        ReflectionTestUtils.invokeMethod(loop, "execute", (Runnable) thawed::join);
    }

    void thaw() {
        if (thawed != null) {
            thawed.complete(null);
            thawed = null;
        }
    }

    boolean isStopped() {
        return context == null;
    }

    boolean isFrozen() {
        return thawed != null;
    }

    boolean answers() {
        return !isStopped() && !isFrozen();
    }

    boolean hasNoFault() {
        return answers() && !full;
    }

    Corrosion node() {
        return context.getBean(Corrosion.class);
    }

    String health() {
        return context.getBean(HealthEndpoint.class).health().getStatus().getCode();
    }

    Shop.PriceProperties properties() {
        return context.getBean(Shop.PriceProperties.class);
    }

    Shop.Price price(String bean) {
        return context.getBean(bean, Shop.Price.class);
    }

    /** Returns the providers according to the discovery client and to the load balancer. */
    Stream<List<ServiceInstance>> lists() {
        return Stream.of(
                context.getBean(DiscoveryClient.class).getInstances(PROVIDER),
                context.getBean(LoadBalancerClientFactory.class)
                        .getInstance(PROVIDER, ServiceInstanceListSupplier.class)
                        .get()
                        .blockFirst());
    }

    @Override
    public String toString() {
        return service + "-" + port;
    }
}
