package dev.corrosion.schema;

import dev.corrosion.crdt.replica.SchemaChanges;
import dev.corrosion.protocol.TableDeclaration;
import dev.corrosion.sql.PlainSql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Marks the tables that a node has created before it could ask its cluster. Until the {@link Admission}, they bind no later schema: the
 * one that corrects them may have another key. On the writer thread, inside the caller's transaction.
 */
public final class UnadmittedTables {

    private static final String PREFIX = "unadmitted ";

    private static final String MARKS = " FROM __corrosion_meta WHERE name GLOB '" + PREFIX + "*'";

    private UnadmittedTables() {}

    /** Marks the tables that do not exist yet. Call it before the schema is applied. */
    public static void mark(Connection connection, List<TableDeclaration> declarations) throws SQLException {
        PresentSchema present = PresentSchema.read(connection);
        for (TableDeclaration one : declarations) {
            if (present.table(one.shape().name()).isEmpty()) {
                put(connection, PREFIX + one.shape().name());
            }
        }
    }

    private static void put(Connection connection, String mark) throws SQLException {
        PlainSql.update(connection, "REPLACE INTO __corrosion_meta (name, value) VALUES (?, 1)", mark);
    }

    public static boolean exist(Connection connection) throws SQLException {
        return PlainSql.number(connection, "SELECT count(*)" + MARKS) > 0;
    }

    /** Removes the marks, and returns whether there were any. */
    public static boolean admit(Connection connection) throws SQLException {
        return PlainSql.update(connection, "DELETE" + MARKS) > 0;
    }

    /** Replaces the marks of a peer's snapshot with those of the database whose content it is going to replace. */
    public static void copy(Connection database, Connection snapshot) throws SQLException {
        admit(snapshot);
        for (String mark : PlainSql.texts(database, "SELECT name" + MARKS)) {
            put(snapshot, mark);
        }
    }

    /** Forgets the marked tables that the next schema does not declare alike. Their rows stay, as parked changes. */
    public static void withdraw(Connection connection, SchemaChanges replication, ProposedSchema next)
            throws SQLException {
        List<String> marks = PlainSql.texts(connection, "SELECT name" + MARKS);
        if (marks.isEmpty()) {
            return;
        }
        Set<Long> staying = next.declarations.stream().map(TableDeclaration::id).collect(Collectors.toSet());
        ClusterTables known = ClusterTables.read(connection);
        List<TableDeclaration> withdrawn = known.ownDeclarations().stream()
                .filter(one -> marks.contains(PREFIX + one.shape().name()) && !staying.contains(one.id()))
                .toList();
        if (withdrawn.isEmpty()) {
            return;
        }
        replication.begin(connection);
        for (TableDeclaration one : withdrawn) {
            String table = one.shape().name();
            TableReplacement.remove(connection, replication, table);
            PlainSql.update(connection, "DELETE FROM __corrosion_meta WHERE name = ?", PREFIX + table);
        }
        replication.end(connection);
        known.without(withdrawn).write(connection);
    }
}
