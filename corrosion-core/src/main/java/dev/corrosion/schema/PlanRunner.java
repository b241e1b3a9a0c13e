package dev.corrosion.schema;

import static dev.corrosion.sql.SqlNames.quote;

import dev.corrosion.SchemaPlan.AddColumn;
import dev.corrosion.SchemaPlan.AdoptTable;
import dev.corrosion.SchemaPlan.CreateObject;
import dev.corrosion.SchemaPlan.CreateTable;
import dev.corrosion.SchemaPlan.DropColumn;
import dev.corrosion.SchemaPlan.DropTable;
import dev.corrosion.SchemaPlan.Kind;
import dev.corrosion.SchemaPlan.RebuildTable;
import dev.corrosion.SchemaPlan.RenameColumn;
import dev.corrosion.SchemaPlan.Step;
import dev.corrosion.crdt.PackedKey;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.UnfitRowsException;
import dev.corrosion.crdt.replica.SchemaChanges;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.sql.TableColumn;
import dev.corrosion.sql.WireNames;
import dev.corrosion.store.sqlite.SqlErrors;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;

/** Executes the steps of a plan and updates the replication of each table, inside the caller's transaction. */
final class PlanRunner {

    private static final NodeLog log = new NodeLog(PlanRunner.class);

    private final Connection connection;
    private final SchemaChanges replication;

    /** Tables with a trigger that is more recent than the node's own. */
    private final Set<String> outdated = new LinkedHashSet<>();

    private final boolean mayHide;

    /** Tables that have got their whole declaration, because a step had failed for their rows. */
    private final Set<String> replaced = new HashSet<>();

    /** @param mayHide whether rows that do not fit a replicated table are hidden; otherwise they fail the plan */
    PlanRunner(Connection connection, SchemaChanges replication, boolean mayHide) {
        this.mayHide = mayHide;
        this.connection = connection;
        this.replication = replication;
    }

    /** @throws dev.corrosion.SchemaException with the step that failed, or with all tables whose rows do not fit */
    void run(List<PlannedStep> steps, DeclaredSchema declared, SchemaFaults faults) throws SQLException {
        if (steps.isEmpty()) {
            return;
        }
        replication.begin(connection);
        // The first start creates every table, index and view, which is worth only one line of the log.
        boolean onlyCreates = steps.stream()
                .allMatch(planned -> planned.step() instanceof CreateTable || planned.step() instanceof CreateObject);
        if (onlyCreates) {
            log.info(
                    "schema: {}",
                    steps.stream().map(planned -> planned.step().description()).collect(Collectors.joining(", ")));
        }
        for (PlannedStep planned : steps) {
            if (faults.count() == 0) {
                if (!onlyCreates) {
                    log.info("schema: {}", planned.step().description());
                }
            } else if (!(planned.step() instanceof RebuildTable || planned.step() instanceof AdoptTable)) {
                continue; // does not check rows, and may need the step that failed
            }
            try {
                DeclaredSchema.Table table = mayHide ? checkedTable(planned, declared) : null;
                if (table == null) {
                    run(planned, declared);
                } else {
                    runOrHide(planned, declared, table);
                }
            } catch (SQLException | UnfitRowsException e) {
                faults.add(
                        planned.statement(),
                        e instanceof SQLException sql
                                ? planned.failed(sql)
                                : planned.failed(String.valueOf(e.getMessage()), e));
                if (!prepareToGoOn(e)) {
                    break;
                }
            }
        }
        faults.requireNone();
        for (String table : outdated) {
            dropOwnTriggers(table);
        }
        replication.end(connection);
    }

    /** Removes what a step has left that failed for its rows, and returns whether other tables can be tried. */
    private boolean prepareToGoOn(Exception failure) throws SQLException {
        if (failure instanceof SQLException e && e.getErrorCode() != SQLiteErrorCode.SQLITE_CONSTRAINT.code) {
            return false;
        }
        PlainSql.execute(connection, "DROP TABLE IF EXISTS " + quote(TableRebuild.NEW));
        PlainSql.execute(connection, "DROP TABLE IF EXISTS " + TableRebuild.WRITTEN);
        return true;
    }

    /** Returns the replicated table whose rows may make the step fail, or null. */
    private DeclaredSchema.@Nullable Table checkedTable(PlannedStep planned, DeclaredSchema declared) {
        Optional<String> name = Optional.empty();
        if (planned.step() instanceof RebuildTable rebuild && planned.keeping() != PlannedStep.Keeping.EVERYTHING) {
            name = Optional.of(rebuild.table());
        } else if (planned.step() instanceof AddColumn add) {
            name = Optional.of(add.table());
        } else if (planned.step() instanceof CreateObject create && create.kind() == Kind.INDEX) {
            name = declared.other(Kind.INDEX, create.name()).map(DeclaredSchema.Other::target);
        }
        return name.flatMap(declared::table)
                .filter(table -> replication.isReplicated(table.name()))
                .orElse(null);
    }

    /** If rows make the step fail, creates the table anew and merges them into it, as a node without a database does. */
    private void runOrHide(PlannedStep planned, DeclaredSchema declared, DeclaredSchema.Table table)
            throws SQLException {
        if (planned.step() instanceof AddColumn && replaced.contains(table.name())) {
            return;
        }
        PlainSql.execute(connection, "SAVEPOINT __corrosion_step");
        try {
            run(planned, declared);
        } catch (SQLException e) {
            if (!SqlErrors.isCausedByRow(e)) {
                throw e;
            }
            PlainSql.execute(connection, "ROLLBACK TO __corrosion_step");
            List<String> sql = new ArrayList<>(List.of(table.sql()));
            PresentSchema.read(connection).dependents(table.name()).forEach(item -> sql.add(item.sql()));
            if (planned.step() instanceof CreateObject) {
                sql.addAll(planned.step().sql());
            }
            TableReplacement.remove(connection, replication, table.name());
            PlainSql.execute(connection, sql);
            replication.adopt(connection, table.name(), table.names());
            replaced.add(table.name());
        }
        PlainSql.execute(connection, "RELEASE __corrosion_step");
    }

    private void run(PlannedStep planned, DeclaredSchema declared) throws SQLException {
        Step step = planned.step();
        if (step instanceof RebuildTable rebuild) {
            rebuild(rebuild, planned.keeping(), declared.table(rebuild.table()).orElse(null));
        } else if (step instanceof CreateTable create) {
            PlainSql.execute(connection, step.sql());
            replication.adopt(connection, create.table(), names(declared, create.table()));
        } else if (step instanceof AdoptTable adopt) {
            replication.adopt(connection, adopt.table(), names(declared, adopt.table()));
        } else if (step instanceof RenameColumn rename) {
            rename(rename);
        } else if (step instanceof AddColumn add) {
            replication.alter(connection, add.table(), step.sql());
            refresh(
                    add.table(),
                    present -> present.with(
                            add.column(), names(declared, add.table()).wire(add.column())));
        } else if (step instanceof DropColumn drop) {
            PlainSql.execute(connection, step.sql());
            refresh(drop.table(), present -> present);
        } else if (step instanceof DropTable drop) {
            replication.drop(connection, drop.table());
            PlainSql.execute(connection, step.sql());
        } else {
            PlainSql.execute(connection, step.sql());
            if (step instanceof CreateObject create && create.kind() == Kind.TRIGGER) {
                declared.other(Kind.TRIGGER, create.name())
                        .flatMap(trigger -> declared.table(trigger.target()))
                        .ifPresent(table -> outdated.add(table.name()));
            }
        }
    }

    private static WireNames names(DeclaredSchema declared, String table) {
        return declared.table(table).orElseThrow().names();
    }

    private void rename(RenameColumn step) throws SQLException {
        try {
            PlainSql.execute(connection, step.sql());
        } finally {
            PlainSql.execute(connection, "PRAGMA writable_schema = OFF");
        }
        if (replication.isReplicated(step.table())) {
            replication.rename(connection, step.table(), step.from(), step.to());
        }
    }

    /** A table that is yet to be adopted needs no refresh. */
    private void refresh(String table, UnaryOperator<WireNames> names) throws SQLException {
        if (ReplicatedTable.find(replication.tables(), table).isPresent()) {
            replication.refresh(connection, table, names.apply(replication.names(table)));
        }
    }

    private void rebuild(RebuildTable step, PlannedStep.Keeping keeping, DeclaredSchema.@Nullable Table table)
            throws SQLException {
        if (table == null) {
            TableReplacement.remove(connection, replication, step.table());
        } else if (keeping == PlannedStep.Keeping.EVERYTHING) {
            TableReplacement.run(
                    connection,
                    replication,
                    PresentSchema.read(connection).table(step.table()).orElseThrow(),
                    table.name(),
                    table.sql(),
                    TableShapes.of(table).orElse(null),
                    table.names());
        } else {
            if (keeping == PlannedStep.Keeping.COLUMNS) {
                replication
                        .parked()
                        .parkExcept(
                                table.name(),
                                table.columns().columns().stream()
                                        .filter(column -> !column.generated())
                                        .map(column -> table.names().wire(column.name()))
                                        .toList());
            }
            rebuild(step, table.names());
        }
    }

    private void rebuild(RebuildTable rebuild, WireNames names) throws SQLException {
        boolean needsWritten = rebuild.sql().stream().anyMatch(sql -> sql.contains(TableRebuild.WRITTEN));
        if (needsWritten) {
            noteWrittenCells(rebuild.table());
        }
        try {
            replication.alter(connection, rebuild.table(), rebuild.sql());
        } finally {
            PlainSql.execute(connection, "PRAGMA legacy_alter_table = OFF");
        }
        if (needsWritten) {
            PlainSql.execute(connection, "DROP TABLE " + TableRebuild.WRITTEN);
        }
        refresh(rebuild.table(), present -> names);
    }

    private void noteWrittenCells(String table) throws SQLException {
        List<TableColumn> key = TableColumns.read(connection, table).key();
        PlainSql.execute(connection, TableRebuild.createWritten(key));
        String insert = "INSERT INTO " + TableRebuild.WRITTEN + " VALUES (?" + ", ?".repeat(key.size()) + ")";
        try (PreparedStatement written = PlainSql.prepare(connection, insert)) {
            replication.parked().forEachChange(table, change -> {
                int index = 1;
                written.setString(index++, change.cid());
                for (Object part : PackedKey.unpack(change.pk())) {
                    SqlValues.bind(written, index++, part);
                }
                written.executeUpdate();
            });
        }
    }

    /**
     * Drops the node's triggers in the file, which it then creates again: SQLite runs the most recent trigger first, and
     * the one for hidden rows must precede the user's.
     */
    private void dropOwnTriggers(String table) throws SQLException {
        String select = "SELECT name FROM sqlite_schema"
                + " WHERE type = 'trigger' AND tbl_name = ? COLLATE NOCASE AND substr(name, 1, length(?2)) = ?2";
        for (String name : PlainSql.texts(connection, select, table, PresentSchema.INTERNAL)) {
            PlainSql.execute(connection, "DROP TRIGGER main." + quote(name));
        }
    }
}
