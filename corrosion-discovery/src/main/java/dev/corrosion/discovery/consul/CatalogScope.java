package dev.corrosion.discovery.consul;

import dev.corrosion.discovery.catalog.Catalog;
import dev.corrosion.discovery.catalog.ServiceName;
import dev.corrosion.discovery.catalog.SnapshotMap;
import java.util.ArrayList;
import java.util.List;

/**
 * The part of the catalogue on which an answer depends.
 *
 * @param service normalized name of a service, or an empty string
 */
record CatalogScope(Kind kind, String namespace, String service) {

    enum Kind {
        /** The instances of one service, with their checks and nodes. */
        SERVICE,
        /** The names and tags of the services in a namespace. */
        SERVICE_LIST,
        NODES,
        /** Any part. */
        CATALOG,
        /** The registrations or the status of this node. Their changes reach the catalogue a moment later. */
        AGENT
    }

    static final CatalogScope NODES = new CatalogScope(Kind.NODES, "", "");
    static final CatalogScope CATALOG = new CatalogScope(Kind.CATALOG, "", "");
    static final CatalogScope AGENT = new CatalogScope(Kind.AGENT, "", "");

    static CatalogScope service(String namespace, String name) {
        return new CatalogScope(Kind.SERVICE, namespace, ServiceName.normalize(name));
    }

    static CatalogScope serviceList(String namespace) {
        return new CatalogScope(Kind.SERVICE_LIST, namespace, "");
    }

    /** Returns a number that is the same in two snapshots only if this part is. */
    long revision(Catalog catalog) {
        return switch (kind) {
            case SERVICE -> catalog.namespace(namespace).service(service).revision();
            case SERVICE_LIST -> catalog.namespace(namespace).listRevision();
            case NODES -> catalog.nodesRevision();
            case CATALOG, AGENT -> catalog.revision();
        };
    }

    /** Returns the parts that differ between two snapshots. */
    static List<CatalogScope> changed(Catalog before, Catalog now) {
        List<CatalogScope> scopes = new ArrayList<>(List.of(NODES, CATALOG, AGENT));
        for (String namespace : SnapshotMap.changedKeys(before.namespaces(), now.namespaces())) {
            scopes.add(serviceList(namespace));
            SnapshotMap.changedKeys(
                            before.namespace(namespace).services(),
                            now.namespace(namespace).services())
                    .forEach(service -> scopes.add(new CatalogScope(Kind.SERVICE, namespace, service)));
        }
        scopes.removeIf(scope -> scope.revision(before) == scope.revision(now));
        return scopes;
    }
}
