package dev.corrosion.postgres.catalog;

import dev.corrosion.postgres.type.PgType;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Columns of the tables of {@code pg_catalog} and {@code information_schema}, which are the same in every node. */
public final class CatalogTables {

    private static final Map<String, Map<String, PgType>> TABLES = read();

    private CatalogTables() {}

    /**
     * Returns the types of the columns by their names, in their order.
     *
     * @return null if there is no such table, or its columns are unknown
     */
    public static @Nullable Map<String, PgType> columns(String schema, String table) {
        return TABLES.get((schema + '.' + table).toLowerCase(Locale.ROOT));
    }

    /** Reads statements of the form {@code CREATE TABLE schema.table (column type ..., ...);}. */
    private static Map<String, Map<String, PgType>> read() {
        Map<String, Map<String, PgType>> tables = new HashMap<>();
        Map<String, PgType> columns = new LinkedHashMap<>();
        StringBuilder name = new StringBuilder();
        int depth = 0;
        SqlToken last = null;
        String column = null;
        for (SqlToken token : SqlTokenizer.tokenizeStored(Resource.text("tables.sql"))) {
            if (token.kind() == SqlToken.Kind.SEMICOLON) {
                columns = new LinkedHashMap<>();
                name.setLength(0);
            } else if (token.is("(") || token.is(")")) {
                depth += token.is("(") ? 1 : -1;
                if (depth == 1 && token.is("(") && columns.isEmpty()) {
                    tables.put(name.toString(), Collections.unmodifiableMap(columns));
                }
            } else if (depth == 0) {
                name = last != null && last.is("TABLE") ? new StringBuilder(token.text()) : name.append(token.text());
            } else if (last != null && depth == 1 && (last.is(",") || last.is("("))) {
                column = token.name();
            } else if (column != null) {
                columns.put(column, type(token.text()));
                column = null;
            }
            last = token;
        }
        return tables;
    }

    /** Returns the type that a table declares. */
    static PgType type(String declared) {
        PgType type = declared.startsWith("char") ? PgType.CHAR : PgType.named(declared);
        return type == null ? PgType.TEXT : type;
    }
}
