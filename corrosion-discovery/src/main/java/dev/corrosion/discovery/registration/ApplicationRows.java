package dev.corrosion.discovery.registration;

import dev.corrosion.AcknowledgedWrite;
import dev.corrosion.Acknowledgement;
import dev.corrosion.Corrosion;
import dev.corrosion.Member;
import dev.corrosion.NodeActivity;
import dev.corrosion.NodeStatus;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.TableUpdate;
import dev.corrosion.WriteResult;
import dev.corrosion.discovery.ServiceStatus;
import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.discovery.writer.CatalogWrite;
import dev.corrosion.discovery.writer.Table;
import dev.corrosion.discovery.writer.WantedRow;
import dev.corrosion.internal.AddressText;
import dev.corrosion.internal.AgentSession;
import dev.corrosion.internal.DiskWait;
import dev.corrosion.internal.ModuleSql;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.Pool;
import dev.corrosion.spring.internal.NodeLifecycle;
import dev.corrosion.sql.ModuleQuery;
import java.time.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.json.JsonWriter;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Makes the rows of this application in {@code services} and {@code machines} equal to its {@link WantedInstance}s.
 * The monitor orders the writes, and each write reads what is wanted at that time. So the last write is always current.
 *
 * <p>If the application uses an agent, its instances belong to the node of the agent, which writes the row of the machine itself
 * and deletes the instances when the connection ends.
 */
final class ApplicationRows {

    /** Maximum number of members from which acknowledgements are requested. */
    private static final int MAX_ACKNOWLEDGEMENTS = 64;

    private static final Duration CLIENT_CHECK_INTERVAL = Duration.ofMinutes(1);

    private static final Duration ADDRESS_CHECK_INTERVAL = Duration.ofSeconds(5);

    private static final JsonWriter<Object> JSON = JsonWriter.standard();

    private static final HealthReport RETIRED =
            new HealthReport(ServiceStatus.DOWN, "stopped or not ready for traffic");

    private static final Logger log = LoggerFactory.getLogger(ApplicationRows.class);

    private final Corrosion corrosion;
    private final Machine machine;
    private final CurrentHost host;
    private final Function<String, Optional<WantedInstance>> wanted;
    private final Clock clock = Clock.systemUTC();
    private final Supplier<List<String>> addresses;

    /** Rows by instance ID, until they are deleted. */
    private final Map<String, Stored> rows = new ConcurrentHashMap<>();

    /** What is known about the row of an instance. */
    private static final class Stored {
        final OwnedRow row;

        /** Status in the table. */
        volatile @Nullable HealthReport report;

        /** A restoration can overtake the caller that made a change. That caller then waits for this transaction. */
        Optional<WriteResult> restoration = Optional.empty();

        /** Whether the next restoration deletes the row, unless the instance is wanted again. */
        boolean abandoned;

        Stored(OwnedRow row) {
            this.row = row;
        }
    }

    /**
     * A client that fails at once if no agent answers. The agent may stop together with this application, and must not
     * delay the shutdown.
     */
    private final Corrosion impatient;

    /** Client of the agent; null if this application has its own node. */
    private final @Nullable AgentSession client;

    /** Start time of the run for which the row of the machine was last written. */
    private volatile long writtenRun;

    /** @param wanted returns the instance with an ID, if it is registered */
    ApplicationRows(
            Corrosion corrosion, Machine machine, CurrentHost host, Function<String, Optional<WantedInstance>> wanted) {
        this.corrosion = corrosion;
        this.machine = machine;
        this.host = host;
        this.wanted = wanted;
        this.client = NodeInternals.of(corrosion).agent().orElse(null);
        this.impatient = client == null ? corrosion : client.withoutWaiting();
        this.addresses =
                machine.addresses().equals(Machine.currentAddresses()) ? Machine::currentAddresses : machine::addresses;
    }

    /** Returns the ID of the node to which the instances belong. It changes with the agent. */
    private String nodeId() {
        return corrosion.actorId().toString();
    }

    /** Deletes the rows that an earlier run of this node registered for itself, and updates the row of the machine. */
    void deleteOutdatedRows() {
        if (client != null) {
            return;
        }
        NodeStatus node = corrosion.status();
        new CatalogWrite()
                .delete(
                        Table.SERVICES,
                        "node_id = ? AND node_started <> ? AND source = ''",
                        nodeId(),
                        startedMillis(node))
                .reconcile(machineRow(node), storedMachine())
                .commit(corrosion);
        writtenRun = startedMillis(node);
    }

    /** Writes the row of an instance if it is registered. Returns the transaction, if there was one. */
    synchronized Optional<WriteResult> publish(String id) {
        return wanted.apply(id).flatMap(instance -> {
            Stored stored = rows.computeIfAbsent(id, key -> new Stored(new OwnedRow(id, clock.millis())));
            Optional<WriteResult> written =
                    put(corrosion, instance, stored, () -> true).or(() -> stored.restoration);
            stored.restoration = Optional.empty();
            return written;
        });
    }

    /** Publishes for a caller that may hold a monitor which a stop needs. */
    void publishUnlessDiskStalls(String id) {
        unlessDiskStalls(DiskWait.WRITE, () -> publish(id));
    }

    private void unlessDiskStalls(DiskWait wait, Runnable work) {
        NodeInternals.of(corrosion).unlessDiskStalls(wait, work).ifPresent(stall -> {
            throw stall;
        });
    }

    /** Returns the status that callers see, without waiting for a write. */
    @Nullable HealthReport published(String id) {
        Stored stored = rows.get(id);
        return stored == null ? null : stored.report;
    }

    /**
     * Writes the rows of registered instances that are missing or different. Other nodes delete the rows of a node that
     * was absent for long; this restores them when a partition ends. Rows of an earlier run of the node count as missing,
     * so that manual registrations survive a restart of the context. Does nothing if a later run of this node exists,
     * whose rows take precedence.
     */
    void restore() {
        try {
            if (isConnected()) {
                writeDifferences();
            }
        } catch (RuntimeException e) {
            if (isConnected() && !NodeLifecycle.isStopped(corrosion)) {
                throw e;
            }
            log.debug("The registrations are checked when the node runs or an agent answers again", e);
        }
    }

    /** Must not wait for an agent, since the shutdown needs the monitor. */
    private synchronized void writeDifferences() {
        List<String> abandoned = rows.entrySet().stream()
                .filter(entry -> entry.getValue().abandoned
                        && wanted.apply(entry.getKey()).isEmpty())
                .map(Map.Entry::getKey)
                .toList();
        removal(abandoned, false).commit(impatient);
        release(abandoned);
        long started = startedMillis(impatient.status());
        host.refresh();
        MachineRowState machineRow = machineRowState(started);
        if (machineRow == MachineRowState.NEWER) {
            log.debug("Not restoring rows: another process with the identity of this node was started later");
            return;
        }
        if (machineRow == MachineRowState.OUTDATED) {
            deleteOutdatedRows();
        }
        BooleanSupplier isLatestRun = () -> machineRowState(started) != MachineRowState.NEWER;
        rows.forEach((id, stored) -> wanted.apply(id)
                .flatMap(instance -> put(impatient, instance, stored, isLatestRun))
                .ifPresent(write -> {
                    stored.restoration = Optional.of(write);
                    log.info("Registered {} again: its row was missing or outdated", id);
                }));
    }

    /** Reads the node's start time each time, since a restarted context uses the node's next run. */
    private Optional<WriteResult> put(
            Corrosion target, WantedInstance instance, Stored stored, BooleanSupplier permitted) {
        CorrosionRegistration registration = instance.registration();
        HealthReport report = instance.report();
        NodeStatus node = target.status();
        Map<String, Object> columns = new LinkedHashMap<>();
        columns.put("namespace", registration.getNamespace());
        columns.put("service", registration.getServiceId());
        columns.put("service_group", registration.getGroup());
        columns.put("node_id", node.actorId().toString());
        columns.put("node_started", startedMillis(node));
        columns.put("host", registration.address());
        columns.put("port", (long) registration.getPort());
        columns.put("secure", registration.isSecure() ? 1L : 0L);
        columns.put("scheme", registration.getScheme());
        columns.put("zone", registration.getZone());
        columns.put("version", registration.getVersion());
        columns.put("weight", (long) registration.getWeight());
        columns.put("tags", JSON.writeToString(registration.getTags()));
        columns.put("metadata", JSON.writeToString(new TreeMap<>(registration.ownMetadata())));
        columns.put("source", client == null ? "" : CatalogTables.CLIENT);
        columns.put("status", report.status().name());
        columns.put("status_detail", report.detail());

        Optional<WriteResult> written = stored.row.write(target, columns, clock.millis(), permitted);
        if (stored.report != null && !report.equals(stored.report)) {
            log.info("Status of {} changed to {} {}", registration.getInstanceId(), report.status(), report.detail());
        }
        stored.report = report;
        stored.abandoned = false;
        return written;
    }

    /**
     * Removes instances that are no longer wanted, and waits until all present members have stored that or the timeout
     * expires. Does not block other operations while waiting.
     *
     * @param keepRows whether to keep the rows with status DOWN instead of deleting them
     */
    DeregistrationResult remove(List<String> ids, boolean keepRows, Duration timeout, Consumer<WriteResult> written) {
        try {
            if (isConnected()) {
                CompletableFuture<DeregistrationResult> result = new CompletableFuture<>();
                unlessDiskStalls(DiskWait.LAST_WRITE, () -> {
                    result.complete(commit(removal(ids, keepRows), timeout, written));
                    release(keepRows ? List.of() : ids);
                });
                log.info("Deregistered {}", ids);
                return result.join();
            }
        } catch (RuntimeException e) {
            if (isConnected()) {
                // A node that is being closed can take its instances out without a write.
                if (!NodeInternals.of(corrosion).leaveCluster()) {
                    throw e;
                }
                log.warn(
                        "Failed to deregister {}, so the node has left the cluster, which takes them out as well: {}",
                        ids,
                        e.getMessage());
                return DeregistrationResult.LEFT;
            }
        }
        abandon(ids);
        log.info(
                "No agent answers, so {} cannot be deregistered now. The agent does so once it runs again, even if this"
                        + " application has stopped",
                ids);
        return DeregistrationResult.NOT_REQUESTED;
    }

    /** Lets the next restoration delete the rows of those of the instances that are not wanted then. */
    synchronized void abandon(List<String> ids) {
        stored(ids).forEach(stored -> stored.abandoned = true);
    }

    /** Takes the monitor to wait for a write in progress, which would otherwise bring a row back. */
    private synchronized CatalogWrite removal(List<String> ids, boolean keepRows) {
        CatalogWrite write = new CatalogWrite();
        stored(ids).forEach(stored -> {
            if (keepRows) {
                stored.row.setStatus(write, RETIRED, clock.millis());
            } else {
                stored.row.delete(write);
            }
        });
        return write;
    }

    /** Forgets the instances whose rows were deleted, unless they have been registered again. */
    private synchronized void release(List<String> ids) {
        for (String id : ids) {
            if (wanted.apply(id).isEmpty()) {
                rows.remove(id);
                if (client != null) {
                    client.onDisconnect(id);
                }
            }
        }
    }

    private Stream<Stored> stored(List<String> ids) {
        return ids.stream().map(rows::get).filter(Objects::nonNull);
    }

    private DeregistrationResult commit(CatalogWrite write, Duration timeout, Consumer<WriteResult> written) {
        int otherMembers = (int)
                impatient.status().members().stream().filter(Member::isPresent).count();
        if (otherMembers == 0 || otherMembers > MAX_ACKNOWLEDGEMENTS || timeout.toMillis() < 1 || write.size() == 0) {
            written.accept(write.commit(impatient));
            return otherMembers == 0 ? DeregistrationResult.NO_MEMBERS : DeregistrationResult.NOT_REQUESTED;
        }
        AcknowledgedWrite result = write.commit(impatient, new Acknowledgement(otherMembers, 1, timeout));
        written.accept(result.result());
        return result.sufficient() ? DeregistrationResult.ACKNOWLEDGED : DeregistrationResult.NOT_ACKNOWLEDGED;
    }

    /** Whether the other members know that instances were deregistered. */
    enum DeregistrationResult {
        /** There are no other members. */
        NO_MEMBERS,
        /** All present members have persisted it. */
        ACKNOWLEDGED,
        /** At least one member did not acknowledge it in time. */
        NOT_ACKNOWLEDGED,
        /** The node has just left the cluster instead. */
        LEFT,

        /** No acknowledgements were requested. */
        NOT_REQUESTED
    }

    /** Returns whether rows can be written now. False if this application uses an agent and none answers. */
    boolean isConnected() {
        return client == null || client.isConnected();
    }

    /** Returns why the node refuses all writes, if it does. */
    Optional<String> writeProblem() {
        return impatient.status().activity().problems().getOrDefault(NodeActivity.Part.DATABASE, List.of()).stream()
                .findFirst();
    }

    /** Compares the row of the machine with the given run of this node. A row with other addresses is outdated. */
    private MachineRowState machineRowState(long started) {
        if (client != null) {
            return MachineRowState.CURRENT;
        }
        if (started != writtenRun) {
            return MachineRowState.OUTDATED; // the last run has a later start time if the clock was set back
        }
        Row stored = storedMachine();
        if (stored != null && stored.getLong("started_at") > started) {
            return MachineRowState.NEWER;
        }
        return machineAddresses(corrosion.status(), started).matches(stored)
                ? MachineRowState.CURRENT
                : MachineRowState.OUTDATED;
    }

    /** State of this node's row in the table {@code machines}. */
    private enum MachineRowState {
        /** Missing, written by an earlier run, or with other addresses. */
        OUTDATED,
        /** Written by the current run. */
        CURRENT,
        /** Written by a second process with the identity of this node, which was started later. */
        NEWER
    }

    /**
     * Emits on subscription, and whenever the rows of this application or the addresses of its node or machine change. With an
     * agent, also after each new connection, and periodically for changes made just before the agent began to report them.
     */
    Flux<Object> changes() {
        Flux<?> interfaces = Flux.interval(ADDRESS_CHECK_INTERVAL, Pool.elastic())
                .map(tick -> HostAddresses.machineAddresses())
                .distinctUntilChanged();
        if (client != null) {
            // The agent may have many clients: they share one query, instead of one for the rows of each.
            return Flux.merge(
                    client.updates("services").filter(this::concernsOwnRow),
                    client.connections().switchMap(agent -> nodeAddresses(agent.toString())),
                    interfaces,
                    Flux.interval(CLIENT_CHECK_INTERVAL, Pool.elastic()));
        }
        // A node that is opened again emits its members, and may have another ID.
        Flux<List<Row>> ofNode = Flux.defer(corrosion::members)
                .startWith(Mono.just(List.of()))
                .map(members -> nodeId())
                .distinctUntilChanged()
                .switchMap(id -> Flux.merge(
                        ModuleSql.live(corrosion, ownInstancesQuery()),
                        ModuleSql.live(corrosion, ownMachineQuery()),
                        nodeAddresses(id)));
        return Flux.merge(ofNode, interfaces);
    }

    private boolean concernsOwnRow(TableUpdate update) {
        return update.key().isEmpty()
                || rows.values().stream().anyMatch(stored -> stored.row
                        .keys()
                        .contains(String.valueOf(update.key().get(0))));
    }

    private Flux<List<Row>> nodeAddresses(String nodeId) {
        return ModuleSql.live(
                corrosion, ModuleQuery.of("SELECT host, port FROM corrosion_members WHERE id = ?1", nodeId));
    }

    /** Leaves out what other processes have registered with this node, which may be thousands of rows. */
    private Statement ownInstancesQuery() {
        return ModuleQuery.of("SELECT * FROM services WHERE node_id = ?1 AND source = ?2", nodeId(), "");
    }

    private Statement ownMachineQuery() {
        return ModuleQuery.of("SELECT * FROM machines WHERE node_id = ?1", nodeId());
    }

    private @Nullable Row storedMachine() {
        return ModuleSql.query(corrosion, ownMachineQuery()).stream()
                .findFirst()
                .orElse(null);
    }

    /** Returns the columns of the machine that are kept up to date while the application runs. */
    private WantedRow machineAddresses(NodeStatus node, long started) {
        return WantedRow.machine(nodeId())
                .set("started_at", started)
                .set("host", host.get())
                .set("addresses", JSON.writeToString(addresses.get()))
                .set("cluster_address", AddressText.of(node.address()));
    }

    private WantedRow machineRow(NodeStatus node) {
        return machineAddresses(node, startedMillis(node))
                .set("name", node.name())
                .set("region", machine.region())
                .set("zone", machine.zone())
                .set("version", machine.version())
                .set("metadata", JSON.writeToString(new TreeMap<>(machine.metadata())))
                .setOnWrite("updated_at", clock.millis());
    }

    private static long startedMillis(NodeStatus status) {
        return status.startedAt().toEpochMilli();
    }
}
