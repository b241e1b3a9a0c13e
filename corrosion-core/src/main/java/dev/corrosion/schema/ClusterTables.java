package dev.corrosion.schema;

import dev.corrosion.internal.DeclaredTables;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.ledger.Fingerprint;
import dev.corrosion.protocol.KnownTables;
import dev.corrosion.protocol.TableDeclaration;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All declarations of tables that a node has heard of. The set only grows, within bounds, since rows outlive the release
 * that wrote them. Immutable.
 */
public final class ClusterTables {

    private static final NodeLog log = new NodeLog(ClusterTables.class);

    public static final ClusterTables NONE = new ClusterTables(List.of(), Set.of());

    private static final String TABLE = PresentSchema.INTERNAL + "_declaration";

    /** Declarations of one table by one application: the first, which decides the key, and the latest. */
    private static final int MAX_RELEASES = 16;

    /** By id, oldest first. */
    private final Map<Long, TableDeclaration> declarations = new LinkedHashMap<>();

    private final Set<Long> own;
    private final long digest;

    private ClusterTables(List<TableDeclaration> all, Set<Long> own) {
        Map<Long, TableDeclaration> byId = new TreeMap<>();
        all.forEach(one -> byId.merge(one.id(), one, (a, b) -> a.since() <= b.since() ? a : b));
        List<Map.Entry<Long, TableDeclaration>> ordered = new ArrayList<>(byId.entrySet());
        ordered.sort(Comparator.comparingLong(entry -> entry.getValue().since()));
        Map<List<String>, List<Long>> releases = new HashMap<>();
        for (Map.Entry<Long, TableDeclaration> entry : ordered) {
            TableDeclaration one = entry.getValue();
            declarations.put(entry.getKey(), one);
            List<Long> ids = releases.computeIfAbsent(
                    List.of(one.application(), one.shape().name()), key -> new ArrayList<>());
            ids.add(entry.getKey());
            if (ids.size() > MAX_RELEASES) {
                declarations.remove(ids.remove(1));
            }
        }
        this.digest = boundAndSum(declarations);
        this.own = new TreeSet<>(own);
        this.own.retainAll(declarations.keySet());
    }

    private static long boundAndSum(Map<Long, TableDeclaration> declarations) {
        long sum = 0;
        long size = 0;
        int count = 0;
        for (Iterator<TableDeclaration> all = declarations.values().iterator(); all.hasNext(); ) {
            byte[] bytes = all.next().bytes();
            size += bytes.length;
            if (++count > KnownTables.MAX_DECLARATIONS || size > KnownTables.MAX_BYTES) {
                all.remove();
            } else {
                sum += Fingerprint.of(ByteBuffer.wrap(bytes)).high();
            }
        }
        if (count > declarations.size()) {
            log.warn(
                    "The cluster has too many declarations of tables. The latest {} are ignored: their rows are kept,"
                            + " but are readable only where they are declared",
                    count - declarations.size());
        }
        return sum;
    }

    static void createTable(Connection connection) throws SQLException {
        PlainSql.execute(
                connection,
                "CREATE TABLE IF NOT EXISTS " + TABLE
                        + " (id INTEGER PRIMARY KEY, declaration BLOB NOT NULL, own INTEGER NOT NULL)");
    }

    /** Reads them from a database to which a schema has been applied. */
    public static ClusterTables read(Connection connection) throws SQLException {
        List<TableDeclaration> all = new ArrayList<>();
        Set<Long> own = new HashSet<>();
        PlainSql.forEach(connection, "SELECT id, declaration, own FROM " + TABLE, row -> {
            all.add(TableDeclaration.of(row.getBytes(2)));
            if (row.getBoolean(3)) {
                own.add(row.getLong(1));
            }
        });
        return new ClusterTables(all, own);
    }

    /** Reads them from any database. */
    public static ClusterTables readIfPresent(Connection connection) throws SQLException {
        return TableColumns.read(connection, TABLE).columns().isEmpty() ? NONE : read(connection);
    }

    void write(Connection connection) throws SQLException {
        PlainSql.execute(connection, "DELETE FROM " + TABLE);
        try (PreparedStatement insert = PlainSql.prepare(connection, "INSERT INTO " + TABLE + " VALUES (?, ?, ?)")) {
            for (Map.Entry<Long, TableDeclaration> entry : declarations.entrySet()) {
                PlainSql.bind(insert, entry.getKey(), entry.getValue().bytes(), own.contains(entry.getKey()))
                        .executeUpdate();
            }
        }
    }

    public ClusterTables plus(List<TableDeclaration> more) {
        return more.isEmpty()
                ? this
                : new ClusterTables(
                        Stream.concat(declarations.values().stream(), more.stream())
                                .toList(),
                        own);
    }

    public ClusterTables without(Collection<TableDeclaration> some) {
        if (some.isEmpty()) {
            return this;
        }
        Map<Long, TableDeclaration> rest = new LinkedHashMap<>(declarations);
        some.forEach(one -> rest.remove(one.id()));
        return new ClusterTables(List.copyOf(rest.values()), own);
    }

    /** Returns the same declarations, of which those of these tables no longer count as this node's. */
    public ClusterTables withoutOwn(Set<String> tables) {
        return tables.isEmpty()
                ? this
                : new ClusterTables(
                        all(),
                        ownDeclarations().stream()
                                .filter(one -> !tables.contains(one.shape().name()))
                                .map(TableDeclaration::id)
                                .collect(Collectors.toSet()));
    }

    /** Adds the present schema of this node. */
    ClusterTables declaring(List<TableDeclaration> schema) {
        return new ClusterTables(
                Stream.concat(declarations.values().stream(), schema.stream()).toList(),
                schema.stream().map(TableDeclaration::id).collect(Collectors.toSet()));
    }

    /** Returns whether adding this declaration changes nothing. */
    public boolean has(TableDeclaration declaration) {
        return find(declaration.id())
                .filter(known -> known.since() <= declaration.since())
                .isPresent();
    }

    public Optional<TableDeclaration> find(long id) {
        return Optional.ofNullable(declarations.get(id));
    }

    /** Returns all declarations, oldest first. */
    public List<TableDeclaration> all() {
        return List.copyOf(declarations.values());
    }

    /** Returns the same by the name of the table in lower case. */
    Map<String, List<TableDeclaration>> byName() {
        return declarations.values().stream()
                .collect(Collectors.groupingBy(
                        one -> SqlNames.lower(one.shape().name()), LinkedHashMap::new, Collectors.toList()));
    }

    /** Returns the tables with priority, in lower case. This node's own declaration of a table overrules those of others. */
    public Set<String> withPriority() {
        return declaredBy(Set.of(TableOrigin.PRIORITY));
    }

    /** Returns the tables of libraries, as {@link #withPriority} does. */
    public Set<String> ofLibraries() {
        return declaredBy(Set.of(TableOrigin.PRIORITY, TableOrigin.LIBRARY));
    }

    private Set<String> declaredBy(Set<TableOrigin> origins) {
        Set<String> tables = new HashSet<>();
        declarations.values().stream()
                .filter(one -> origins.contains(TableOrigin.of(one)))
                .forEach(one -> tables.add(SqlNames.lower(one.shape().name())));
        ownDeclarations().stream()
                .filter(one -> !origins.contains(TableOrigin.of(one)))
                .forEach(one -> tables.remove(SqlNames.lower(one.shape().name())));
        return tables;
    }

    /** Returns the ids of this node's present schema. */
    public List<Long> own() {
        return List.copyOf(own);
    }

    /** Returns the declarations of this node's present schema. */
    public List<TableDeclaration> ownDeclarations() {
        return own.stream().flatMap(id -> find(id).stream()).toList();
    }

    public static DeclaredTables ofApplications(Connection connection) throws SQLException {
        ClusterTables known = read(connection);
        var names = Collectors.filtering(
                ProposedSchema::isOfApplication,
                Collectors.mapping(
                        (TableDeclaration one) -> SqlNames.lower(one.shape().name()), Collectors.toSet()));
        return new DeclaredTables(
                known.ownDeclarations().stream().collect(names),
                known.all().stream().collect(Collectors.groupingBy(TableDeclaration::application, names)),
                !ClusterMark.isClustered(connection));
    }

    public long digest() {
        return digest;
    }

    public boolean isSameAs(ClusterTables other) {
        return digest == other.digest && own.equals(other.own);
    }
}
