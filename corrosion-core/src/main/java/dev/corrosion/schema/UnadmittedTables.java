package dev.corrosion.schema;

import dev.corrosion.crdt.replica.SchemaChanges;
import dev.corrosion.protocol.TableDeclaration;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Marks the declarations that a node has applied before it could ask its cluster, until the {@link Admission}. It also marks the tables
 * that they have created, which bind no later schema while nobody has used them: the one that corrects them may have another key. On the
 * writer thread, inside the caller's transaction.
 */
public final class UnadmittedTables {

    private static final String PREFIX = "unadmitted ";

    private static final String MARKS = " FROM __corrosion_meta WHERE name GLOB '" + PREFIX + "*'";

    /** The node has served beside other instances of its release, and has not been refused since. */
    private static final String SERVED = PREFIX + "#served";

    private UnadmittedTables() {}

    /** Call it before the schema is applied. */
    public static void mark(Connection connection, List<TableDeclaration> declarations) throws SQLException {
        PresentSchema present = PresentSchema.read(connection);
        for (TableDeclaration one : declarations) {
            put(connection, ofDeclaration(one));
            if (present.table(one.shape().name()).isEmpty()) {
                put(connection, ofTable(one));
            }
        }
    }

    /** Marks the declarations of a reload, if earlier ones are still marked. */
    public static void markFurther(Connection connection, List<TableDeclaration> declarations) throws SQLException {
        if (!marks(connection).isEmpty()) {
            mark(connection, declarations);
        }
    }

    /** Records that the node serves with the marked declarations. See {@link #countAsAdmitted}. */
    public static boolean markServed(Connection connection) throws SQLException {
        put(connection, SERVED);
        return true;
    }

    /** Takes {@link #markServed} back, since the cluster has refused the declarations. */
    public static boolean markRefused(Connection connection) throws SQLException {
        remove(connection, SERVED);
        return true;
    }

    /**
     * Returns whether the marks are void for a start with this schema. Instances that have served together may be all of the cluster, so
     * another release must find their declarations, or a rollback would be refused. A mere restart of the first release decides nothing.
     */
    public static boolean countAsAdmitted(Connection connection, ProposedSchema next) throws SQLException {
        return marks(connection).contains(SERVED)
                && !idsOfApplications(ClusterTables.read(connection).all())
                        .equals(idsOfApplications(next.declarations));
    }

    private static Set<Long> idsOfApplications(List<TableDeclaration> declarations) {
        return declarations.stream()
                .filter(ProposedSchema::isOfApplication)
                .map(TableDeclaration::id)
                .collect(Collectors.toSet());
    }

    private static String ofDeclaration(TableDeclaration declaration) {
        return PREFIX + "#" + declaration.id();
    }

    private static String ofTable(TableDeclaration declaration) {
        return PREFIX + declaration.shape().name();
    }

    private static void put(Connection connection, String mark) throws SQLException {
        PlainSql.update(connection, "REPLACE INTO __corrosion_meta (name, value) VALUES (?, 1)", mark);
    }

    private static Set<String> marks(Connection connection) throws SQLException {
        return Set.copyOf(PlainSql.texts(connection, "SELECT name" + MARKS));
    }

    /** Returns the marked declarations, oldest first. The mark of a table also stands for the node's declaration of it. */
    public static List<TableDeclaration> declarations(Connection connection) throws SQLException {
        Set<String> marks = marks(connection);
        ClusterTables known = marks.isEmpty() ? ClusterTables.NONE : ClusterTables.readIfPresent(connection);
        Set<Long> own = Set.copyOf(known.own());
        return known.all().stream()
                .filter(one ->
                        marks.contains(ofDeclaration(one)) || (own.contains(one.id()) && marks.contains(ofTable(one))))
                .toList();
    }

    /**
     * Returns those of them that bind no later schema.
     *
     * @param joining whether the node has never answered clients
     */
    public static List<TableDeclaration> unbinding(Connection connection, boolean joining) throws SQLException {
        Set<String> marks = marks(connection);
        List<TableDeclaration> unbinding = new ArrayList<>();
        for (TableDeclaration one : declarations(connection)) {
            if (marks.contains(ofTable(one))
                    && (joining
                            || !ProposedSchema.hasChanges(
                                    connection, one.shape().name()))) {
                unbinding.add(one);
            }
        }
        return unbinding;
    }

    /** Removes the marks, and returns whether there were any. */
    public static boolean admit(Connection connection) throws SQLException {
        return PlainSql.update(connection, "DELETE" + MARKS) > 0;
    }

    /** Replaces the marks of a peer's snapshot with those of the database whose content it is going to replace. */
    public static void copy(Connection database, Connection snapshot) throws SQLException {
        admit(snapshot);
        for (String mark : marks(database)) {
            put(snapshot, mark);
        }
    }

    /**
     * Forgets the marked declarations that the next schema replaces, and the tables that bind nothing and that it does not declare alike.
     * The rows of these stay, as parked changes.
     */
    public static void withdraw(Connection connection, SchemaChanges replication, ProposedSchema next, boolean joining)
            throws SQLException {
        if (countAsAdmitted(connection, next)) {
            admit(connection);
            return;
        }
        Withdrawal withdrawal = withdrawal(connection, next, joining);
        List<TableDeclaration> withdrawn = withdrawal.declarations();
        if (withdrawn.isEmpty()) {
            return;
        }
        ClusterTables known = ClusterTables.read(connection);
        replication.begin(connection);
        for (TableDeclaration one : withdrawn) {
            remove(connection, ofDeclaration(one));
            if (withdrawal.withTable().contains(one)) {
                TableReplacement.remove(connection, replication, one.shape().name());
                remove(connection, ofTable(one));
            }
        }
        replication.end(connection);
        known.without(withdrawn).write(connection);
    }

    /** @param withTable those of the declarations whose table is removed too */
    record Withdrawal(List<TableDeclaration> declarations, List<TableDeclaration> withTable) {

        static final Withdrawal NONE = new Withdrawal(List.of(), List.of());

        boolean removes(String table) {
            return withTable.stream().anyMatch(one -> SqlNames.same(one.shape().name(), table));
        }
    }

    /** Returns what {@link #withdraw} would do. */
    static Withdrawal withdrawal(Connection connection, ProposedSchema next, boolean joining) throws SQLException {
        if (countAsAdmitted(connection, next)) {
            return Withdrawal.NONE;
        }
        Set<Long> staying = next.declarations.stream().map(TableDeclaration::id).collect(Collectors.toSet());
        List<TableDeclaration> unbinding = unbinding(connection, joining);
        List<TableDeclaration> withdrawn = declarations(connection).stream()
                .filter(one -> !staying.contains(one.id())
                        && (unbinding.contains(one)
                                || next.declared.table(one.shape().name()).isPresent()))
                .toList();
        List<Long> own =
                withdrawn.isEmpty() ? List.of() : ClusterTables.read(connection).own();
        return new Withdrawal(
                withdrawn,
                withdrawn.stream()
                        .filter(one -> unbinding.contains(one) && own.contains(one.id()))
                        .toList());
    }

    private static void remove(Connection connection, String mark) throws SQLException {
        PlainSql.update(connection, "DELETE FROM __corrosion_meta WHERE name = ?", mark);
    }
}
