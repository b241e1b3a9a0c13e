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
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.discovery.CatalogTables;
import dev.corrosion.internal.AddressText;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.Pool;
import dev.corrosion.spring.internal.NodeLifecycle;
import dev.corrosion.sql.FixedQuery;
import java.time.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.json.JsonWriter;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Writes the rows of this application to the tables {@code services} and {@code machines}. Rows that are already up to date
 * are not written.
 *
 * <p>If the application uses an agent, its instances belong to the node of the agent, which writes the row of the machine itself
 * and deletes the instances when the connection ends.
 */
final class CatalogWriter {

    /** Maximum number of members from which acknowledgements are requested. */
    private static final int MAX_ACKNOWLEDGEMENTS = 64;

    private static final Duration CLIENT_CHECK_INTERVAL = Duration.ofMinutes(1);

    private static final Duration ADDRESS_CHECK_INTERVAL = Duration.ofSeconds(2);

    private static final JsonWriter<Object> JSON = JsonWriter.standard();

    private static final String UPSERT_MACHINE = """
            INSERT INTO machines (node_id, name, host, addresses, cluster_address, region, zone, version, metadata,
                started_at, updated_at) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)
            ON CONFLICT (node_id) DO UPDATE SET name = excluded.name, host = excluded.host,
                addresses = excluded.addresses, cluster_address = excluded.cluster_address, region = excluded.region,
                zone = excluded.zone, version = excluded.version, metadata = excluded.metadata,
                started_at = excluded.started_at, updated_at = excluded.updated_at
            WHERE (machines.name, machines.host, machines.addresses, machines.cluster_address, machines.region,
                machines.zone, machines.version, machines.metadata, machines.started_at)
                IS NOT (excluded.name, excluded.host, excluded.addresses, excluded.cluster_address, excluded.region,
                excluded.zone, excluded.version, excluded.metadata, excluded.started_at)""";

    private final Corrosion corrosion;
    private final Machine machine;
    private final Supplier<String> host;
    private final Clock clock;
    private final Supplier<List<String>> addresses;

    /** Rows by instance ID, until they are deleted. */
    private final Map<String, OwnedRow> rows = new ConcurrentHashMap<>();

    /**
     * A client that fails at once if no agent answers. The agent may stop together with this application, and must not
     * delay the shutdown.
     */
    private final Corrosion impatient;

    /** Client of the agent; null if this application has its own node. */
    private final @Nullable CorrosionClient client;

    /** Start time of the run for which the row of the machine was last written. */
    private volatile long writtenRun;

    /** @param host returns the current host of the machine */
    CatalogWriter(Corrosion corrosion, Machine machine, Supplier<String> host, Clock clock) {
        this.corrosion = corrosion;
        this.machine = machine;
        this.host = host;
        this.clock = clock;
        this.client = corrosion instanceof CorrosionClient agent ? agent : null;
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
        corrosion.write(
                Statement.of(
                        "DELETE FROM services WHERE node_id = ? AND node_started <> ? AND source = ''",
                        nodeId(),
                        startedMillis(node)),
                upsertMachine(node));
        writtenRun = startedMillis(node);
    }

    /**
     * Inserts or updates the row of an instance. Reads the node's start time each time, since a restarted context uses
     * the node's next run. Returns the transaction, if there was one.
     */
    Optional<WriteResult> put(CorrosionRegistration registration, HealthReport report) {
        return put(corrosion, registration, report, () -> true);
    }

    /** Like {@link #put}, unless a later run of this node has deleted the row. Returns whether it has written. */
    boolean restore(CorrosionRegistration registration, HealthReport report, long started) {
        return put(impatient, registration, report, () -> machineRowState(started) != MachineRowState.NEWER)
                .isPresent();
    }

    private Optional<WriteResult> put(
            Corrosion target, CorrosionRegistration registration, HealthReport report, BooleanSupplier permitted) {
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

        long now = clock.millis();
        return rows.computeIfAbsent(registration.getInstanceId(), id -> new OwnedRow(id, now))
                .write(target, columns, now, permitted);
    }

    /**
     * Deletes the rows of instances, and waits until all present members have persisted that or the timeout expires.
     */
    DeregistrationResult remove(List<String> instanceIds, Duration timeout, Consumer<WriteResult> written) {
        return writeAndAwaitAcknowledgement(owned(instanceIds).map(OwnedRow::deletion), timeout, written);
    }

    /** Forgets an instance whose row was removed, and which has not been registered again. */
    void release(String instanceId) {
        rows.remove(instanceId);
        if (client != null) {
            client.onDisconnect(instanceId);
        }
    }

    /** Sets the status of instances instead of deleting their rows, and waits as {@link #remove} does. */
    DeregistrationResult deactivate(List<String> instanceIds, HealthReport last, Duration timeout) {
        return writeAndAwaitAcknowledgement(
                owned(instanceIds).map(row -> row.statusUpdate(last, clock.millis())), timeout, written -> {});
    }

    private Stream<OwnedRow> owned(List<String> instanceIds) {
        return instanceIds.stream().map(rows::get).filter(Objects::nonNull);
    }

    private DeregistrationResult writeAndAwaitAcknowledgement(
            Stream<Statement> statements, Duration timeout, Consumer<WriteResult> written) {
        Statement[] all = statements.toArray(Statement[]::new);
        int otherMembers = (int)
                impatient.status().members().stream().filter(Member::isPresent).count();
        if (otherMembers == 0 || otherMembers > MAX_ACKNOWLEDGEMENTS || timeout.toMillis() < 1) {
            written.accept(impatient.write(all));
            return otherMembers == 0 ? DeregistrationResult.NO_MEMBERS : DeregistrationResult.NOT_REQUESTED;
        }
        AcknowledgedWrite write = impatient.write(new Acknowledgement(otherMembers, 1, timeout), all);
        written.accept(write.result());
        return write.sufficient() ? DeregistrationResult.ACKNOWLEDGED : DeregistrationResult.NOT_ACKNOWLEDGED;
    }

    /** Whether the other members know that instances were deregistered. */
    enum DeregistrationResult {
        /** There are no other members. */
        NO_MEMBERS,
        /** All present members have persisted it. */
        ACKNOWLEDGED,
        /** At least one member did not acknowledge it in time. */
        NOT_ACKNOWLEDGED,
        /** No acknowledgements were requested. */
        NOT_REQUESTED
    }

    /** Returns whether rows can be written now. False if this application uses an agent and none answers. */
    boolean isConnected() {
        return client == null || client.connection().agent().isPresent();
    }

    boolean isNodeStopped() {
        return NodeLifecycle.isStopped(corrosion);
    }

    /** Returns why the node refuses all writes, if it does. */
    Optional<String> writeProblem() {
        return impatient.status().activity().problems().getOrDefault(NodeActivity.Part.DATABASE, List.of()).stream()
                .findFirst();
    }

    /** Takes all instances of the application's own node out without a write, if it is being closed. Returns whether it did. */
    boolean leaveCluster() {
        return NodeInternals.of(corrosion).leaveCluster();
    }

    /** Returns when the current run of this node started, in milliseconds since the epoch. */
    long nodeStarted() {
        return startedMillis(impatient.status());
    }

    /** Compares the row of the machine with the given run of this node. A row with other addresses is outdated. */
    MachineRowState machineRowState(long started) {
        if (client != null) {
            return MachineRowState.CURRENT;
        }
        if (started != writtenRun) {
            return MachineRowState.OUTDATED; // the last run has a later start time if the clock was set back
        }
        return corrosion.query(ownMachineQuery()).stream()
                .map(row -> MachineRowState.of(
                        Long.compare(row.getLong("started_at"), started),
                        host.get().equals(row.getString("host"))
                                && JSON.writeToString(addresses.get()).equals(row.getString("addresses"))
                                && clusterAddress(corrosion.status()).equals(row.getString("cluster_address"))))
                .findFirst()
                .orElse(MachineRowState.OUTDATED);
    }

    /** State of this node's row in the table {@code machines}. */
    enum MachineRowState {
        /** Missing, written by an earlier run, or with other addresses. */
        OUTDATED,
        /** Written by the current run. */
        CURRENT,
        /** Written by a second process with the identity of this node, which was started later. */
        NEWER;

        private static MachineRowState of(int comparison, boolean sameHost) {
            return comparison > 0 ? NEWER : comparison == 0 && sameHost ? CURRENT : OUTDATED;
        }
    }

    /**
     * Emits on subscription, and whenever the rows of this application or the addresses of its node or machine change. With an
     * agent, also after each new connection, and periodically for changes made just before the agent began to report them.
     */
    Flux<?> changes() {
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
                        corrosion.live(ownInstancesQuery()), corrosion.live(ownMachineQuery()), nodeAddresses(id)));
        return Flux.merge(ofNode, interfaces);
    }

    private boolean concernsOwnRow(TableUpdate update) {
        return update.key().isEmpty()
                || rows.values().stream().anyMatch(row -> row.keys()
                        .contains(String.valueOf(update.key().get(0))));
    }

    private Flux<List<Row>> nodeAddresses(String nodeId) {
        return corrosion.live(FixedQuery.select("host, port", "corrosion_members")
                .whereEqual("id")
                .statement(nodeId));
    }

    /** Leaves out what other processes have registered with this node, which may be thousands of rows. */
    private Statement ownInstancesQuery() {
        return FixedQuery.select("*", "services")
                .whereEqual("node_id", "source")
                .statement(nodeId(), "");
    }

    private Statement ownMachineQuery() {
        return FixedQuery.select("node_id, started_at, host, addresses, cluster_address", "machines")
                .whereEqual("node_id")
                .statement(nodeId());
    }

    private Statement upsertMachine(NodeStatus node) {
        return Statement.of(
                UPSERT_MACHINE,
                nodeId(),
                node.name(),
                host.get(),
                JSON.writeToString(addresses.get()),
                clusterAddress(node),
                machine.region(),
                machine.zone(),
                machine.version(),
                JSON.writeToString(new TreeMap<>(machine.metadata())),
                startedMillis(node),
                clock.millis());
    }

    private static long startedMillis(NodeStatus status) {
        return status.startedAt().toEpochMilli();
    }

    private static String clusterAddress(NodeStatus status) {
        return AddressText.bracketed(status.address().getHostString()) + ":"
                + status.address().getPort();
    }
}
