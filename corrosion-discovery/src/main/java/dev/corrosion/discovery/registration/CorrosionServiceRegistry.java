package dev.corrosion.discovery.registration;

import dev.corrosion.ActorId;
import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Internal;
import dev.corrosion.WriteResult;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.discovery.ServiceStatus;
import dev.corrosion.discovery.catalog.LiveCatalog;
import dev.corrosion.discovery.registration.CatalogWriter.DeregistrationResult;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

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

    private static final HealthReport RETIRED =
            new HealthReport(ServiceStatus.DOWN, "stopped or not ready for traffic");

    private static final Duration LOOKUP_PATIENCE = Duration.ofSeconds(1);

    /** At the start of a context, the catalogue may still be subscribing. */
    private static final Duration LOOKUP_PATIENCE_AT_START = Duration.ofSeconds(5);

    private final CatalogWriter writer;

    private final String nodeShortId;
    private final CurrentHost host;
    private final Map<String, Entry> registered = new HashMap<>();

    /** IDs of instances that are deregistered temporarily; the status set for them is kept. */
    private final Set<String> temporarilyDeregistered = new HashSet<>();

    private final Map<String, ServiceStatus> overrides = new HashMap<>();

    /** Registrations removed when the application stopped, to be registered again if it is restarted. */
    private final Map<String, CorrosionRegistration> suspended = new LinkedHashMap<>();

    /** IDs of instances that were deregistered while no agent answered. */
    private final Set<String> removedLater = new HashSet<>();

    /** Emits the ID of an instance whose status could not be written. */
    private final Sinks.Many<String> unwritten = Sinks.many().multicast().directBestEffort();

    private @Nullable Disposable restorer;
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
        this.writer = new CatalogWriter(corrosion, machine, host, Clock.systemUTC());
        this.nodeShortId = corrosion instanceof CorrosionClient client
                ? new ActorId(client.id()).shortId()
                : corrosion.actorId().shortId();
        writer.deleteOutdatedRows();
        restorer = RegistrationRestorer.start(this);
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

    synchronized Optional<WriteResult> register(CorrosionRegistration registration, HealthReport health) {
        String id = registration.getInstanceId();
        HealthReport effectiveReport = effectiveReport(registration, health);
        Optional<WriteResult> written = writer.put(registration, effectiveReport);
        registered.put(id, new Entry(registration, health, effectiveReport));
        temporarilyDeregistered.remove(id);
        suspended.remove(id);
        removedLater.remove(id);
        if (restorer == null) {
            restorer = RegistrationRestorer.start(this);
        }
        log.info("Registered {} as {}", registration, effectiveReport.status());
        return written;
    }

    /**
     * Gives an instance the tags, weight, group, version and metadata of another registration, and publishes them if it is registered.
     * Its status stays. For the auto-configuration; not part of the API.
     */
    @Internal
    public synchronized void describe(CorrosionRegistration registration, CorrosionRegistration as) {
        registration.describeAs(as);
        Entry entry = registered.get(registration.getInstanceId());
        try {
            if (entry != null && writer.isConnected()) { // else it is written after the next connection
                writer.put(entry.registration(), entry.written());
            }
        } catch (CorrosionException e) {
            log.warn("Failed to publish the new properties of {}; retrying in the background", registration, e);
            if (restorer != null) {
                restorer.dispose();
                restorer = RegistrationRestorer.start(this); // begins with a pass, and repeats it until it succeeds
            }
        }
    }

    /** Removes an instance and the status that was set for it. Has no effect if it is not registered. */
    @Override
    public void deregister(@Nullable CorrosionRegistration registration) {
        CorrosionRegistration given = Objects.requireNonNull(registration, "registration");
        List<WriteResult> written = new ArrayList<>();
        deregisterAll(List.of(given), false, Duration.ZERO, written::add);
        forget(given.getInstanceId());
        written.forEach(write -> awaitLookups(given, write, LOOKUP_PATIENCE));
    }

    private synchronized void forget(String id) {
        temporarilyDeregistered.remove(id);
        suspended.remove(id);
        overrides.remove(id);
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
        Map<String, Entry> removed = removeEntries(registrations);
        if (removed.isEmpty()) {
            return DeregistrationResult.NO_MEMBERS;
        }
        List<String> ids = List.copyOf(removed.keySet());
        if (!writer.isConnected()) {
            removeLater(ids);
            return DeregistrationResult.NOT_REQUESTED;
        }
        try {
            DeregistrationResult result =
                    keepRows ? writer.deactivate(ids, RETIRED, timeout) : writer.remove(ids, timeout, written);
            if (!keepRows) {
                release(ids);
            }
            log.info("Deregistered {}", ids);
            return result;
        } catch (RuntimeException e) {
            if (!writer.isConnected()) {
                removeLater(ids);
                return DeregistrationResult.NOT_REQUESTED;
            }
            if (writer.leaveCluster()) {
                log.warn(
                        "Failed to deregister {}, so the node has left the cluster, which takes them out as well: {}",
                        ids,
                        e.getMessage());
                return DeregistrationResult.NOT_REQUESTED;
            }
            restoreEntries(removed);
            throw e;
        }
    }

    private synchronized void release(List<String> ids) {
        ids.stream().filter(id -> !registered.containsKey(id)).forEach(writer::release);
    }

    private synchronized void removeLater(List<String> ids) {
        removedLater.addAll(ids);
        log.info(
                "No agent answers, so {} cannot be deregistered now. The agent does so once it runs again, even if this"
                        + " application has stopped",
                ids);
    }

    /** Deregisters all remaining instances when the application stops, until {@link #resume}. */
    DeregistrationResult suspend(boolean keepRows, Duration timeout) {
        List<CorrosionRegistration> remaining = registrations();
        DeregistrationResult result = deregisterAll(remaining, keepRows, timeout);
        addSuspended(remaining);
        return result;
    }

    private synchronized void addSuspended(List<CorrosionRegistration> remaining) {
        remaining.forEach(registration -> suspended.put(registration.getInstanceId(), registration));
    }

    /** Registers the instances removed by {@link #suspend}, except those deregistered since. */
    void resume() {
        Map<CorrosionRegistration, WriteResult> written = new HashMap<>();
        synchronized (this) {
            for (CorrosionRegistration registration : List.copyOf(suspended.values())) {
                register(registration, HealthReport.UP).ifPresent(write -> written.put(registration, write));
            }
        }
        written.forEach((registration, write) -> awaitLookups(registration, write, LOOKUP_PATIENCE_AT_START));
    }

    private synchronized List<CorrosionRegistration> registrations() {
        List<CorrosionRegistration> all = new ArrayList<>();
        registered.values().forEach(entry -> all.add(entry.registration()));
        return all;
    }

    /** Removes the entries, so that the rows are not written again unless the instances are registered again. */
    private synchronized Map<String, Entry> removeEntries(List<CorrosionRegistration> registrations) {
        Map<String, Entry> removed = new LinkedHashMap<>();
        for (CorrosionRegistration registration : registrations) {
            String id = registration.getInstanceId();
            Entry entry = registered.remove(id);
            if (entry != null) {
                removed.put(id, entry);
                temporarilyDeregistered.add(id);
            }
        }
        return removed;
    }

    /** Restores the entries after a failure, so that a later call can retry. */
    private synchronized void restoreEntries(Map<String, Entry> removed) {
        removed.forEach(registered::putIfAbsent);
        temporarilyDeregistered.removeAll(removed.keySet());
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
        if (restorer != null) {
            restorer.dispose();
            restorer = null;
        }
        temporarilyDeregistered.clear();
        suspended.clear();
        return registrations();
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
        override(registration, status).ifPresent(write -> awaitLookups(registration, write, LOOKUP_PATIENCE));
    }

    private synchronized Optional<WriteResult> override(CorrosionRegistration registration, String status) {
        ServiceStatus wanted = CANCEL_OVERRIDE.equalsIgnoreCase(status) ? null : ServiceStatus.parse(status);
        String id = registration.getInstanceId();
        Entry entry = registered.get(id);
        if (entry == null && !temporarilyDeregistered.contains(id)) {
            throw new IllegalStateException("Instance " + id + " is not registered, so its status cannot be set");
        }
        ServiceStatus before = wanted == null ? overrides.remove(id) : overrides.put(id, wanted);
        try {
            return entry == null ? Optional.empty() : write(id, entry);
        } catch (RuntimeException e) {
            Optional<String> problem = writer.isConnected() ? writer.writeProblem() : Optional.empty();
            if (problem.isPresent()) {
                log.warn(
                        "Callers do not see the status {} of {} until the node can write again. To take the instance out now, stop"
                                + " the application. Cause: {}",
                        status,
                        id,
                        problem.get());
                unwritten.tryEmitNext(id);
                return Optional.empty();
            }
            if (before == null) {
                overrides.remove(id);
            } else {
                overrides.put(id, before);
            }
            throw e;
        }
    }

    /**
     * Updates the health of an instance, and its row if the effective status changes. Has no effect if it is not
     * registered.
     */
    synchronized void health(CorrosionRegistration registration, HealthReport health) {
        String id = registration.getInstanceId();
        Entry entry = registered.get(id);
        if (entry != null) {
            Entry now = new Entry(entry.registration(), health, entry.written());
            registered.put(id, now);
            if (writer.isConnected()) { // else it is written after the next connection
                write(id, now);
            }
        }
    }

    private Optional<WriteResult> write(String id, Entry entry) {
        HealthReport effectiveReport = effectiveReport(entry.registration(), entry.health());
        if (effectiveReport.equals(entry.written())) {
            return Optional.empty();
        }
        Optional<WriteResult> written = writer.put(entry.registration(), effectiveReport);
        registered.put(id, new Entry(entry.registration(), entry.health(), effectiveReport));
        log.info("Status of {} changed to {} {}", id, effectiveReport.status(), effectiveReport.detail());
        return written;
    }

    private HealthReport effectiveReport(CorrosionRegistration registration, HealthReport health) {
        ServiceStatus set = overrides.get(registration.getInstanceId());
        if (set == null && registration.getInitialStatus() != ServiceStatus.UP) {
            return new HealthReport(registration.getInitialStatus(), "initial status");
        }
        if (set == null || (set == ServiceStatus.UP && health.status() == ServiceStatus.DOWN)) {
            return health;
        }
        return new HealthReport(set, set == ServiceStatus.UP ? "" : "set by an operator");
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
        Entry entry = registered.get(id);
        ServiceStatus set = overrides.get(id);
        Map<String, String> status = new LinkedHashMap<>();
        status.put(
                "status", entry == null ? "UNKNOWN" : entry.written().status().name());
        status.put("overriddenStatus", set == null ? "UNKNOWN" : set.name());
        status.put("detail", entry == null ? "not registered" : detail(entry));
        return (T) status;
    }

    private String detail(Entry entry) {
        ServiceStatus wanted =
                effectiveReport(entry.registration(), entry.health()).status();
        return wanted == entry.written().status()
                ? entry.written().detail()
                : wanted + " is not published yet, because the node cannot write; it is retried";
    }

    /**
     * Writes the rows of registered instances that are missing or different. Other nodes delete the rows of
     * a node that was absent for long; this restores them when a partition ends. Rows of an earlier run of the node
     * count as missing, so that manual registrations survive a restart of the context. Does nothing if a later run of
     * this node exists, whose rows take precedence.
     */
    synchronized void restoreRows() {
        try {
            if (writer.isConnected()) {
                writeDifferences();
            }
        } catch (RuntimeException e) {
            if (writer.isConnected() && !writer.isNodeStopped()) {
                throw e;
            }
            log.debug("The registrations are checked when the node runs or an agent answers again", e);
        }
    }

    /** Must not wait for an agent, since the shutdown needs the lock. */
    private void writeDifferences() {
        if (!removedLater.isEmpty()) {
            writer.remove(List.copyOf(removedLater), Duration.ZERO, written -> {});
            release(List.copyOf(removedLater));
            removedLater.clear();
        }
        long started = writer.nodeStarted();
        host.refresh();
        CatalogWriter.MachineRowState machineRow = writer.machineRowState(started);
        if (machineRow == CatalogWriter.MachineRowState.NEWER) {
            log.debug("Not restoring rows: another process with the identity of this node was started later");
            return;
        }
        if (machineRow == CatalogWriter.MachineRowState.OUTDATED) {
            writer.deleteOutdatedRows();
        }
        registered.replaceAll((id, entry) -> {
            HealthReport report = effectiveReport(entry.registration(), entry.health());
            if (writer.restore(entry.registration(), report, started)) {
                log.info("Registered {} again: its row was missing or outdated", entry.registration());
            }
            return new Entry(entry.registration(), entry.health(), report);
        });
    }

    /** Returns the number of registered instances. */
    synchronized int size() {
        return registered.size();
    }

    /** Emits whenever {@link #restoreRows} may have rows to write. */
    Flux<?> rowChanges() {
        return Flux.merge(unwritten.asFlux(), writer.changes());
    }

    /**
     * A registered instance.
     *
     * @param health health reported by the application
     * @param written status in the table
     */
    private record Entry(CorrosionRegistration registration, HealthReport health, HealthReport written) {}
}
