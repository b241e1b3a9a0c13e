package dev.corrosion.discovery.catalog;

import dev.corrosion.ActorId;
import dev.corrosion.Row;
import dev.corrosion.discovery.CatalogTables;
import dev.corrosion.internal.PeerRowsReader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds the catalogue from the rows of another member, and from the members in the memory of this node. Not thread-safe. */
final class PeerCatalog {

    private final CatalogFeed feed;
    private final CatalogBuilder builder;

    /** Instances of this node that lookups have shown, and that the other member has not received. */
    private final Set<String> unsent = new HashSet<>();

    private List<Row> machines = List.of();
    private List<Row> members;

    PeerCatalog(CatalogFeed feed, List<Row> members) {
        this.feed = feed;
        this.builder = feed.builder();
        this.members = members;
        builder.applyMembers(nodes());
    }

    static List<String> tables(CatalogFeed feed) {
        return feed.hasAllNamespaces() ? List.of("services", "checks", "machines") : List.of("services", "checks");
    }

    /** @param shown what lookups have shown until now */
    Catalog applyRows(PeerRowsReader.Rows rows, Catalog shown) {
        if (feed.hasAllNamespaces() && !List.of().equals(rows.changed("machines"))) {
            machines = rows.query(NodeRows.MACHINES);
            builder.applyMembers(nodes());
        }
        List<List<@Nullable Object>> services = rows.changed("services");
        List<List<@Nullable Object>> checks = rows.changed("checks");
        if (services == null || checks == null) {
            readAll(rows, shown);
        } else {
            Set<String> ids = new HashSet<>(rows.lacksWritesOf() == null ? unsent : Set.of());
            Stream.concat(services.stream(), checks.stream()).forEach(key -> {
                if (key.get(0) instanceof String id) {
                    ids.add(id);
                }
            });
            unsent.removeAll(ids);
            builder.applyServices(
                    new RowChanges(false, ids.stream().map(id -> read(rows, id)).toList(), Map.of()));
        }
        return build();
    }

    Catalog applyMembers(List<Row> now) {
        members = now;
        builder.applyMembers(nodes());
        return build();
    }

    /** Any agent may remove an instance of Eureka's API, so its absence does not mean that it has not been received. */
    private void readAll(PeerRowsReader.Rows rows, Catalog shown) {
        List<Row> all = new ArrayList<>(rows.query(feed.services()));
        unsent.clear();
        ActorId self = rows.lacksWritesOf();
        if (self != null) {
            String node = self.toString();
            Set<String> received =
                    all.stream().map(row -> Columns.text(row, "instance_id")).collect(Collectors.toSet());
            shown.namespaces().values().stream()
                    .flatMap(namespace -> namespace.services().values().stream())
                    .flatMap(service -> service.instances().stream())
                    .filter(row -> row.nodeId().equals(node) && !received.contains(row.id()))
                    .filter(row -> !CatalogTables.EUREKA.equals(row.row().get("source")))
                    .forEach(row -> {
                        unsent.add(row.id());
                        all.add(row.row());
                    });
        }
        builder.applyServices(RowChanges.ofCompleteResult(all));
    }

    private RowChanges.RowChange read(PeerRowsReader.Rows rows, String id) {
        List<Row> found = rows.query(feed.instance(id));
        return new RowChanges.RowChange(
                !found.isEmpty(), found.isEmpty() ? Row.of(List.of("instance_id"), id) : found.get(0));
    }

    private List<Row> nodes() {
        return feed.hasAllNamespaces() ? NodeRows.join(members, machines) : members;
    }

    private Catalog build() {
        return Objects.requireNonNull(builder.build()).markedAsFromPeer();
    }
}
