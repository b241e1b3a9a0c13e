package dev.corrosion.schema;

import static dev.corrosion.sql.SqlNames.quote;

import dev.corrosion.crdt.replica.SchemaChanges;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.protocol.TableDeclaration;
import dev.corrosion.protocol.TableShape;
import dev.corrosion.schema.PresentSchema.Item;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.WireNames;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Creates and adapts the tables that this node keeps for other applications and releases. They are replicated like
 * its own, but have no constraints, indexes and triggers. On the writer thread, inside the caller's transaction.
 */
public final class KeptTables {

    private static final NodeLog log = new NodeLog(KeptTables.class);

    /** With this many replicated tables, the changes of further ones are parked. */
    private static final int MAX_TABLES = 2000;

    private final Connection connection;
    private final SchemaChanges replication;
    private final String application;
    private final PresentSchema present;
    private final SchemaMemory memory;
    private final Set<String> replicated;
    private final Set<String> changed = new TreeSet<>();

    /** @param application name of this node's application */
    public KeptTables(Connection connection, SchemaChanges replication, String application) throws SQLException {
        this.connection = connection;
        this.replication = replication;
        this.application = application;
        this.present = PresentSchema.read(connection);
        this.memory = SchemaMemory.read(connection);
        this.replicated = PresentSchema.replicated(connection);
    }

    /** Adds declarations that a peer knows. Returns the tables that were created or changed. */
    public Set<String> learn(List<TableDeclaration> declarations) throws SQLException {
        ClusterMark.markClustered(connection);
        ClusterTables before = ClusterTables.read(connection);
        ClusterTables known = before.plus(declarations);
        if (!known.isSameAs(before)) {
            known.write(connection);
            follow(known);
        }
        return changed;
    }

    /** Adds the schema that has just been applied. */
    void declare(ProposedSchema schema) throws SQLException {
        ClusterTables.createTable(connection);
        ClusterTables before = ClusterTables.read(connection);
        boolean clustered = ClusterMark.isClustered(connection);
        ClusterTables known = (clustered ? before : ClusterTables.NONE).declaring(schema.declarations);
        known = known.plus(unannounced(known, schema.since));
        if (!known.isSameAs(before)) {
            known.write(connection);
        }
        if (clustered) {
            follow(known);
        }
    }

    /** Returns the tables that are here although nobody has announced them, as in the database of an earlier release. */
    private List<TableDeclaration> unannounced(ClusterTables known, long since) throws SQLException {
        Set<String> announced = known.byName().keySet();
        List<TableDeclaration> found = new ArrayList<>();
        for (String table : replicated) {
            Item item = announced.contains(SqlNames.lower(table))
                    ? null
                    : present.table(table).orElse(null);
            if (item != null) {
                TableShapes.of(connection, item).ifPresent(shape -> found.add(new TableDeclaration("", shape, since)));
            }
        }
        return found;
    }

    private void follow(ClusterTables known) throws SQLException {
        Set<String> tolerant = new HashSet<>();
        for (Map.Entry<String, List<TableDeclaration>> table : known.byName().entrySet()) {
            List<TableDeclaration> all = table.getValue();
            boolean declared = memory.isDeclaredNow(table.getKey());
            if (!declared || differsInOthersOnly(all)) {
                all.forEach(one -> tolerant.add(one.shape().name()));
            }
            if (!declared) {
                keep(all);
            }
        }
        if (!changed.isEmpty()) {
            replication.end(connection);
            log.info("Keeping tables that this application does not declare, read-only: {}", changed);
        }
        replication.tolerateHidden(tolerant);
    }

    /** Returns whether another application explains rows that do not fit, and no other release of this one does. */
    private boolean differsInOthersOnly(List<TableDeclaration> all) {
        List<TableDeclaration> own = all.stream()
                .filter(one -> TableOrigin.application(one).equals(application))
                .toList();
        return own.stream().anyMatch(a -> all.stream().anyMatch(b -> TableConflict.exists(a, b)))
                && own.stream()
                        .noneMatch(a -> own.stream().anyMatch(b -> TableConflict.mayRefuse(a.shape(), b.shape())));
    }

    private void keep(List<TableDeclaration> declarations) throws SQLException {
        TableShape shape = TableShapes.union(
                declarations.stream().map(TableDeclaration::shape).toList());
        String name = shape.name();
        String sql = TableShapes.create(shape, shape.columns().size());
        Item there = present.named(name).orElse(null);
        if (there == null
                ? !mayCreate(name)
                : !replicated.contains(there.name()) || there.sql().equals(sql) || staysOwn(there, declarations)) {
            return;
        }
        replication.begin(connection);
        changed.add(name);
        if (there == null) {
            PlainSql.execute(connection, sql);
            replication.adopt(connection, name);
            replicated.add(name);
            return;
        }
        int columns = TableColumns.read(connection, there.name()).columns().size();
        if (there.sql().equals(TableShapes.create(shape, columns))) {
            for (TableShape.Column column :
                    shape.columns().subList(columns, shape.columns().size())) {
                PlainSql.execute(
                        connection, "ALTER TABLE " + quote(name) + " ADD COLUMN " + TableShapes.definition(column));
            }
            replication.refresh(connection, name);
        } else {
            TableReplacement.run(connection, replication, there, name, sql, shape, WireNames.NONE);
        }
    }

    private boolean mayCreate(String name) {
        String lower = SqlNames.lower(name);
        // A table would hide the virtual one of its name.
        boolean ofSqlite = Stream.of("sqlite_", "pragma_").anyMatch(lower::startsWith)
                || lower.matches("dbstat|jsonb?_(each|tree)");
        return !ofSqlite
                && !ReplicationRules.isReserved(name)
                && !replicated.contains(name)
                && replicated.size() < MAX_TABLES;
    }

    /**
     * A table of an earlier schema stays as it is, with its indexes, until somebody declares it differently. One with a
     * renamed column does not, so that queries find the same names as on a node that has never declared it.
     */
    private boolean staysOwn(Item table, List<TableDeclaration> declarations) throws SQLException {
        if (table.isKept()
                || !memory.hasTable(table.name())
                || !replication.names(table.name()).isEmpty()) {
            return false;
        }
        TableShape shape = TableShapes.of(connection, table).orElse(null);
        TableDeclaration latest = declarations.get(declarations.size() - 1);
        List<String> applications =
                declarations.stream().map(TableOrigin::application).toList();
        return shape != null
                && Set.copyOf(shape.columns()).equals(Set.copyOf(latest.shape().columns()))
                && declarations.stream().noneMatch(one -> TableConflict.exists(one, latest))
                && (applications.stream().allMatch(String::isEmpty) || applications.contains(application));
    }
}
