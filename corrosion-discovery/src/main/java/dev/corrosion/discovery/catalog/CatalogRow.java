package dev.corrosion.discovery.catalog;

import static dev.corrosion.discovery.catalog.Columns.text;

import dev.corrosion.IpNetwork;
import dev.corrosion.Row;
import dev.corrosion.discovery.ServiceStatus;
import dev.corrosion.discovery.Standing;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Row of an instance, with what the view {@code service_instances} adds. Any program may write to the table,
 * so invalid values are expected.
 *
 * @param row its columns; the object that the subscription keeps as well
 * @param service name of its service as it was written
 * @param tags its tags as JSON
 * @param callable whether host and port are valid
 * @param refused whether its node is lost, and its port has {@linkplain Refusals refused} a connection since
 */
public record CatalogRow(
        Row row,
        String id,
        String service,
        String tags,
        String nodeId,
        boolean callable,
        Standing standing,
        boolean refused) {

    private static final Pattern HOST = Pattern.compile("[]\\[A-Za-z0-9._:%-]+");
    private static final int MAX_PORT = 65_535;

    /** Returns a row whose standing is not known yet. */
    static CatalogRow of(Row row) {
        return new CatalogRow(
                row,
                text(row, "instance_id"),
                text(row, "service"),
                text(row, "tags"),
                text(row, "node_id"),
                isCallable(row),
                Standing.OUT,
                false);
    }

    public static boolean hasValidHost(Row row) {
        return row.get("host") instanceof String host && HOST.matcher(host).matches();
    }

    public static boolean isCallable(Row row) {
        return hasValidHost(row) && row.get("port") instanceof Long port && port > 0 && port <= MAX_PORT;
    }

    /** Returns whether no node that answers vouches for the address of this instance. With Eureka's API, the lease does. */
    boolean isOfLostNode(NodeAvailability nodes) {
        NodeAvailability.Node node = nodes.byId().get(nodeId);
        return callable
                && (node == null || node.standing() != Standing.UP)
                && !CatalogTables.EUREKA.equals(row.get("source"));
    }

    /**
     * Returns whether calls may go to this instance although its node is lost, so that its address may have a new owner. Host names do not
     * count, since services behind a proxy share them.
     */
    boolean mayBeReplaced(NodeAvailability nodes) {
        NodeAvailability.Node node = nodes.byId().get(nodeId);
        return node != null
                && node.standing() != Standing.UP
                && standing(nodes) != Standing.OUT
                && !CatalogTables.EUREKA.equals(row.get("source"))
                && row.get("host") instanceof String host
                && (host.isEmpty() || IpNetwork.isLiteral(host));
    }

    /** Returns whether another instance at the same address is of another service, and of a node that has started later. */
    boolean isReplacedBy(CatalogRow other, NodeAvailability nodes) {
        return !other.service.equals(service)
                && !other.nodeId.equals(nodeId)
                && other.row.get("node_started") instanceof Long started
                && started > Objects.requireNonNull(nodes.byId().get(nodeId)).startedAt();
    }

    /** Returns this row with the standing that follows from its status, its checks and its node. */
    CatalogRow on(NodeAvailability nodes, boolean replaced, Set<Port> refusals) {
        boolean refuses = !refusals.isEmpty() && isOfLostNode(nodes) && refusals.contains(Port.of(row));
        Standing now = replaced || refuses ? Standing.OUT : standing(nodes);
        return now == standing && refuses == refused
                ? this
                : new CatalogRow(row, id, service, tags, nodeId, callable, now, refuses);
    }

    private Standing standing(NodeAvailability nodes) {
        Object status = row.get("status");
        boolean unhealthy = ServiceStatus.DOWN.name().equals(status)
                && text(row, "status_detail").startsWith(CatalogTables.UNHEALTHY);
        if (!(unhealthy || ServiceStatus.UP.name().equals(status)) || row.getLong("critical") > 0) {
            return Standing.OUT;
        }
        Object source = row.get("source");
        if (CatalogTables.EUREKA.equals(source)) {
            return unhealthy ? Standing.KEPT : Standing.UP;
        }
        boolean ofClient = CatalogTables.CLIENT.equals(source);
        if (ofClient && !nodes.byId().containsKey(nodeId)) {
            return Standing.KEPT; // its agent may have been replaced before this node joined
        }
        Standing ofNode = nodes.standing(nodeId, row.get("node_started"), ofClient || CatalogTables.API.equals(source));
        return unhealthy && ofNode != Standing.OUT ? Standing.KEPT : ofNode;
    }
}
