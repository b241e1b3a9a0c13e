package dev.corrosion.client.traffic;

import dev.corrosion.Row;
import java.util.Locale;
import java.util.StringJoiner;

/**
 * The instances that a rule names, and the key of its row. An empty text stands for any.
 *
 * @param namespace counts only together with a service
 * @param instance ID of an instance, or its host and port
 * @param machine name or ID of a node, or the host of instances
 */
public record Target(String namespace, String service, String instance, String machine, String version) {

    public Target {
        service = normalize(service);
        namespace = service.isEmpty() ? "default" : namespace;
    }

    private static String normalize(String service) {
        return service.replace('_', '-').replace('.', '-').replace(' ', '-').toLowerCase(Locale.ROOT);
    }

    /** An instance, with the names by which rules know it. */
    public record Instance(String key, Target names, String address, Row row) {

        /** The node of an instance of Eureka's API is any that has its lease, and says nothing about its machine. */
        public static final String QUERY = """
                SELECT s.*, s.host || ':' || s.port AS address, coalesce(nullif(s.version, ''),
                        iif(json_valid(s.metadata), s.metadata ->> 'version', NULL)) AS any_version,
                    iif(s.source = 'eureka', s.host, coalesce(nullif(m.name, ''), n.name, s.node_id)) AS machine
                FROM services s LEFT JOIN machines m ON m.node_id = s.node_id
                    LEFT JOIN corrosion_members n ON n.id = s.node_id""";

        /** Reads a row of {@link #QUERY}. The suffix of a key is left out, since it changes when the instance restarts. */
        public static Instance of(Row row) {
            String key = text(row, "instance_id");
            Target names = new Target(
                    text(row, "namespace"),
                    text(row, "service"),
                    withoutSuffix(key),
                    text(row, "machine"),
                    text(row, "any_version"));
            return new Instance(key, names, text(row, "address"), row);
        }

        /** Returns what all instances of its service have in common. */
        Target service() {
            return new Target(names.namespace, names.service, "", "", "");
        }
    }

    static String withoutSuffix(String key) {
        return key.indexOf('~') < 0 ? key : key.replaceFirst("~[0-9a-f]{12}$", "");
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
                && (service.isEmpty() || (service.equals(one.names.service) && namespace.equals(one.names.namespace)))
                && fits(version, one.names.version)
                && (fits(instance, one.names.instance) || instance.equals(one.key) || instance.equals(one.address))
                && (fits(machine, one.names.machine)
                        || machine.equals(one.row.get("host"))
                        || machine.equals(one.row.get("node_id")));
    }

    /** Returns whether another target has all the names that this one has. */
    boolean includes(Target other) {
        return (service.isEmpty() || (service.equals(other.service) && namespace.equals(other.namespace)))
                && fits(withoutSuffix(instance), withoutSuffix(other.instance))
                && fits(machine, other.machine)
                && fits(version, other.version);
    }

    private static boolean fits(String wanted, String name) {
        return wanted.isEmpty() || wanted.equals(name);
    }

    @Override
    public String toString() {
        StringJoiner text = new StringJoiner(", ").setEmptyValue("nothing");
        String[] kinds = {"namespace ", "service ", "instance ", "machine ", "version "};
        String[] names = {namespace.equals("default") ? "" : namespace, service, instance, machine, version};
        for (int i = 0; i < kinds.length; i++) {
            if (!names[i].isEmpty()) {
                text.add(kinds[i] + names[i]);
            }
        }
        return text.toString();
    }
}
