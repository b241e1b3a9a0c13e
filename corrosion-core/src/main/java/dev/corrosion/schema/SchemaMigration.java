package dev.corrosion.schema;

import dev.corrosion.CorrosionOptions.SchemaSource;
import dev.corrosion.SchemaException;
import dev.corrosion.SchemaPlan;
import dev.corrosion.SchemaPlan.Kind;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.TableOptions;
import dev.corrosion.crdt.replica.SchemaChanges;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.internal.ReservedTables;
import dev.corrosion.internal.WalFile;
import dev.corrosion.schema.UnadmittedTables.Withdrawal;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.ReadTask;
import dev.corrosion.store.sqlite.NativeLibrary;
import dev.corrosion.store.sqlite.SqlErrors;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.sqlite.SQLiteConfig;

/**
 * Migrates a database to the declared schema. The declaration is compared with the database, both as SQLite interprets
 * them, and the resulting plan is applied completely or not at all.
 */
public final class SchemaMigration {

    private static final NodeLog log = new NodeLog(SchemaMigration.class);

    private static final int BUSY_TIMEOUT_MILLIS = 5_000;

    private SchemaMigration() {}

    /**
     * Returns what {@link #apply} would do with a database file, which a node may be using. Changes nothing. Rows are
     * not read, so whether they satisfy a changed constraint is only known after applying.
     *
     * @param database path, whether or not it exists
     * @param allowDestructive whether tables that are no longer declared would be dropped
     * @throws SchemaException with source, line and reason
     */
    public static SchemaPlan plan(Path database, List<SchemaSource> sources, boolean allowDestructive) {
        DeclaredSchema declared = DeclaredSchema.read(sources);
        return read(
                database, connection -> plan(connection, declared, sources, allowDestructive, Withdrawal.NONE, false));
    }

    /**
     * Like {@link #plan}, for a start, which first withdraws {@link UnadmittedTables}.
     *
     * @param joining see {@link UnadmittedTables#unbinding}
     * @param refuses whether destructive steps are refused as {@link #apply} refuses them
     */
    public static SchemaPlan planStart(
            Connection connection, ProposedSchema schema, boolean allowDestructive, boolean joining, boolean refuses)
            throws SQLException {
        Withdrawal withdrawal = ClusterMark.isClustered(connection)
                ? UnadmittedTables.withdrawal(connection, schema, joining)
                : Withdrawal.NONE;
        return plan(connection, schema.declared, schema.sources, allowDestructive, withdrawal, refuses);
    }

    private static SchemaPlan plan(
            Connection connection,
            DeclaredSchema declared,
            List<SchemaSource> sources,
            boolean allowDestructive,
            Withdrawal withdrawal,
            boolean refuses)
            throws SQLException {
        SchemaMemory memory = SchemaMemory.read(connection);
        Set<String> replicated = PresentSchema.replicated(connection);
        replicated.removeIf(withdrawal::removes);
        PresentSchema present = new PresentSchema(PresentSchema.read(connection).items().stream()
                .filter(item -> !withdrawal.removes(item.target()))
                .toList());
        SchemaFaults faults = new SchemaFaults(sources);
        List<PlannedStep> steps = new SchemaPlanner(
                        connection, declared, present, memory, replicated, allowDestructive, faults)
                .plan(ClusterMark.isClustered(connection));
        if (refuses && !allowDestructive) {
            refuseDestructive(withoutAdmitted(connection, steps, withdrawal), faults);
        }
        faults.requireNone();
        return asPlan(steps);
    }

    /** Reads a database file in one transaction, whether or not it exists or a node is using it. */
    public static <T> T read(Path database, ReadTask<T> task) {
        try (Connection connection = openToRead(database)) {
            connection.setAutoCommit(false);
            return task.run(connection);
        } catch (SQLException e) {
            throw new SchemaException(
                    "failed to read the schema of the database " + database + ": " + SqlErrors.reason(e), e);
        }
    }

    static Connection openToRead(Path database) throws SQLException {
        if (database.toFile().length() == 0) { // SQLite would delete the WAL of an empty file
            return Scratch.open();
        }
        SQLiteConfig config = new SQLiteConfig();
        config.setBusyTimeout(BUSY_TIMEOUT_MILLIS);
        config.setReadOnly(WalFile.requiresReadOnly(database));
        Connection connection =
                NativeLibrary.connect(config, database.toAbsolutePath().toString());
        try {
            PlainSql.execute(connection, "PRAGMA query_only = ON");
            return connection;
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    /**
     * Applies the sources inside the caller's write transaction, which must be rolled back if this fails. Must be
     * called between {@code Recorder.begin} and {@code finish}: if a declared table exists with rows but is not
     * replicated yet, its rows become changes. Nothing else is recorded.
     *
     * <p>In a cluster, rows that do not fit are hidden, as on a node that starts without a database and fetches them.
     *
     * @param allowDestructive whether columns and tables may be dropped or changed
     * @param application name under which other nodes learn the declarations
     * @return executed plan
     * @throws SchemaException with source, line and reason
     */
    public static SchemaPlan apply(
            Connection connection,
            SchemaChanges replication,
            List<SchemaSource> sources,
            boolean allowDestructive,
            String application,
            Instant now) {
        return apply(connection, replication, new ProposedSchema(sources, application, now), allowDestructive);
    }

    /** Applies a schema that has been read already. */
    public static SchemaPlan apply(
            Connection connection, SchemaChanges replication, ProposedSchema schema, boolean allowDestructive) {
        return migrate(connection, replication, schema, allowDestructive, false);
    }

    /** Like {@link #apply}, for a node that serves clients: it fails if rows of its tables do not fit any more. */
    public static SchemaPlan reload(
            Connection connection, SchemaChanges replication, ProposedSchema schema, boolean allowDestructive) {
        return migrate(connection, replication, schema, allowDestructive, true);
    }

    private static SchemaPlan migrate(
            Connection connection,
            SchemaChanges replication,
            ProposedSchema schema,
            boolean allowDestructive,
            boolean serving) {
        DeclaredSchema declared = schema.declared;
        try {
            boolean mayHide = !serving && ClusterMark.isClustered(connection);
            SchemaMemory memory = SchemaMemory.read(connection);
            PresentSchema present = PresentSchema.read(connection);
            Set<String> replicated =
                    replication.tables().stream().map(ReplicatedTable::name).collect(Collectors.toSet());
            SchemaFaults faults = new SchemaFaults(schema.sources);
            List<PlannedStep> steps = new SchemaPlanner(
                            connection, declared, present, memory, replicated, allowDestructive, faults)
                    .plan(mayHide);
            if (!allowDestructive) {
                refuseDestructive(withoutAdmitted(connection, steps, Withdrawal.NONE), faults);
            }
            faults.requireNone();
            logDifferences(declared, present, memory, replicated, allowDestructive);
            Set<String> withOtherOptions = TableOptions.store(
                    connection,
                    declared.tables().stream()
                            .collect(Collectors.toMap(DeclaredSchema.Table::name, DeclaredSchema.Table::options)));
            new PlanRunner(connection, replication, mayHide).run(steps, declared, faults);
            withOtherOptions.retainAll(replicated);
            withOtherOptions.retainAll(PresentSchema.replicated(connection));
            if (!withOtherOptions.isEmpty()) {
                replication.begin(connection);
                for (String table : withOtherOptions) {
                    replication.refresh(connection, table);
                }
                replication.end(connection);
            }
            replication.retryHidden();
            memory.update(
                    connection, declared, PresentSchema.read(connection), allowDestructive && declared.hasOwnTables());
            new KeptTables(connection, replication, schema.application).declare(schema);
            return asPlan(steps);
        } catch (SQLException e) {
            throw new SchemaException("failed to apply the schema: " + SqlErrors.reason(e), e);
        }
    }

    /**
     * Prepares the copy of a peer's database for {@link #apply}, which then takes its tables for those of others, and drops
     * the peer's indexes, views and triggers unless this node declares them too.
     */
    public static void disown(Connection copy) throws SQLException {
        new SchemaMemory(SchemaMemory.read(copy).entries().stream()
                        .filter(entry -> Stream.of(Kind.values())
                                .anyMatch(kind -> kind.toString().equals(entry.type())))
                        .collect(Collectors.toSet()))
                .write(copy);
    }

    private static SchemaPlan asPlan(List<PlannedStep> steps) {
        return new SchemaPlan(steps.stream().map(PlannedStep::step).toList());
    }

    /**
     * Leaves out the changes that {@link Admission} has judged. That is so if the cluster knows the table as this database has it, since
     * the declaration was then compared with it or with a later one.
     */
    private static List<PlannedStep> withoutAdmitted(
            Connection connection, List<PlannedStep> steps, Withdrawal withdrawal) throws SQLException {
        if (steps.isEmpty() || !ClusterMark.isClustered(connection)) {
            return steps;
        }
        Set<String> judged =
                ClusterTables.readIfPresent(connection).without(withdrawal.declarations()).ownDeclarations().stream()
                        .filter(ProposedSchema::isOfApplication)
                        .map(one -> one.shape().name())
                        .collect(Collectors.toSet());
        return steps.stream()
                .filter(planned -> !(planned.step() instanceof SchemaPlan.RebuildTable rebuild
                        && judged.contains(rebuild.table())))
                .toList();
    }

    private static void refuseDestructive(List<PlannedStep> steps, SchemaFaults faults) {
        List<PlannedStep> destructive =
                steps.stream().filter(planned -> planned.step().isDestructive()).toList();
        String advice = "Declare what the database has, or allow it with corrosion.schema.allow-destructive=true";
        if (faults.count() > 0) {
            destructive.forEach(planned -> faults.add(
                    planned.statement(),
                    new SchemaException(planned.describe() + ". This drops or changes data. " + advice)));
        } else if (!destructive.isEmpty()) {
            throw new SchemaException(destructive.stream()
                    .map(planned -> "\n  " + planned.describe())
                    .collect(Collectors.joining(
                            "",
                            "the declared schema drops or changes data:",
                            "\n" + advice + ". Nothing was changed")));
        }
    }

    private static void logDifferences(
            DeclaredSchema declared,
            PresentSchema present,
            SchemaMemory memory,
            Set<String> replicated,
            boolean allowDestructive) {
        List<String> undeclared = replicated.stream()
                .filter(table -> declared.table(table).isEmpty()
                        && memory.isDeclaredNow(table)
                        && !ReservedTables.contains(table))
                .sorted()
                .toList();
        if (!undeclared.isEmpty() && (!allowDestructive || !declared.hasOwnTables())) {
            log.info("Keeping and replicating tables that the schema of this node does not declare: {}", undeclared);
        }
        for (DeclaredSchema.Table table : declared.tables()) {
            for (PresentSchema.Item item : present.dependents(table.name())) {
                if (item.type().equals(Kind.TRIGGER.toString())
                        && declared.other(Kind.TRIGGER, item.name()).isEmpty()
                        && !memory.has(Kind.TRIGGER, item.name())) {
                    log.warn(
                            "Trigger {} on replicated table {} was created by hand: it also fires for changes of other"
                                    + " nodes, so copies may differ. Declare it in the schema, or drop it",
                            item.name(),
                            table.name());
                }
            }
        }
    }
}
