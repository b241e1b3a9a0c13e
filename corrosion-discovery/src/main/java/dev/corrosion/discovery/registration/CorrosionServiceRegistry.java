package dev.corrosion.discovery.registration;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Internal;
import dev.corrosion.WriteResult;
import dev.corrosion.discovery.ServiceStatus;
import dev.corrosion.discovery.catalog.LiveCatalog;
import dev.corrosion.discovery.registration.ApplicationRows.DeregistrationResult;
import dev.corrosion.discovery.registration.WantedInstance.Phase;
import dev.corrosion.discovery.writer.Reconciler;
import dev.corrosion.internal.AgentSession;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.Pool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import reactor.core.Disposable;
import reactor.core.Disposables;

/**
 * {@link ServiceRegistry} that writes to the replicated table {@code services}. An operation returns when the node has
 * committed the write. By default, that is before the write is flushed to the disk or has reached other nodes.
 *
 * <p>Registrations last until they are deregistered or the registry is closed. If anyone else deletes or changes a row,
 * the registry writes the row again at once. An agent deletes the rows when its connection to this application ends,
 * and the registry writes them again on the next connection.
 */
public final class CorrosionServiceRegistry implements ServiceRegistry<CorrosionRegistration> {

    /** Value for {@link #setStatus} that removes a status set earlier. */
    public static final String CANCEL_OVERRIDE = "CANCEL_OVERRIDE";

    private static final Logger log = LoggerFactory.getLogger(CorrosionServiceRegistry.class);

    /**
     * Pause between restorations, for each further instance. Every registration triggers one, which blocks registrations
     * while it reads all rows. Without the pause, many registrations would take quadratic time.
     */
    private static final Duration PAUSE_FOR_INSTANCE = Duration.ofMillis(4);

    private static final Duration RESUBSCRIBE_DELAY = Duration.ofMillis(500);

    private static final Duration LOOKUP_PATIENCE = Duration.ofSeconds(1);

    /** At the start of a context, the catalogue may still be subscribing. */
    private static final Duration LOOKUP_PATIENCE_AT_START = Duration.ofSeconds(5);

    private final ApplicationRows rows;
    private final Reconciler<String> reconciler;

    private final String nodeShortId;
    private final CurrentHost host;

    /** Instances by ID. Guarded by this, which is never held during a call of the node. */
    private final Map<String, WantedInstance> instances = new LinkedHashMap<>();

    /** Subscription to the changes of the rows; null while the registry is closed. Guarded by this. */
    private Disposable.@Nullable Swap watch;

    /** {@link System#nanoTime} at which the last restoration ended; null while one runs. */
    private volatile @Nullable Long restoredAt = System.nanoTime();

    private volatile @Nullable LiveCatalog catalog;

    /** Creates the registry and deletes the rows of an earlier run of this node. */
    @Internal
    public CorrosionServiceRegistry(Corrosion corrosion, Machine machine) {
        this(corrosion, machine, CurrentHost.followingNode(corrosion, machine.host()));
    }

    /**
     * Creates a registry whose instances follow the address of the machine.
     *
     * @param hostSearch finds the host again whenever it may have changed; throws {@link IllegalArgumentException} if there is none
     */
    @Internal
    public CorrosionServiceRegistry(Corrosion corrosion, Machine machine, Supplier<String> hostSearch) {
        this.host = new CurrentHost(machine.host(), hostSearch);
        this.rows = new ApplicationRows(corrosion, machine, host, this::registered);
        this.reconciler = new Reconciler<>(
                "registrations of this application", Pool.elastic(), (ids, all, requested) -> restoreRows());
        this.nodeShortId = NodeInternals.of(corrosion)
                .agent()
                .map(AgentSession::clientId)
                .orElseGet(corrosion::actorId)
                .shortId();
        try {
            rows.deleteOutdatedRows();
        } catch (CorrosionException e) {
            if (corrosion.syncState().isReady()) {
                throw e;
            }
            // The application must start in order to show that its node is damaged. The reconciler tries again.
            log.debug("Failed to delete the rows of an earlier run", e);
        }
        open();
    }

    /** Returns the current host of this machine. For the auto-configuration; not part of the API. */
    @Internal
    public String host() {
        return host.get();
    }

    /** Creates a builder for an instance that runs on this node. */
    public RegistrationBuilder registration(String serviceId) {
        return CorrosionRegistration.builder(serviceId, nodeShortId, host.get()).host(host);
    }

    /**
     * Registers an instance with its initial status, or updates its row if it is registered already.
     * Instances of other processes that have the same ID stay registered.
     */
    @Override
    public void register(@Nullable CorrosionRegistration registration) {
        CorrosionRegistration given = Objects.requireNonNull(registration, "registration");
        register(given, HealthReport.UP).ifPresent(write -> awaitLookups(given, write, LOOKUP_PATIENCE));
    }

    /**
     * Makes {@link #register}, {@link #deregister} and {@link #setStatus} return only when lookups in a catalogue show their
     * change. For the auto-configuration; not part of the API.
     */
    @Internal
    public void readOwnWritesIn(LiveCatalog lookups) {
        catalog = lookups;
    }

    /**
     * Waits until local lookups show a write. Applications may register from an event loop, where Reactor refuses
     * {@code block()}, so this method joins a future.
     */
    private void awaitLookups(CorrosionRegistration registration, WriteResult write, Duration patience) {
        LiveCatalog lookups = catalog;
        if (lookups != null && lookups.covers(registration.getNamespace())) {
            lookups.whenApplied(write).take(patience).toFuture().join();
        }
    }

    /** Registers an instance, and returns when the lookups of this application find it. */
    void registerAtStart(CorrosionRegistration registration, HealthReport health) {
        register(registration, health).ifPresent(write -> awaitLookups(registration, write, LOOKUP_PATIENCE_AT_START));
    }

    Optional<WriteResult> register(CorrosionRegistration registration, HealthReport health) {
        String id = registration.getInstanceId();
        WantedInstance before;
        WantedInstance now;
        synchronized (this) {
            before = instances.get(id);
            now = new WantedInstance(registration, Phase.REGISTERED, health, before == null ? null : before.override());
            instances.put(id, now);
        }
        try {
            Optional<WriteResult> written = rows.publish(id);
            open();
            log.info("Registered {} as {}", registration, now.report().status());
            return written;
        } catch (RuntimeException e) {
            synchronized (this) {
                instances.computeIfPresent(id, (key, current) -> current.isRegistered() ? before : current);
            }
            rows.abandon(List.of(id)); // the write may have been committed nevertheless
            restoreLater();
            throw e;
        }
    }

    private synchronized Optional<WantedInstance> registered(String id) {
        return Optional.ofNullable(instances.get(id)).filter(WantedInstance::isRegistered);
    }

    private synchronized List<CorrosionRegistration> registrations(Phase phase) {
        return instances.values().stream()
                .filter(instance -> instance.phase() == phase)
                .map(WantedInstance::registration)
                .toList();
    }

    /** Changes an instance, and returns what it was before; null if it is unknown. */
    private synchronized @Nullable WantedInstance change(String id, UnaryOperator<WantedInstance> change) {
        WantedInstance before = instances.get(id);
        return before == null ? null : instances.put(id, change.apply(before));
    }

    /** Moves those of the instances that are in one phase to another, and returns them. */
    private synchronized List<CorrosionRegistration> move(
            List<CorrosionRegistration> registrations, Phase from, Phase to) {
        List<CorrosionRegistration> moved = new ArrayList<>();
        for (CorrosionRegistration registration : registrations) {
            WantedInstance instance = instances.get(registration.getInstanceId());
            if (instance != null && instance.phase() == from) {
                instances.put(registration.getInstanceId(), instance.withPhase(to));
                moved.add(registration);
            }
        }
        return moved;
    }

    /**
     * Gives an instance the tags, weight, group, version and metadata of another registration, and publishes them if it is registered.
     * Its status stays. For the auto-configuration; not part of the API.
     */
    @Internal
    public void describe(CorrosionRegistration registration, CorrosionRegistration as) {
        registration.describeAs(as);
        publishEventually(registration.getInstanceId());
    }

    /** For changes whose caller cannot handle a failure. The reconciler then retries, and reports if it fails too. */
    private void publishEventually(String id) {
        try {
            if (rows.isConnected()) { // else the row is written after the next connection
                rows.publishUnlessDiskStalls(id);
            }
        } catch (RuntimeException e) {
            log.debug("Failed to write the row of {}", id, e);
            restoreLater();
        }
    }

    /** Removes an instance and the status that was set for it. Has no effect if it is not registered. */
    @Override
    public void deregister(@Nullable CorrosionRegistration registration) {
        CorrosionRegistration given = Objects.requireNonNull(registration, "registration");
        List<WriteResult> written = new CopyOnWriteArrayList<>();
        deregisterAll(List.of(given), false, Duration.ZERO, written::add);
        forget(given.getInstanceId());
        written.forEach(write -> awaitLookups(given, write, LOOKUP_PATIENCE));
    }

    private synchronized void forget(String id) {
        instances.computeIfPresent(id, (key, instance) -> instance.isRegistered() ? instance : null);
    }

    /**
     * Deregisters those of the given instances that are registered, and waits until the other members know. Does not
     * block other operations while waiting.
     *
     * @param keepRows whether to keep the rows with status DOWN instead of deleting them
     * @param timeout maximum time to wait
     */
    DeregistrationResult deregisterAll(List<CorrosionRegistration> registrations, boolean keepRows, Duration timeout) {
        return deregisterAll(registrations, keepRows, timeout, written -> {});
    }

    private DeregistrationResult deregisterAll(
            List<CorrosionRegistration> registrations,
            boolean keepRows,
            Duration timeout,
            Consumer<WriteResult> written) {
        List<CorrosionRegistration> removed = move(registrations, Phase.REGISTERED, Phase.WITHDRAWN);
        List<String> ids =
                removed.stream().map(CorrosionRegistration::getInstanceId).toList();
        try {
            return ids.isEmpty() ? DeregistrationResult.NO_MEMBERS : rows.remove(ids, keepRows, timeout, written);
        } catch (RuntimeException e) {
            move(removed, Phase.WITHDRAWN, Phase.REGISTERED); // so that a later call can retry
            throw e;
        }
    }

    /** Deregisters all remaining instances when the application stops, until {@link #resume}. */
    DeregistrationResult suspend(boolean keepRows, Duration timeout) {
        List<CorrosionRegistration> remaining = registrations(Phase.REGISTERED);
        DeregistrationResult result = deregisterAll(remaining, keepRows, timeout);
        move(remaining, Phase.WITHDRAWN, Phase.SUSPENDED);
        return result;
    }

    /** Registers the instances removed by {@link #suspend}, except those deregistered since. */
    void resume() {
        registrations(Phase.SUSPENDED).forEach(registration -> registerAtStart(registration, healthOf(registration)));
    }

    private synchronized HealthReport healthOf(CorrosionRegistration registration) {
        WantedInstance instance = instances.get(registration.getInstanceId());
        return instance == null ? HealthReport.UP : instance.health();
    }

    /** Deregisters all instances. Failures are logged. Further calls have no effect. */
    @Override
    public void close() {
        for (CorrosionRegistration registration : prepareClose()) {
            try {
                deregister(registration);
            } catch (RuntimeException e) {
                log.warn(
                        "Failed to deregister {}; callers use it until this node has left the cluster",
                        registration,
                        e);
            }
        }
    }

    private synchronized List<CorrosionRegistration> prepareClose() {
        if (watch != null) {
            watch.dispose();
            watch = null;
        }
        reconciler.stop();
        instances.values().removeIf(instance -> !instance.isRegistered());
        return registrations(Phase.REGISTERED);
    }

    /** Starts to restore the rows, unless the registry does so already. */
    private void open() {
        Disposable.Swap subscription = Disposables.swap();
        synchronized (this) {
            if (watch != null) {
                return;
            }
            watch = subscription;
            reconciler.resume();
        }
        subscription.update(reconciler.watch(rows::changes, RESUBSCRIBE_DELAY, change -> restoreLater()));
    }

    private synchronized void restoreLater() {
        Long since = restoredAt;
        long pause = (instances.size() - 1) * PAUSE_FOR_INSTANCE.toNanos();
        long passed = since == null ? 0 : System.nanoTime() - since;
        reconciler.compareLater(null, Duration.ofNanos(Math.max(0, pause - passed)));
    }

    void restoreRows() {
        restoredAt = null;
        try {
            rows.restore();
        } finally {
            restoredAt = System.nanoTime();
        }
    }

    /**
     * Sets the status of an instance, until it is reset by {@link #CANCEL_OVERRIDE} or the instance is removed by
     * {@link #deregister}. It takes precedence over the application's health and is kept while the application refuses
     * traffic, except that UP does not override a health of DOWN.
     *
     * <p>While the node cannot write, as on a full disk, callers keep seeing the former status. The new one is published as soon
     * as possible; until then the detail of {@link #getStatus} says so.
     *
     * @throws IllegalArgumentException if the status is neither a {@link ServiceStatus} nor {@link #CANCEL_OVERRIDE}
     * @throws IllegalStateException if the instance is not registered
     */
    @Override
    public void setStatus(CorrosionRegistration registration, String status) {

        ServiceStatus wanted = CANCEL_OVERRIDE.equalsIgnoreCase(status) ? null : ServiceStatus.parse(status);
        String id = registration.getInstanceId();
        WantedInstance before = change(id, instance -> instance.withOverride(wanted));
        if (before == null) {
            throw new IllegalStateException("Instance " + id + " is not registered, so its status cannot be set");
        }
        try {
            if (!before.report().equals(before.withOverride(wanted).report()) || isUnpublished(id)) {
                rows.publish(id).ifPresent(write -> awaitLookups(registration, write, LOOKUP_PATIENCE));
            }
        } catch (RuntimeException e) {
            Optional<String> problem = rows.isConnected() ? rows.writeProblem() : Optional.empty();
            if (problem.isEmpty()) {
                change(id, instance -> instance.withOverride(before.override()));
                throw e;
            }
            log.warn(
                    "Callers do not see the status {} of {} until the node can write again. To take the instance out now, stop"
                            + " the application. Cause: {}",
                    status,
                    id,
                    problem.get());
        } finally {
            restoreLater();
        }
    }

    /**
     * Updates the health of an instance, and its row if the effective status changes. Has no effect if it is not
     * registered.
     */
    void health(CorrosionRegistration registration, HealthReport health) {
        String id = registration.getInstanceId();
        WantedInstance before = change(id, instance -> instance.withHealth(health));
        if (before != null && !before.report().equals(before.withHealth(health).report())) {
            publishEventually(id);
        }
    }

    /** Lets {@link #setStatus} accept an instance before it is registered. */
    synchronized void expect(CorrosionRegistration registration) {
        instances.putIfAbsent(
                registration.getInstanceId(), new WantedInstance(registration, Phase.WITHDRAWN, HealthReport.UP, null));
    }

    private boolean isUnpublished(String id) {
        return registered(id)
                .filter(instance -> !instance.report().equals(rows.published(id)))
                .isPresent();
    }

    /**
     * Returns a map with {@code status}, which callers see, {@code overriddenStatus}, which was set, and {@code
     * detail}. Missing values are {@code UNKNOWN}.
     */
    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"
    }) // the interface leaves the return type to the implementation
    public synchronized <T> T getStatus(CorrosionRegistration registration) {
        String id = registration.getInstanceId();
        WantedInstance instance = instances.get(id);
        HealthReport published = instance != null && instance.isRegistered() ? rows.published(id) : null;
        ServiceStatus set = instance == null ? null : instance.override();
        Map<String, String> status = new LinkedHashMap<>();
        status.put("status", published == null ? "UNKNOWN" : published.status().name());
        status.put("overriddenStatus", set == null ? "UNKNOWN" : set.name());
        status.put("detail", instance == null || published == null ? "not registered" : detail(instance, published));
        return (T) status;
    }

    private static String detail(WantedInstance instance, HealthReport published) {
        ServiceStatus wanted = instance.report().status();
        return wanted == published.status()
                ? published.detail()
                : wanted + " is not published yet, because the node cannot write now; it is retried";
    }
}
