package dev.corrosion.discovery.catalog;

import dev.corrosion.client.catalog.CatalogViews;
import dev.corrosion.discovery.Standing;
import dev.corrosion.internal.BuiltInSchemas;
import dev.corrosion.spring.CorrosionSchema;
import java.util.Locale;

/**
 * Schema of the replicated tables of discovery, and of the views that combine them with membership.
 *
 * <p>{@code machines} has one row per node, {@code services} one per instance, {@code checks} one per check of an
 * instance. A row is written only by the node in its {@code node_id}; other nodes delete it after that node has been absent
 * for long. {@code traffic_rules} has what operators want; it acts through rows in {@code checks}, which any node may write.
 * Times are milliseconds since the epoch, lists and maps are JSON.
 *
 * <p>Instances with {@code source = 'client'} were registered by applications that use the node as their agent, those with
 * {@code source = 'api'} through Consul's API. Both survive a restart of the node; see {@link Standing#SUSPECT}.
 * Those with {@code source = 'eureka'} have a lease, and do not depend on the state of their node. A node that has clients of
 * Eureka's API also has a row in {@code checks} without an instance; see {@link #EUREKA_AGENT}.
 *
 * <p>{@code service_instances} adds two columns to each instance: {@code standing}, its {@link Standing} as seen by
 * this node, and {@code callable}, whether it has a valid host and port. {@code healthy_instances} contains the
 * instances that callers should choose from. {@code CorrosionDiscovery} applies the same rules in memory and gives the
 * same answers. The views compare service names without regard to case.
 */
public final class CatalogTables {

    /** Value of the column {@code source} for instances of applications that use a node as their agent. */
    public static final String CLIENT = "client";

    /** Value of the column {@code source} for instances that were registered through Consul's API. */
    public static final String API = "api";

    /** Value of the column {@code source} for instances of Eureka's API, whose clients can turn to any node. */
    public static final String EUREKA = "eureka";

    /** Value of {@code checks.kind} in the row by which a node announces that it has clients of Eureka's API. */
    public static final String EUREKA_AGENT = "agent";

    /** Key in the column {@code metadata} for the fields that only Consul's API has. Consul reserves keys with this prefix. */
    public static final String CONSUL_FIELDS = "consul-fields";

    /** Start of {@code status_detail} if an instance is DOWN only by its health indicators; see {@link Standing#KEPT}. */
    public static final String UNHEALTHY = "unhealthy: ";

    /** SQL condition for {@code checks c} that fail. Any program may write a status, so unknown ones count as critical. */
    public static final String CRITICAL = "upper(c.status) NOT IN ('PASSING', 'WARNING')";

    /** Nodes that went down within this many milliseconds of each other count as lost together. */
    public static final long LOST_TOGETHER_MILLIS = 60_000;

    /** SQL condition for rows whose status allows calls, at least as a last resort. */
    public static final String SERVING =
            "(status = 'UP' OR status = 'DOWN' AND status_detail GLOB '" + UNHEALTHY + "*')";

    private static final String TABLES = """
            -- corrosion:priority machines services checks traffic_rules
            -- corrosion:rewritten machines services checks
            CREATE TABLE machines (
                node_id TEXT NOT NULL PRIMARY KEY,
                name TEXT NOT NULL DEFAULT '',
                host TEXT NOT NULL DEFAULT '',
                addresses TEXT NOT NULL DEFAULT '[]',
                cluster_address TEXT NOT NULL DEFAULT '',
                region TEXT NOT NULL DEFAULT '',
                zone TEXT NOT NULL DEFAULT '',
                version TEXT NOT NULL DEFAULT '',
                metadata TEXT NOT NULL DEFAULT '{}',
                started_at INTEGER NOT NULL DEFAULT 0,
                updated_at INTEGER NOT NULL DEFAULT 0
            );
            CREATE TABLE services (
                instance_id TEXT NOT NULL PRIMARY KEY,
                namespace TEXT NOT NULL DEFAULT 'default',
                service TEXT NOT NULL DEFAULT '',
                service_group TEXT NOT NULL DEFAULT '',
                node_id TEXT NOT NULL DEFAULT '',
                node_started INTEGER NOT NULL DEFAULT 0,
                host TEXT NOT NULL DEFAULT '',
                port INTEGER NOT NULL DEFAULT 0,
                secure INTEGER NOT NULL DEFAULT 0,
                scheme TEXT NOT NULL DEFAULT '',
                zone TEXT NOT NULL DEFAULT '',
                version TEXT NOT NULL DEFAULT '',
                weight INTEGER NOT NULL DEFAULT 1,
                tags TEXT NOT NULL DEFAULT '[]',
                metadata TEXT NOT NULL DEFAULT '{}',
                source TEXT NOT NULL DEFAULT '',
                status TEXT NOT NULL DEFAULT 'DOWN',
                status_detail TEXT NOT NULL DEFAULT '',
                registered_at INTEGER NOT NULL DEFAULT 0,
                updated_at INTEGER NOT NULL DEFAULT 0
            );
            CREATE INDEX services_by_node ON services (node_id);
            CREATE INDEX services_by_name ON services (namespace, service COLLATE NOCASE);
            CREATE TABLE checks (
                instance_id TEXT NOT NULL,
                check_id TEXT NOT NULL,
                node_id TEXT NOT NULL DEFAULT '',
                kind TEXT NOT NULL DEFAULT '',
                status TEXT NOT NULL DEFAULT 'CRITICAL',
                output TEXT NOT NULL DEFAULT '',
                definition TEXT NOT NULL DEFAULT '{}',
                updated_at INTEGER NOT NULL DEFAULT 0,
                PRIMARY KEY (instance_id, check_id)
            );
            CREATE TABLE traffic_rules (
                -- @corrosion latest-write-wins
                -- @corrosion expires-at expires_at
                namespace TEXT NOT NULL DEFAULT 'default',
                service TEXT NOT NULL DEFAULT '',
                instance TEXT NOT NULL DEFAULT '',
                machine TEXT NOT NULL DEFAULT '',
                version TEXT NOT NULL DEFAULT '',
                share REAL DEFAULT 0 CHECK (share BETWEEN 0 AND 100),
                set_by TEXT NOT NULL DEFAULT '',
                reason TEXT NOT NULL DEFAULT '',
                updated_at INTEGER NOT NULL DEFAULT 0,
                expires_at INTEGER,
                seen INTEGER,
                PRIMARY KEY (namespace, service, instance, machine, version)
            );
            """;

    /** {@code service_nodes.standing} is the ordinal of {@link Standing}: 0 for UP to 3 for OUT. */
    private static final String VIEWS = String.format(
            Locale.ROOT,
            """
            CREATE VIEW service_nodes AS
                SELECT id AS node_id, started_at, state, CASE
                    WHEN state = 'ALIVE' THEN 0
                    WHEN state <> 'LEFT' AND EXISTS (SELECT 1 FROM corrosion_members later
                        WHERE later.host = m.host AND later.port = m.port AND later.started_at > m.started_at) THEN 3
                    WHEN state = 'SUSPECT' THEN 1
                    WHEN state = 'DOWN' AND (SELECT count(*) FROM corrosion_members lost
                            WHERE lost.state = 'DOWN' AND abs(lost.since - m.since) <= %1$d)
                        >= (SELECT count(*) FROM corrosion_members WHERE state IN ('ALIVE', 'SUSPECT')) THEN 2
                    ELSE 3 END AS standing
                FROM corrosion_members m;
            CREATE VIEW service_instances AS
                SELECT s.instance_id, s.namespace, s.service COLLATE NOCASE AS service, s.service_group, s.node_id,
                    s.node_started, s.host, s.port, s.secure, s.scheme, s.zone, s.version, s.weight, s.tags, s.metadata,
                    s.source, s.status, s.status_detail, s.registered_at, s.updated_at,
                    typeof(s.port) = 'integer' AND s.port BETWEEN 1 AND 65535 AND typeof(s.host) = 'text'
                        AND s.host <> '' AND instr(s.host, char(0)) = 0
                        AND s.host NOT GLOB '*[^]A-Za-z0-9._:%%[-]*' AS callable,
                    CASE
                    WHEN NOT %2$s THEN 'OUT'
                    WHEN EXISTS (SELECT 1 FROM checks c
                        WHERE c.instance_id = s.instance_id AND %3$s) THEN 'OUT'
                    WHEN s.source = 'eureka' THEN iif(s.status = 'UP', 'UP', 'KEPT')
                    WHEN n.node_id IS NULL THEN CASE
                        WHEN s.source = 'client' THEN 'KEPT'
                        WHEN (SELECT count(*) FROM corrosion_members WHERE state IN ('ALIVE', 'SUSPECT')) > 1 THEN 'OUT'
                        ELSE 'KEPT' END
                    WHEN n.state <> 'ALIVE' AND typeof(s.host) = 'text' AND (s.host NOT GLOB '*[^0-9.]*' OR s.host GLOB '*:*')
                        AND EXISTS (SELECT 1 FROM services later
                            WHERE later.namespace = s.namespace AND later.port = s.port AND later.host = s.host
                                AND later.service <> s.service AND later.node_id <> s.node_id
                                AND typeof(later.node_started) = 'integer' AND later.node_started > n.started_at) THEN 'OUT'
                    WHEN s.source IN ('client', 'api') AND (n.state = 'LEFT' OR s.node_started < n.started_at)
                        THEN iif(s.status = 'UP', 'SUSPECT', 'KEPT')
                    WHEN s.node_started < n.started_at THEN 'OUT'
                    WHEN s.source IN ('client', 'api') AND n.standing >= 2 THEN 'KEPT'
                    WHEN s.status <> 'UP' AND n.standing < 3 THEN 'KEPT'
                    WHEN n.standing = 0 THEN 'UP'
                    WHEN n.standing = 1 THEN 'SUSPECT'
                    WHEN n.standing = 2 THEN 'KEPT'
                    ELSE 'OUT' END AS standing
                FROM services s LEFT JOIN service_nodes n ON n.node_id = s.node_id;
            CREATE VIEW healthy_instances AS
                %4$s;
            """,
            LOST_TOGETHER_MILLIS,
            SERVING,
            CRITICAL,
            CatalogViews.HEALTHY.indent(4).strip());

    /** Schema to contribute to the node. */
    public static final CorrosionSchema SCHEMA = new CorrosionSchema(BuiltInSchemas.DISCOVERY, TABLES + VIEWS);

    private CatalogTables() {}
}
