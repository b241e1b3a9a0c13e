package dev.corrosion.schema;

import static dev.corrosion.sql.SqlNames.quote;

import dev.corrosion.SchemaException;
import dev.corrosion.SchemaPlan.AddColumn;
import dev.corrosion.SchemaPlan.AdoptTable;
import dev.corrosion.SchemaPlan.CreateObject;
import dev.corrosion.SchemaPlan.CreateTable;
import dev.corrosion.SchemaPlan.DropColumn;
import dev.corrosion.SchemaPlan.DropObject;
import dev.corrosion.SchemaPlan.DropTable;
import dev.corrosion.SchemaPlan.Kind;
import dev.corrosion.SchemaPlan.RebuildTable;
import dev.corrosion.SchemaPlan.RenameColumn;
import dev.corrosion.SchemaPlan.Step;
import dev.corrosion.internal.ReservedTables;
import dev.corrosion.schema.DeclaredSchema.Other;
import dev.corrosion.schema.DeclaredSchema.Table;
import dev.corrosion.schema.PlannedStep.Keeping;
import dev.corrosion.schema.PresentSchema.Item;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import dev.corrosion.sql.TableColumn;
import dev.corrosion.sql.WireNames;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Computes the steps from the current to the declared schema. Read-only.
 *
 * <p>Columns are renamed first. Indexes, views and triggers that are dropped or replaced follow, so that they do not block
 * changes of tables; new ones come last.
 */
final class SchemaPlanner {

    private final Connection connection;
    private final DeclaredSchema declared;

    private final SchemaMemory memory;
    private final SchemaFaults faults;
    private final Set<String> replicated;
    private final Set<String> withRenamedColumns;
    /** Whether undeclared tables and columns are deleted. Never in a cluster, which relies on each node's ledger. */
    private final boolean discards;

    private final boolean clustered;

    /** The schema after the steps that rename columns. */
    private PresentSchema present;

    /** The columns of the tables that these steps change, by declared name. */
    private final Map<String, TableColumns> renamed = new HashMap<>();

    /** Indexes, views and triggers dropped by a step of the plan. */
    private final Set<Item> dropped = new LinkedHashSet<>();

    private final List<PlannedStep> steps = new ArrayList<>();

    /** @param replicated names of the tables known to be replicated */
    SchemaPlanner(
            Connection connection,
            DeclaredSchema declared,
            PresentSchema present,
            SchemaMemory memory,
            Set<String> replicated,
            boolean allowDestructive,
            SchemaFaults faults)
            throws SQLException {
        this.connection = connection;
        this.declared = declared;
        this.present = present;
        this.memory = memory;
        this.faults = faults;
        this.replicated = replicated;
        this.withRenamedColumns =
                replicated.isEmpty() ? Set.of() : Set.copyOf(PlainSql.texts(connection, WireNames.OF_ALL));
        this.clustered = ClusterMark.isClustered(connection);
        this.discards = allowDestructive && !clustered;
    }

    /**
     * Returns the steps. They lead to the declared schema only if no fault was reported.
     *
     * @param mayHide whether rows that do not fit a replicated table are hidden; otherwise they are a fault
     */
    List<PlannedStep> plan(boolean mayHide) throws SQLException {
        renameColumns();
        dropOthers();
        for (Table table : declared.tables()) {
            plan(table, mayHide);
        }
        dropTables();
        createOthers();
        return List.copyOf(steps);
    }

    private void add(Step step) {
        steps.add(new PlannedStep(step, null, null, Keeping.NOTHING));
    }

    private void add(Step step, SchemaStatement statement) {
        steps.add(new PlannedStep(step, statement, null, Keeping.NOTHING));
    }

    private void renameColumns() throws SQLException {
        List<RenameColumn> renames = new ArrayList<>();
        for (Table table : declared.tables()) {
            Item there = present.table(table.name()).orElse(null);
            if (there == null || isOfOthers(there) || !there.name().equals(table.name())) {
                continue;
            }
            WireNames stored = names(there);
            boolean isAlone = !clustered && replicated.contains(table.name());
            if (!stored.isEmpty()
                    || !table.names().isEmpty()
                    || (isAlone && !there.sql().equals(table.sql()))) {
                ColumnRenames columns = new ColumnRenames(connection, table, stored, replicated.contains(table.name()));
                Optional<TableChange> change = isAlone ? change(table, there) : Optional.empty();
                if (change.isPresent()) {
                    columns.refuseMistakes(change.get(), discards, faults);
                }
                for (RenameColumn step : columns.steps()) {
                    renames.add(step);
                    add(step, table.statement());
                }
            }
        }
        if (!renames.isEmpty()) {
            try (Connection scratch = Scratch.open()) {
                present = ColumnRenames.rehearse(scratch, present, renames);
                for (RenameColumn step : renames) {
                    renamed.put(step.table(), TableColumns.read(scratch, step.table()));
                }
            }
        }
    }

    private WireNames names(Item table) throws SQLException {
        return withRenamedColumns.contains(table.name()) ? WireNames.read(connection, table.name()) : WireNames.NONE;
    }

    /** Drops triggers before their views and tables, which would drop them implicitly. */
    private void dropOthers() {
        for (Kind kind : List.of(Kind.TRIGGER, Kind.VIEW, Kind.INDEX)) {
            for (Item item : present.items()) {
                if (!item.type().equals(kind.toString())) {
                    continue;
                }
                List<String> drop = List.of("DROP " + kind.name() + " " + quote(item.name()));
                Other other = declared.other(kind, item.name()).orElse(null);
                if (other == null && memory.has(kind, item.name()) && !staysWithItsTable(item)) {
                    dropped.add(item);
                    add(new DropObject(kind, item.name(), false, drop));
                } else if (other != null && !item.isMadeBy(other.installed())) {
                    dropped.add(item);
                    add(new DropObject(kind, item.name(), true, drop), other.statement());
                }
            }
        }
    }

    /** Returns whether the object stays because its table, which is no longer declared, stays. */
    private boolean staysWithItsTable(Item item) {
        return declared.table(item.name()).isEmpty()
                && memory.hasTable(item.target())
                && present.table(item.target()).isPresent()
                && declared.table(item.target()).isEmpty();
    }

    private void plan(Table table, boolean mayHide) throws SQLException {
        Item there = present.table(table.name()).orElse(null);
        if (there == null) {
            add(new CreateTable(table.name(), List.of(table.sql())), table.statement());
            return;
        }
        if (isOfOthers(there)) {
            if (!there.sql().equals(table.sql()) || !names(there).equals(table.names())) {
                replace(there, "it was kept for others and is declared now", List.of(table.sql()), table.statement());
            }
            return;
        }
        if (!there.name().equals(table.name())) {
            faults.add(
                    table.statement(),
                    null,
                    "the table is called " + there.name()
                            + " in the database; nodes tell tables apart by their exact names, so write "
                            + there.name());
        }
        refuseUniqueIndexes(table);
        if (!there.sql().equals(table.sql())) {
            alter(table, there, mayHide);
        }
        if (!replicated.contains(table.name())) {
            add(new AdoptTable(table.name()), table.statement());
        }
    }

    private boolean isOfOthers(Item table) {
        return table.isKept() || (replicated.contains(table.name()) && !memory.hasTable(table.name()));
    }

    private void replace(Item table, String reason, List<String> sql, SchemaStatement statement) {
        dropped.addAll(present.dependents(table.name()));
        steps.add(new PlannedStep(
                new RebuildTable(table.name(), List.of(reason), false, sql), statement, null, Keeping.EVERYTHING));
    }

    private void refuseUniqueIndexes(Table table) {
        for (Item item : present.dependents(table.name())) {
            if (item.isUniqueIndex() && !dropped.contains(item)) {
                faults.add(
                        table.statement(),
                        null,
                        "the table " + table.name() + " cannot be replicated: the database has the index " + item.name()
                                + " on it, and " + ReplicationRules.UNIQUE + ". Drop the index");
            }
        }
    }

    private void alter(Table table, Item there, boolean mayHide) throws SQLException {
        TableColumns columns = renamed.containsKey(table.name())
                ? renamed.get(table.name())
                : TableColumns.read(connection, table.name());
        Optional<TableChange> change = changeInCluster(table, there);
        boolean keepsValues = change.filter(one -> one.keepsValues(table)).isPresent();
        Optional<String> replaced = change.flatMap(one -> one.reasonToReplace(table, columns));
        if (replaced.isPresent()) {
            dropped.addAll(present.dependents(table.name()));
            Step step = new RebuildTable(table.name(), List.of(replaced.get()), !keepsValues, List.of(table.sql()));
            steps.add(new PlannedStep(step, table.statement(), null, Keeping.EVERYTHING));
            return;
        }
        int before = faults.count();
        TableDifference difference =
                TableDifference.of(table, columns, TableBody.of(SqlTokenizer.tokenizeStored(there.sql())), faults);
        refuseVaryingDefaults(table, columns);
        if (difference.isEmpty() || faults.count() > before) {
            return;
        }
        boolean changesValues = !difference.changes().isEmpty() && !keepsValues;
        List<TableColumn> required =
                difference.added().stream().filter(TableColumn::isRequired).toList();
        if (!required.isEmpty() && exists("SELECT 1 FROM " + quote(table.name()))) {
            if (!mayHide || !replicated.contains(table.name())) {
                refuseRequired(table, required);
            }
            addRequired(table, required, difference, changesValues);
            return;
        }
        Map<String, String> additions = new LinkedHashMap<>();
        for (TableColumn column : difference.added()) {
            additions.put(column.name(), addition(table, column));
        }
        Map<String, String> removals = new LinkedHashMap<>();
        for (TableColumn column : difference.lost()) {
            removals.put(column.name(), "ALTER TABLE " + quote(table.name()) + " DROP COLUMN " + quote(column.name()));
        }
        List<String> alterations = new ArrayList<>(additions.values());
        alterations.addAll(removals.values());
        boolean stored = difference.added().stream().anyMatch(TableColumn::stored); // not possible in a table with rows
        boolean keeps = !discards && replicated.contains(table.name());
        if ((keeps && !difference.lost().isEmpty())
                || stored
                || !difference.changes().isEmpty()
                || !canAlter(table, there, alterations)) {
            rebuild(table, columns, difference, keeps, changesValues);
            return;
        }
        additions.forEach((column, sql) -> add(new AddColumn(table.name(), column, List.of(sql)), table.statement()));
        removals.forEach((column, sql) -> add(new DropColumn(table.name(), column, List.of(sql)), table.statement()));
    }

    /** Returns nothing for a table whose changes no cluster judges. */
    private Optional<TableChange> changeInCluster(Table table, Item there) throws SQLException {
        return clustered && replicated.contains(table.name()) ? change(table, there) : Optional.empty();
    }

    private Optional<TableChange> change(Table table, Item there) throws SQLException {
        return TableShapes.of(connection, there)
                .flatMap(before -> TableShapes.of(table).map(after -> new TableChange(before, after)));
    }

    /** Rows can get a required column only with the values that were kept when it was removed, as in a rollback. */
    private void refuseRequired(Table table, List<TableColumn> required) throws SQLException {
        for (TableColumn column : required) {
            if (!replicated.contains(table.name())
                    || !exists("SELECT 1 FROM " + PresentSchema.INTERNAL + "_parked WHERE tbl = "
                            + SqlNames.literal(table.name()) + " AND cid = "
                            + SqlNames.literal(table.names().wire(column.name())))) {
                faults.add(
                        table.statement(),
                        table.body().column(column.name()).orElseThrow().first(),
                        "the table " + table.name() + " cannot be changed: its rows have no value for the new column "
                                + column.name() + ", which is NOT NULL. Give it a DEFAULT, or drop NOT NULL");
            }
        }
    }

    private void addRequired(
            Table table, List<TableColumn> required, TableDifference difference, boolean changesValues) {
        List<String> reasons = new ArrayList<>();
        required.forEach(column -> reasons.add("the column " + column.name() + " is new and required"));
        difference.changes().forEach(change -> reasons.add(change.what()));
        dropped.addAll(present.dependents(table.name()));
        Step step = new RebuildTable(table.name(), reasons, changesValues, List.of(table.sql()));
        steps.add(new PlannedStep(step, table.statement(), null, Keeping.EVERYTHING));
    }

    private boolean exists(String query) throws SQLException {
        return PlainSql.number(connection, "SELECT EXISTS (" + query + ")") == 1;
    }

    /** Existing rows take new defaults, which must therefore be the same on every node. */
    private void refuseVaryingDefaults(Table table, TableColumns columns) {
        for (TableColumn column : table.columns().columns()) {
            boolean taken = columns.find(column.name())
                    .map(old -> replicated.contains(table.name())
                            && !old.generated()
                            && !TableRebuild.sameDefault(column, old))
                    .orElse(column.key() == 0);
            if (taken && !column.generated()) {
                try {
                    TableRebuild.defaultLiteral(table, column);
                } catch (SchemaException e) {
                    faults.add(table.statement(), e);
                }
            }
        }
    }

    private static String addition(Table table, TableColumn column) {
        return "ALTER TABLE " + quote(table.name()) + " ADD COLUMN "
                + table.body()
                        .column(column.name())
                        .orElseThrow()
                        .text(table.statement().source().sql());
    }

    /**
     * SQLite cannot drop a column that is used by an index, a constraint or another column, or add one with a name of
     * the rowid.
     */
    private boolean canAlter(Table table, Item there, Collection<String> alterations) throws SQLException {
        List<String> before = new ArrayList<>(List.of(there.sql()));
        kept(table.name()).stream()
                .filter(item -> item.type().equals(Kind.INDEX.toString()))
                .forEach(item -> before.add(item.sql()));
        return Scratch.takes(before, alterations);
    }

    private void rebuild(
            Table table, TableColumns columns, TableDifference difference, boolean keeps, boolean changesValues) {
        List<String> reasons = new ArrayList<>();
        difference.added().forEach(column -> reasons.add("the column " + column.name() + " is new"));
        difference
                .lost()
                .forEach(column -> reasons.add("the column " + column.name() + " is no longer declared"
                        + (keeps && !column.generated() ? ", its values are kept and passed on" : "")));
        difference.changes().forEach(change -> reasons.add(change.what()));
        boolean knownCells = replicated.contains(table.name());
        Step step = new RebuildTable(
                table.name(),
                reasons,
                (!keeps && !difference.lost().isEmpty()) || changesValues,
                TableRebuild.sql(table, columns, knownCells, kept(table.name())));
        SqlToken at = difference.changes().isEmpty()
                ? null
                : difference.changes().get(0).at();
        steps.add(new PlannedStep(step, table.statement(), at, keeps ? Keeping.COLUMNS : Keeping.NOTHING));
    }

    /** Returns the indexes and triggers of a table or view that no step drops. */
    private List<Item> kept(String target) {
        return present.dependents(target).stream()
                .filter(item -> !dropped.contains(item))
                .toList();
    }

    /** A schema without any table is more likely a mistake than a request to drop everything. */
    private void dropTables() {
        if (!discards || !declared.hasOwnTables()) {
            return;
        }
        for (Item item : present.items()) {
            boolean ours = memory.hasTable(item.name());
            if (item.type().equals(PresentSchema.TABLE)
                    && ours
                    && !ReservedTables.contains(item.name())
                    && declared.table(item.name()).isEmpty()) {
                add(new DropTable(item.name(), List.of("DROP TABLE " + quote(item.name()))));
            }
        }
    }

    private void createOthers() {
        for (Other other : declared.others()) {
            Item table = other.kind() == Kind.TRIGGER
                    ? null
                    : present.table(other.name()).orElse(null);
            if (table != null && !discards && replicated.contains(table.name())) {
                replace(
                        table,
                        "the " + other.kind() + " takes its name, its rows are kept and passed on",
                        List.of("DROP TABLE " + quote(table.name())),
                        other.statement());
            }
            Item there = present.find(other.kind().toString(), other.name()).orElse(null);
            if (there == null || dropped.contains(there)) {
                List<String> sql = new ArrayList<>(List.of(other.installed()));
                if (other.kind() == Kind.VIEW && there != null) {
                    kept(other.name()).forEach(trigger -> sql.add(trigger.sql()));
                }
                add(new CreateObject(other.kind(), other.name(), sql), other.statement());
            }
        }
    }
}
