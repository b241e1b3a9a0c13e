package dev.corrosion.jdbc;

import java.sql.DatabaseMetaData;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Method of {@link DatabaseMetaData} as a single query on SQLite's schema tables, for any number of tables. The driver
 * builds a compound SELECT with a term for each column, which SQLite limits to 500 terms.
 *
 * @param parameters text parameters
 */
record MetadataQuery(String sql, List<@Nullable String> parameters) {

    /** Tables and views without those of the node, which frameworks must not map, validate or generate. */
    private static final String TABLES = """
            SELECT name, upper(type) AS type FROM sqlite_schema WHERE type IN ('table', 'view')
              AND name NOT LIKE '\\_\\_corrosion\\_%' ESCAPE '\\' AND name NOT LIKE 'sqlite\\_%' ESCAPE '\\'
              AND name NOT IN ('corrosion_changes', 'corrosion_members')
            UNION ALL SELECT 'sqlite_schema', 'SYSTEM TABLE'""";

    private static final String GET_TABLES = String.format(Locale.ROOT, """
            SELECT NULL AS TABLE_CAT, NULL AS TABLE_SCHEM, name AS TABLE_NAME, type AS TABLE_TYPE, NULL AS REMARKS,
              NULL AS TYPE_CAT, NULL AS TYPE_SCHEM, NULL AS TYPE_NAME, NULL AS SELF_REFERENCING_COL_NAME, NULL AS REF_GENERATION
            FROM (%s) WHERE name LIKE ?1 ESCAPE '\\' AND (?2 IS NULL OR type IN (SELECT value FROM json_each(?2)))
            ORDER BY TABLE_TYPE, TABLE_NAME""", TABLES);

    /**
     * Types as named by the driver. A column without a type is reported as ANY, since some tools reject an empty name.
     */
    private static final String GET_COLUMNS = String.format(Locale.ROOT, """
            WITH columns AS MATERIALIZED (
              SELECT t.name AS tab, c.*, upper(trim(c.type)) AS declared, instr(c.type || '(', '(') AS open
              FROM (%s) t JOIN pragma_table_xinfo(t.name) c
              WHERE t.name LIKE ?1 ESCAPE '\\' AND c.name LIKE ?2 ESCAPE '\\' AND c.hidden <> 1),
            typed AS (
              SELECT *, trim(substr(declared, 1, open - 1)) AS name_of_type, substr(declared, open + 1) AS arguments
              FROM columns)
            SELECT NULL AS TABLE_CAT, NULL AS TABLE_SCHEM, tab AS TABLE_NAME, name AS COLUMN_NAME,
              CASE WHEN declared LIKE '%%INT%%' OR declared LIKE '%%BOOL%%' THEN 4
                WHEN declared LIKE '%%CHAR%%' OR declared LIKE '%%CLOB%%' OR declared LIKE '%%TEXT%%' OR declared LIKE '%%BLOB%%' THEN 12
                WHEN declared LIKE '%%REAL%%' OR declared LIKE '%%FLOA%%' OR declared LIKE '%%DOUB%%' OR declared LIKE '%%DEC%%'
                  OR declared LIKE '%%NUM%%' THEN 6
                ELSE 12 END AS DATA_TYPE,
              iif(name_of_type = '', 'ANY', name_of_type) AS TYPE_NAME,
              iif(CAST(arguments AS INTEGER) > 0, CAST(arguments AS INTEGER), 2000000000) AS COLUMN_SIZE,
              2000000000 AS BUFFER_LENGTH,
              iif(instr(arguments, ',') > 0, CAST(substr(arguments, instr(arguments, ',') + 1) AS INTEGER), 0) AS DECIMAL_DIGITS,
              10 AS NUM_PREC_RADIX, 1 - "notnull" AS NULLABLE, NULL AS REMARKS, dflt_value AS COLUMN_DEF,
              0 AS SQL_DATA_TYPE, 0 AS SQL_DATETIME_SUB, 2000000000 AS CHAR_OCTET_LENGTH, cid + 1 AS ORDINAL_POSITION,
              iif("notnull", 'NO', 'YES') AS IS_NULLABLE, NULL AS SCOPE_CATALOG, NULL AS SCOPE_SCHEMA, NULL AS SCOPE_TABLE,
              NULL AS SOURCE_DATA_TYPE, 'NO' AS IS_AUTOINCREMENT, iif(hidden, 'YES', 'NO') AS IS_GENERATEDCOLUMN
            FROM typed ORDER BY TABLE_NAME, ORDINAL_POSITION""", TABLES);

    /**
     * Rules and deferrability as numbered by JDBC: 0 cascade, 1 restrict, 2 set null, 3 no action, 4 set default; 5
     * deferred.
     */
    private static final String GET_REFERENCES =
            String.format(Locale.ROOT, """
            SELECT NULL AS PKTABLE_CAT, NULL AS PKTABLE_SCHEM, p.name AS PKTABLE_NAME,
              coalesce(f."to", (SELECT k.name FROM pragma_table_info(p.name) k WHERE k.pk = f.seq + 1)) AS PKCOLUMN_NAME,
              NULL AS FKTABLE_CAT, NULL AS FKTABLE_SCHEM, t.name AS FKTABLE_NAME, f."from" AS FKCOLUMN_NAME,
              f.seq + 1 AS KEY_SEQ, %s AS UPDATE_RULE, %s AS DELETE_RULE, '' AS FK_NAME, '' AS PK_NAME, 5 AS DEFERRABILITY
            FROM (%s) t JOIN pragma_foreign_key_list(t.name) f JOIN (%3$s) p ON p.name = f."table" COLLATE NOCASE
            WHERE p.name = ?1 COLLATE NOCASE AND (?2 IS NULL OR t.name = ?2 COLLATE NOCASE)
            ORDER BY FKTABLE_NAME, f.id, KEY_SEQ""", rule("on_update"), rule("on_delete"), TABLES);

    private static String rule(String column) {
        return "CASE f." + column + " WHEN 'CASCADE' THEN 0 WHEN 'RESTRICT' THEN 1 WHEN 'SET NULL' THEN 2"
                + " WHEN 'SET DEFAULT' THEN 4 ELSE 3 END";
    }

    /** Returns the query for a method, or null if the result of the driver is correct. */
    static @Nullable MetadataQuery of(String method, @Nullable Object[] args) {
        return switch (method) {
            case "getTables" -> new MetadataQuery(GET_TABLES, Arrays.asList(pattern(args[2]), types(args[3])));
            case "getColumns" -> new MetadataQuery(GET_COLUMNS, List.of(pattern(args[2]), pattern(args[3])));
            case "getExportedKeys" -> new MetadataQuery(GET_REFERENCES, Arrays.asList((String) args[2], null));
            case "getCrossReference" ->
                args[2] == null || args[5] == null
                        ? null
                        : new MetadataQuery(GET_REFERENCES, Arrays.asList((String) args[2], (String) args[5]));
            default -> null;
        };
    }

    private static String pattern(@Nullable Object given) {
        return given == null || given.equals("") ? "%" : given.toString();
    }

    /** Returns the types as a JSON array. Names of types need no escapes; names that would are unknown and dropped. */
    private static @Nullable String types(@Nullable Object given) {
        return given instanceof String[] types
                ? Arrays.stream(types)
                        .filter(Objects::nonNull)
                        .filter(type -> type.matches("[A-Za-z ]+"))
                        .map(type -> '"' + type + '"')
                        .collect(Collectors.joining(",", "[", "]"))
                : null;
    }
}
