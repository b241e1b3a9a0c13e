package dev.corrosion.discovery.entries;

import dev.corrosion.discovery.Standing;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Entries of the catalogue, as needed for Consul's API. */
public final class CatalogEntities {

    /** Statuses of checks from best to worst. */
    private static final List<String> STATUSES = List.of("passing", "warning", "critical");

    /** ID of the check that stands for the maintenance of a node. */
    public static final String NODE_MAINTENANCE = "_node_maintenance";

    /** The same for an instance, followed by its ID. */
    public static final String SERVICE_MAINTENANCE = "_service_maintenance:";

    private CatalogEntities() {}

    /**
     * A node.
     *
     * @param standing as seen by this node
     * @param changed time of the last change in milliseconds since the epoch
     */
    public record Node(
            String id, String name, String address, Standing standing, Map<String, String> metadata, long changed) {

        public static final Node SAMPLE = new Node("", "", "", Standing.UP, Map.of(), 0);

        public boolean is(String idOrName) {
            return id.equals(idOrName) || name.equals(idOrName);
        }

        /**
         * Returns whether clients should take the node for dead.
         *
         * @param needed whether it has an instance that callers choose, which counts while this node may be the one that is cut off
         */
        public boolean hasFailed(boolean needed) {
            return standing == Standing.OUT || (standing == Standing.KEPT && !needed);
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

        public static final Check SAMPLE = new Check("", "", "", "", "", "", false);

        /** Returns the check by which Consul's clients know a dead node. Like Consul's, it has no warning. */
        public static Check serfHealth(boolean failed) {
            return new Check(
                    "serfHealth",
                    "Serf Health Status",
                    "",
                    failed ? "critical" : "passing",
                    failed ? "The node is down or has left" : "",
                    "",
                    true);
        }

        /** Returns the check that shows the standing of a node or an instance. */
        public static Check standing(String name, Standing standing, String output) {
            String status =
                    switch (standing) {
                        case UP -> "passing";
                        case SUSPECT, KEPT -> "warning";
                        case OUT -> "critical";
                    };
            return new Check("standing", name, "", status, output, "", true);
        }

        /** Returns this check with another status, and with the reason for that as its notes. */
        public Check reportedAs(String reported, String reason) {
            return reported.equals(status) ? this : new Check(id, name, reason, reported, output, type, ofNode);
        }

        /** Returns the check that stands for the maintenance of an instance. */
        public static Check maintenance(String instance, String reason) {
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
        public static Check nodeMaintenance(String reason) {
            return new Check(NODE_MAINTENANCE, "Node Maintenance Mode", reason, "critical", "", "maintenance", true);
        }
    }

    /**
     * An instance of a service.
     *
     * @param chosen whether callers should choose this instance, as in {@code healthy_instances}
     * @param lost whether callers avoid it because its node has failed, or the run of the node that registered it has ended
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
            boolean lost,
            List<Check> checks,
            long created,
            long changed) {

        public static final Instance SAMPLE = new Instance(
                Node.SAMPLE, "", "", "", List.of(), "", 0, Map.of(), 1, true, false, List.of(Check.SAMPLE), 0, 0);

        /** Returns this instance with all checks passing, as Consul's clients expect of what they get for {@code ?passing}. */
        public Instance passing() {
            List<Check> passing = checks.stream()
                    .map(check -> check.reportedAs("passing", "The service has no better instance"))
                    .toList();
            return new Instance(
                    node, id, service, namespace, tags, host, port, metadata, weight, chosen, lost, passing, created,
                    changed);
        }

        /** Returns the worst status of its checks: passing, warning or critical. */
        public String status() {
            return checks.stream()
                    .map(Check::status)
                    .max(Comparator.comparing(STATUSES::indexOf))
                    .orElse("critical");
        }
    }
}
