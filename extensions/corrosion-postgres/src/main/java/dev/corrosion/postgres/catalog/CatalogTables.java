package dev.corrosion.postgres.catalog;

import dev.corrosion.postgres.type.PgType;
import dev.corrosion.sql.Nesting;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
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
        List<SqlToken> tokens = SqlTokenizer.tokenizeStored(Resource.text("tables.sql"));
        for (int at = 0; at < tokens.size(); at++) {
            if (tokens.get(at).is("TABLE")) {
                Map<String, PgType> columns = new LinkedHashMap<>();
                for (List<SqlToken> column : Nesting.items(tokens, Nesting.find(tokens, at, "("))) {
                    columns.put(column.get(0).name(), type(column.get(1).text()));
                }
                String name =
                        tokens.get(at + 1).text() + '.' + tokens.get(at + 3).text();
                tables.put(name, Collections.unmodifiableMap(columns));
            }
        }
        return tables;
    }

    /** Returns the type that a table declares. */
    static PgType type(String declared) {
        PgType type = declared.startsWith("char") ? PgType.CHAR : PgType.named(declared);
        return type == null ? PgType.TEXT : type;
    }
}
