package dev.corrosion.postgres.server;

import dev.corrosion.postgres.sql.SchemaTables;
import dev.corrosion.postgres.sql.SqlTranslator;
import dev.corrosion.sql.PlainSql;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Provides a translator that knows the present tables of the node. Thread-safe. */
final class Translators {

    /** Interval at which the schema is checked. */
    private static final long CHECK_NANOS = 1_000_000_000;

    private final DataSource database;

    /** Translator for a version of the schema. */
    private record Known(SqlTranslator translator, long schemaVersion, long checkedAt) {}

    private volatile @Nullable Known known;

    Translators(DataSource database) {
        this.database = database;
    }

    /** Returns the same translator until the schema changes. A new schema may be noticed a second later. */
    SqlTranslator current() throws SQLException {
        Known last = known;
        return last != null && System.nanoTime() - last.checkedAt() < CHECK_NANOS
                ? last.translator()
                : check().translator();
    }

    private synchronized Known check() throws SQLException {
        Known last = known;
        long now = System.nanoTime();
        if (last != null && now - last.checkedAt() < CHECK_NANOS) {
            return last; // another session has checked it meanwhile
        }
        try (Connection connection = database.getConnection()) {
            long version = PlainSql.number(connection, "PRAGMA schema_version");
            SqlTranslator translator = last != null && last.schemaVersion() == version
                    ? last.translator()
                    : new SqlTranslator(SchemaTables.read(connection));
            Known checked = new Known(translator, version, now);
            known = checked;
            return checked;
        }
    }
}
