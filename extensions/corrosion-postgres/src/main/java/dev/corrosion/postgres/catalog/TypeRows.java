package dev.corrosion.postgres.catalog;

import dev.corrosion.postgres.type.PgType;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/** Writes the supported types to {@code pg_type}. */
final class TypeRows {

    private static final List<PgType> PREFERRED =
            List.of(PgType.BOOL, PgType.FLOAT8, PgType.OID, PgType.TEXT, PgType.TIMESTAMPTZ, PgType.INTERVAL);

    private TypeRows() {}

    /** @param functions numbers of functions by their names */
    static void add(Connection connection, Map<String, Integer> functions) throws SQLException {
        try (Rows rows = new Rows(
                connection,
                "pg_type",
                "oid, typname, typlen, typbyval, typtype, typcategory, typispreferred, typelem, typarray, typinput,"
                        + " typoutput, typreceive, typsend, typalign, typstorage")) {
            for (PgType type : PgType.values()) {
                PgType array = type.array();
                String name = type.element() == null ? type.shortName() : "array";
                rows.add(
                        type.oid(),
                        type.shortName(),
                        type.size(),
                        type.size() > 0 && type.size() <= Long.BYTES,
                        isPseudo(type) ? "p" : "b",
                        category(type),
                        PREFERRED.contains(type),
                        element(type),
                        array == null ? 0 : array.oid(),
                        function(functions, name, "in"),
                        function(functions, name, "out"),
                        function(functions, name, "recv"),
                        function(functions, name, "send"),
                        alignment(type),
                        type == PgType.NUMERIC ? "m" : type.size() < 0 ? "x" : "p");
            }
        }
    }

    private static boolean isPseudo(PgType type) {
        return type == PgType.VOID || type == PgType.RECORD || type == PgType.UNKNOWN;
    }

    private static String category(PgType type) {
        return switch (type) {
            case BOOL -> "B";
            case INT2, INT4, INT8, FLOAT4, FLOAT8, NUMERIC, OID, REGCLASS, REGTYPE, REGPROC, REGNAMESPACE -> "N";
            case TEXT, VARCHAR, BPCHAR, NAME -> "S";
            case DATE, TIME, TIMESTAMP, TIMESTAMPTZ -> "D";
            case INTERVAL -> "T";
            case CHAR, PG_NODE_TREE -> "Z";
            case UNKNOWN -> "X";
            case VOID, RECORD -> "P";
            case INT2VECTOR, OIDVECTOR -> "A";
            default -> type.element() == null ? "U" : "A";
        };
    }

    private static int element(PgType type) {
        PgType element = type.element();
        return element != null
                ? element.oid()
                : type == PgType.INT2VECTOR ? PgType.INT2.oid() : type == PgType.OIDVECTOR ? PgType.OID.oid() : 0;
    }

    /** Returns the number of a function such as {@code int4in} or {@code date_in}; 0 if there is none. */
    private static int function(Map<String, Integer> functions, String type, String purpose) {
        return functions.getOrDefault(type + purpose, functions.getOrDefault(type + '_' + purpose, 0));
    }

    private static String alignment(PgType type) {
        return switch (type.size()) {
            case 1, 64 -> "c";
            case Short.BYTES -> "s";
            case Long.BYTES -> "d";
            default -> "i";
        };
    }
}
