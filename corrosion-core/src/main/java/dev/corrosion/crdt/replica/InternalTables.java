package dev.corrosion.crdt.replica;

import dev.corrosion.CorrosionException;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.sqlite.Indexes;
import dev.corrosion.store.sqlite.SqlErrors;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tables with the replication state, except for the clock tables ({@link ClockTables}).
 *
 * <ul>
 *   <li>{@code __corrosion_meta}: format of these tables, last version of this actor, the values of {@link Identity}, and
 *       the {@link dev.corrosion.sql.WireNames};
 *   <li>{@code __corrosion_actor}: short numbers of actors;
 *   <li>{@code __corrosion_table}: replicated tables;
 *   <li>{@code __corrosion_column}: short numbers of their columns outside the key, with their wire names, or
 *       without a name if the column was dropped;
 *   <li>{@code __corrosion_parked}: see {@link ParkedChanges}.
 * </ul>
 */
final class InternalTables {

    /** Prefix of all internal tables and triggers. */
    static final String PREFIX = "__corrosion_";

    /** Incremented when the tables change in a way that older code would misread, see {@link Migrations}. */
    private static final long FORMAT = 2;

    private static final List<String> CREATE = List.of(
            "CREATE TABLE IF NOT EXISTS __corrosion_meta (name TEXT PRIMARY KEY NOT NULL, value INTEGER NOT NULL)"
                    + " WITHOUT ROWID",
            "CREATE TABLE IF NOT EXISTS __corrosion_actor (id INTEGER PRIMARY KEY, actor BLOB NOT NULL UNIQUE)",
            "CREATE TABLE IF NOT EXISTS __corrosion_table (id INTEGER PRIMARY KEY, name TEXT NOT NULL UNIQUE)",
            "CREATE TABLE IF NOT EXISTS __corrosion_column (tbl INTEGER NOT NULL, id INTEGER NOT NULL,"
                    + " name TEXT, PRIMARY KEY (tbl, id)) WITHOUT ROWID");

    private InternalTables() {}

    /** Creates missing tables, inside the caller's transaction. */
    static void prepare(Connection connection) throws SQLException {
        PlainSql.execute(connection, CREATE);
        PlainSql.execute(connection, List.of(IncompleteRows.CREATE, HiddenRows.CREATE, BrokenSums.CREATE));
        PlainSql.execute(connection, ParkedChanges.create());
        PlainSql.execute(
                connection,
                "INSERT INTO __corrosion_meta (name, value) VALUES ('format', " + FORMAT
                        + "), ('version', 0) ON CONFLICT DO NOTHING");
        Long format = meta(connection, "format");
        if (format == null || format != FORMAT) {
            throw new CorrosionException("the database has format " + format + " of the replication state, this is"
                    + " format " + FORMAT + ": "
                    + (format != null && format > FORMAT
                            ? "a newer release of Corrosion has opened it; use that release or a later one, or "
                            : "it was created by a preview of Corrosion; ")
                    + SqlErrors.START_ANEW);
        }
        Tombstones.prepare(connection);
        Migrations.run(connection);
        refreshIndexes(connection);
    }

    /** Rebuilds the indexes that another SQLite has computed: before an upgrade, or on the node that wrote a snapshot or a backup. */
    private static void refreshIndexes(Connection connection) throws SQLException {
        if (Indexes.areOfThisSqlite(connection)) {
            return;
        }
        boolean rebuilt = Indexes.rebuildComputed(connection);
        StoredLetters.refresh(connection); // which needs the right indexes
        if (rebuilt) {
            PlainSql.update(
                    connection, "REPLACE INTO __corrosion_meta VALUES ('indexed_by', ?)", Indexes.builder(connection));
        }
    }

    /** Returns the number stored under a name, or null. */
    static @Nullable Long meta(Connection connection, String name) throws SQLException {
        return PlainSql.numberOrNull(connection, "SELECT value FROM __corrosion_meta WHERE name = ?", name);
    }

    static void putMeta(Connection connection, String name, long value) throws SQLException {
        String put = "INSERT INTO __corrosion_meta (name, value) VALUES (?, ?)"
                + " ON CONFLICT DO UPDATE SET value = excluded.value";
        PlainSql.update(connection, put, name, value);
    }
}
