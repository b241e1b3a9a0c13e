package dev.corrosion.discovery.catalog;

import dev.corrosion.Row;
import dev.corrosion.internal.PeerRowsReader;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds the catalogue from the rows of another member, and from the members in the memory of this node. Not thread-safe. */
final class PeerCatalog {

    private final CatalogFeed feed;
    private final CatalogBuilder builder;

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

    Catalog applyRows(PeerRowsReader.Rows rows) {
        if (feed.hasAllNamespaces() && !List.of().equals(rows.changed("machines"))) {
            machines = rows.query(NodeRows.MACHINES);
            builder.applyMembers(nodes());
        }
        List<List<@Nullable Object>> services = rows.changed("services");
        List<List<@Nullable Object>> checks = rows.changed("checks");
        if (services == null || checks == null) {
            builder.applyServices(RowChanges.ofCompleteResult(rows.query(feed.services())));
        } else {
            Set<String> ids = new HashSet<>();
            Stream.concat(services.stream(), checks.stream()).forEach(key -> {
                if (key.get(0) instanceof String id) {
                    ids.add(id);
                }
            });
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

    private RowChanges.RowChange read(PeerRowsReader.Rows rows, String id) {
        List<Row> found = rows.query(feed.instance(id));
        return new RowChanges.RowChange(
                !found.isEmpty(), found.isEmpty() ? Row.of(List.of("instance_id"), id) : found.get(0));
    }

    private List<Row> nodes() {
        return feed.hasAllNamespaces() ? NodeRows.join(members, machines) : members;
    }

    Catalog build() {
        return Objects.requireNonNull(builder.build()).markedAsFromPeer();
    }
}
