package dev.corrosion.discovery;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Internal;
import dev.corrosion.Row;
import dev.corrosion.discovery.catalog.Catalog;
import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.discovery.catalog.Columns;
import dev.corrosion.discovery.catalog.LiveCatalog;
import dev.corrosion.discovery.catalog.ManagementServers;
import dev.corrosion.discovery.catalog.Port;
import dev.corrosion.discovery.catalog.ServiceName;
import dev.corrosion.discovery.catalog.SnapshotMap;
import dev.corrosion.internal.ModuleSql;
import dev.corrosion.internal.Pool;
import dev.corrosion.spring.LiveStreams;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.ServiceInstance;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Live service catalogue. Lookups read an in-memory snapshot, so they do not block and keep working while all other
 * nodes are unreachable.
 *
 * <p>The snapshot is read once on construction and then updated by subscriptions to the tables {@code services} and
 * {@code checks} and the view {@code corrosion_members}. If a subscription fails, the last snapshot is kept and the
 * subscription is retried.
 *
 * <p>While the node's own copy is behind, the snapshot follows another member. An {@link InstanceQuery} always reads the own copy.
 *
 * <p>A node that has just started has no snapshot until it is {@linkplain Corrosion#unavailable available} or follows a member. Meanwhile streams
 * and listeners get nothing, and lookups wait as {@link #whenLoaded} does. On a thread that must not block, they fail at once.
 *
 * <p>Thread-safe.
 */
public final class CorrosionDiscovery implements AutoCloseable {

    /** Maximum number of listeners added by {@link #addListener}; each uses one thread. */
    public static final int MAX_LISTENERS = 256;

    private static final Logger log = LoggerFactory.getLogger(CorrosionDiscovery.class);

    private final Corrosion corrosion;
    private final LiveStreams liveStreams;
    private final DiscoveryOptions options;
    private final LiveCatalog source;
    private final boolean ownsSource;
    private final InvalidRowLogger warnings = new InvalidRowLogger();
    private final Sinks.Many<InstanceIndex> catalogs = Sinks.many().replay().latest();
    private final List<Consumer<ServiceChangedEvent>> immediateListeners = new CopyOnWriteArrayList<>();
    private final List<Consumer<String>> caches = new CopyOnWriteArrayList<>();
    private final InstanceListeners listeners = new InstanceListeners();
    private final Disposable subscription;
    private volatile InstanceIndex catalog = InstanceIndex.EMPTY;
    private volatile boolean loaded;

    /** The rows of the index. Used by the listener of the source only. */
    private SnapshotMap<Catalog.Service> indexed = SnapshotMap.empty();

    /** Reads the catalogue and starts to follow its changes. Does not take ownership of {@code corrosion}. */
    public CorrosionDiscovery(Corrosion corrosion, LiveStreams liveStreams, DiscoveryOptions options) {
        this(corrosion, liveStreams, options, LiveCatalog.ofNamespace(corrosion, options.namespace()), true);
    }

    /** For the auto-configuration, whose beans share one catalogue; not part of the API. */
    @Internal
    public CorrosionDiscovery(
            Corrosion corrosion, LiveStreams liveStreams, DiscoveryOptions options, LiveCatalog source) {
        this(corrosion, liveStreams, options, source, false);
    }

    private CorrosionDiscovery(
            Corrosion corrosion,
            LiveStreams liveStreams,
            DiscoveryOptions options,
            LiveCatalog source,
            boolean ownsSource) {
        this.corrosion = corrosion;
        this.liveStreams = liveStreams;
        this.options = options;
        this.source = source;
        this.ownsSource = ownsSource;
        this.subscription = source.listen(this::update);
    }

    /** Returns whether the snapshot exists, so that lookups answer at once. It stays true. */
    public boolean isLoaded() {
        return loaded;
    }

    /** Completes when the snapshot exists. Signals a {@link CorrosionException} with the reason if that takes more than 10 s. */
    public Mono<Void> whenLoaded() {
        return loaded ? Mono.empty() : source.whenAnySnapshot();
    }

    private InstanceIndex awaitCatalog() {
        if (!loaded) {
            await(whenLoaded());
        }
        return catalog;
    }

    private void await(Mono<Void> event) {
        if (Schedulers.isInNonBlockingThread()) {
            throw source.notLoaded();
        }
        event.block();
    }

    /** Returns whether SQL shows the catalogue. Lookups may answer earlier, with the rows of another member. */
    private boolean hasTables() {
        Catalog now = source.latest();
        return source.isLoaded() || (now != null && !now.fromPeer());
    }

    /** Returns the names of all services with callable instances, sorted. Management servers are only found by their name. */
    public List<String> services() {
        return awaitCatalog().serviceNames();
    }

    /**
     * Returns the instances of a service that should be called. Does not allocate: the list is shared, and is the same
     * object until it changes.
     */
    public List<ServiceInstance> instances(String serviceId) {
        return awaitCatalog().instances(serviceId);
    }

    /**
     * Returns the accepted instances with the best standing: {@link Standing#UP}, else {@link Standing#SUSPECT}, else
     * {@link Standing#KEPT}. Does not apply the configured query tags.
     */
    public List<ServiceInstance> instances(String serviceId, InstanceFilter filter) {
        return select(awaitCatalog(), serviceId, filter);
    }

    /**
     * Runs a query for instances. Blocks while SQLite runs it.
     *
     * @throws CorrosionException if the query fails or does not select all columns
     */
    public List<CorrosionServiceInstance> instances(InstanceQuery query) {
        if (!hasTables()) {
            await(source.whenLoaded());
        }
        return parse(withoutStopped(query.run(corrosion, options.namespace())));
    }

    /**
     * Emits the instances of a service that should be called, on subscription and after each change. Completes when the
     * application starts to stop. A slow subscriber skips to the latest list.
     */
    public Flux<List<ServiceInstance>> watch(String serviceId) {
        return watchCatalog(now -> now.instances(serviceId));
    }

    /**
     * Emits the result of {@link #instances(String, InstanceFilter)}, on subscription and after each change. Completes
     * and skips as {@link #watch(String)} does.
     */
    public Flux<List<ServiceInstance>> watch(String serviceId, InstanceFilter filter) {
        return watchCatalog(now -> select(now, serviceId, filter));
    }

    /**
     * Emits the result of a query for instances, on subscription and after each change. Signals an error if SQLite
     * rejects the query. Completes when the application starts to stop. A slow subscriber skips to the latest result.
     */
    public Flux<List<CorrosionServiceInstance>> watch(InstanceQuery query) {
        Flux<List<Row>> results =
                ModuleSql.live(corrosion, query.statement(options.namespace())).delaySubscription(source.loaded());
        Flux<Boolean> changes = catalogs.asFlux().map(changed -> true).onBackpressureLatest();
        return liveStreams.untilStop(Flux.combineLatest(results, changes, (rows, changed) -> rows)
                .onBackpressureLatest()
                .publishOn(Pool.elastic(), 1)
                .map(this::withoutStopped)
                .distinctUntilChanged()
                .map(CorrosionDiscovery::parse)
                .distinctUntilChanged());
    }

    /**
     * Emits one event for each existing service, with all of its instances as added, and then all changes. Completes
     * when the application starts to stop. A slow subscriber gets several changes combined into one event.
     */
    public Flux<ServiceChangedEvent> changes() {
        Flux<InstanceIndex> fromNothing = snapshots(Pool.elastic()).startWith(InstanceIndex.EMPTY);
        return liveStreams.untilStop(steps(fromNothing, InstanceIndex.EMPTY).concatMapIterable(CatalogChange::changes));
    }

    /**
     * Emits all services by {@linkplain ServiceName#normalize normalized name}, on subscription and after each change. For
     * those who derive something from the whole catalogue, such as a DNS server: services that did not change are the same
     * objects as before. Continues while the application stops, and completes when this catalogue is closed. A slow
     * subscriber skips to the latest state.
     */
    public Flux<Map<String, CatalogService>> catalogs() {
        return snapshots(Pool.elastic()).map(InstanceIndex::services);
    }

    /** Like {@link #catalogs}, but on the thread that applies all changes. The subscriber must not block. */
    @Internal
    public Flux<Map<String, CatalogService>> immediateCatalogs() {
        return catalogs.asFlux().map(InstanceIndex::services);
    }

    /**
     * Returns what {@link #catalogs} would emit now, without blocking. Is empty while the catalogue lacks the data of the cluster:
     * while the node is {@linkplain Corrosion#unavailable unavailable}, and afterwards until it has been read.
     */
    public Optional<Map<String, CatalogService>> currentCatalog() {
        return source.isComplete() ? Optional.of(catalog.services()) : Optional.empty();
    }

    /**
     * Calls the listener with the instances of a service that should be called, immediately and after each change. Each
     * listener borrows a thread, so it may block. A slow listener skips to the latest list. Exceptions are logged.
     * Ends when this catalogue or the returned handle is closed; no call starts after that.
     *
     * @throws IllegalStateException if there are {@value #MAX_LISTENERS} listeners already
     */
    public Listening addListener(String serviceId, Consumer<List<ServiceInstance>> listener) {
        return startListener(serviceId, now -> now.instances(serviceId), listener);
    }

    /**
     * Calls the listener with the result of {@link #instances(String, InstanceFilter)}, as {@link #addListener(String,
     * Consumer)} does.
     */
    public Listening addListener(String serviceId, InstanceFilter filter, Consumer<List<ServiceInstance>> listener) {
        return startListener(serviceId, now -> select(now, serviceId, filter), listener);
    }

    /**
     * Calls the listener synchronously after each change of the snapshot, before any other subscriber is notified. The
     * listener runs on the thread that applies all changes and must not block. Meant for caches that must not lag
     * behind the snapshot.
     */
    public Listening addImmediateListener(Consumer<ServiceChangedEvent> listener) {
        immediateListeners.add(listener);
        return () -> immediateListeners.remove(listener);
    }

    /**
     * Like {@link #addImmediateListener}, with the name of each service whose lookup may have a new result. With another
     * registry, that also depends on the instances that {@link #instances(String)} leaves out.
     */
    @Internal
    public Listening addCache(Consumer<String> refresh) {
        caches.add(refresh);
        return () -> caches.remove(refresh);
    }

    void invalidate(String service) {
        notifyEach(caches, service, service);
    }

    /**
     * Emits the difference to {@code base}, then each change; changes of one transaction are combined. Continues while
     * the application stops.
     */
    Flux<CatalogChange> changesSince(InstanceIndex base, Scheduler scheduler) {
        return steps(snapshots(scheduler), base);
    }

    /** Returns whether a service that the catalogue lacks may be said not to exist: not on a node that may be cut off since its start. */
    @Internal
    public boolean isConclusive() {
        return source.unconnected().isConclusive();
    }

    /** Returns all instances of a service by key, also those that {@link #instances(String)} leaves out. Does not block. */
    @Internal
    public List<ExplainedInstance> explain(String serviceId) {
        String key = ServiceName.normalize(serviceId);
        Catalog now = Objects.requireNonNullElse(source.latest(), Catalog.EMPTY);
        return ExplainedInstance.of(
                now.namespace(options.namespace()).service(key).instances(),
                options.filter(key),
                options.includeUnhealthy());
    }

    /** Notes that the port of an instance has refused a connection. Does not block. */
    @Internal
    public void reportRefusal(ServiceInstance instance) {
        if (instance instanceof CorrosionServiceInstance own) {
            source.reportRefusal(port(own));
        }
    }

    boolean hasRefused(CorrosionServiceInstance instance) {
        return source.hasRefused(port(instance));
    }

    private static Port port(CorrosionServiceInstance instance) {
        return new Port(instance.getNodeId(), instance.getHost(), instance.getPort());
    }

    DiscoveryOptions options() {
        return options;
    }

    boolean isAlive(String nodeId) {
        Catalog.Node node = Objects.requireNonNullElse(source.latest(), Catalog.EMPTY)
                .nodes()
                .get(nodeId);
        return node != null && node.standing() == Standing.UP;
    }

    InstanceIndex catalog() {
        return catalog;
    }

    /** Throws an exception with the cause if the snapshot is not being updated. */
    void probe() {
        CorrosionException problem = source.problem();
        if (problem != null) {
            throw problem;
        }
    }

    @Override
    public void close() {
        subscription.dispose();
        if (ownsSource) {
            source.close();
        }
        catalogs.tryEmitComplete();
        listeners.close();
    }

    private List<ServiceInstance> select(InstanceIndex now, String serviceId, InstanceFilter filter) {
        return InstanceSelector.select(now.service(serviceId).instances(), filter, options.includeUnhealthy());
    }

    private Flux<List<ServiceInstance>> watchCatalog(Function<InstanceIndex, List<ServiceInstance>> selector) {
        return liveStreams.untilStop(snapshots(Pool.elastic()).map(selector).distinctUntilChanged());
    }

    private Listening startListener(
            String serviceId,
            Function<InstanceIndex, List<ServiceInstance>> selector,
            Consumer<List<ServiceInstance>> listener) {
        return listeners.add(serviceId, catalogs.asFlux().map(selector).distinctUntilChanged(), listener);
    }

    private Flux<InstanceIndex> snapshots(Scheduler scheduler) {
        return catalogs.asFlux().onBackpressureLatest().publishOn(scheduler, 1);
    }

    private static Flux<CatalogChange> steps(Flux<InstanceIndex> snapshots, InstanceIndex base) {
        return snapshots
                .scan(new CatalogChange(base, List.of(), false), CatalogChange::to)
                .filter(CatalogChange::differs);
    }

    /** The views have the stored members, which are out of date while the node cannot write. They know no refusals. */
    private List<Row> withoutStopped(List<Row> rows) {
        Map<String, Catalog.Node> nodes =
                Objects.requireNonNullElse(source.latest(), Catalog.EMPTY).nodes();
        return rows.stream()
                .filter(row -> !hasStopped(row.asMap(), nodes) && !hasRefused(row.asMap()))
                .toList();
    }

    private boolean hasRefused(Map<String, @Nullable Object> row) {
        return !"OUT".equals(row.get("standing"))
                && !CatalogTables.EUREKA.equals(row.get("source"))
                && row.get("node_id") instanceof String node
                && row.get("host") instanceof String host
                && row.get("port") instanceof Long port
                && source.hasRefused(new Port(node, host, port.intValue()));
    }

    /** Instances that other processes have registered with a node may outlive it. */
    private static boolean hasStopped(Map<String, @Nullable Object> row, Map<String, Catalog.Node> nodes) {
        Catalog.Node node = nodes.get(String.valueOf(row.get("node_id")));
        if (node == null || !"".equals(row.get("source")) || "OUT".equals(row.get("standing"))) {
            return false;
        }
        return node.standing() == Standing.OUT
                || (row.get("node_started") instanceof Long started
                        && started < node.row().getLong("started_at"));
    }

    /** Maps the result of an {@link InstanceQuery} to instances, in the order of the rows. */
    private static List<CorrosionServiceInstance> parse(List<Row> rows) {
        try {
            return rows.stream()
                    .map(row -> ServiceRow.parse(
                            row, Standing.valueOf(Columns.text(row, "standing")), null, new InvalidRowLogger()))
                    .filter(Objects::nonNull)
                    .toList();
        } catch (NoSuchElementException e) {
            throw new CorrosionException(
                    "An instance query must select all columns of healthy_instances or service_instances: "
                            + e.getMessage(),
                    e);
        }
    }

    @SuppressWarnings("ReferenceEquality") // a service is the same object if no instance has changed
    private void update(Catalog snapshot) {
        Catalog.Namespace namespace = snapshot.namespace(options.namespace());
        InstanceIndex before = catalog;
        InstanceIndex now = before;
        for (String key : ManagementServers.changedKeys(indexed, namespace.services())) {
            ServiceEntry old = now.service(key);
            ServiceEntry entry = old.with(key, namespace, options, warnings);
            if (entry != old && (entry.exists() || old.exists())) {
                now = now.withService(key, entry);
            }
        }
        indexed = namespace.services();
        if (now != before || !loaded) {
            catalog = now;
            loaded = true;
            if (!caches.isEmpty()) {
                now.namesChangedSince(before).forEach(this::invalidate);
            }
            if (!immediateListeners.isEmpty()) {
                now.changesSince(before).forEach(event -> notifyEach(immediateListeners, event, event.serviceId()));
            }
            catalogs.tryEmitNext(now).orThrow();
        }
    }

    private static <T> void notifyEach(List<Consumer<T>> all, T event, String service) {
        for (Consumer<T> listener : all) {
            try {
                listener.accept(event);
            } catch (RuntimeException e) {
                log.error("Listener failed to handle a change of service {}", service, e);
            }
        }
    }

    /**
     * Handle of a registered listener. Closing it removes the listener; further calls of {@code close} have no effect.
     */
    @FunctionalInterface
    public interface Listening extends AutoCloseable {

        @Override
        void close();
    }

    /**
     * A snapshot and its differences to the previous one.
     *
     * @param differs whether any instance has changed, even one that callers do not get
     */
    record CatalogChange(InstanceIndex catalog, List<ServiceChangedEvent> changes, boolean differs) {

        private CatalogChange to(InstanceIndex next) {
            return new CatalogChange(
                    next,
                    next.changesSince(catalog),
                    !next.namesChangedSince(catalog).isEmpty());
        }
    }
}
