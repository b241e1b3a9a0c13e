package dev.corrosion.crdt;

import dev.corrosion.Statement;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Options with which this node's schema declares a table. They change only what this node writes, not how nodes merge.
 *
 * @param latestWriteWins whether column versions are times (rules W1 to W5)
 * @param expiresAt the column at which rows expire, quoted for SQL; null if they do not
 */
public record TableOptions(
        boolean latestWriteWins, @Nullable String expiresAt) {

    public static final TableOptions NONE = new TableOptions(false, null);

    /** Values of {@link #expiry} above this one, the end of the year 9999, are not times. */
    public static final long MAX_EXPIRY = 253_402_300_799L;

    /** Begins the name of a table's entry in {@code __corrosion_meta}, whose value is {@link #encode}d. */
    private static final String PREFIX = "options ";

    /**
     * Returns the SQL for the second since 1970 at which a row expires; null if rows do not expire. A number is a time in
     * seconds or milliseconds only from 2001 on, so that neither is taken for the other, or a duration for a time.
     *
     * <p>A TEXT column stores numbers as text. The comparison with the CAST finds those, since it converts only a text that is
     * a number as a whole.
     */
    public @Nullable String expiry() {
        String invalid = String.valueOf(MAX_EXPIRY + 1);
        return expiresAt == null
                ? null
                : ("CASE WHEN typeof(?) = 'text' AND ? GLOB '[0-9][0-9][0-9][0-9]-*' THEN coalesce(unixepoch(?), "
                                + invalid + ") WHEN ? IS NULL OR ? = '' THEN NULL"
                                + " WHEN CAST(? AS NUMERIC) <> ? THEN " + invalid + " WHEN ? + 0 = 0 THEN NULL"
                                + " WHEN ? + 0 < 1000000000 THEN " + invalid
                                + " WHEN ? + 0 < 1000000000000 THEN ? + 0 ELSE ? / 1000 END")
                        .replace("?", expiresAt);
    }

    /** Returns these options with the column at which rows expire. */
    public TableOptions expiringAt(String column) {
        return new TableOptions(latestWriteWins, SqlNames.quote(column));
    }

    private String encode() {
        return (latestWriteWins ? "t" : "f") + (expiresAt == null ? "" : expiresAt);
    }

    /** Returns a query of the options of one table, for {@link #decode}. It has no row if the table has none. */
    public static Statement query(String table) {
        return Statement.of("SELECT value FROM __corrosion_meta WHERE name = ? COLLATE NOCASE", PREFIX + table);
    }

    public static TableOptions decode(String value) {
        return new TableOptions(value.startsWith("t"), value.length() > 1 ? value.substring(1) : null);
    }

    /** Returns the options of the tables that have some. */
    public static Map<String, TableOptions> read(Connection connection) throws SQLException {
        Map<String, TableOptions> all = new HashMap<>();
        String select = "SELECT name, value FROM __corrosion_meta WHERE name GLOB '" + PREFIX + "*'";
        PlainSql.forEach(
                connection,
                select,
                rows -> all.put(rows.getString(1).substring(PREFIX.length()), decode(rows.getString(2))));
        return all;
    }

    /**
     * Replaces the options of all tables, inside the caller's transaction.
     *
     * @return the tables whose options have changed; those that are replicated need a {@code SchemaChanges.refresh}
     */
    public static Set<String> store(Connection connection, Map<String, TableOptions> declared) throws SQLException {
        Map<String, TableOptions> before = read(connection);
        Set<String> changed = new TreeSet<>(before.keySet());
        changed.addAll(declared.keySet());
        changed.removeIf(table -> before.getOrDefault(table, NONE).equals(declared.getOrDefault(table, NONE)));
        for (String table : changed) {
            TableOptions options = declared.getOrDefault(table, NONE);
            if (options.equals(NONE)) {
                PlainSql.update(connection, "DELETE FROM __corrosion_meta WHERE name = ?", PREFIX + table);
            } else {
                String put = "INSERT OR REPLACE INTO __corrosion_meta VALUES (?, ?)";
                PlainSql.update(connection, put, PREFIX + table, options.encode());
            }
        }
        return changed;
    }
}
