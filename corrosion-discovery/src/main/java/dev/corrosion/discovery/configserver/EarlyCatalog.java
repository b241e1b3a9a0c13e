package dev.corrosion.discovery.configserver;

import dev.corrosion.CorrosionOptions;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.client.catalog.CatalogViews;
import dev.corrosion.discovery.CorrosionServiceInstance;
import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.discovery.catalog.RefusalFile;
import dev.corrosion.discovery.catalog.ServiceName;
import dev.corrosion.spring.StandardJsonParser;
import dev.corrosion.spring.autoconfigure.EarlyAgent;
import dev.corrosion.spring.autoconfigure.EarlyOptions;
import dev.corrosion.spring.autoconfigure.opening.EarlyDatabase;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.commons.logging.Log;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.json.JsonParseException;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.core.io.DefaultResourceLoader;

/**
 * Reads the catalogue before the application context exists: from the database file of the node, or from a peer if the
 * file does not contain the service.
 */
final class EarlyCatalog {

    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

    /** A node that only keeps the catalogue for others has its tables, but not this view. */
    private static final String VIEW = "healthy_instances";

    private static final String SELECT_NAMES = "SELECT DISTINCT service FROM services WHERE namespace = ?";

    private static final String SELECT_INSTANCES =
            "SELECT instance_id, service, node_id, host, port, secure, scheme, metadata"
                    + " FROM healthy_instances WHERE namespace = ? AND service = ?";

    private static final List<String> ENABLING_PROPERTIES =
            List.of("corrosion.enabled", "corrosion.discovery.enabled", "spring.cloud.discovery.enabled");

    private final Binder binder;
    private final Log log;

    EarlyCatalog(Binder binder, Log log) {
        this.binder = binder;
        this.log = log;
    }

    /** Returns the instances of a service in the database file, sorted by ID. */
    List<ServiceInstance> find(String serviceId) {
        if (!isEnabled()) {
            return List.of();
        }
        List<Path> local = EarlyOptions.localDatabases(binder);
        if (local.isEmpty()) {
            return find(serviceId, this::rows);
        }
        return local.stream()
                .map(database -> find(serviceId, query -> rows(database, query)))
                .filter(found -> !found.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    private List<ServiceInstance> find(String serviceId, Function<Statement, List<Row>> rows) {
        String namespace = namespace();
        Map<String, ServiceInstance> found = new TreeMap<>();
        rows.apply(Statement.of(SELECT_NAMES, namespace)).stream()
                .map(row -> String.valueOf(row.getString("service")))
                .filter(name -> ServiceName.same(name, serviceId))
                .flatMap(name -> rows.apply(Statement.of(SELECT_INSTANCES, namespace, name)).stream())
                .map(this::instance)
                .forEach(instance ->
                        found.put(String.valueOf(instance.getInstanceId()), ConfigServerInstance.of(instance)));
        return List.copyOf(found.values());
    }

    /** Reads from the agent, if there is one, otherwise from the database file. */
    private List<Row> rows(Statement query) {
        return EarlyAgent.isUsed(binder)
                ? EarlyAgent.query(binder, new DefaultResourceLoader(), query)
                : rows(EarlyOptions.database(binder), query);
    }

    /** Another program may have the port of a lost server, and would send its own configuration. */
    private List<Row> rows(Path database, Statement query) {
        Statement guarded = CatalogViews.withRefusals(query, () -> RefusalFile.read(database, namespace()));
        return EarlyDatabase.read(database, VIEW, guarded).orElse(List.of());
    }

    private String namespace() {
        return text("corrosion.discovery.namespace", "default");
    }

    private Map<String, String> metadata(String instanceId, String json) {
        try {
            return StandardJsonParser.parseTexts(json);
        } catch (JsonParseException e) {
            log.warn("Ignoring the metadata of Config Server " + instanceId + ", which is not a JSON object", e);
            return new TreeMap<>();
        }
    }

    private ServiceInstance instance(Row row) {
        String id = String.valueOf(row.getString("instance_id"));
        return new CorrosionServiceInstance(
                id,
                String.valueOf(row.getString("service")),
                String.valueOf(row.getString("node_id")),
                String.valueOf(row.getString("host")),
                Math.toIntExact(row.getLong("port")),
                row.getBoolean("secure"),
                String.valueOf(row.getString("scheme")),
                metadata(id, String.valueOf(row.getString("metadata"))));
    }

    /**
     * Opens the node, waits until it has received the catalogue from a peer, at most for {@code
     * corrosion.discovery.config-server.timeout}, and returns the instances of the service. An agent has no more than it has
     * answered already.
     */
    List<ServiceInstance> fetch(String serviceId) {
        if (!isEnabled()
                || EarlyAgent.isUsed(binder)
                || !EarlyOptions.localDatabases(binder).isEmpty()) {
            return List.of();
        }
        if (EarlyDatabase.isDryRun(binder)) {
            // The Config client would swallow an exception.
            log.error("A dry run does not join the cluster, so it finds no Config Server. For the dry run, set"
                    + " spring.cloud.config.discovery.enabled=false, and import the server by its URL");
            return List.of();
        }
        String name = text("spring.application.name", "");
        CorrosionOptions options = EarlyOptions.of(
                binder, name.isEmpty() ? null : name, new DefaultResourceLoader(), CatalogTables.SCHEMA, false);
        Duration timeout = binder.bind("corrosion.discovery.config-server.timeout", Duration.class)
                .orElse(DEFAULT_TIMEOUT);
        if (timeout != null && !EarlyDatabase.fetch(options, timeout)) {
            log.warn("Received no catalogue from a peer within " + timeout.toMillis() + " ms; check that one of the"
                    + " seed nodes " + options.cluster().bootstrap() + " is reachable");
        }
        return find(serviceId);
    }

    private boolean isEnabled() {
        return isTrue("spring.cloud.config.discovery.enabled", false)
                && ENABLING_PROPERTIES.stream().allMatch(property -> isTrue(property, true));
    }

    private boolean isTrue(String property, boolean fallback) {
        return Boolean.TRUE.equals(binder.bind(property, Boolean.class).orElse(fallback));
    }

    private String text(String property, String fallback) {
        String text = binder.bind(property, String.class).orElse(fallback);
        return text == null ? fallback : text;
    }
}
