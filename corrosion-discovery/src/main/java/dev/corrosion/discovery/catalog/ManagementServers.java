package dev.corrosion.discovery.catalog;

import java.util.List;
import java.util.Set;

/**
 * Recognizes the second registration of an application, that of its management server. Lists of services leave it out, because a
 * gateway makes a public route of each service in them.
 */
public final class ManagementServers {

    /** The default tag and suffix. */
    private static final String DEFAULT = "management";

    private ManagementServers() {}

    /** Returns the rows that are not of management servers; the same list if there is none. */
    public static List<CatalogRow> without(List<CatalogRow> rows, Catalog.Namespace namespace) {
        return rows.stream().noneMatch(row -> isOne(row, namespace))
                ? rows
                : rows.stream().filter(row -> !isOne(row, namespace)).toList();
    }

    /** Returns the services that have changed, and those that may now be known as the management servers of these. */
    public static Set<String> changedKeys(SnapshotMap<Catalog.Service> before, SnapshotMap<Catalog.Service> now) {
        Set<String> keys = SnapshotMap.changedKeys(before, now);
        keys.addAll(keys.stream()
                .filter(now::containsKey)
                .map(key -> key + "-" + DEFAULT)
                .filter(now::containsKey)
                .toList());
        return keys;
    }

    private static boolean isOne(CatalogRow row, Catalog.Namespace namespace) {
        if (CatalogTables.EUREKA.equals(row.row().get("source"))) {
            return false; // its client renews the lease only while it is listed
        }
        // Most rows need not be parsed.
        String metadata = Columns.text(row.row(), "metadata");
        if (metadata.contains(ManagementMetadata.SERVER)
                && "true".equals(Columns.map(metadata).get(ManagementMetadata.SERVER))) {
            return true;
        }
        // Earlier releases and Spring Cloud Consul only add a tag and a suffix, which other services may have too.
        return row.tags().contains(DEFAULT)
                && Columns.tags(row.tags()).contains(DEFAULT)
                && hasApplicationOnItsNode(row, namespace);
    }

    private static boolean hasApplicationOnItsNode(CatalogRow row, Catalog.Namespace namespace) {
        String name = ServiceName.normalize(row.service());
        for (int end = name.lastIndexOf('-'); end > 0; end = name.lastIndexOf('-', end - 1)) {
            if (namespace.service(name.substring(0, end)).instances().stream()
                    .anyMatch(other -> other.nodeId().equals(row.nodeId()))) {
                return true;
            }
        }
        return false;
    }
}
