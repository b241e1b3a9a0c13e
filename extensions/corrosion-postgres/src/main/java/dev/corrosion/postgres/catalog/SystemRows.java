package dev.corrosion.postgres.catalog;

import dev.corrosion.postgres.catalog.CatalogObjects.Kind;
import dev.corrosion.postgres.catalog.CatalogObjects.Signature;
import dev.corrosion.postgres.type.JsonArray;
import dev.corrosion.sql.PlainSql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Writes what exists in every database, such as functions and types. */
final class SystemRows {

    private static final String TABLES =
            "SELECT oid, relnamespace, relname FROM pg_catalog.pg_class WHERE relnamespace <> " + Oids.PUBLIC;

    /** Without their offsets: Java would keep the rules of all zones in memory. */
    private static final String TIME_ZONES =
            "INSERT INTO pg_catalog.pg_timezone_names (name) SELECT value FROM json_each(?)";

    private SystemRows() {}

    static void add(Connection connection, CatalogObjects objects) throws SQLException {
        Resource.run(connection, "rows.sql");
        TypeRows.add(connection, addFunctions(connection, objects));
        try (Rows keywords = new Rows(connection, "pg_get_keywords", "word, catcode")) {
            for (Map.Entry<String, String> keyword : Identifiers.KEYWORDS.entrySet()) {
                keywords.add(keyword.getKey(), keyword.getValue());
            }
        }
        try (Rows settings = new Rows(connection, "pg_settings", "name, boot_val, reset_val")) {
            for (Map.Entry<String, String> setting : ServerSettings.DEFAULTS.entrySet()) {
                settings.add(setting.getKey(), setting.getValue(), setting.getValue());
            }
        }
        PlainSql.update(
                connection, TIME_ZONES, JsonArray.write(List.copyOf(new TreeSet<>(ZoneId.getAvailableZoneIds()))));
    }

    /** The resource has a line for each function: number, name, type of the result and types of the arguments. */
    private static Map<String, Integer> addFunctions(Connection connection, CatalogObjects objects)
            throws SQLException {
        Map<String, Integer> numbers = new HashMap<>();
        try (Rows rows = new Rows(connection, "pg_proc", "oid, proname, prorettype, pronargs, proargtypes")) {
            for (String line : Resource.lines("functions.txt")) {
                List<String> words = List.of(line.split(" ", -1));
                int oid = Integer.parseInt(words.get(0));
                List<Integer> arguments = words.subList(3, words.size()).stream()
                        .map(Integer::parseInt)
                        .toList();
                rows.add(oid, words.get(1), words.get(2), arguments.size(), JsonArray.write(arguments));
                objects.add(Kind.FUNCTION, oid, Oids.PG_CATALOG, words.get(1));
                objects.defineFunction(
                        oid,
                        new Signature(
                                arguments.stream()
                                        .map(type -> TypeNames.format(type, null))
                                        .collect(Collectors.joining(", ")),
                                TypeNames.format(Integer.parseInt(words.get(2)), null)));
                numbers.putIfAbsent(words.get(1), oid);
            }
        }
        return numbers;
    }

    /** Reads the names of the tables of the catalogue, which SQL has added. */
    static void findTables(Connection connection, CatalogObjects objects) throws SQLException {
        PlainSql.forEach(
                connection, TABLES, row -> objects.add(Kind.RELATION, row.getInt(1), row.getInt(2), row.getString(3)));
    }
}
