package dev.corrosion.discovery.catalog;

import dev.corrosion.ActorId;
import dev.corrosion.Corrosion;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionLostException;
import dev.corrosion.internal.AgentSession;
import dev.corrosion.internal.BackOff;
import dev.corrosion.internal.MemberQuery;
import dev.corrosion.internal.ModuleSql;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.Pool;
import dev.corrosion.internal.RefusedPort;
import dev.corrosion.sql.ModuleQuery;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * Reads the catalogue and follows its changes: instances from the database, and members from the memory of the node. Instances change together
 * with their checks, so that none is callable between the arrival of its row and that of its critical check.
 */
final class CatalogFeed {

    private static final BackOff RETRY_DELAY = new BackOff(Duration.ofMillis(200), Duration.ofSeconds(10));

    private static final String COLUMNS = "service, service_group, node_id, node_started, host, port, secure, scheme,"
            + " zone, version, weight, tags, metadata, source, status, status_detail";

    private static final String OF_NAMESPACE = "SELECT " + items(COLUMNS)
            + " FROM services s LEFT JOIN checks c ON c.instance_id = s.instance_id AND (" + CatalogTables.CRITICAL
            + " OR " + Columns.IS_RULE + ")"
            + " WHERE s.namespace = ?1 GROUP BY s.instance_id";

    private static final String ALL_COLUMNS = COLUMNS + ", namespace, registered_at, updated_at";

    /** Without this order of the checks, the whole query would run after each change. */
    private static final String CHECKS = ", json_group_array(" + Columns.CHECK + " ORDER BY " + Columns.CHECK + ")"
            + " FILTER (WHERE c.check_id IS NOT NULL) AS checks";

    private static final String COMPLETE = "SELECT " + items(ALL_COLUMNS) + CHECKS
            + " FROM services s LEFT JOIN checks c ON c.instance_id = s.instance_id GROUP BY s.instance_id";

    static final Row NO_CHECKS = Row.of(
            List.of("instance_id", "critical", "share", "rule", "rule_group", "checks"),
            "",
            0L,
            null,
            null,
            null,
            "[]");

    final Refusals refusals;

    private final Corrosion corrosion;
    private final @Nullable String namespace;
    private final Statement services;
    private final AtomicLong revisions = new AtomicLong();

    /** @param versions for some actors, a version up to which the snapshot has all of their transactions */
    record Update(Catalog catalog, Map<ActorId, Long> versions) {}

    /** @param namespace the only one to read; null for all, with the details of checks and machines */
    CatalogFeed(Corrosion corrosion, @Nullable String namespace) {
        this.corrosion = corrosion;
        this.namespace = namespace;
        this.refusals = new Refusals(new RefusalFile(corrosion, namespace));
        this.services = namespace == null ? Statement.of(COMPLETE) : ModuleQuery.of(OF_NAMESPACE, namespace);
    }

    /** Each group is one instance. With columns outside of an aggregate, the whole query would run after each change. */
    private static String items(String columns) {
        return Arrays.stream(columns.split(", "))
                        .map(column -> "max(s." + column + ") AS " + column)
                        .collect(Collectors.joining(", ", "s.instance_id, ", ", "))
                + Columns.RULE;
    }

    boolean hasAllNamespaces() {
        return namespace == null;
    }

    boolean covers(String name) {
        return namespace == null || namespace.equals(name);
    }

    /** Returns the query for all instances. */
    Statement services() {
        return services;
    }

    /** Returns the query for one instance. SQLite moves the condition on the group into the WHERE clause. */
    Statement instance(String id) {
        return namespace == null
                ? Statement.of(services.sql() + " HAVING s.instance_id = ?1", id)
                : Statement.of(services.sql() + " HAVING s.instance_id = ?2", namespace, id);
    }

    CatalogBuilder builder() {
        return new CatalogBuilder(
                row -> namespace == null ? row.get("namespace") : namespace,
                revisions::incrementAndGet,
                refusals::ports);
    }

    Catalog withNextRevision(Catalog of) {
        return new Catalog(
                of.namespaces(), of.nodes(), of.lost(), of.nodesRevision(), revisions.incrementAndGet(), of.fromPeer());
    }

    /** Reads the current catalogue. Blocks while SQLite runs the queries. */
    Catalog read() {
        // First, so that not even the first call goes to such a port.
        NodeInternals.of(corrosion).agent().map(AgentSession::refusedPorts).ifPresent(this::adopt);
        CatalogBuilder builder = builder();
        builder.applyMembers(hasAllNamespaces() ? NodeRows.read(corrosion) : MemberQuery.DETAILS.read(corrosion));
        builder.applyServices(RowChanges.ofCompleteResult(ModuleSql.query(corrosion, services)));
        return Objects.requireNonNull(builder.build());
    }

    /**
     * Emits the catalogue on subscription and after each change. Never completes: retries after errors, and resumes when a
     * stopped node is started again.
     *
     * @param onFailure called with the cause whenever changes cannot be followed
     */
    Flux<Update> follow(Consumer<Throwable> onFailure) {
        return Flux.defer(() -> new Attempt().updates())
                .onErrorResume(RowChanges.NodeStoppedException.class, nodeStopped -> {
                    onFailure.accept(nodeStopped);
                    return Flux.empty();
                })
                .repeatWhen(ends -> ends.concatMap(end -> members().take(1)))
                .retryWhen(RETRY_DELAY
                        .forever()
                        .scheduler(Pool.elastic()) // a retry reads the database
                        .doBeforeRetry(retry -> onFailure.accept(retry.failure())));
    }

    private void adopt(List<RefusedPort> ofAgent) {
        refusals.adopt(ofAgent.stream()
                .map(port -> new Port(port.nodeId(), port.host(), port.number()))
                .collect(Collectors.toSet()));
    }

    private Flux<List<RefusedPort>> refusalsOfAgent() {
        return NodeInternals.of(corrosion)
                .agent()
                .map(AgentSession::liveRefusedPorts)
                .orElseGet(Flux::empty);
    }

    private Flux<RowChanges> instances() {
        // Only a node in this process reports the end of a step.
        return hasAllNamespaces() && NodeInternals.of(corrosion).isLocal()
                ? JoinedRows.subscribe(
                        corrosion,
                        ModuleQuery.of("SELECT instance_id, " + ALL_COLUMNS + " FROM services"),
                        ModuleQuery.of("SELECT c.instance_id, " + Columns.RULE + CHECKS
                                + " FROM checks c GROUP BY c.instance_id"),
                        List.of(("instance_id, " + ALL_COLUMNS + ", critical, share, rule, rule_group, checks")
                                .split(", ")))
                : RowChanges.subscribe(corrosion, services);
    }

    private Flux<List<Row>> members() {
        return hasAllNamespaces() ? NodeRows.live(corrosion) : MemberQuery.DETAILS.live(corrosion);
    }

    /** One pair of subscriptions. */
    private final class Attempt {

        private final CatalogBuilder builder = builder();
        private final Map<ActorId, Long> versions = new HashMap<>();

        Flux<Update> updates() {
            Flux<Runnable> instances = instances().map(step -> () -> apply(step));
            Flux<Runnable> nodes = members().map(rows -> () -> builder.applyMembers(rows));
            // Live queries do not complete when the node stops.
            Flux<Runnable> rows = instances
                    .onErrorComplete(SubscriptionLostException.class)
                    .concatWith(Flux.error(RowChanges.NodeStoppedException::new));
            Flux<Runnable> ports = refusals.additions().map(added -> () -> {}); // the builder asks for them
            Flux<Runnable> ofAgent = refusalsOfAgent().map(refused -> () -> adopt(refused));
            return Flux.merge(ports, ofAgent, rows, nodes).handle((change, out) -> {
                change.run();
                Catalog now = builder.build();
                if (now != null) {
                    out.next(new Update(now, Map.copyOf(versions)));
                    versions.clear();
                }
            });
        }

        private void apply(RowChanges step) {
            builder.applyServices(step);
            step.versions().forEach((actor, version) -> versions.merge(actor, version, Math::max));
        }
    }
}
