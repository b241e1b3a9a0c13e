package dev.corrosion.console;

import dev.corrosion.client.diagnosis.CallReason;
import dev.corrosion.http.ApiExtension.Call;
import dev.corrosion.sql.PlainSql;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** {@code instances}: instances in the order of their IDs, each with the reason why it is not called. */
record InstanceList(Database database) {

    private static final String FOUND = TextSearch.sql(
            "concat_ws(' ', s.instance_id, s.service, s.host || ':' || s.port, s.zone, s.version, n.name)", "?4");

    private static final String QUERY = String.format(Locale.ROOT, """
            SELECT s.instance_id, s.namespace, s.service, s.host, s.port, s.zone, s.version,
                coalesce(n.name, s.node_id) AS node, s.node_id, s.updated_at,
                substr(s.tags, 1, 2001) AS tags, substr(s.metadata, 1, 2001) AS metadata,
                (SELECT substr(group_concat(c.check_id || ' is ' || lower(c.status)
                        || iif(c.output = '', '', ': ' || c.output), '; '), 1, 2001)
                    FROM checks c WHERE c.instance_id = s.instance_id) AS checks,
                %s
            FROM service_instances s LEFT JOIN corrosion_members n ON n.id = s.node_id
            WHERE s.instance_id > ?1 AND (?2 = '' OR s.service = ?2) AND (?5 = '' OR s.node_id = ?5)
                AND (?3 = '' OR (NOT s.callable OR s.standing = 'OUT'))
                AND %s
            ORDER BY s.instance_id LIMIT %d""", CallReason.COLUMNS, FOUND, Page.SIZE + 1);

    /** Characters shown of tags, metadata and checks. The query reads one more. */
    private static final int MAX_DETAIL = 2000;

    /** Parameters: {@code after} an ID, {@code service}, {@code node} by its ID, {@code only=out}, {@code text}. */
    Fields answer(Call call) {
        List<Fields> rows = database.query(
                QUERY,
                InstanceList::view,
                Page.text(call, "after"),
                Page.text(call, "service"),
                Page.text(call, "only"),
                Page.text(call, "text").strip(),
                Page.text(call, "node"));
        return Page.ofQuery(rows, row -> String.valueOf(row.get("id")));
    }

    private static Fields view(ResultSet row) throws SQLException {
        boolean callable = row.getBoolean("callable");
        return new Fields()
                .with("id", row.getString("instance_id"))
                .with("namespace", row.getString("namespace"))
                .with("service", row.getString("service"))
                .with("address", row.getString("host") + ":" + row.getString("port"))
                .with("zone", row.getString("zone"))
                .with("version", row.getString("version"))
                .with("node", row.getString("node"))
                .with("nodeId", row.getString("node_id"))
                .with("standing", callable ? row.getString("standing") : "OUT")
                .with("reason", CallReason.text(PlainSql.row(row)))
                .with("drained", row.getString("drained") != null)
                .with("tags", detail(row.getString("tags")))
                .with("metadata", detail(row.getString("metadata")))
                .with("checks", detail(row.getString("checks")))
                .with("updatedAt", row.getLong("updated_at"));
    }

    private static String detail(@Nullable String text) {
        if (text == null || text.equals("[]") || text.equals("{}")) {
            return "";
        }
        return text.codePointCount(0, text.length()) > MAX_DETAIL ? text + "..." : text;
    }
}
