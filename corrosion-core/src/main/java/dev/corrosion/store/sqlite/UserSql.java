package dev.corrosion.store.sqlite;

import dev.corrosion.CorrosionException;
import dev.corrosion.memory.HeapFullException;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.binding.GeneratedIds;
import dev.corrosion.store.sqlite.SchemaDepths.Changed;
import dev.corrosion.store.sqlite.rewrite.Assumptions.Variant;
import dev.corrosion.store.sqlite.rewrite.Catalog;
import dev.corrosion.store.sqlite.rewrite.Rewrite;
import dev.corrosion.store.sqlite.rewrite.Rewrite.Rewritten;
import dev.corrosion.store.sqlite.rewrite.Rewrite.Use;
import dev.corrosion.store.sqlite.rewrite.Shapes;
import java.lang.ref.SoftReference;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/**
 * The place through which each statement of a user goes before it is prepared; see {@link Rewrite}. A connection keeps what it has
 * rewritten until the schema changes. Not thread-safe, like the connection.
 */
public final class UserSql {

    private static final int MAX_TEXTS = 1024;

    /** Bounds the memory of the kept texts. */
    private static final int MAX_CHARACTERS = 256 << 10;

    /** Of the texts that are too long for that, the last one is kept while the heap has room, up to this length. */
    private static final int MAX_LONG_CHARACTERS = 2 << 20;

    private record Key(String sql, Use use, Variant variant) {}

    private final DriverConnection connection;
    private final Map<Key, Rewritten> texts = new HashMap<>();

    /** One of the statements that need no rewriting for each of their {@link Shapes}. */
    private final Map<Key, Rewritten> unchanged = new HashMap<>();

    private SoftReference<Map<Key, Rewritten>> lastLong = new SoftReference<>(Map.of());
    private @Nullable Catalog catalog;
    private GeneratedIds ids;
    private int characters;
    private @Nullable Changed seen;
    private long version = -1;
    private int timeKinds;

    UserSql(DriverConnection connection) {
        this.connection = connection;
        this.ids = new GeneratedIds(connection);
    }

    /** Returns what is prepared for a statement with the usual values. Its result must be read through {@link Rewritten#decimals}. */
    public static Rewritten of(Connection connection, String sql) throws SQLException {
        return of(connection, sql, List.of());
    }

    /** Like {@link #of(Connection, String)}, for these values of its parameters. */
    public static Rewritten of(Connection connection, String sql, List<? extends @Nullable Object> values)
            throws SQLException {
        return of(connection, sql, Use.STATEMENT, values);
    }

    /** Like {@link #of(Connection, String, List)}, for a query whose result is compared and sorted, and so has only numbers. */
    public static Rewritten ofSubscribed(Connection connection, String sql, List<? extends @Nullable Object> values)
            throws SQLException {
        return of(connection, sql, Use.SUBSCRIPTION, values);
    }

    private static Rewritten of(Connection connection, String sql, Use use, List<? extends @Nullable Object> values)
            throws SQLException {
        if (!(connection instanceof DriverConnection own) || !Rewrite.mayChange(sql)) {
            return Rewritten.unchanged(sql);
        }
        UserSql known = own.userSql();
        Rewritten usual = known.get(new Key(sql, use, Variant.USUAL));
        return usual.suits(values)
                ? usual
                : known.get(new Key(sql, use, reading(() -> usual.assumptions().checkedVariant(values))));
    }

    /** Returns what completes an INSERT for the present schema. */
    public static GeneratedIds ids(Connection connection) throws SQLException {
        if (!(connection instanceof DriverConnection own)) {
            return new GeneratedIds(connection);
        }
        own.userSql().followChanges();
        return own.userSql().ids;
    }

    /** Returns the increments that the running statement of a connection has calculated. */
    public static IncrementNotes increments(Connection connection) {
        return connection instanceof DriverConnection own ? own.increments() : new IncrementNotes();
    }

    /** Returns whether statements get another value for a generated column than the one that SQLite has. */
    public static boolean computes(Connection connection, String table, String column) throws SQLException {
        String select = "SELECT " + SqlNames.quote(column) + " FROM " + SqlNames.quote(table);
        return !ofSubscribed(connection, select, List.of()).sql().equals(select);
    }

    /** Returns a statement of a trigger as the file gets it. */
    public static String inTrigger(Connection connection, String sql, String table) throws SQLException {
        Catalog catalog = current(connection);
        Rewritten rewritten = reading(() -> Rewrite.inTrigger(sql, catalog, table));
        if (rewritten.refusal() != null) {
            throw error(rewritten.refusal());
        }
        return rewritten.sql();
    }

    /** See {@link Rewrite#calculatesDecimals}. */
    public static boolean calculatesDecimals(Connection connection, String table, String condition)
            throws SQLException {
        Catalog catalog = current(connection);
        return reading(() -> Rewrite.calculatesDecimals(condition, catalog, table));
    }

    private static Catalog current(Connection connection) throws SQLException {
        UserSql known = ((DriverConnection) connection).userSql();
        known.follow(known.connection.lastChange());
        return Objects.requireNonNull(known.catalog);
    }

    /** SQLite is asked for the version of the schema only until this connection sees the last change. */
    private void followChanges() throws SQLException {
        Changed last = connection.lastChange();
        if (!last.equals(seen)
                || version < last.version()
                || timeKinds != connection.timeKinds().revision()) {
            follow(last);
        }
    }

    private Rewritten get(Key key) throws SQLException {
        followChanges();
        Rewritten known = texts.get(key);
        return known == null ? unknown(key) : known;
    }

    private Rewritten unknown(Key key) throws SQLException {
        Map<Key, Rewritten> last = lastLong.get();
        Rewritten again = last == null ? null : last.get(key);
        if (again != null) {
            return again;
        }
        String sql = key.sql();
        Key shape = reading(() -> Shapes.of(sql))
                .map(text -> new Key(text, key.use(), key.variant()))
                .orElse(null);
        Rewritten alike = shape == null ? null : unchanged.get(shape);
        if (alike != null) {
            return new Rewritten(sql, alike.decimals(), List.of(), true, alike.assumptions(), null);
        }
        Rewritten rewritten = rewrite(key);
        int length = sql.length() + rewritten.sql().length();
        if (makeRoom(length)) {
            texts.put(key, rewritten);
            if (shape != null && rewritten.forAnyValues()) {
                unchanged.put(shape, rewritten);
            }
        } else if (length <= MAX_LONG_CHARACTERS) {
            lastLong = new SoftReference<>(Map.of(key, rewritten));
        }
        return rewritten;
    }

    /** Forgets an earlier schema, and what was rewritten before a column got another kind of times. */
    private void follow(Changed last) throws SQLException {
        long now = PlainSql.number(connection, "PRAGMA schema_version");
        int kinds = connection.timeKinds().revision();
        if (now != version || !last.equals(seen) || kinds != timeKinds) {
            seen = null;
            timeKinds = kinds;
            forgetTexts();
            catalog = new Catalog(connection, now, connection.timeKinds());
            ids = new GeneratedIds(connection);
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
        lastLong.clear();
        characters = 0;
    }

    private Rewritten rewrite(Key key) throws SQLException {
        Rewritten rewritten =
                reading(() -> Rewrite.of(key.sql(), Objects.requireNonNull(catalog), key.use(), key.variant()));
        if (rewritten.refusal() != null) {
            PlainSql.prepare(connection, key.sql()).close(); // SQLite explains a wrong syntax better
            throw error(rewritten.refusal());
        }
        if (!rewritten.unknown().isEmpty()) {
            requireColumns(rewritten);
        }
        return rewritten;
    }

    private static SQLException error(@Nullable String message) {
        return new SQLiteException(message, SQLiteErrorCode.SQLITE_ERROR);
    }

    private static <T> T reading(Supplier<T> rewriting) throws SQLException {
        try {
            return rewriting.get();
        } catch (Catalog.Unread e) {
            throw e.failure();
        } catch (HeapFullException e) {
            throw e;
        } catch (CorrosionException e) {
            throw error(e.getMessage());
        }
    }

    private void requireColumns(Rewritten rewritten) throws SQLException {
        try {
            PlainSql.prepare(connection, rewritten.sql()).close();
        } catch (SQLException e) {
            for (String name : rewritten.unknown()) {
                if (SqlErrors.reason(e).equals("no such column: " + name)) {
                    throw error("no such column: " + SqlNames.quote(name) + "; correct the name, or write "
                            + SqlNames.literal(name) + " if it is a text");
                }
            }
        }
    }
}
