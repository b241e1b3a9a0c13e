package dev.corrosion.cli.backup;

import static dev.corrosion.sql.SqlNames.quote;

import dev.corrosion.CorrosionException;
import dev.corrosion.cli.data.TableShape;
import dev.corrosion.crdt.replica.ParkedValues;
import dev.corrosion.sql.Affinity;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import dev.corrosion.sql.TableColumn;
import dev.corrosion.sql.WireNames;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All that a backup has of a table: the rows that its node showed, and the values that it kept beside them. The latter are put
 * into a temporary table, so that a condition sees them like the others. Columns have the names of {@link BackupColumns}.
 */
final class BackupTable {

    /** Column that has a character for each of {@link #columns}: 1 if the row has a value there, which may be NULL, or else 0. */
    static final String PRESENT = "__corrosion_present";

    private static final String ASSEMBLED = "temp.__corrosion_assembled";
    private static final String REPLACED = "temp.__corrosion_replaced";

    /** First tokens of the operators that compare. */
    private static final List<String> COMPARISONS =
            List.of("=", "<", ">", "!", "IS", "IN", "NOT", "LIKE", "GLOB", "BETWEEN");

    private final Connection connection;
    private final TableShape target;
    private final @Nullable ParkedValues parked;
    private final BackupColumns names;
    private final String from;
    private final List<String> shown;
    private final List<String> generated;
    private final List<String> key;
    private final List<String> columns = new ArrayList<>();
    private long withOtherKey;

    /**
     * @param target the table that will get the rows
     * @param targetNames its wire names
     * @throws CorrosionException if the backup has nothing of it
     */
    BackupTable(Connection connection, TableShape target, WireNames targetNames) throws SQLException {
        this.connection = connection;
        this.target = target;
        List<TableColumn> declared = TableColumn.read(connection, target.name());
        this.parked = ParkedValues.of(connection, target.name());
        if (declared.isEmpty() && parked == null) {
            throw BackupCheck.refusal("the backup has no table " + target.name());
        }
        WireNames own = WireNames.read(connection, target.name());
        List<String> inFile = declared.stream().map(TableColumn::name).toList();
        List<String> ofParked = parked == null ? List.of() : parked.columns();
        this.names = new BackupColumns(
                Stream.concat(own.wire(inFile).stream(), ofParked.stream()).toList(), own, target, targetNames);
        this.shown = inFile.stream().map(names::ofShown).toList();
        this.generated = declared.stream()
                .filter(TableColumn::generated)
                .map(column -> names.ofShown(column.name()))
                .toList();
        List<String> ownKey = TableColumn.primaryKey(declared).stream()
                .map(column -> names.ofShown(column.name()))
                .toList();
        this.key = ownKey.isEmpty()
                ? target.key().stream().map(TableShape.Column::name).toList()
                : ownKey;
        String table = quote(target.name());
        // The tables of rows that a snapshot has left out have no key. Of two rows there, the later one counts.
        String rows = ownKey.isEmpty()
                ? "(SELECT * FROM " + table + " WHERE _rowid_ IN (SELECT max(_rowid_) FROM " + table + " GROUP BY "
                        + each(key, name -> quote(shown.contains(name) ? inFile.get(shown.indexOf(name)) : name)) + "))"
                : table;
        this.from = shown.equals(inFile)
                ? rows
                : "(SELECT " + each(inFile, name -> quote(name) + " AS " + quote(names.ofShown(name))) + " FROM " + rows
                        + ")";
        columns.addAll(shown.isEmpty() ? key : shown);
        if (parked != null) {
            ofParked.stream()
                    .map(names::ofWire)
                    .filter(name -> indexOf(name) < 0)
                    .forEach(columns::add);
            assemble(parked);
        }
    }

    /** Returns the place of a column in {@link #PRESENT}, or -1 if the backup does not have it. */
    int indexOf(String column) {
        for (int i = 0; i < columns.size(); i++) {
            if (SqlNames.same(columns.get(i), column)) {
                return i;
            }
        }
        return -1;
    }

    /** Returns the columns whose values were written and not computed. */
    List<String> storedColumns() {
        return columns.stream().filter(name -> !generated.contains(name)).toList();
    }

    /** Returns the number of rows that cannot be read, since their writer gave the table a key with another number of columns. */
    long withOtherKey() {
        return withOtherKey;
    }

    private void assemble(ParkedValues values) throws SQLException {
        PlainSql.execute(
                connection,
                List.of(
                        "PRAGMA query_only = OFF",
                        "BEGIN",
                        "CREATE TABLE " + ASSEMBLED + " (" + each(columns, name -> quote(name) + " " + affinity(name))
                                + ", " + PRESENT + ")",
                        "CREATE TABLE " + REPLACED + " (" + each(key, SqlNames::quote) + ", PRIMARY KEY ("
                                + each(key, SqlNames::quote) + ")) WITHOUT ROWID"));
        try (PreparedStatement insert = insertInto(ASSEMBLED, columns.size() + 1);
                PreparedStatement replace = insertInto(REPLACED, key.size())) {
            values.forEachRow((rowKey, cells, isInTable) -> {
                if (rowKey.size() != key.size()) {
                    withOtherKey++;
                    return;
                }
                Map<String, @Nullable Object> row = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
                cells.forEach((wire, value) -> row.put(names.ofWire(wire), value));
                for (int i = 0; i < key.size(); i++) {
                    row.put(key.get(i), rowKey.get(i));
                }
                List<@Nullable Object> all = new ArrayList<>();
                columns.forEach(name -> all.add(row.get(name)));
                all.add(columns.stream()
                        .map(name -> row.containsKey(name) ? "1" : "0")
                        .collect(Collectors.joining()));
                PlainSql.bind(insert, all.toArray()).executeUpdate();
                if (isInTable) {
                    PlainSql.bind(replace, rowKey.toArray()).executeUpdate();
                }
            });
        }
        PlainSql.execute(connection, List.of("COMMIT", "PRAGMA query_only = ON"));
    }

    /** A condition compares parked values as the target would. The backup's own types may not fit them. */
    private Affinity affinity(String name) {
        return target.columns().stream()
                .filter(column -> SqlNames.same(column.name(), name))
                .map(TableShape.Column::affinity)
                .findFirst()
                .orElse(Affinity.BLOB);
    }

    private PreparedStatement insertInto(String table, int values) throws SQLException {
        return connection.prepareStatement(
                "INSERT INTO " + table + " VALUES (" + String.join(", ", Collections.nCopies(values, "?")) + ")");
    }

    /**
     * Returns a query whose rows have these expressions and then {@link #PRESENT}.
     *
     * @param condition the user's SQL; null for all rows
     */
    String select(String expressions, @Nullable String condition) {
        String name = quote(target.name());
        String where = condition == null ? "" : " WHERE (" + strict(condition) + "\n)";
        String present = "'" + "1".repeat(shown.size()) + "0".repeat(columns.size() - shown.size()) + "'";
        if (parked == null) {
            return "SELECT " + expressions + ", " + present + " FROM " + withAliases(from) + " " + name + where;
        }
        // The table comes first, since that gives the columns their collations.
        String unchanged = shown.isEmpty()
                ? ""
                : "SELECT " + each(columns, column -> (shown.contains(column) ? "" : "NULL AS ") + quote(column)) + ", "
                        + present + " AS " + PRESENT + " FROM " + from + " t WHERE NOT EXISTS (SELECT 1 FROM "
                        + REPLACED
                        + " r WHERE (" + each(key, column -> "r." + quote(column)) + ") = ("
                        + each(key, column -> "+t." + quote(column)) + ")) UNION ALL ";
        return "SELECT " + expressions + ", " + PRESENT + " FROM "
                + withAliases("(" + unchanged + "SELECT * FROM " + ASSEMBLED + ")") + " " + name + where;
    }

    private String withAliases(String rows) {
        return names.aliases().isEmpty() ? rows : "(SELECT *" + names.aliases() + " FROM " + rows + ")";
    }

    private static String each(List<String> all, Function<String, String> sql) {
        return all.stream().map(sql).collect(Collectors.joining(", "));
    }

    /**
     * SQLite takes a parameter for NULL, and a misspelt name in double quotes for a text, so that the condition may match all rows.
     * Names before a comparison get back quotes, which never mean a text.
     */
    private static String strict(String condition) {
        StringBuilder result = new StringBuilder(condition);
        List<SqlToken> tokens = SqlTokenizer.tokenize(condition);
        for (int i = tokens.size() - 1; i >= 0; i--) {
            SqlToken token = tokens.get(i);
            if (token.kind() == SqlToken.Kind.PARAMETER) {
                throw BackupCheck.refusal("--where has the parameter " + token.text() + "; write its value instead");
            }
            if (token.kind() == SqlToken.Kind.QUOTED
                    && i + 1 < tokens.size()
                    && COMPARISONS.stream().anyMatch(tokens.get(i + 1)::is)) {
                result.replace(token.start(), token.end(), SqlNames.backQuote(token.name()));
            }
        }
        return result.toString();
    }
}
