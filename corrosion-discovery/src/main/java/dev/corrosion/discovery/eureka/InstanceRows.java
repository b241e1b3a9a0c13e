package dev.corrosion.discovery.eureka;

import static dev.corrosion.discovery.catalog.Columns.text;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.discovery.ServiceStatus;
import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.discovery.catalog.Columns;
import dev.corrosion.discovery.catalog.ManagementMetadata;
import dev.corrosion.discovery.eureka.Instance.Name;
import dev.corrosion.discovery.eureka.Instance.Status;
import dev.corrosion.discovery.eureka.Registration.Origin;
import dev.corrosion.discovery.eureka.Registration.State;
import dev.corrosion.discovery.writer.CatalogWrite;
import dev.corrosion.discovery.writer.WantedRow;
import dev.corrosion.internal.AddressText;
import dev.corrosion.internal.Sha256;
import dev.corrosion.spring.StandardJsonParser;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.json.JsonWriter;

/**
 * Converts between instances and rows. An instance has a row in {@code services} with what all callers need, and one in {@code
 * checks} whose {@code definition} has its other fields.
 *
 * <p>The key of the rows depends on their owner. An instance that moves gets new rows, so its former agent can only delete the
 * old ones, even if it has not heard of the move.
 */
final class InstanceRows {

    private static final String CHECK = "eureka";
    private static final String COPY = "copy";
    private static final String EXPIRED = "its agent is absent, and no other one has received a heartbeat";
    private static final int KEY_BYTES = 6;

    private static final JsonWriter<Object> JSON = JsonWriter.standard();

    private InstanceRows() {}

    /** Returns the ID with a suffix, which discovery clients remove. */
    static String key(String namespace, Name name, String node) {
        byte[] hash = Sha256.newDigest()
                .digest(String.join("\n", node, namespace, name.app()).getBytes(StandardCharsets.UTF_8));
        return name.id() + "~" + HexFormat.of().formatHex(hash, 0, KEY_BYTES);
    }

    /** Returns the query for the rows of an ID, in all applications and with all owners. */
    static Statement select(String namespace, String id) {
        return Statement.of(
                "SELECT s.*, json_array(" + Columns.CHECK + ") AS checks FROM services s"
                        + " CROSS JOIN checks c ON c.instance_id = s.instance_id AND c.check_id = ?"
                        + " WHERE s.instance_id BETWEEN ? AND ? AND +s.namespace = ?",
                CHECK,
                id + "~0",
                id + "~g",
                namespace);
    }

    /** Returns the rows of an instance. */
    static List<WantedRow> wanted(String namespace, Registration row) {
        Map<String, Object> owner = Map.of("node_id", row.node(), "updated_at", row.updated());
        WantedRow service = WantedRow.service(row.key())
                .setAll(columns(row.instance()))
                .set("namespace", namespace)
                .set("metadata", JSON.writeToString(new TreeMap<>(row.instance().metadata())))
                .set("source", CatalogTables.EUREKA)
                .set("node_started", Long.MAX_VALUE) // outlasts restarts
                .set("registered_at", row.registered());
        Map<String, Object> definition = InstanceFields.of(row.instance());
        definition.remove(InstanceFields.METADATA);
        definition.put("name", "Lease of Eureka's API");
        definition.put(COPY, row.origin() == Origin.COPY);
        WantedRow check = WantedRow.check(row.key(), CHECK)
                .set("kind", "ttl")
                .set("status", "PASSING")
                .set("definition", JSON.writeToString(definition));
        return List.of(service.setAll(owner), check.setAll(owner));
    }

    /**
     * Takes out the instance of an absent node. It is not deleted, so that a node that was only cut off
     * can tell this from a deregistration.
     *
     * @param lastResort whether it is still called if its service has no better instance
     */
    static void expire(CatalogWrite write, String key, boolean lastResort) {
        write.setStatus(
                ServiceStatus.DOWN, (lastResort ? CatalogTables.UNHEALTHY : "") + EXPIRED, "instance_id = ?", key);
    }

    /** Spring's clients find a service by its first virtual host name, not by the name of the application. */
    private static Map<String, Object> columns(Instance instance) {
        String vip = instance.text(Instance.VIP).split(",", -1)[0].strip();
        Map<String, String> metadata = instance.metadata();
        String weight = metadata.getOrDefault(Instance.WEIGHT, "");
        boolean overridden = instance.override() == instance.status() && instance.status() != Status.UP;
        Map<String, Object> columns = new TreeMap<>();
        columns.put("service", vip.isEmpty() ? instance.name().app().toLowerCase(Locale.ROOT) : vip);
        columns.put("host", instance.text(Instance.HOST));
        columns.put("port", (long) instance.endpoint().called());
        columns.put("secure", instance.endpoint().secure() ? 1L : 0L);
        columns.put("scheme", instance.endpoint().secure() ? "https" : "http");
        columns.put(
                "zone",
                metadata.getOrDefault("zone", instance.dataCenter().metadata().getOrDefault("availability-zone", "")));
        columns.put("weight", weight.matches("[1-9][0-9]{0,8}") ? Long.parseLong(weight) : 1L);
        columns.put("status", (instance.status() == Status.UNKNOWN ? Status.DOWN : instance.status()).name());
        columns.put("status_detail", overridden ? "overridden through Eureka's API" : "");
        return columns;
    }

    /** Reads any row of the catalogue, with a column {@code checks} as {@link Columns#CHECK} describes it. */
    static Registration read(Row row) {
        Registration registered = CatalogTables.EUREKA.equals(row.get("source")) ? readRegistered(row) : null;
        return registered == null ? registration(row, other(row), Origin.OTHER, State.INTACT) : registered;
    }

    private static @Nullable Registration readRegistered(Row row) {
        try {
            for (Object check : StandardJsonParser.INSTANCE.parseList(text(row, "checks"))) {
                if (check instanceof List<?> columns && CHECK.equals(columns.get(0))) {
                    Map<String, Object> fields = StandardJsonParser.INSTANCE.parseMap(String.valueOf(columns.get(4)));
                    fields.put(InstanceFields.METADATA, Columns.map(text(row, "metadata")));
                    Instance read = InstanceFields.read(fields, 0);
                    // A client cannot register the override UNKNOWN, but an operator can set it.
                    Status override = Status.find(String.valueOf(fields.get(InstanceFields.OVERRIDE)));
                    Instance instance = read.with(read.status(), override, read.dirty());
                    Origin origin = Boolean.TRUE.equals(fields.get(COPY)) ? Origin.COPY : Origin.CLIENT;
                    return registration(row, instance, origin, state(row, instance));
                }
            }
            return null;
        } catch (IllegalArgumentException e) {
            return null; // any program may write to the tables
        }
    }

    private static State state(Row row, Instance instance) {
        if (text(row, "status_detail").endsWith(EXPIRED)) {
            return State.EXPIRED;
        }
        return WantedRow.service(text(row, "instance_id"))
                        .setAll(columns(instance))
                        .matches(row)
                ? State.INTACT
                : State.ALTERED;
    }

    private static Registration registration(Row row, Instance instance, Origin origin, State state) {
        return new Registration(
                instance,
                origin,
                state,
                text(row, "instance_id"),
                text(row, "node_id"),
                Columns.number(row, "registered_at"),
                Columns.number(row, "updated_at"));
    }

    /** Describes an instance that was registered in another way. Its key is its ID, since only that is unique. */
    private static Instance other(Row row) {
        String service = text(row, "service");
        String host = text(row, "host");
        int port = (int) Columns.number(row, "port");
        Map<String, String> metadata = Columns.metadata(row);
        metadata.remove(CatalogTables.CONSUL_FIELDS);
        boolean secure = Boolean.parseBoolean(metadata.get("secure"));
        List<String> tags = Columns.tags(text(row, "tags"));
        if (!tags.isEmpty()) {
            metadata.put("tags", String.join(",", tags));
        }
        if (Columns.number(row, "weight") > 1) {
            metadata.put(Instance.WEIGHT, text(row, "weight"));
        }
        String scheme = secure ? "https" : "http";
        Map<String, String> texts = new HashMap<>(Map.of(
                Instance.HOST, AddressText.bracketed(host),
                Instance.IP, host,
                Instance.VIP, service,
                Instance.SECURE_VIP, service));
        texts.put("homePageUrl", scheme + "://" + AddressText.bracketed(host) + ":" + port + "/");
        if (List.of("", CatalogTables.CLIENT).contains(text(row, "source"))) {
            texts.put("healthCheckUrl", healthUrl(metadata, scheme, host, port)); // Spring Boot Admin needs it
        }
        return new Instance(
                new Name(service, text(row, "instance_id")),
                Objects.requireNonNullElse(Status.find(text(row, "status")), Status.DOWN),
                null,
                Math.max(0, Columns.number(row, "updated_at")),
                new Instance.Endpoint(port, !secure, secure ? port : 443, secure),
                Instance.Lease.DEFAULT,
                Map.copyOf(texts),
                Instance.DataCenter.OWN,
                InstanceFields.metadata(metadata));
    }

    private static String healthUrl(Map<String, String> metadata, String scheme, String host, int port) {
        String path = "/" + metadata.getOrDefault(ManagementMetadata.PATH, "actuator") + "/"
                + metadata.getOrDefault(ManagementMetadata.HEALTH_PATH, "health");
        return metadata.getOrDefault(ManagementMetadata.SCHEME, scheme) + "://"
                + AddressText.bracketed(metadata.getOrDefault(ManagementMetadata.ADDRESS, host)) + ":"
                + metadata.getOrDefault(ManagementMetadata.PORT, String.valueOf(port)) + path.replaceAll("/+", "/");
    }
}
