package dev.corrosion.store.sqlite;

import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Rebuilds indexes from their tables. */
public final class Indexes {

    /** A column number of -2 stands for an expression, and a hidden column of kind 2 is generated on each read. */
    private static final String COMPUTED = "SELECT s.name FROM sqlite_schema s, pragma_index_list(s.tbl_name) i"
            + " WHERE s.type = 'index' AND i.name = s.name AND (i.partial OR EXISTS (SELECT 1 FROM pragma_index_info(s.name) c"
            + " WHERE c.cid = -2 OR c.cid IN (SELECT cid FROM pragma_table_xinfo(s.tbl_name) WHERE hidden = 2)))";

    private static final Pattern MISMATCH =
            Pattern.compile("(?s)(?:row \\d+ missing from|row \\d+ values differ from|wrong # of entries in) index (.*)"
                    + "|index (.*) stores an imprecise floating-point value.*");

    private static final String SPARE = "__corrosion_spare";

    private Indexes() {}

    /**
     * Returns the indexes that depend on an expression: in their key, in a generated column, or in their WHERE. Another version of
     * SQLite or another platform may compute it differently, which makes the index stale although no byte has changed.
     */
    public static List<String> computed(Connection connection) throws SQLException {
        return PlainSql.texts(connection, COMPUTED);
    }

    /** Names the version of SQLite, the platform, and the Java whose Unicode {@link Letters} follows. */
    public static String builder(Connection connection) throws SQLException {
        return String.join(
                " ",
                connection.getMetaData().getDatabaseProductVersion(),
                System.getProperty("os.name"),
                System.getProperty("os.arch"),
                "Java " + Runtime.version().feature());
    }

    /** Returns whether the file says that this {@link #builder} has made its computed indexes. */
    public static boolean areOfThisSqlite(Connection connection) throws SQLException {
        return PlainSql.number(connection, "SELECT 1 FROM sqlite_schema WHERE name = '__corrosion_meta'") == 1
                && PlainSql.number(
                                connection,
                                "SELECT 1 FROM __corrosion_meta NOT INDEXED WHERE name = 'indexed_by' AND value = ?",
                                builder(connection))
                        == 1;
    }

    /** Returns the index of which a line of {@code integrity_check} says that it differs from its table. */
    public static Optional<String> mismatchIn(String line) {
        Matcher match = MISMATCH.matcher(line);
        return match.matches() ? Optional.of(match.group(match.group(1) == null ? 2 : 1)) : Optional.empty();
    }

    /**
     * Rebuilds the {@link #computed} indexes. One that SQLite refuses stays as it is, since a table that is not replicated may use a
     * function or collation of another program.
     *
     * @return whether all were rebuilt
     */
    public static boolean rebuildComputed(Connection connection) throws SQLException {
        boolean all = true;
        for (String index : computed(connection)) {
            PlainSql.execute(connection, "SAVEPOINT __corrosion_index");
            try {
                reindex(connection, index);
            } catch (SQLException e) {
                if (!SqlErrors.isCausedByRow(e)) {
                    throw e;
                }
                PlainSql.execute(connection, "ROLLBACK TO __corrosion_index");
                all = false;
            }
            PlainSql.execute(connection, "RELEASE __corrosion_index");
        }
        return all;
    }

    /**
     * Rebuilds these indexes and the computed ones, outside a transaction.
     *
     * @param badPages whether pages of these indexes or free pages are damaged, for which the whole file is written again
     */
    public static void rebuild(Connection connection, Collection<String> indexes, boolean badPages)
            throws SQLException {
        if (!indexes.isEmpty()) {
            PlainSql.execute(connection, "BEGIN IMMEDIATE");
            try {
                List<String> computed = computed(connection);
                for (String index : indexes) {
                    if (badPages) {
                        abandonPages(connection, index);
                    }
                    if (badPages || !computed.contains(index)) {
                        reindex(connection, index);
                    }
                }
                rebuildComputed(connection); // a check stops after some findings, so it may not have named them all
                PlainSql.execute(connection, "COMMIT");
            } catch (Throwable e) {
                PlainSql.rollBackAfter(connection, e);
                throw e;
            }
        }
        if (badPages) {
            PlainSql.execute(connection, "VACUUM"); // after a crash before this, the next check finds the unused pages
        }
    }

    /** Gives an index a new and empty root page. REINDEX and DROP INDEX would read the old pages in order to free them. */
    private static void abandonPages(Connection connection, String index) throws SQLException {
        PlainSql.execute(connection, "CREATE TABLE " + SPARE + " (k PRIMARY KEY) WITHOUT ROWID");
        PlainSql.execute(connection, "PRAGMA writable_schema = ON");
        try {
            PlainSql.update(
                    connection,
                    "UPDATE sqlite_schema SET rootpage = (SELECT rootpage FROM sqlite_schema WHERE name = ?)"
                            + " WHERE type = 'index' AND name = ?",
                    SPARE,
                    index);
            PlainSql.update(connection, "DELETE FROM sqlite_schema WHERE name = ?", SPARE);
        } finally {
            PlainSql.execute(connection, "PRAGMA writable_schema = RESET");
        }
    }

    private static void reindex(Connection connection, String index) throws SQLException {
        PlainSql.execute(connection, "REINDEX main." + SqlNames.quote(index));
    }
}
