package dev.corrosion.discovery.entries;

import dev.corrosion.discovery.Standing;
import dev.corrosion.discovery.catalog.Catalog;
import dev.corrosion.discovery.catalog.CatalogRow;
import dev.corrosion.discovery.catalog.Columns;
import dev.corrosion.discovery.catalog.ServiceName;
import dev.corrosion.discovery.catalog.Shares;
import dev.corrosion.discovery.entries.CatalogEntities.Instance;
import dev.corrosion.discovery.entries.CatalogEntities.Node;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a complete catalogue as the entries of Consul's API and of Prometheus' targets,
 * for one lookup. Gives the answers of the SQL views. Its lists create each instance when it is read, so that a lookup need not
 * hold all of them. Not thread-safe.
 */
public final class CatalogView {

    /** @param best whether it is callable and has the best standing */
    private record Choice(CatalogRow row, boolean best, Shares.@Nullable Weight weight) {}

    private final Catalog catalog;
    private final Map<String, Node> nodes = new HashMap<>();

    public CatalogView(Catalog catalog) {
        this.catalog = catalog;
    }

    /** Returns the instances of all services in a namespace, sorted by ID. */
    public List<Instance> instances(String namespace) {
        return instancesWhere(namespace, row -> true);
    }

    /** Returns those instances of all services in a namespace whose rows meet a condition, sorted by ID. */
    public List<Instance> instancesWhere(String namespace, Predicate<CatalogRow> condition) {
        return sorted(catalog.namespace(namespace).services().values(), condition);
    }

    /** Returns the instances of the services with one of some {@linkplain ServiceName#normalize normalized names}, sorted by ID. */
    public List<Instance> instancesOf(String namespace, Set<String> names) {
        return sorted(names.stream().map(catalog.namespace(namespace)::service).toList(), row -> true);
    }

    private List<Instance> sorted(Iterable<Catalog.Service> services, Predicate<CatalogRow> condition) {
        List<Choice> all = new ArrayList<>();
        services.forEach(service -> choose(service, condition, all));
        all.sort(Comparator.comparing(choice -> choice.row().id()));
        return instances(all);
    }

    /** Returns the instances of a service, sorted by ID. */
    public List<Instance> instances(String namespace, String service) {
        List<Choice> all = new ArrayList<>();
        choose(
                catalog.namespace(namespace).service(ServiceName.normalize(service)),
                row -> sameButForAsciiCase(row.service(), service),
                all);
        return instances(all);
    }

    /** Compares like SQLite's NOCASE. */
    private static boolean sameButForAsciiCase(String name, String other) {
        boolean same = name.equalsIgnoreCase(other);
        for (int i = 0; same && i < name.length(); i++) {
            same = name.charAt(i) == other.charAt(i) || (name.charAt(i) | other.charAt(i)) < 0x80;
        }
        return same;
    }

    /** Chooses the callable instances with the best standing, like the view among those of one spelling. */
    private static void choose(Catalog.Service service, Predicate<CatalogRow> condition, List<Choice> result) {
        Map<String, Standing> best = new HashMap<>();
        for (CatalogRow row : service.instances()) {
            if (row.callable() && row.standing() != Standing.OUT) {
                best.merge(row.service(), row.standing(), (one, other) -> one.compareTo(other) < 0 ? one : other);
            }
        }
        Predicate<CatalogRow> isBest = row -> row.callable() && row.standing() == best.get(row.service());
        Map<String, Shares.Weight> weights =
                Shares.byKey(service.instances().stream().filter(isBest).map(CatalogRow::row));
        for (CatalogRow row : service.instances()) {
            if (condition.test(row)) {
                result.add(new Choice(row, isBest.test(row), weights.get(row.id())));
            }
        }
    }

    private List<Instance> instances(List<Choice> choices) {
        return new AbstractList<>() {
            @Override
            public Instance get(int index) {
                Choice choice = choices.get(index);
                CatalogRow row = choice.row();
                return EntityMapper.instance(
                        row.row(), node(row.nodeId()), row.standing(), choice.best(), choice.weight());
            }

            @Override
            public int size() {
                return choices.size();
            }
        };
    }

    /** Returns the names of all services in a namespace, each with the tags of its instances. */
    public SortedMap<String, SortedSet<String>> tagsByService(String namespace) {
        SortedMap<String, SortedSet<String>> tags = new TreeMap<>();
        for (Catalog.Service service : catalog.namespace(namespace).services().values()) {
            Set<List<String>> seen = new HashSet<>();
            for (CatalogRow row : service.instances()) {
                if (seen.add(List.of(row.service(), row.tags()))) {
                    tags.computeIfAbsent(row.service(), name -> new TreeSet<>()).addAll(Columns.tags(row.tags()));
                }
            }
        }
        return tags;
    }

    /** Returns all nodes of the cluster, sorted by name. */
    public List<Node> nodes() {
        return catalog.nodes().keySet().stream()
                .map(this::node)
                .sorted(Comparator.comparing(Node::name).thenComparing(Node::id))
                .toList();
    }

    /** Returns a node by its ID, also if membership does not know it. */
    public Node node(String id) {
        return nodes.computeIfAbsent(id, same -> {
            Catalog.Node node = catalog.nodes().get(id);
            return node == null ? EntityMapper.unknownNode(id) : EntityMapper.node(node.row(), node.standing());
        });
    }
}
