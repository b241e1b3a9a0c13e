package dev.corrosion.config;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.internal.BuiltInSchemas;
import dev.corrosion.spring.CorrosionSchema;
import dev.corrosion.sql.ModuleQuery;
import java.util.Objects;

/** Replicated table {@code config}, which contains the configuration. */
final class ConfigTable {

    /** Schema of the table, and of that of {@link RejectionReport}. */
    static final CorrosionSchema SCHEMA = new CorrosionSchema(BuiltInSchemas.CONFIG, """
            -- corrosion:library config config_rejections
            CREATE TABLE config (
                -- @corrosion latest-write-wins
                namespace TEXT NOT NULL DEFAULT 'default',
                application TEXT NOT NULL DEFAULT 'application',
                profile TEXT NOT NULL DEFAULT '',
                key TEXT NOT NULL,
                value TEXT,
                format TEXT NOT NULL DEFAULT 'value',
                PRIMARY KEY (namespace, application, profile, key)
            );
            CREATE TABLE config_rejections (
                id TEXT NOT NULL PRIMARY KEY,
                node_id TEXT,
                instance TEXT,
                keys TEXT,
                reason TEXT,
                valid_until INTEGER
            );
            """);

    private ConfigTable() {}

    /**
     * Row of the table.
     *
     * @param key name of a property or document
     * @param value value of the property or content of the document
     * @param format {@code value} for a property, otherwise the format of the document
     */
    record Entry(String application, String profile, String key, String value, String format) {

        static Entry of(Row row) {
            return new Entry(
                    text(row, "application"),
                    text(row, "profile"),
                    text(row, "key"),
                    text(row, "value"),
                    text(row, "format"));
        }

        /** Returns the key of the row for log and error messages. */
        String describe() {
            return application + (profile.isEmpty() ? "" : "," + profile) + "/" + key;
        }
    }

    /** Selects the rows that have a value, in a stable order. A document may have been written as a blob. */
    static Statement query(String namespace) {
        return Statement.of(
                "SELECT application, profile, key, CAST(value AS TEXT) AS value, format FROM config"
                        + " WHERE namespace = ? AND value IS NOT NULL ORDER BY application, profile, key",
                namespace);
    }

    /** Returns a query whose result changes with that of {@link #query}, and which a node follows row by row. */
    static Statement watchQuery(String namespace) {
        return ModuleQuery.of(
                "SELECT application, profile, key, value, format FROM config WHERE namespace = ?1", namespace);
    }

    private static String text(Row row, String column) {
        return Objects.requireNonNull(row.getString(column), "Column of table config must not be NULL");
    }
}
