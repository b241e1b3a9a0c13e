package dev.corrosion.jdbc;

import dev.corrosion.Statement;
import dev.corrosion.internal.Quietly;
import dev.corrosion.jdbc.VolatileCalls.Signature;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.sql.TimeFunctions;
import dev.corrosion.store.sqlite.NativeLibrary;
import dev.corrosion.store.sqlite.PreparedStatements;
import dev.corrosion.store.sqlite.SizeLimits;
import dev.corrosion.store.sqlite.rewrite.ValueFunction;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.sqlite.Function;
import org.sqlite.SQLiteConfig;
import org.sqlite.core.Codes;

/**
 * Replaces SQLite's functions for chance and time on the writer connection, so that the replay of a statement gets the
 * values of its first run, such as generated keys and default timestamps.
 *
 * <p>SQLite cannot restore a replaced function, and even an empty function in Java takes several times as long as SQLite's
 * own. So a function is replaced only when a statement that may be replayed needs that, and only for that number of
 * arguments.
 */
public final class RepeatableFunctions implements AutoCloseable {

    /** Limit of the driver. */
    private static final int MAX_ARGUMENTS = 127;

    private final VolatileCalls finder = new VolatileCalls();
    private final Set<Signature> replaced = new HashSet<>();
    private boolean replacesClock;

    /** A replaced function whose original prepared statements may still call. */
    private @Nullable Signature stale;

    private boolean inStatement;

    /** Time of a running statement that is not logged, once it has read the clock. */
    private @Nullable String now;

    private @Nullable SecureRandom source;
    private StatementLog.@Nullable Entry statement;

    /** A database in memory that has SQLite's own functions. Guarded by this, like the next fields. */
    private @Nullable Connection original;

    private @Nullable PreparedStatements calls;
    private boolean closed;

    /** Called when a transaction begins that may be replayed. */
    void beginTransaction(Connection connection) throws SQLException {
        finder.readSchema(connection);
    }

    /** Called before a statement is prepared. All its calls get one time, until {@link #endStatement}. */
    public void beginStatement(Connection connection, Statement next) throws SQLException {
        beginStatement(connection, next, statement == null ? null : statement.log());
    }

    /** @param log null if the statement is never replayed */
    void beginStatement(Connection connection, Statement next, @Nullable StatementLog log) throws SQLException {
        boolean replayable = log != null;
        inStatement = true;
        now = null;
        if (!replayable && !replacesClock) {
            return;
        }
        VolatileCalls.Calls found = finder.of(next.sql());
        Set<Signature> used = !found.withNow().isEmpty() && hasNow(next) ? found.withNow() : found.always();
        // A replacement does not know the time of SQLite's own functions, so a statement must not use both.
        if (replayable || used.stream().anyMatch(call -> !call.isRandom() && replaced.contains(call))) {
            for (Signature call : used) {
                if ((replayable || !call.isRandom()) && !replaced.contains(call) && call.arguments() <= MAX_ARGUMENTS) {
                    create(connection, call);
                    replaced.add(call);
                    replacesClock |= !call.isRandom();
                    stale = call;
                }
            }
        }
        expirePreparedStatements(connection);
        if (log != null && (found.readsCounters() || (stale != null && !used.isEmpty()))) {
            log.noteUnrepeatable();
        }
    }

    public void endStatement() {
        inStatement = false;
    }

    private static boolean hasNow(Statement statement) {
        return statement.parameters().stream().anyMatch(TimeFunctions::isNow)
                || statement.named().values().stream().anyMatch(TimeFunctions::isNow);
    }

    private void create(Connection connection, Signature call) throws SQLException {
        String name = call.name();
        Function function =
                switch (name) {
                    case "random" -> new RandomNumber();
                    case "randomblob" -> new RandomBlob();
                    default -> new TimeFunction(TimeFunctions.KEYWORDS.getOrDefault(name, name));
                };
        // As for SQLite's own, the flag permits indexes, and saves a call for each row.
        Function.create(
                connection, name, function, call.arguments(), call.isRandom() ? 0 : Function.FLAG_DETERMINISTIC);
    }

    /** SQLite prepares its statements again when a function is created for the second time. */
    private void expirePreparedStatements(Connection connection) {
        Signature call = stale;
        if (call != null) {
            try {
                create(connection, call);
                stale = null;
            } catch (SQLException e) {
                // SQLite refuses that while a result is open. The next statement tries again.
            }
        }
    }

    /** Returns the present, as SQLite reads it. */
    static String readClock() {
        return Instant.ofEpochMilli(System.currentTimeMillis()).toString();
    }

    private String now() {
        if (statement != null) {
            return statement.now();
        }
        if (now == null || !inStatement) {
            now = readClock();
        }
        return now;
    }

    /** Sets the statement that keeps or repeats the values from now on; null for none. */
    void serve(StatementLog.@Nullable Entry running) {
        statement = running;
    }

    /** Returns a generator that gives a replayed statement the keys of its first run. */
    public LongSupplier repeatable(LongSupplier keys) {
        return () -> statement == null ? keys.getAsLong() : statement.key(keys);
    }

    private byte[] draw(int length) {
        return statement == null ? fresh(length) : statement.random(length, this::fresh);
    }

    private byte[] fresh(int length) {
        if (source == null) {
            source = new SecureRandom();
        }
        byte[] bytes = new byte[length];
        source.nextBytes(bytes);
        return bytes;
    }

    private synchronized @Nullable Object callOriginal(String name, List<@Nullable Object> arguments)
            throws SQLException {
        if (calls == null) {
            original = NativeLibrary.connect(new SQLiteConfig(), ":memory:");
            calls = new PreparedStatements(original);
        }
        String sql = "SELECT " + name + "(" + String.join(",", Collections.nCopies(arguments.size(), "?")) + ")";
        try (ResultSet result = calls.query(sql, arguments.toArray())) {
            result.next();
            return SqlValues.read(result, 1);
        } finally {
            if (closed) { // the writer finishes its queue after the DataSource is closed
                close();
            }
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        Quietly.close(original);
        original = null;
        calls = null;
    }

    private final class RandomNumber extends Function {
        @Override
        protected void xFunc() throws SQLException {
            // Like SQLite, this avoids the smallest number, whose abs() overflows.
            result(Math.max(-Long.MAX_VALUE, ByteBuffer.wrap(draw(Long.BYTES)).getLong()));
        }
    }

    private final class RandomBlob extends Function {
        @Override
        protected void xFunc() throws SQLException {
            long length = Math.max(1, value_long(0));
            if (length > SizeLimits.MAX_ROW_BYTES) {
                throw new SQLException("string or blob too big");
            }
            result(draw((int) length));
        }
    }

    private final class TimeFunction extends ValueFunction {

        private final String name;
        private final List<Integer> times;

        TimeFunction(String name) {
            this.name = name;
            this.times = TimeFunctions.timeArguments(name);
        }

        @Override
        protected void xFunc() throws SQLException {
            List<@Nullable Object> arguments = new ArrayList<>();
            for (int i = 0; i < args(); i++) {
                arguments.add(argument(i));
            }
            for (int index : times) {
                fixTime(arguments, index);
            }
            answer(callOriginal(name, arguments));
        }

        private void fixTime(List<@Nullable Object> arguments, int index) {
            if (index == arguments.size()) {
                arguments.add(now());
            } else if (index < arguments.size() && arguments.get(index) instanceof String text) {
                if (text.equalsIgnoreCase("now")) {
                    arguments.set(index, now());
                } else if (times.size() == 1 && TimeFunctions.isNow(text)) { // a modifier in place of the time
                    arguments.add(index, now());
                }
            }
        }

        private @Nullable Object argument(int index) throws SQLException {
            return switch (value_type(index)) {
                case Codes.SQLITE_INTEGER -> value_long(index);
                case Codes.SQLITE_FLOAT -> value_double(index);
                case Codes.SQLITE_TEXT -> value_text(index);
                case Codes.SQLITE_BLOB -> value_blob(index);
                default -> null;
            };
        }
    }
}
