package dev.corrosion.postgres.type;

import dev.corrosion.sql.Affinity;
import org.jspecify.annotations.Nullable;

/**
 * Types of the columns of SQLite. Every declared type of integers means 64 bits there, and a TIMESTAMP usually has the instants that
 * applications store, in UTC.
 */
final class DeclaredTypes {

    private DeclaredTypes() {}

    static @Nullable PgType of(String declared) {
        if (declared.isEmpty() || declared.equals("any")) {
            return null;
        }
        String name = declared.replaceAll("\\s*\\([^)]*\\)", "");
        PgType exact = exact(name);
        if (exact != null) {
            return exact;
        }
        return switch (Affinity.of(name, false)) {
            case INTEGER -> PgType.INT8;
            case REAL -> PgType.FLOAT8;
            case BLOB -> PgType.BYTEA;
            case TEXT, NUMERIC -> PgType.TEXT;
        };
    }

    private static @Nullable PgType exact(String name) {
        return switch (name) {
            case "bool", "boolean" -> PgType.BOOL;
            case "numeric", "decimal", "number", "dec" -> PgType.NUMERIC;
            case "varchar", "character varying", "nvarchar", "varchar2" -> PgType.VARCHAR;
            case "char", "character", "nchar" -> PgType.VARCHAR; // values are not padded
            case "bytea", "binary", "varbinary" -> PgType.BYTEA;
            case "date" -> PgType.DATE;
            case "time", "time without time zone" -> PgType.TIME;
            case "timestamp", "timestamptz", "timestamp with time zone", "datetime", "instant" -> PgType.TIMESTAMPTZ;
            case "timestamp without time zone" -> PgType.TIMESTAMP;
            case "interval" -> PgType.INTERVAL;
            case "uuid" -> PgType.UUID;
            case "json" -> PgType.JSON;
            case "jsonb" -> PgType.JSONB;
            default -> null;
        };
    }
}
