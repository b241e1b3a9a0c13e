package dev.corrosion.client.traffic;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.internal.ModuleSql;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The instances that a rule names, and the key of its row. An empty text stands for any.
 *
 * @param namespace counts only together with a service
 * @param instance ID of an instance without the suffix of its key, which changes at a restart; or its host and port
 * @param machine name or ID of a node, or the host of instances
 */
public record Target(String namespace, String service, String instance, String machine, String version) {

    private static final List<String> KINDS = List.of("namespace", "service", "instance", "machine", "version");

    public Target {
        service = service.replace('_', '-').replace('.', '-').replace(' ', '-').toLowerCase(Locale.ROOT);
        instance = instance.indexOf('~') < 0 ? instance : instance.replaceFirst("~[0-9a-f]{12}$", "");
        namespace = service.isEmpty() ? "default" : namespace;
    }

    /** Creates a target from a function that returns the name of each kind. */
    public static Target of(UnaryOperator<String> name) {
        String[] all = KINDS.stream().map(name).toArray(String[]::new);
        return new Target(all[0], all[1], all[2], all[3], all[4]);
    }

    /** Returns a target that matches the instance with this key and no other. Its ID alone may not do, since rules ignore the suffix. */
    public static Target only(String key, List<Instance> all) {
        Instance one = all.stream()
                .filter(instance -> instance.key.equals(key))
                .findAny()
                .orElseThrow(() -> new CorrosionException("instance " + key + " is no longer registered"));
        return Stream.of("", text(one.row, "node_id"))
                .flatMap(machine -> Stream.of(key, text(one.row, "address"))
                        .map(name -> new Target(one.names.namespace, one.names.service, name, machine, "")))
                .filter(target -> all.stream().filter(target::matches).toList().equals(List.of(one)))
                .findFirst()
                .orElseThrow(() -> new CorrosionException(
                        "no rule can tell instance " + key + " from another with the same ID, address and node"));
    }

    List<String> names() {
        return List.of(namespace, service, instance, machine, version);
    }

    private String name(String kind) {
        return names().get(KINDS.indexOf(kind));
    }

    /** An instance, with the names by which rules know it. */
    public record Instance(String key, Target names, Row row) {

        /** The node of an instance of Eureka's API is any that has its lease, and says nothing about its machine. */
        private static final String QUERY = """
                SELECT s.namespace, s.service, s.instance_id AS instance, s.host || ':' || s.port AS address, s.host, s.node_id, s.source, s.status,
                    coalesce(nullif(s.version, ''), iif(json_valid(s.metadata), s.metadata ->> 'version', NULL)) AS version,
                    iif(s.source = 'eureka', s.host, coalesce(nullif(m.name, ''), n.name, s.node_id)) AS machine
                FROM services s LEFT JOIN machines m ON m.node_id = s.node_id
                    LEFT JOIN corrosion_members n ON n.id = s.node_id""";

        public static List<Instance> read(Corrosion corrosion) {
            return ModuleSql.query(corrosion, Statement.of(QUERY)).stream()
                    .map(row -> new Instance(text(row, "instance"), of(kind -> text(row, kind)), row))
                    .toList();
        }

        /** Returns what all instances of its service have in common. */
        Target service() {
            return new Target(names.namespace, names.service, "", "", "");
        }
    }

    static String text(Row row, String column) {
        return row.get(column) instanceof String text ? text : row.get(column) instanceof Number n ? n.toString() : "";
    }

    /** A row that names nothing matches nothing, so that a forgotten column does not drain the cluster. */
    boolean isEmpty() {
        return service.isEmpty() && instance.isEmpty() && machine.isEmpty();
    }

    boolean matches(Instance one) {
        return !isEmpty()
                && isOfService(one.names)
                && fits(version, one.names.version)
                && (fits(instance, one.names.instance) || instance.equals(one.row.get("address")))
                && (fits(machine, one.names.machine)
                        || machine.equals(one.row.get("host"))
                        || machine.equals(one.row.get("node_id")));
    }

    /** Returns whether another target has all the names that this one has. */
    boolean includes(Target other) {
        return isOfService(other)
                && fits(instance, other.instance)
                && fits(machine, other.machine)
                && fits(version, other.version);
    }

    /** Throws an exception that lists what exists, unless an instance matches. */
    void requireMatch(List<Instance> all) {
        Target whole = new Target(namespace, service, "", "", "");
        Stream<Target> known = service.isEmpty() || all.stream().anyMatch(whole::matches)
                ? all.stream()
                        .filter(one -> whole.includes(one.names))
                        .map(one -> of(kind -> name(kind).isEmpty() ? "" : one.names.name(kind)))
                : all.stream().map(Instance::service);
        if (all.stream().noneMatch(this::matches)) {
            String problem = "no instance matches " + this;
            String existing = ". There are: " + list(known);
            throw new LikelyMistake(problem + existing, problem + "; use --force if one is yet to come" + existing);
        }
    }

    static String list(Stream<?> names) {
        List<String> some =
                names.map(String::valueOf).distinct().sorted().limit(21).toList();
        return some.isEmpty() ? "none" : String.join(", ", some) + (some.size() > 20 ? ", ..." : "");
    }

    private boolean isOfService(Target other) {
        return service.isEmpty() || (service.equals(other.service) && namespace.equals(other.namespace));
    }

    private static boolean fits(String wanted, String name) {
        return wanted.isEmpty() || wanted.equals(name);
    }

    @Override
    public String toString() {
        return KINDS.stream()
                .filter(kind -> !name(kind).isEmpty() && !(kind.equals("namespace") && namespace.equals("default")))
                .map(kind -> kind + " " + name(kind))
                .collect(Collectors.joining(", ", "(", ")"));
    }
}
