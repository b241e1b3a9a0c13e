package dev.corrosion.discovery;

import dev.corrosion.Corrosion;
import dev.corrosion.Member;
import dev.corrosion.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/** Applies random changes to the discovery tables and to membership. */
public final class RandomCatalogHistory {

    static final List<String> SERVICES = List.of("mail", "orders", "stock");

    private static final int NODES = 7;
    private static final int INSTANCES = 24;
    private static final int MAX_TOGETHER = 5;

    private final FakeCluster cluster;
    private final List<String> services;
    private final Consumer<Statement> copy;
    private final Random random;
    private final List<Corrosion> nodes = new ArrayList<>();
    private Instant now = Instant.parse("2026-01-01T00:00:00Z");

    RandomCatalogHistory(FakeCluster cluster, long seed) {
        this(cluster, seed, SERVICES, statement -> {});
    }

    /** @param copy gets each statement that changes a table of discovery */
    public RandomCatalogHistory(FakeCluster cluster, long seed, List<String> services, Consumer<Statement> copy) {
        this.services = services;
        this.copy = copy;
        this.cluster = cluster;
        this.random = new Random(seed);
        for (int number = 1; number <= NODES; number++) {
            nodes.add(cluster.join(number, now));
        }
        for (int i = 0; i < INSTANCES; i++) {
            register();
        }
    }

    /** Returns the node whose catalogue is tested. */
    public Corrosion localNode() {
        return nodes.get(0);
    }

    /** Applies random changes and returns their description. */
    public String step() {
        now = now.plusMillis(anyOf(0, 0, 1, 20_000, 30_000, 59_999, 60_000, 60_001));
        cluster.setTime(now);
        StringBuilder description = new StringBuilder();
        int changes = random.nextInt(3) == 0 ? 1 + random.nextInt(MAX_TOGETHER) : 1;
        cluster.atomically(() -> {
            for (int i = 0; i < changes; i++) {
                description.append(change()).append("; ");
            }
        });
        return description.toString();
    }

    private String change() {
        return switch (random.nextInt(14)) {
            case 0, 1 -> changeMember();
            case 2 -> takeNodesDown();
            case 3 -> changeCheck();
            case 4, 5 ->
                write(
                        "UPDATE services SET status = ?, status_detail = ? WHERE instance_id = ?",
                        anyOf("UP", "UP", "DOWN", "DOWN", "DOWN", "up", "OUT_OF_SERVICE"),
                        anyOf("", "unhealthy: db DOWN", "unhealthy: ", "Unhealthy: db", "node maintenance"),
                        instanceId());
            case 6 ->
                random.nextInt(3) == 0
                        ? write("DELETE FROM services WHERE instance_id = ?", instanceId())
                        : write("UPDATE services SET updated_at = updated_at + 1 WHERE instance_id = ?", instanceId());
            case 7 ->
                write(
                        "UPDATE services SET tags = ?, metadata = ?, weight = ? WHERE instance_id = ?",
                        anyOf("[]", "[\"x\"]", "[\"y\", \"x\"]", "{"),
                        anyOf("{}", "{\"a\":\"c\"}"),
                        anyOf(1, 5),
                        instanceId());
            case 8 -> changeMachine();
            case 9 -> changeCheck();
            case 10, 11, 12 -> changeRule();
            default -> register();
        };
    }

    private String changeMember() {
        int number = 1 + random.nextInt(NODES - 1);
        Corrosion node = nodes.get(number);
        switch (random.nextInt(4)) {
            case 0 -> cluster.removeMember(node);
            case 1 -> nodes.set(number, cluster.join(number + 1, now));
            default -> cluster.state(node, anyOf(Member.State.values()));
        }
        cluster.changeHost(nodes.get(number), "10.0.1." + number / 2);
        return "member " + number;
    }

    /** Takes several nodes down at once, as in a partition. */
    private String takeNodesDown() {
        int until = 1 + random.nextInt(NODES - 1);
        nodes.subList(1, until + 1).forEach(node -> cluster.state(node, Member.State.DOWN));
        return "nodes down up to " + until;
    }

    private String changeMachine() {
        String node = nodes.get(random.nextInt(NODES)).actorId().toString();
        return random.nextInt(4) == 0
                ? write("DELETE FROM machines WHERE node_id = ?", node)
                : write(
                        "INSERT INTO machines (node_id, name, zone) VALUES (?, ?, ?)"
                                + " ON CONFLICT DO UPDATE SET name = excluded.name, zone = excluded.zone",
                        node,
                        anyOf("", "alpha", "beta"),
                        anyOf("", "north"));
    }

    private String changeCheck() {
        String instance = instanceId();
        String name = anyOf("tcp", "disk");
        return random.nextInt(3) == 0
                ? write("DELETE FROM checks WHERE instance_id = ? AND check_id = ?", instance, name)
                : write(
                        "INSERT INTO checks (instance_id, check_id, status, output) VALUES (?, ?, ?, ?)"
                                + " ON CONFLICT DO UPDATE SET status = excluded.status, output = excluded.output",
                        instance,
                        name,
                        anyOf("PASSING", "PASSING", "passing", "WARNING", "Warning", "CRITICAL", "critical", ""),
                        anyOf("", "refused", "\"Zürich\"\n", new byte[] {65}));
    }

    /** Writes what a traffic rule leaves in the table of checks. */
    private String changeRule() {
        int share = anyOf(0, 1, 500, 500, 3333, 7000, 10_000);
        String definition = share > 0 && occasionally() ? "{" : "{\"share\":" + share + "}";
        return write(
                "INSERT INTO checks (instance_id, check_id, status, output, definition) VALUES (?, '_traffic_rule', ?, ?, ?)"
                        + " ON CONFLICT DO UPDATE SET status = excluded.status, output = excluded.output, definition = excluded.definition",
                instanceId(),
                share == 0 ? "CRITICAL" : "PASSING",
                "Rule " + share,
                definition);
    }

    private String register() {
        Corrosion node = nodes.get(random.nextInt(NODES));
        long started = node.status().startedAt().toEpochMilli();
        return write(
                "INSERT INTO services (instance_id, namespace, service, node_id, node_started, host, port, status,"
                        + " metadata, tags, zone, source) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO UPDATE SET"
                        + " namespace = excluded.namespace, service = excluded.service, node_id = excluded.node_id,"
                        + " node_started = excluded.node_started, host = excluded.host, port = excluded.port,"
                        + " status = excluded.status, source = excluded.source",
                instanceId(),
                anyOf("default", "default", "second"),
                anyOf(services.toArray(String[]::new)),
                occasionally() ? "unknown-node" : node.actorId().toString(),
                occasionally() ? anyOf(started + 1, started - 1, "soon", started - 0.5) : started,
                occasionally()
                        ? anyOf("", "no host", new byte[] {65}, "x/y", "a\0b")
                        : anyOf("10.0.0.1", "a-b_c.example", "fd00::1"),
                occasionally() ? anyOf(0, 65536, -1, "web", 80.5) : anyOf(80, 65535),
                occasionally() ? "OUT_OF_SERVICE" : "UP",
                anyOf("{}", "{\"a\":\"b\"}", "nonsense"),
                anyOf("[]", "[\"x\"]", "{"),
                anyOf("", "north"),
                anyOf("", "", "client", "api", "consul", "eureka"));
    }

    private String write(String sql, Object... parameters) {
        cluster.write(Statement.of(sql, parameters));
        copy.accept(Statement.of(sql, parameters));
        return sql.substring(0, Math.min(sql.length(), 30)) + " " + List.of(parameters);
    }

    private boolean occasionally() {
        return random.nextInt(8) == 0;
    }

    private String instanceId() {
        return "i" + random.nextInt(INSTANCES);
    }

    @SafeVarargs
    private <T> T anyOf(T... values) {
        return values[random.nextInt(values.length)];
    }
}
