package dev.corrosion.cli.backup;

import dev.corrosion.cli.data.TableShape;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.WireNames;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Gives the columns of a backup the names that they have in the table which gets the rows. Either side may have renamed them. */
final class BackupColumns {

    private final WireNames ofBackup;

    /** By wire name. */
    private final Map<String, String> names = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    /** @param wireNames of all columns of which the backup has values */
    BackupColumns(List<String> wireNames, WireNames ofBackup, TableShape table, WireNames ofTable) {
        this.ofBackup = ofBackup;
        List<String> target = table.all().stream().map(TableShape.Column::name).toList();
        for (String wire : wireNames) {
            find(ofTable.wire(target), wire)
                    .map(same -> ofTable.local(same))
                    .filter(name -> !isTaken(name))
                    .ifPresent(name -> names.put(wire, SqlNames.same(name, wire) ? wire : name));
        }
        for (String wire : wireNames) {
            names.computeIfAbsent(wire, absent -> free(ofBackup.local(wire)));
        }
    }

    private static Optional<String> find(List<String> all, String name) {
        return all.stream().filter(one -> SqlNames.same(one, name)).findFirst();
    }

    private boolean isTaken(String name) {
        return find(List.copyOf(names.values()), name).isPresent();
    }

    private String free(String name) {
        return isTaken(name) ? free(name + "_") : name;
    }

    String ofWire(String wireName) {
        return names.getOrDefault(wireName, wireName);
    }

    /** Returns the name for a column of the backup's table. */
    String ofShown(String name) {
        return ofWire(ofBackup.wire(name));
    }

    /** Returns the SQL that selects columns under their names in the backup too, so that a condition may use either name. */
    String aliases() {
        StringBuilder sql = new StringBuilder();
        names.forEach((wire, name) -> {
            if (!isTaken(ofBackup.local(wire))) {
                sql.append(", " + SqlNames.quote(name) + " AS " + SqlNames.quote(ofBackup.local(wire)));
            }
        });
        return sql.toString();
    }
}
