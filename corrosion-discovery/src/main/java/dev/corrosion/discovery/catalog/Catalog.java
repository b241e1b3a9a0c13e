package dev.corrosion.discovery.catalog;

import dev.corrosion.Row;
import dev.corrosion.discovery.Standing;
import java.util.List;
import java.util.Map;

/**
 * Immutable snapshot of the catalogue. Unchanged parts are the same objects as in the previous snapshot. Each part has the
 * revision of the snapshot that changed it last, by which something derived from it is known to be current.
 *
 * @param nodes members by ID
 * @param lost the instances {@linkplain CatalogRow#isOfLostNode of lost nodes}
 * @param revision increases with each snapshot
 * @param fromPeer whether the rows are those of another member, which must not justify a write to the database
 */
public record Catalog(
        SnapshotMap<Namespace> namespaces,
        Map<String, Node> nodes,
        List<CatalogRow> lost,
        long nodesRevision,
        long revision,
        boolean fromPeer) {

    public static final Catalog EMPTY = new Catalog(SnapshotMap.empty(), Map.of(), List.of(), 0, 0, false);

    /**
     * The services of a namespace.
     *
     * @param services services by {@linkplain ServiceName#normalize normalized name}
     * @param listRevision last change of the names of its services, or of their tags
     */
    public record Namespace(SnapshotMap<Service> services, long listRevision) {

        static final Namespace NONE = new Namespace(SnapshotMap.empty(), 0);

        /** Returns a service by its normalized name; without instances if there is none. */
        public Service service(String key) {
            return services.getOrDefault(key, Service.NONE);
        }
    }

    /**
     * The instances of a service, sorted by ID.
     *
     * @param revision last change of an instance, its checks or its node
     */
    public record Service(List<CatalogRow> instances, long revision) {

        static final Service NONE = new Service(List.of(), 0);
    }

    /** A member, with the standing of the instances of its current run. */
    public record Node(Row row, Standing standing) {}

    Catalog markedAsFromPeer() {
        return new Catalog(namespaces, nodes, lost, nodesRevision, revision, true);
    }

    /** Returns a namespace; without services if there is none. */
    public Namespace namespace(String name) {
        return namespaces.getOrDefault(name, Namespace.NONE);
    }
}
