package dev.corrosion.dns.catalog;

import dev.corrosion.Corrosion;
import dev.corrosion.Row;
import dev.corrosion.discovery.CatalogService;
import dev.corrosion.discovery.CorrosionDiscovery;
import dev.corrosion.discovery.catalog.Columns;
import dev.corrosion.discovery.catalog.NodeRows;
import dev.corrosion.dns.zone.Node;
import dev.corrosion.dns.zone.Zone;
import dev.corrosion.dns.zone.ZoneOptions;
import dev.corrosion.dns.zone.ZoneUpdater;
import dev.corrosion.internal.BackOff;
import dev.corrosion.internal.Pool;
import java.net.InetAddress;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;

/** Keeps a zone up to date with the services and nodes of the cluster. */
public final class CatalogFollower implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(CatalogFollower.class);

    /** For so long, the JVM remembers addresses by default. */
    private static final Duration HOST_INTERVAL = Duration.ofSeconds(30);

    private static final BackOff RETRY = new BackOff(Duration.ofMillis(200), Duration.ofSeconds(10));

    private final CorrosionDiscovery discovery;
    private final HostNames hosts;
    private final ZoneUpdater updater;
    private final Disposable.Composite subscriptions = Disposables.composite();
    private volatile @Nullable Map<String, CatalogService> services;
    private volatile boolean hasNodes;

    /** Reads the catalogue and starts to follow its changes. Blocks while SQLite runs the query. */
    public CatalogFollower(Corrosion corrosion, CorrosionDiscovery discovery, ZoneOptions options) {
        this.discovery = discovery;
        this.hosts = new HostNames(InetAddress::getAllByName, host -> updater().hostChanged(host));
        this.updater = new ZoneUpdater(options, hosts, Clock.systemUTC());
        if (discovery.isLoaded()) {
            updateNodes(NodeRows.read(corrosion));
            updateServices();
        }
        follow("services", discovery.immediateCatalogs().doOnNext(this::updateServices));
        follow(
                "nodes",
                Flux.defer(() -> NodeRows.live(corrosion))
                        .delaySubscription(discovery.catalogs())
                        .publishOn(Pool.elastic(), 1)
                        .doOnNext(this::updateNodes));
        subscriptions.add(Flux.interval(HOST_INTERVAL, Pool.elastic())
                .onBackpressureDrop()
                .subscribe(tick -> hosts.refresh(updater.hostNames())));
    }

    private void follow(String what, Flux<?> updates) {
        subscriptions.add(updates.retryWhen(RETRY.forever()
                        .doBeforeRetry(retry -> log.warn(
                                "DNS cannot follow the {} of the cluster, and answers with those of before until a retry"
                                        + " succeeds",
                                what,
                                retry.failure())))
                .subscribe());
    }

    /**
     * Returns whether the zone has the data of the cluster. First brings it up to date
     * with the catalogue, so that a client finds what it has just registered.
     */
    public boolean refresh() {
        return hasNodes && updateServices();
    }

    /** Returns whether a name that the zone lacks may be said not to exist. */
    public boolean isConclusive() {
        return discovery.isConclusive();
    }

    /** Returns the latest zone. */
    public Zone zone() {
        return updater.zone();
    }

    /** Returns whether the catalogue is complete. */
    @SuppressWarnings("ReferenceEquality") // an unchanged catalogue is the same object
    private boolean updateServices() {
        Optional<Map<String, CatalogService>> current = discovery.currentCatalog();
        if (current.isPresent() && current.get() != services) {
            synchronized (this) {
                discovery
                        .currentCatalog()
                        .ifPresent(this::updateServices); // another thread may have applied a later one
            }
        }
        return current.isPresent();
    }

    private synchronized void updateServices(Map<String, CatalogService> now) {
        updater.services(now);
        services = now;
    }

    /** Names and hosts are those of Consul's API; nodes that left the cluster have no name. */
    private void updateNodes(List<Row> rows) {
        updater.nodes(rows.stream()
                .filter(row -> !"LEFT".equals(row.get("state")))
                .map(CatalogFollower::node)
                .toList());
        hasNodes = true;
    }

    private ZoneUpdater updater() {
        return updater;
    }

    private static Node node(Row row) {
        return new Node(
                String.valueOf(row.get("id")),
                String.valueOf(row.get("node_name")),
                String.valueOf(row.get("node_host")),
                switch (String.valueOf(row.get("state"))) {
                    case "ALIVE" -> 0;
                    case "SUSPECT" -> 1;
                    default -> 2;
                },
                Columns.map(row.get("node_metadata") instanceof String text ? text : "{}"));
    }

    @Override
    public void close() {
        subscriptions.dispose();
        hosts.close();
    }
}
