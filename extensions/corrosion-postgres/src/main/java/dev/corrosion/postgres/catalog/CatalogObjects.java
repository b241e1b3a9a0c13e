package dev.corrosion.postgres.catalog;

import dev.corrosion.postgres.catalog.NodeSchema.IndexColumn;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Names and definitions of the objects in the catalogue, for functions that are asked for them. Filled once, then only read. */
final class CatalogObjects {

    /** Kinds of objects whose names are distinct. */
    enum Kind {
        RELATION,
        FUNCTION,
        NAMESPACE
    }

    /** An object in a namespace. */
    record Named(int oid, int namespace, String name) {}

    /** Types of the arguments and of the result of a function, as texts. */
    record Signature(String arguments, String result) {}

    private final Map<Kind, Map<Integer, Named>> byOid = new EnumMap<>(Kind.class);
    private final Map<Kind, Map<String, List<Named>>> byName = new EnumMap<>(Kind.class);
    private final Map<Integer, String> definitions = new HashMap<>();
    private final Map<Integer, Signature> signatures = new HashMap<>();
    private final Map<Integer, List<IndexColumn>> indexColumns = new HashMap<>();

    CatalogObjects() {
        for (Kind kind : Kind.values()) {
            byOid.put(kind, new HashMap<>());
            byName.put(kind, new HashMap<>());
        }
        add(Kind.NAMESPACE, Oids.PG_CATALOG, 0, "pg_catalog");
        add(Kind.NAMESPACE, Oids.PUBLIC, 0, "public");
        add(Kind.NAMESPACE, Oids.INFORMATION_SCHEMA, 0, "information_schema");
    }

    void add(Kind kind, int oid, int namespace, String name) {
        Named object = new Named(oid, namespace, name);
        of(byOid, kind).put(oid, object);
        of(byName, kind)
                .computeIfAbsent(name.toLowerCase(Locale.ROOT), key -> new ArrayList<>())
                .add(object);
    }

    private static <T> T of(Map<Kind, T> maps, Kind kind) {
        return Objects.requireNonNull(maps.get(kind));
    }

    /** Sets the definition of an index, constraint, view or trigger. */
    void define(int oid, String definition) {
        definitions.put(oid, definition);
    }

    void defineFunction(int oid, Signature signature) {
        signatures.put(oid, signature);
    }

    void defineColumns(int index, List<IndexColumn> columns) {
        indexColumns.put(index, columns);
    }

    @Nullable Named find(Kind kind, long oid) {
        return of(byOid, kind).get((int) oid);
    }

    /**
     * Finds an object by its name with or without that of its namespace. SQLite ignores case, so an object whose name differs only in
     * case is found if there is no exact one. Without a namespace {@code pg_catalog} comes first and {@code information_schema} is not searched.
     */
    @Nullable Named find(Kind kind, List<String> path) {
        String name = path.get(path.size() - 1);
        Named namespace = path.size() > 1 ? find(Kind.NAMESPACE, List.of(path.get(path.size() - 2))) : null;
        if (path.size() > 1 && namespace == null) {
            return null;
        }
        Named best = null;
        for (Named object : of(byName, kind).getOrDefault(name.toLowerCase(Locale.ROOT), List.of())) {
            boolean reachable = namespace == null
                    ? object.namespace() != Oids.INFORMATION_SCHEMA
                    : object.namespace() == namespace.oid();
            if (reachable && (best == null || rank(object, name) < rank(best, name))) {
                best = object;
            }
        }
        return best;
    }

    private static int rank(Named object, String name) {
        return (object.name().equals(name) ? 0 : 2) + (object.namespace() == Oids.PG_CATALOG ? 0 : 1);
    }

    /** Returns the name in quotes where needed, after that of its namespace unless this is searched. */
    String qualified(Named object) {
        Named namespace = find(Kind.NAMESPACE, object.namespace());
        return namespace == null || isSearched(object.namespace())
                ? Identifiers.quote(object.name())
                : Identifiers.quote(namespace.name()) + "." + Identifiers.quote(object.name());
    }

    static boolean isSearched(int namespace) {
        return namespace == Oids.PG_CATALOG || namespace == Oids.PUBLIC;
    }

    @Nullable String definition(long oid) {
        return definitions.get((int) oid);
    }

    @Nullable Signature signature(long function) {
        return signatures.get((int) function);
    }

    /** Returns the columns of an index; empty if there is no such index. */
    List<IndexColumn> indexColumns(long index) {
        return indexColumns.getOrDefault((int) index, List.of());
    }
}
