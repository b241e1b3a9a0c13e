package dev.corrosion.store.sqlite;

import dev.corrosion.CorrosionException;
import dev.corrosion.internal.BoundedMap;
import dev.corrosion.memory.HeapFullException;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.TableColumn;
import dev.corrosion.store.sqlite.SchemaDepths.Changed;
import dev.corrosion.store.sqlite.rewrite.Generation;
import dev.corrosion.store.sqlite.rewrite.Rewrite;
import dev.corrosion.store.sqlite.rewrite.Rewrite.Rewritten;
import dev.corrosion.store.sqlite.rewrite.Shapes;
import dev.corrosion.store.sqlite.rewrite.TableKeys;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/**
 * The place through which each statement of a user goes before it is prepared; see {@link Rewrite}. A connection keeps what it has
 * rewritten until the schema changes. Not thread-safe, like the connection.
 */
public final class UserSql implements Rewrite.Schema {

    private static final int MAX_TEXTS = 1024;

    /** Bounds the memory of the kept texts. */
    private static final int MAX_CHARACTERS = 256 << 10;

    private static final int MAX_TABLES = 1024;

    /** Carries a failure to read the schema through the rewriting. */
    private static final class Unread extends RuntimeException {
        private final SQLException failure;

        Unread(SQLException failure) {
            this.failure = failure;
        }
    }

    private record Key(String sql, boolean digits, boolean fractions) {}

    private final DriverConnection connection;
    private final Map<Key, Rewritten> texts = new HashMap<>();

    /** One of the statements that need no rewriting for each of their {@link Shapes}. */
    private final Map<Key, Rewritten> unchanged = new HashMap<>();

    private final Map<String, List<TableColumn>> tables = BoundedMap.lru(MAX_TABLES);
    private final Map<List<String>, Generation> generations = BoundedMap.lru(MAX_TABLES);
    private final Map<String, TableKeys> keys = BoundedMap.lru(MAX_TABLES);
    private final Map<String, String> views = new HashMap<>();
    private int characters;
    private @Nullable Changed seen;
    private long version = -1;

    UserSql(DriverConnection connection) {
        this.connection = connection;
    }

    /** Returns what is prepared for a statement. Its result must be read through {@link Rewritten#decimals}. */
    public static Rewritten of(Connection connection, String sql) throws SQLException {
        return connection instanceof DriverConnection own
                ? own.userSql().get(sql, true, false)
                : Rewritten.unchanged(sql);
    }

    /** Like {@link #of(Connection, String)}, for a statement that may write these values of its parameters. */
    public static Rewritten of(Connection connection, String sql, List<? extends @Nullable Object> values)
            throws SQLException {
        Rewritten usual = of(connection, sql);
        return usual.suits(values)
                ? usual
                : ((DriverConnection) connection).userSql().get(sql, true, true);
    }

    /** Like {@link #of(Connection, String)}, for a query whose result is compared and sorted, and so has only numbers. */
    public static Rewritten ofSubscribed(Connection connection, String sql) throws SQLException {
        return connection instanceof DriverConnection own
                ? own.userSql().get(sql, false, false)
                : Rewritten.unchanged(sql);
    }

    /** Returns whether statements get another value for a generated column than the one that SQLite has. */
    public static boolean computes(Connection connection, String table, String column) throws SQLException {
        String select = "SELECT " + SqlNames.quote(column) + " FROM " + SqlNames.quote(table);
        return !ofSubscribed(connection, select).sql().equals(select);
    }

    /** Returns a statement of a trigger as the file gets it. */
    public static String inTrigger(Connection connection, String sql, String table) throws SQLException {
        UserSql known = current(connection);
        return reading(() -> Rewrite.inTrigger(sql, known, table));
    }

    /** See {@link Rewrite#calculatesDecimals}. */
    public static boolean calculatesDecimals(Connection connection, String table, String condition)
            throws SQLException {
        UserSql known = current(connection);
        return reading(() -> Rewrite.calculatesDecimals(condition, known, table));
    }

    private static UserSql current(Connection connection) throws SQLException {
        UserSql known = ((DriverConnection) connection).userSql();
        known.follow(known.connection.lastChange());
        return known;
    }

    /** SQLite is asked for the version of the schema only until this connection sees the last change. */
    private Rewritten get(String sql, boolean digits, boolean fractions) throws SQLException {
        if (!Rewrite.mayChange(sql)) {
            return Rewritten.unchanged(sql);
        }
        Changed last = connection.lastChange();
        if (!last.equals(seen) || version < last.version()) {
            follow(last);
        }
        Key key = new Key(sql, digits, fractions);
        Rewritten known = texts.get(key);
        return known == null ? unknown(key) : known;
    }

    private Rewritten unknown(Key key) throws SQLException {
        String sql = key.sql();
        Key shape = new Key(Shapes.of(sql), key.digits(), key.fractions());
        Rewritten alike = unchanged.get(shape);
        if (alike != null) {
            return new Rewritten(sql, alike.decimals(), List.of(), true, alike.whole());
        }
        Rewritten rewritten = rewrite(key);
        boolean same = rewritten.forAnyValues();
        if (makeRoom(sql.length() + (same ? shape.sql() : rewritten.sql()).length())) {
            texts.put(key, rewritten);
            if (same) {
                unchanged.put(shape, rewritten);
            }
        }
        return rewritten;
    }

    /** Forgets an earlier schema. */
    private void follow(Changed last) throws SQLException {
        long now = PlainSql.number(connection, "PRAGMA schema_version");
        if (now != version || !last.equals(seen)) {
            seen = null;
            forgetTexts();
            tables.clear();
            generations.clear();
            keys.clear();
            views.clear();
            // Those of the node have no decimals, and are large.
            PlainSql.forEach(
                    connection,
                    "SELECT name, sql FROM sqlite_schema WHERE type = 'view' AND name <> 'corrosion_changes'",
                    row -> views.put(SqlNames.lower(row.getString(1)), row.getString(2)));
            version = now;
            seen = last;
        }
    }

    /** Returns whether texts of this length may be kept. */
    private boolean makeRoom(int length) {
        if (length > MAX_CHARACTERS / 2) {
            return false;
        }
        if (texts.size() == MAX_TEXTS || characters + length > MAX_CHARACTERS) {
            forgetTexts();
        }
        characters += length;
        return true;
    }

    private void forgetTexts() {
        texts.clear();
        unchanged.clear();
        characters = 0;
    }

    private Rewritten rewrite(Key key) throws SQLException {
        Rewritten rewritten = reading(() -> Rewrite.of(key.sql(), this, key.digits(), key.fractions()));
        if (!rewritten.unknown().isEmpty()) {
            requireColumns(rewritten);
        }
        return rewritten;
    }

    private static <T> T reading(Supplier<T> rewriting) throws SQLException {
        try {
            return rewriting.get();
        } catch (Unread e) {
            throw e.failure;
        } catch (HeapFullException e) {
            throw e;
        } catch (CorrosionException e) {
            throw new SQLiteException(e.getMessage(), SQLiteErrorCode.SQLITE_ERROR);
        }
    }

    private void requireColumns(Rewritten rewritten) throws SQLException {
        try {
            PlainSql.prepare(connection, rewritten.sql()).close();
        } catch (SQLException e) {
            for (String name : rewritten.unknown()) {
                if (SqlErrors.reason(e).equals("no such column: " + name)) {
                    throw new SQLiteException(
                            "no such column: " + SqlNames.quote(name) + "; correct the name, or write "
                                    + SqlNames.literal(name) + " if it is a text",
                            SQLiteErrorCode.SQLITE_ERROR);
                }
            }
        }
    }

    @Override
    public List<TableColumn> columns(String table) {
        return tables.computeIfAbsent(table, name -> unchecked(() -> TableColumn.read(connection, name)));
    }

    @Override
    public Generation generation(String table, TableColumn column) {
        return generations.computeIfAbsent(
                List.of(table, column.name()), key -> unchecked(() -> Generation.read(connection, table, column)));
    }

    @Override
    public TableKeys keys(String table) {
        return keys.computeIfAbsent(table, name -> unchecked(() -> TableKeys.read(connection, name)));
    }

    @Override
    public @Nullable String view(String name) {
        return views.get(name);
    }

    private static <T> T unchecked(NativeStack.Call<T> read) {
        try {
            return read.run();
        } catch (SQLException e) {
            throw new Unread(e);
        }
    }
}
