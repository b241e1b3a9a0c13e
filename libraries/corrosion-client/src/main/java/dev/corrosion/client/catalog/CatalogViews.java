package dev.corrosion.client.catalog;

import dev.corrosion.Statement;
import dev.corrosion.client.protocol.Operation;
import dev.corrosion.client.traffic.TrafficRule;
import dev.corrosion.internal.RefusedPort;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Applies the refusals that an agent has in memory to queries of its views. Leaving rows out of a result would not do: without a
 * refused instance, others may be the best ones, and get its share.
 */
public final class CatalogViews {

    /** SQL for the share that {@code checks c} of a traffic rule gives, in hundredths of a percent. */
    public static final String SHARE =
            "abs(CAST(iif(json_valid(c.definition), json_extract(c.definition, '$.share'), 0) AS INTEGER) % 10001)";

    /**
     * The query of the view {@code healthy_instances}. It compares standings by name, where UP sorts above SUSPECT and SUSPECT above
     * KEPT. It uses a window function partitioned by service with BINARY collation: only then does SQLite push a condition on the
     * service down, instead of reading all services. Where a traffic rule gives a share, {@code weight} is the part of the calls in
     * hundredths of a percent.
     */
    public static final String HEALTHY = String.format(Locale.ROOT, """
            SELECT instance_id, namespace, service, service_group, node_id, node_started, host, port, secure,
                scheme, zone, version,
                iif(given = 0, weight, max(1, CAST(round(coalesce(share, 10000 - given) * part) AS INTEGER))) AS weight,
                tags, metadata, source, status, status_detail, registered_at, updated_at, callable, standing
            FROM (SELECT *, round(total(share * part) OVER (PARTITION BY namespace, service COLLATE BINARY)) AS given
                FROM (SELECT *, own / total(own) OVER (PARTITION BY namespace, service COLLATE BINARY, rule) AS part
                    FROM (SELECT s.*, iif(typeof(weight) = 'integer', max(1, weight), 1) AS own,
                            nullif(%1$s, 0) AS share, iif(%1$s > 0, c.definition, NULL) AS rule,
                            max(standing) FILTER (WHERE callable AND standing <> 'OUT')
                                OVER (PARTITION BY namespace, service COLLATE BINARY) AS best
                        FROM service_instances s LEFT JOIN checks c ON c.instance_id = s.instance_id AND c.check_id = '%2$s')
                    WHERE callable AND standing = best))
            WHERE share IS NOT NULL OR given < 10000""", SHARE, TrafficRule.CHECK);

    private static final Set<String> VIEWS = Set.of("service_instances", "healthy_instances");

    private CatalogViews() {}

    /**
     * Returns a query in whose views the instances at refused ports are OUT.
     *
     * @param refused asked only if the query names a view, since other queries need no right to read the catalogue
     */
    public static Statement withRefusals(Statement query, Supplier<Operation.PortList> refused) {
        List<SqlToken> tokens = SqlTokenizer.tokenize(query.sql());
        if (tokens.stream().noneMatch(token -> VIEWS.contains(SqlNames.lower(token.name())))) {
            return query;
        }
        SqlToken first = tokens.get(0);
        List<RefusedPort> ports = first.is("SELECT") || first.is("VALUES") || first.is("WITH")
                ? refused.get().ports()
                : List.of();
        if (ports.isEmpty()) {
            return query;
        }
        String literals = ports.stream().map(CatalogViews::literal).sorted().collect(Collectors.joining(", "));
        String views = views(literals);
        String sql = query.sql();
        if (first.is("WITH")) {
            int end = (tokens.get(1).is("RECURSIVE") ? tokens.get(1) : first).end();
            sql = sql.substring(0, end) + " " + views + "," + sql.substring(end);
        } else {
            sql = "WITH " + views + " " + sql;
        }
        return new Statement(sql, query.parameters(), query.named());
    }

    /** Returns common table expressions that hide the views. */
    private static String views(String literals) {
        return String.format(Locale.ROOT, """
            service_instances AS (
                SELECT instance_id, namespace, service, service_group, node_id, node_started, host, port, secure, scheme, zone,
                    version, weight, tags, metadata, source, status, status_detail, registered_at, updated_at, callable,
                    iif(standing <> 'UP' AND source <> 'eureka' AND hex(node_id || ' ' || host || ' ' || port) IN (%s),
                        'OUT', standing) AS standing
                FROM main.service_instances),
            healthy_instances AS (%s)""", literals, HEALTHY);
    }

    /** Any program may write IDs and hosts, so they are compared as hex digits. */
    private static String literal(RefusedPort port) {
        String text = port.nodeId() + " " + port.host() + " " + port.number();
        return "'" + HexFormat.of().withUpperCase().formatHex(text.getBytes(StandardCharsets.UTF_8)) + "'";
    }
}
