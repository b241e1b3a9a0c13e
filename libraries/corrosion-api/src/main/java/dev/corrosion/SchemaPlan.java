package dev.corrosion;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Steps that migrate a database to the declared schema, in order. Immutable.
 *
 * <p>The SQL of the steps is complete for the user's tables. In addition, the node renews its recording triggers and
 * deletes the records of dropped columns and tables. It also sets the values of undeclared columns aside, and fills a
 * table that it has kept for other applications.
 *
 * @param steps empty if the database matches the declaration
 * @param cluster what {@link Corrosion#plan} has learned from the cluster
 */
public record SchemaPlan(List<Step> steps, Comparison cluster) {

    public SchemaPlan {
        steps = List.copyOf(steps);
    }

    /** Creates a plan that concerns only the local database. */
    public SchemaPlan(List<Step> steps) {
        this(steps, new Comparison(List.of(), false, null));
    }

    /** Returns whether the database matches the declaration. */
    public boolean isEmpty() {
        return steps.isEmpty();
    }

    /**
     * Returns whether the schema changes or drops something that contains data, here or in the cluster, so that {@code
     * allow-destructive} is required.
     */
    public boolean isDestructive() {
        return cluster.isDestructive() || steps.stream().anyMatch(Step::isDestructive);
    }

    /** Returns the steps as text, one per line, and then the comparison with the cluster. */
    @Override
    public String toString() {
        String local = isEmpty()
                ? "nothing to do"
                : steps.stream()
                        .map(step -> step.description() + (step.isDestructive() ? " (destructive)" : ""))
                        .collect(Collectors.joining("\n"));
        if (cluster.failure() != null) {
            return local + "\ncould not compare with the cluster: " + cluster.failure();
        }
        return cluster.changes().stream()
                .map(change -> "\nin the cluster: " + change)
                .collect(Collectors.joining("", local, ""));
    }

    /**
     * The schema compared with the application's latest declarations in the cluster.
     *
     * @param changes descriptions in one line each; empty if there is no difference, or no cluster
     * @param isDestructive whether one of them requires {@code allow-destructive}
     * @param failure why nothing was compared although there are seed nodes; otherwise null
     */
    public record Comparison(
            List<String> changes,
            boolean isDestructive,
            @Nullable String failure) {

        public Comparison {
            changes = List.copyOf(changes);
        }
    }

    /** A step of the plan. */
    public sealed interface Step {

        /** Returns the statements of this step, in order. */
        List<String> sql();

        /** Returns a description in one line. */
        String description();

        /** Returns whether the step changes or drops something that contains data. */
        default boolean isDestructive() {
            return false;
        }
    }

    /** Creates a table, which is replicated from then on. */
    public record CreateTable(String table, List<String> sql) implements Step {

        public CreateTable {
            sql = List.copyOf(sql);
        }

        @Override
        public String description() {
            return "create the table " + table;
        }
    }

    /** Starts the replication of an existing table; its rows become changes of this node. */
    public record AdoptTable(String table) implements Step {

        @Override
        public List<String> sql() {
            return List.of();
        }

        @Override
        public String description() {
            return "replicate the table " + table + " with the rows that it has";
        }
    }

    /** Adds a column. Existing rows contain its default, without a recorded change. */
    public record AddColumn(String table, String column, List<String> sql) implements Step {

        public AddColumn {
            sql = List.copyOf(sql);
        }

        @Override
        public String description() {
            return "add the column " + column + " to the table " + table;
        }
    }

    /** Gives a column another name. No row is copied, and the column keeps its first name on the wire. */
    public record RenameColumn(String table, String from, String to, List<String> sql) implements Step {
        public RenameColumn {
            sql = List.copyOf(sql);
        }

        @Override
        public String description() {
            return "rename the column " + from + " of the table " + table + " to " + to;
        }
    }

    /** Drops a column that is no longer declared, with its values. */
    public record DropColumn(String table, String column, List<String> sql) implements Step {

        public DropColumn {
            sql = List.copyOf(sql);
        }

        @Override
        public String description() {
            return "drop the column " + column + " of the table " + table + ", which is no longer declared";
        }

        @Override
        public boolean isDestructive() {
            return true;
        }
    }

    /**
     * Creates a table again and copies its rows, because ALTER TABLE cannot make the declared change.
     *
     * @param reasons declared differences
     * @param isDestructive false if the node keeps all values
     */
    public record RebuildTable(String table, List<String> reasons, boolean isDestructive, List<String> sql)
            implements Step {

        public RebuildTable {
            reasons = List.copyOf(reasons);
            sql = List.copyOf(sql);
        }

        @Override
        public String description() {
            return "rebuild the table " + table + ": " + String.join("; ", reasons);
        }
    }

    /** Drops a table with all its rows that an earlier schema declared. */
    public record DropTable(String table, List<String> sql) implements Step {

        public DropTable {
            sql = List.copyOf(sql);
        }

        @Override
        public String description() {
            return "drop the table " + table + ", which is no longer declared";
        }

        @Override
        public boolean isDestructive() {
            return true;
        }
    }

    /** Schema objects other than tables. They contain no data of their own. */
    public enum Kind {
        INDEX,
        VIEW,
        TRIGGER;

        /** Returns the SQL keyword in lower case. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Creates an index, view or trigger. */
    public record CreateObject(Kind kind, String name, List<String> sql) implements Step {

        public CreateObject {
            sql = List.copyOf(sql);
        }

        @Override
        public String description() {
            return "create the " + kind + " " + name;
        }
    }

    /**
     * Drops an index, view or trigger that an earlier schema declared.
     *
     * @param replaced whether a later step creates it again with another declaration
     */
    public record DropObject(Kind kind, String name, boolean replaced, List<String> sql) implements Step {

        public DropObject {
            sql = List.copyOf(sql);
        }

        @Override
        public String description() {
            return "drop the " + kind + " " + name
                    + (replaced ? ", because its declaration has changed" : ", which is no longer declared");
        }
    }
}
