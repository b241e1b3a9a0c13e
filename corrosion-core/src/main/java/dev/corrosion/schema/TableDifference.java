package dev.corrosion.schema;

import dev.corrosion.schema.DeclaredSchema.Table;
import dev.corrosion.schema.TableBody.Definition;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.TableColumn;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Difference between the declared and the current table.
 *
 * @param added columns that are only declared
 * @param lost columns that exist only in the database
 * @param changes descriptions of all other differences
 */
record TableDifference(List<TableColumn> added, List<TableColumn> lost, List<Change> changes) {

    /**
     * Difference that ALTER TABLE cannot make.
     *
     * @param at token of the declaration; null for the whole table
     */
    record Change(@Nullable SqlToken at, String what) {}

    /** @param faults takes the changes that are impossible: another primary key, or another spelling of a name */
    static TableDifference of(Table declared, TableColumns present, TableBody presentBody, SchemaFaults faults) {
        refuseOtherKey(declared, present, faults);
        refuseOtherSpelling(declared, present, faults);
        List<TableColumn> added = declared.columns().columns().stream()
                .filter(column -> present.find(column.name()).isEmpty())
                .toList();
        List<TableColumn> lost = present.columns().stream()
                .filter(column -> declared.columns().find(column.name()).isEmpty())
                .toList();
        List<Change> changes = new ArrayList<>();
        if (!declared.body().options().equals(presentBody.options())) {
            changes.add(new Change(
                    null,
                    "it is declared with the options '" + declared.body().options() + "' instead of '"
                            + presentBody.options() + "'"));
        }
        Set<String> changed = addChangedColumns(declared, present, changes);
        addChangedText(declared, present, presentBody, changed, changes);
        addTextOfOld(declared, presentBody, lost, changes);
        return new TableDifference(added, lost, List.copyOf(changes));
    }

    boolean isEmpty() {
        return added.isEmpty() && lost.isEmpty() && changes.isEmpty();
    }

    private static void refuseOtherKey(Table declared, TableColumns present, SchemaFaults faults) {
        String now = describeKey(declared.columns());
        String before = describeKey(present);
        if (!SqlNames.same(now, before)) {
            refuse(
                    faults,
                    declared,
                    declared.columns().key().stream().findFirst().flatMap(column -> declared.body()
                            .column(column.name())),
                    "its primary key is declared as (" + now + ") but is (" + before + ") in the database. The key is"
                            + " what tells rows apart on all nodes, and what their changes are kept under, so it never"
                            + " changes: declare a new table and copy the rows");
        }
    }

    private static String describeKey(TableColumns columns) {
        return columns.key().stream()
                .map(column -> (column.name() + " " + column.type()).strip())
                .collect(Collectors.joining(", "));
    }

    private static void refuseOtherSpelling(Table declared, TableColumns present, SchemaFaults faults) {
        for (TableColumn column : declared.columns().columns()) {
            Optional<TableColumn> before = present.find(column.name());
            if (before.isPresent() && !before.get().name().equals(column.name())) {
                refuse(
                        faults,
                        declared,
                        declared.body().column(column.name()),
                        "the column " + column.name() + " is called "
                                + before.get().name()
                                + " in the database; nodes tell columns apart by their exact names, so write "
                                + before.get().name());
            }
        }
    }

    private static Set<String> addChangedColumns(Table declared, TableColumns present, List<Change> changes) {
        return declared.columns().columns().stream()
                .filter(column -> {
                    Optional<String> difference = present.find(column.name()).map(before -> difference(column, before));
                    difference.ifPresent(what -> changes.add(new Change(
                            declared.body()
                                    .column(column.name())
                                    .map(Definition::first)
                                    .orElse(null),
                            "the column " + column.name() + " is declared with " + what)));
                    return difference.isPresent();
                })
                .map(TableColumn::name)
                .collect(Collectors.toSet());
    }

    /** Returns a description of a change that is not possible, or null. */
    private static @Nullable String difference(TableColumn now, TableColumn before) {
        if (!now.type().equalsIgnoreCase(before.type())) {
            return "type " + describeType(now) + " instead of " + describeType(before);
        }
        if (now.notNull() != before.notNull()) {
            return now.notNull() ? "NOT NULL" : "no NOT NULL";
        }
        if (!Objects.equals(now.defaultValue(), before.defaultValue())) {
            return "DEFAULT " + now.defaultValue() + " instead of " + before.defaultValue();
        }
        if (now.generated() != before.generated()) {
            return now.generated() ? "a generated value" : "a value of its own";
        }
        return now.stored() == before.stored() ? null : now.stored() ? "a STORED value" : "a VIRTUAL value";
    }

    private static String describeType(TableColumn column) {
        return column.type().isEmpty() ? "(none)" : column.type().toUpperCase(Locale.ROOT);
    }

    /** Collations, checks and generated values appear only in the text. */
    private static void addChangedText(
            Table declared, TableColumns present, TableBody presentBody, Set<String> changed, List<Change> changes) {
        Set<String> before = normal(presentBody);
        for (Definition definition : declared.body().definitions()) {
            String name = definition.first().name();
            boolean known = !definition.isConstraint()
                    && (changed.contains(name) || present.find(name).isEmpty());
            if (!known && !before.contains(definition.normal())) {
                changes.add(new Change(
                        definition.first(),
                        "'" + definition.text(declared.statement().source().sql())
                                + "' is declared differently in the database"));
            }
        }
    }

    /** A constraint of a lost column goes with it. */
    private static void addTextOfOld(
            Table declared, TableBody presentBody, List<TableColumn> lost, List<Change> changes) {
        Set<String> after = normal(declared.body());
        for (Definition definition : presentBody.definitions()) {
            if (definition.isConstraint()
                    && !after.contains(definition.normal())
                    && lost.stream().noneMatch(column -> TableBody.mentions(definition.tokens(), column.name()))) {
                changes.add(new Change(null, "the database also has '" + definition.normal() + "'"));
            }
        }
    }

    private static Set<String> normal(TableBody body) {
        return body.definitions().stream().map(Definition::normal).collect(Collectors.toSet());
    }

    private static void refuse(SchemaFaults faults, Table declared, Optional<Definition> at, String why) {
        faults.add(
                declared.statement(),
                at.map(Definition::first).orElse(null),
                "the table " + declared.name() + " cannot be changed: " + why);
    }
}
