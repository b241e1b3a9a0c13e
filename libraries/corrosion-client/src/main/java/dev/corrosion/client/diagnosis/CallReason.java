package dev.corrosion.client.diagnosis;

import dev.corrosion.Row;

/**
 * Why an instance is not called, or only if there is no better one. Follows the order of the view {@code service_instances}, which
 * decides it.
 */
public final class CallReason {

    /** Columns that a row needs, of {@code service_instances s} and its {@code corrosion_members n}. */
    public static final String COLUMNS = """
            s.standing, s.callable, s.status, substr(s.status_detail, 1, 500) AS detail, s.source, n.state,
            s.node_started < n.started_at AS outdated,
            (SELECT substr(output, 1, 1000) FROM checks c
                WHERE c.instance_id = s.instance_id AND c.check_id = '_traffic_rule' AND c.status = 'CRITICAL') AS drained,
            (SELECT substr(group_concat(c.check_id || ': ' || coalesce(nullif(substr(c.output, 1, 256), ''),
                'critical, without any output so far'), '; '), 1, 1000) FROM checks c
                WHERE c.instance_id = s.instance_id AND upper(c.status) NOT IN ('PASSING', 'WARNING')) AS critical""";

    private CallReason() {}

    /** Returns a sentence without a full stop, or an empty text if the instance is called. */
    public static String text(Row instance) {
        if (!instance.getBoolean("callable") || "OUT".equals(instance.get("standing"))) {
            return cause(instance);
        }
        return "UP".equals(instance.get("standing")) ? "" : cause(instance) + "; called only if no instance is UP";
    }

    /** Returns why an instance is not UP. What it reported last may be out of date, so trouble of its node is named too. */
    static String cause(Row instance) {
        if (!instance.getBoolean("callable")) {
            return "It is registered without a valid host and port";
        }
        String own = instance.get("drained") instanceof String rule ? rule : ofInstance(instance);
        String node = ofNode(instance);
        return own.isEmpty() || node.isEmpty() ? own + node : own + ". " + node;
    }

    private static String ofInstance(Row instance) {
        if (!"UP".equals(instance.get("status"))) {
            String detail = instance.getString("detail");
            return "It reports " + instance.get("status") + (detail == null || detail.isBlank() ? "" : ": " + detail);
        }
        return instance.get("critical") == null ? "" : "A check is critical: " + instance.get("critical");
    }

    private static String ofNode(Row instance) {
        if ("eureka".equals(instance.get("source"))) {
            return ""; // its lease decides
        }
        String state = instance.getString("state");
        if (state == null) {
            return "Its node is not a member of the cluster";
        }
        if (instance.getBoolean("outdated")) {
            return "Its node has restarted, and the instance has not registered again";
        }
        boolean outlivesNode = "api".equals(instance.get("source")) || "client".equals(instance.get("source"));
        return switch (state) {
            case "ALIVE" -> "";
            case "LEFT" -> "Its node has left";
            case "DOWN" ->
                "KEPT".equals(instance.get("standing")) && !outlivesNode
                        ? "Its node is down, as are many others: this node may be the one that is cut off"
                        : "Its node is down";
            default -> "Its node is suspect";
        };
    }
}
