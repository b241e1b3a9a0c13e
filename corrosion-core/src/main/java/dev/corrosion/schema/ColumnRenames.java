package dev.corrosion.schema;

import static dev.corrosion.sql.SqlNames.quote;

import dev.corrosion.SchemaPlan.RenameColumn;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.Share;
import dev.corrosion.protocol.TableShape;
import dev.corrosion.schema.DeclaredSchema.Table;
import dev.corrosion.schema.PresentSchema.Item;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.TableColumn;
import dev.corrosion.sql.WireNames;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans the steps that give the columns of a table their declared names. Columns are matched by their {@link WireNames}. After these
 * steps, a present and a declared column have the same cells if they have the same name, so the rest of a plan compares names.
 */
final class ColumnRenames {

    private final Connection connection;
    private final Table table;
    private final WireNames names;
    private final TableColumns present;

    /** @param stored the wire names in the database */
    ColumnRenames(Connection connection, Table table, WireNames stored, boolean replicated) throws SQLException {
        this.connection = connection;
        this.table = table;
        this.present = TableColumns.read(connection, table.name());
        // A table that was made by hand may have either name.
        Map<String, String> own = table.names().asMap();
        own.values().removeIf(wire -> present.find(wire).isPresent());
        this.names = replicated ? stored : new WireNames(own);
    }

    private Optional<TableColumn> declared(TableColumn column) {
        String wire = names.wire(column.name());
        return table.columns().columns().stream()
                .filter(one -> table.names().wire(one.name()).equals(wire))
                .findFirst();
    }

    List<RenameColumn> steps() {
        List<String> taken = new ArrayList<>(
                present.columns().stream().map(TableColumn::name).toList());
        List<RenameColumn> steps = new ArrayList<>();
        Map<String, String> wanted = new LinkedHashMap<>();
        for (TableColumn column : present.columns()) {
            String name = column.name();
            TableColumn declared = declared(column).orElse(null);
            if (declared == null && isInTheWay(name)) {
                steps.add(rename(name, spare(names.wire(name), taken), taken));
            } else if (declared != null && !declared.name().equals(name)) {
                wanted.put(name, declared.name());
            }
        }
        while (!wanted.isEmpty()) {
            Optional<String> free = wanted.keySet().stream()
                    .filter(from -> taken.stream()
                            .noneMatch(other -> !other.equals(from) && SqlNames.same(other, wanted.get(from))))
                    .findFirst();
            // If no name is free, columns exchange their names.
            String from = free.orElse(wanted.keySet().iterator().next());
            String to = wanted.remove(from);
            RenameColumn step = rename(from, free.isPresent() ? to : spare(to, taken), taken);
            steps.add(step);
            if (free.isEmpty()) {
                wanted.put(step.to(), to);
            }
        }
        return steps;
    }

    /** Returns whether another column takes the name of one that is no longer declared. */
    private boolean isInTheWay(String name) {
        return table.columns()
                .find(name)
                .filter(other -> names.isRenamed(name) || table.names().isRenamed(other.name()))
                .isPresent();
    }

    private String spare(String name, List<String> taken) {
        boolean used =
                table.columns().find(name).isPresent() || taken.stream().anyMatch(other -> SqlNames.same(other, name));
        return used ? spare(name + "_", taken) : name;
    }

    /** With a writable schema, SQLite leaves alone a view or trigger that it cannot compile at the moment. */
    private RenameColumn rename(String from, String to, List<String> taken) {
        taken.set(taken.indexOf(from), to);
        return new RenameColumn(
                table.name(),
                from,
                to,
                List.of(
                        "PRAGMA writable_schema = ON",
                        "ALTER TABLE " + quote(table.name()) + " RENAME COLUMN " + quote(from) + " TO " + quote(to),
                        "PRAGMA writable_schema = OFF"));
    }

    /**
     * Refuses a missing or wrong comment, which would leave a column of a table with rows empty. Only for a node that runs alone: in a
     * cluster, the {@link Admission} decides, which does not depend on the disk.
     *
     * @param allowDestructive whether only a mistake that is certain is refused
     */
    void refuseMistakes(TableChange change, boolean allowDestructive, SchemaFaults faults) throws SQLException {
        List<TableColumn> stored =
                present.columns().stream().filter(one -> !one.generated()).toList();
        List<String> lost = stored.stream()
                .filter(one -> declared(one).filter(it -> !it.generated()).isEmpty())
                .map(TableColumn::name)
                .toList();
        for (TableColumn column : table.columns().columns()) {
            String name = column.name();
            String wire = table.names().wire(name);
            if (column.generated()
                    || stored.stream().anyMatch(one -> names.wire(one.name()).equals(wire))
                    || PlainSql.number(connection, "SELECT EXISTS (SELECT 1 FROM " + quote(table.name()) + ")") == 0) {
                continue;
            }
            boolean isCommented = table.names().isRenamed(name);
            if (lost.isEmpty() && !isCommented) {
                continue;
            }
            List<String> parked = parked();
            List<String> meant = names.wire(Stream.of(wire, name)
                    .filter(one -> isCommented || names.isRenamed(one))
                    .flatMap(one -> lost.stream().filter(other -> SqlNames.same(one, other)))
                    .limit(1)
                    .toList());
            if (meant.isEmpty() && !allowDestructive) {
                meant = isCommented
                        ? Stream.concat(names.wire(lost).stream(), parked.stream())
                                .distinct()
                                .toList()
                        : removedOfTypeOf(wire, change);
            }
            if (!meant.isEmpty() && !parked.contains(wire)) {
                refuse(name, meant, faults);
            }
        }
    }

    /** Another spelling of a name has a refusal of its own. */
    private static List<String> removedOfTypeOf(String added, TableChange change) {
        return change.after().column(added).filter(now -> now.key() == 0).stream()
                .flatMap(now -> change.removed().stream()
                        .filter(old -> old.key() == 0
                                && TableChange.isOfOneType(old, now)
                                && !SqlNames.same(old.name(), added)))
                .map(TableShape.Column::name)
                .toList();
    }

    /** Returns the wire names of the removed columns that still have cells. */
    private List<String> parked() throws SQLException {
        String select = "SELECT DISTINCT cid FROM " + PresentSchema.INTERNAL
                + "_parked WHERE tbl = ? AND cid <> ? AND NOT " + Share.isShareSql("cid");
        return PlainSql.texts(connection, select, table.name(), Change.SENTINEL);
    }

    private void refuse(String column, List<String> meant, SchemaFaults faults) {
        String remedies = meant.stream()
                .limit(10)
                .map(wire -> wire.equals(column) ? "no comment" : "'" + RenamedColumns.comment(wire) + "'")
                .collect(Collectors.joining(" or "));
        faults.add(
                table.statement(),
                table.body().column(column).map(TableBody.Definition::first).orElse(null),
                "the column " + column + " of the table " + table.name() + " would be empty, since no column was first"
                        + " called " + table.names().wire(column) + ". A renamed column keeps its first name in the"
                        + " comment for good: declare " + column + " with " + remedies
                        + (table.names().isRenamed(column)
                                ? ". A new column has no comment"
                                : ". If it is a new column, add it and remove the other in two releases"));
    }

    /**
     * Returns the schema as it will be after these steps. SQLite also changes the indexes, views, triggers and foreign keys that name a column.
     *
     * @param scratch an empty database, which gets that schema
     */
    static PresentSchema rehearse(Connection scratch, PresentSchema present, List<RenameColumn> steps)
            throws SQLException {
        List<Item> items = new ArrayList<>(present.items());
        items.sort(
                (a, b) -> Integer.compare(StoredSchema.ORDER.indexOf(a.type()), StoredSchema.ORDER.indexOf(b.type())));
        for (Item item : items) {
            Scratch.attempt(scratch, item.sql()); // an object that was made by hand may need another program
        }
        for (RenameColumn step : steps) {
            PlainSql.execute(scratch, step.sql());
        }
        PresentSchema renamed = PresentSchema.read(scratch);
        return new PresentSchema(present.items().stream()
                .map(item -> renamed.find(item.type(), item.name()).orElse(item))
                .toList());
    }
}
