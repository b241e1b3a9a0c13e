package dev.corrosion.config;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.spring.CorrosionSchema;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Replicated table {@code config}, which contains the configuration. */
final class ConfigTable {

    /** Schema of the table, and of that of {@link RejectionReport}. */
    static final CorrosionSchema SCHEMA = new CorrosionSchema("corrosion-config", """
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

    /** Selects the rows of a namespace in a stable order. */
    static final String QUERY = "SELECT application, profile, key, value, format FROM config WHERE namespace = ?"
            + " ORDER BY application, profile, key";

    private ConfigTable() {}

    /**
     * Row of the table.
     *
     * @param key name of a property or document
     * @param value value of the property or content of the document; rows without a value are ignored
     * @param format {@code value} for a property, otherwise the format of the document
     */
    record Entry(
            String application,
            String profile,
            String key,
            @Nullable String value,
            String format) {

        static Entry of(Row row) {
            return new Entry(
                    text(row.getString("application")),
                    text(row.getString("profile")),
                    text(row.getString("key")),
                    row.getString("value"),
                    text(row.getString("format")));
        }

        /** Returns the key of the row for log and error messages. */
        String describe() {
            return application + (profile.isEmpty() ? "" : "," + profile) + "/" + key;
        }
    }

    static Statement query(String namespace) {
        return Statement.of(QUERY, namespace);
    }

    static String text(@Nullable String column) {
        return Objects.requireNonNull(column, "Column of table config must not be NULL");
    }
}
