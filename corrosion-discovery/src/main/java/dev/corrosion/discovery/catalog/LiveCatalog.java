package dev.corrosion.discovery.catalog;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.OverloadedException;
import dev.corrosion.SyncState;
import dev.corrosion.WriteResult;
import dev.corrosion.internal.Errors;
import dev.corrosion.internal.FailureLog;
import dev.corrosion.internal.Pool;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * The catalogue in memory. It is read once and then updated by subscriptions. If these fail, the last snapshot is kept and they
 * are retried. While the node's own copy is behind, the snapshots are {@linkplain Catalog#fromPeer those of another member}. Without one,
 * there is no snapshot while a node that has just started is {@linkplain Corrosion#unavailable unavailable}. Thread-safe.
 */
public final class LiveCatalog implements AutoCloseable {

    /** Longer than the first node of a cluster looks for others by default. */
    private static final Duration LOAD_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration LISTENER_RETRY_DELAY = Duration.ofSeconds(1);

    private static final Logger log = LoggerFactory.getLogger(LiveCatalog.class);

    private final Corrosion corrosion;
    private final CatalogFeed feed;
    private final CatalogSwitch copies;
    private final List<Consumer<Catalog>> listeners = new CopyOnWriteArrayList<>();
    private final AppliedVersions applied = new AppliedVersions();
    private final UnconnectedLookups unconnected = new UnconnectedLookups(SteadyClock.start());

    /** Listeners that have failed, and get the latest snapshot again. */
    private final Set<Consumer<Catalog>> behind = ConcurrentHashMap.newKeySet();

    /** Emitted under the monitor of this. */
    private final Sinks.Many<Set<Port>> refusals = Sinks.many().replay().latest();

    private Set<Port> emittedRefusals;

    private final Sinks.Empty<Void> firstSnapshot = Sinks.empty();
    private final Sinks.Empty<Void> loaded = Sinks.empty();
    private volatile boolean isLoaded;
    private volatile Disposable subscription = Disposables.disposed();
    private volatile boolean closed = true;
    private volatile @Nullable Catalog catalog;
    private volatile @Nullable Throwable failure;

    /** Whether the catalogue has been read since the node was last unavailable. */
    private volatile boolean complete;

    private volatile boolean writable = true;

    private final FailureLog failures = new FailureLog(log);

    private LiveCatalog(Corrosion corrosion, @Nullable String namespace) {
        this.corrosion = corrosion;
        this.feed = new CatalogFeed(corrosion, namespace);
        this.copies = new CatalogSwitch(corrosion, feed, this::update, this::onFailure);
        this.emittedRefusals = feed.refusals.ports();
        refusals.tryEmitNext(emittedRefusals).orThrow();
        start();
    }

    /** Follows all namespaces, with the details of checks and machines. Blocks while SQLite runs the queries. */
    public static LiveCatalog complete(Corrosion corrosion) {
        return new LiveCatalog(corrosion, null);
    }

    /** Follows what discovery clients need of one namespace. Blocks while SQLite runs the queries. */
    public static LiveCatalog ofNamespace(Corrosion corrosion, String namespace) {
        return new LiveCatalog(corrosion, namespace);
    }

    /** Follows the catalogue again after {@link #close}; has no effect otherwise. */
    public void start() {
        if (!closed) {
            return;
        }
        feed.refusals.start();
        boolean available = corrosion.unavailable().isEmpty();
        if (available) {
            read();
        }
        Disposable ownCopy = availability()
                .startWith(available)
                .distinctUntilChanged()
                .<Runnable>switchMap(now -> now
                        ? copies.followOwnCopy().startWith(Mono.just(this::markLoaded))
                        : Mono.just(() -> complete = false))
                .subscribe(Runnable::run);
        subscription = Disposables.composite(ownCopy, copies.followPeers());
        closed = false;
    }

    /** A node that has given up on its seed nodes is unavailable again while it installs a snapshot. */
    private Flux<Boolean> availability() {
        return corrosion
                .syncStates()
                .onErrorComplete() // of an agent, which refuses its clients itself
                .doOnNext(state -> {
                    unconnected.update(state);
                    writable = state.may(SyncState.Permission.WRITE);
                })
                .map(state -> corrosion.unavailable().isEmpty());
    }

    /** A node with the HTTP API must start even if its catalogue does not fit, so that rows can be deleted through it. */
    private void read() {
        try {
            copies.readOwnCopy();
        } catch (CorrosionException e) {
            if (!feed.hasAllNamespaces()) {
                throw e;
            }
            onFailure(e);
        }
    }

    /** Returns the latest snapshot, or null if there is none yet. */
    public @Nullable Catalog latest() {
        return catalog;
    }

    /** Returns whether the listeners have a snapshot with the data of the cluster. */
    public boolean isComplete() {
        return (complete || isFromPeer()) && corrosion.unavailable().isEmpty();
    }

    /** Returns whether the latest snapshot has the rows of another member. */
    public boolean isFromPeer() {
        Catalog now = catalog;
        return now != null && now.fromPeer();
    }

    /**
     * Returns the latest snapshot for a request by HTTP. One that is not being updated would give answers that look right, while
     * the client could ask another node.
     *
     * @throws OverloadedException for status 503, if there is a {@link #problem}
     */
    public Catalog current() {
        CorrosionException problem = problem();
        if (problem != null) {
            throw new OverloadedException(String.valueOf(problem.getMessage()));
        }
        return Objects.requireNonNull(catalog);
    }

    /** Returns the rules for lookups by HTTP and DNS while this node has not reached its cluster. */
    public UnconnectedLookups unconnected() {
        return unconnected;
    }

    /** Returns whether the snapshot follows the changes of other nodes, and this node can write. */
    public boolean followsCluster() {
        return writable && problem() == null;
    }

    /** Returns why there is no complete snapshot, or why it is not being updated; null if all is well. */
    public @Nullable CorrosionException problem() {
        Throwable cause = closed ? new RowChanges.NodeStoppedException() : failure;
        if (!isComplete()) {
            return notLoaded();
        }
        return cause == null
                ? null
                : new CorrosionException("The service catalogue is not being updated: " + cause.getMessage(), cause);
    }

    /** Returns whether {@link #whenLoaded} has completed. */
    public boolean isLoaded() {
        return isLoaded;
    }

    /** Completes like {@link #whenAnySnapshot}, but not before the node answers clients and has the tables. */
    public Mono<Void> whenLoaded() {
        return await(loaded);
    }

    /** Completes on a thread that may block when the listeners have a snapshot. Fails with the reason after 10 s. */
    public Mono<Void> whenAnySnapshot() {
        return await(firstSnapshot);
    }

    /** Completes like {@link #whenLoaded}, but without a timeout and on any thread. */
    public Mono<Void> loaded() {
        return loaded.asMono();
    }

    private void markLoaded() {
        if (!isLoaded && (isFromPeer() ? isComplete() : complete)) {
            isLoaded = true;
            loaded.tryEmitEmpty();
        }
    }

    private Mono<Void> await(Sinks.Empty<Void> event) {
        return event.asMono()
                .timeout(LOAD_TIMEOUT, Mono.error(this::notLoaded), Pool.elastic())
                .publishOn(Pool.elastic());
    }

    /** Returns the exception for a lookup that cannot wait for the first snapshot. */
    public CorrosionException notLoaded() {
        Throwable cause = failure;
        return new CorrosionException(
                "The service catalogue is unavailable, because "
                        + corrosion
                                .unavailable()
                                .orElse(
                                        cause == null
                                                ? "it has not been read yet"
                                                : "reading it failed: " + cause.getMessage())
                        + ". With corrosion.readiness.wait-for=synced, the application waits for it before it accepts traffic",
                cause);
    }

    /** Returns whether the node of a port is lost, and the port has refused a connection since. */
    public boolean hasRefused(Port port) {
        return feed.refusals.ports().contains(port);
    }

    /** Emits the ports that {@linkplain #hasRefused have refused}, now and after each change. Subscribers must not block. */
    public Flux<Set<Port>> refusedPorts() {
        return refusals.asFlux().onBackpressureLatest();
    }

    /** Notes that a port has refused a connection. If its node is lost, its instances are out until the node is back. */
    public void reportRefusal(Port port) {
        feed.refusals.report(port);
    }

    /** Returns whether the snapshots have the services of a namespace. */
    public boolean covers(String namespace) {
        return feed.covers(namespace);
    }

    /**
     * Completes when the listeners have a snapshot with a transaction that has changed instances or their checks. Callers must
     * limit their wait: if another transaction undoes it at once, no change is reported.
     */
    public Mono<Void> whenApplied(WriteResult write) {
        return problem() != null ? Mono.empty() : applied.when(write.actorId(), write.version());
    }

    /**
     * Calls a listener with the latest snapshot, and then with each new one on the thread that applies all changes. The listener
     * must not block.
     */
    public synchronized Disposable listen(Consumer<Catalog> listener) {
        Catalog now = catalog;
        if (now != null) {
            listener.accept(now);
        }
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /** Stops following changes. */
    @Override
    public void close() {
        closed = true;
        subscription.dispose();
        feed.refusals.stop();
    }

    private void onFailure(Throwable cause) {
        if (cause instanceof RowChanges.NodeStoppedException) {
            log.debug("The service catalogue is not updated until the node is started again");
        } else {
            failures.failed(
                    "Failed to follow changes of the service catalogue; until a retry succeeds, discovery clients and DNS use the"
                            + " last snapshot, and lookups by HTTP get status 503: {}",
                    cause.getMessage(),
                    cause);
        }
        failure = cause;
    }

    private void update(CatalogFeed.Update update) {
        failures.succeeded("The service catalogue is being updated again");
        unconnected.update(update.catalog());
        feed.refusals.follow(update.catalog());
        synchronized (this) {
            catalog = update.catalog();
            failure = null;
            listeners.forEach(listener -> tell(listener, update.catalog()));
            complete = true;
            Set<Port> refused = feed.refusals.ports();
            if (!refused.equals(emittedRefusals)) {
                emittedRefusals = refused;
                refusals.tryEmitNext(refused).orThrow();
            }
        }
        markLoaded();
        firstSnapshot.tryEmitEmpty();
        applied.advance(update.versions());
    }

    /** An exception would end the subscription for all. */
    private void tell(Consumer<Catalog> listener, Catalog now) {
        try {
            listener.accept(now);
        } catch (RuntimeException | Error e) {
            Errors.note(e);
            if (behind.add(listener)) {
                log.error(
                        "Failed to pass on a change of the service catalogue; retrying in {}", LISTENER_RETRY_DELAY, e);
                Mono.delay(LISTENER_RETRY_DELAY, Pool.elastic()).subscribe(tick -> tellAgain(listener));
            }
        }
    }

    private synchronized void tellAgain(Consumer<Catalog> listener) {
        behind.remove(listener);
        if (!closed && listeners.contains(listener)) {
            tell(listener, Objects.requireNonNull(catalog));
        }
    }
}
