package dev.corrosion.discovery.consul;

import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Entries of the catalogue, as needed for Consul's API. */
public final class CatalogEntities {

    /** Statuses of checks from best to worst. */
    private static final List<String> STATUSES = List.of("passing", "warning", "critical");

    /** ID of the check that stands for the maintenance of a node. */
    static final String NODE_MAINTENANCE = "_node_maintenance";

    /** The same for an instance, followed by its ID. */
    static final String SERVICE_MAINTENANCE = "_service_maintenance:";

    private CatalogEntities() {}

    /**
     * A node.
     *
     * @param status passing, warning or critical, as seen by this node
     * @param changed time of the last change in milliseconds since the epoch
     */
    public record Node(
            String id, String name, String address, String status, Map<String, String> metadata, long changed) {

        static final Node SAMPLE = new Node("", "", "", "", Map.of(), 0);

        boolean is(String idOrName) {
            return id.equals(idOrName) || name.equals(idOrName);
        }
    }

    /**
     * A check.
     *
     * @param type type of the check, such as {@code http}
     * @param ofNode whether the check is reported for the node instead of the instance
     */
    public record Check(
            String id, String name, String notes, String status, String output, String type, boolean ofNode) {

        static final Check SAMPLE = new Check("", "", "", "", "", "", false);

        /** Returns the check that stands for the maintenance of an instance. */
        static Check maintenance(String instance, String reason) {
            return new Check(
                    SERVICE_MAINTENANCE + instance,
                    "Service Maintenance Mode",
                    reason,
                    "critical",
                    "",
                    "maintenance",
                    false);
        }

        /** Returns the check that stands for the maintenance of a node. */
        static Check nodeMaintenance(String reason) {
            return new Check(NODE_MAINTENANCE, "Node Maintenance Mode", reason, "critical", "", "maintenance", true);
        }
    }

    /**
     * An instance of a service.
     *
     * @param chosen whether callers should choose this instance, as in {@code healthy_instances}
     * @param created time of the registration in milliseconds since the epoch
     * @param changed time of the last change in milliseconds since the epoch
     */
    public record Instance(
            Node node,
            String id,
            String service,
            String namespace,
            List<String> tags,
            String host,
            long port,
            Map<String, String> metadata,
            long weight,
            boolean chosen,
            List<Check> checks,
            long created,
            long changed) {

        static final Instance SAMPLE =
                new Instance(Node.SAMPLE, "", "", "", List.of(), "", 0, Map.of(), 1, true, List.of(Check.SAMPLE), 0, 0);

        /** Returns the worst status of its checks: passing, warning or critical. */
        public String status() {
            return checks.stream()
                    .map(Check::status)
                    .max(Comparator.comparing(STATUSES::indexOf))
                    .orElse("critical");
        }
    }
}
