package dev.corrosion.schema;

import static dev.corrosion.sql.SqlNames.quote;

import dev.corrosion.schema.DeclaredSchema.Table;
import dev.corrosion.schema.PresentSchema.Item;
import dev.corrosion.sql.Nesting;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import dev.corrosion.sql.TableColumn;
import dev.corrosion.store.sqlite.SqlErrors;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * SQL that creates a table again with its rows, following <a
 * href="https://www.sqlite.org/lang_altertable.html#otheralter">"Making Other Kinds Of Table Schema Changes"</a>.
 *
 * <p>A cell that was never written contains the default of its column on every node. If the default changes, these
 * cells get the new one, as on a node that starts with the new schema.
 */
final class TableRebuild {

    /** Name of the new table until it replaces the old one. */
    static final String NEW = PresentSchema.INTERNAL + "_rebuild";

    /** Temporary table of the cells that have been written. */
    static final String WRITTEN = "temp." + PresentSchema.INTERNAL + "_written";

    private TableRebuild() {}

    /**
     * @param replicated whether the table is already replicated, so that cells may never have been written
     * @param kept unchanged indexes and triggers of the table
     */
    static List<String> sql(Table table, TableColumns present, boolean replicated, List<Item> kept) {
        Map<String, String> copied = new LinkedHashMap<>();
        for (TableColumn column : table.columns().columns()) {
            Optional<TableColumn> before = present.find(column.name()).filter(old -> !old.generated());
            if (before.isPresent() && !column.generated()) {
                boolean sameDefault = sameDefault(column, before.get());
                copied.put(
                        quote(column.name()),
                        sameDefault || !replicated ? quote(column.name()) : writtenOrDefault(table, column));
            }
        }
        List<String> sql = new ArrayList<>();
        sql.add(create(table.sql()));
        // OR ABORT overrides an ON CONFLICT clause of the table, which would drop rows.
        sql.add("INSERT OR ABORT INTO " + quote(NEW) + " (" + String.join(", ", copied.keySet()) + ") SELECT "
                + String.join(", ", copied.values()) + " FROM " + quote(table.name()));
        sql.addAll(swap(table.name()));
        kept.forEach(item -> sql.add(item.sql()));
        return sql;
    }

    /** Returns the statements that put {@link #NEW} in the place of a table. */
    static List<String> swap(String table) {
        return List.of(
                "DROP TABLE " + quote(table),
                // Otherwise the renaming fails if a view names the table, which does not exist at that moment.
                "PRAGMA legacy_alter_table = ON",
                "ALTER TABLE " + quote(NEW) + " RENAME TO " + quote(table),
                "PRAGMA legacy_alter_table = OFF");
    }

    static boolean sameDefault(TableColumn column, TableColumn before) {
        return column.key() > 0 || Objects.equals(column.defaultValue(), before.defaultValue());
    }

    private static String writtenOrDefault(Table table, TableColumn column) {
        List<TableColumn> key = table.columns().key();
        String isKey = IntStream.range(0, key.size())
                .mapToObj(i -> " AND w.k" + i + " = " + quote(table.name()) + "."
                        + quote(key.get(i).name()))
                .collect(Collectors.joining());
        return "iif(EXISTS (SELECT 1 FROM " + WRITTEN + " w WHERE w.cid = "
                + SqlNames.literal(table.names().wire(column.name())) + isKey + "), " + quote(column.name()) + ", "
                + defaultLiteral(table, column) + ")";
    }

    /**
     * Creates {@link #WRITTEN} with wire names and keys. The keys have the original types, because otherwise SQLite
     * would not use the index.
     */
    static String createWritten(List<TableColumn> key) {
        StringBuilder keys = new StringBuilder();
        StringBuilder columns = new StringBuilder();
        for (int i = 0; i < key.size(); i++) {
            keys.append(", k").append(i);
            columns.append(", k").append(i).append(' ').append(quote(key.get(i).type()));
        }
        return "CREATE TABLE " + WRITTEN + " (cid TEXT" + columns + ", PRIMARY KEY (cid" + keys + ")) WITHOUT ROWID";
    }

    /** @throws dev.corrosion.SchemaException if the default could differ between nodes */
    static String defaultLiteral(Table table, TableColumn column) {
        if (column.isRequired()) {
            return "NULL"; // which fails if any row takes it
        }
        TableBody.Definition definition = table.body().column(column.name()).orElseThrow();
        try {
            return Scratch.defaultLiteral(
                    column.name(), definition.text(table.statement().source().sql()));
        } catch (SQLException e) {
            throw table.statement()
                    .refused(
                            definition.first(),
                            "the table " + table.name() + " cannot be changed: rows that are there take the DEFAULT of"
                                    + " the column " + column.name() + ", which must be the same on every node; give a"
                                    + " constant. SQLite says: "
                                    + SqlErrors.reason(e),
                            e);
        }
    }

    /** Returns a CREATE TABLE statement with the name {@link #NEW}. */
    static String create(String sql) {
        List<SqlToken> tokens = SqlTokenizer.tokenizeStored(sql);
        int open = Nesting.find(tokens, 0, "(");
        return "CREATE TABLE " + quote(NEW) + " "
                + sql.substring(tokens.get(open).start());
    }
}
