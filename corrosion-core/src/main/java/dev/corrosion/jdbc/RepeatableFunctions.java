package dev.corrosion.jdbc;

import dev.corrosion.internal.Quietly;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.store.sqlite.NativeLibrary;
import dev.corrosion.store.sqlite.PreparedStatements;
import dev.corrosion.store.sqlite.SizeLimits;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.sqlite.Function;
import org.sqlite.SQLiteConfig;
import org.sqlite.core.Codes;

/**
 * Replaces SQLite's functions for chance and time on the writer connection, so that the replay of a statement gets the
 * values of its first run, such as generated keys and default timestamps. SQLite cannot restore a replaced function, so the
 * replacements also serve all other statements of that connection.
 */
final class RepeatableFunctions implements AutoCloseable {

    private static final int ANY_ARGUMENTS = -1;

    /** Modifiers that may stand in place of the time, which is then the present. */
    private static final Set<String> SUBSECONDS = Set.of("subsec", "subsecond");

    private @Nullable Connection writer;
    private @Nullable SecureRandom source;
    private StatementLog.@Nullable Entry statement;

    /** A database in memory that has SQLite's own functions. Guarded by this, like the next fields. */
    private @Nullable Connection original;

    private @Nullable PreparedStatements calls;
    private boolean closed;

    void install(Connection connection) throws SQLException {
        if (connection.equals(writer)) {
            return;
        }
        Function.create(connection, "random", new RandomNumber(), 0, 0);
        Function.create(connection, "randomblob", new RandomBlob(), 1, 0);
        // As for SQLite's own, the flag permits indexes, and gives all rows of a statement one time.
        int constant = Function.FLAG_DETERMINISTIC;
        for (String name : List.of("date", "time", "datetime", "julianday", "unixepoch")) {
            Function.create(connection, name, new TimeFunction(name, 0), ANY_ARGUMENTS, constant);
        }
        Function.create(connection, "strftime", new TimeFunction("strftime", 1), ANY_ARGUMENTS, constant);
        Function.create(connection, "timediff", new TimeFunction("timediff", 0, 1), 2, constant);
        Function.create(connection, "current_date", new TimeFunction("date", 0), 0, constant);
        Function.create(connection, "current_time", new TimeFunction("time", 0), 0, constant);
        Function.create(connection, "current_timestamp", new TimeFunction("datetime", 0), 0, constant);
        writer = connection;
    }

    /** Sets the statement that keeps or repeats the values from now on; null for none. */
    void serve(StatementLog.@Nullable Entry running) {
        statement = running;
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
        try {
            PreparedStatement call = calls.get(
                    "SELECT " + name + "(" + String.join(",", Collections.nCopies(arguments.size(), "?")) + ")");
            for (int i = 0; i < arguments.size(); i++) {
                call.setObject(i + 1, arguments.get(i));
            }
            try (ResultSet result = call.executeQuery()) {
                result.next();
                return SqlValues.read(result, 1);
            }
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

    private final class TimeFunction extends Function {

        private final String name;
        private final int[] times;

        /** @param times the indexes of the arguments that are times */
        TimeFunction(String name, int... times) {
            this.name = name;
            this.times = times;
        }

        @Override
        protected void xFunc() throws SQLException {
            List<@Nullable Object> arguments = new ArrayList<>();
            for (int i = 0; i < args(); i++) {
                arguments.add(argument(i));
            }
            StatementLog.Entry running = statement;
            for (int i = 0; running != null && i < times.length; i++) {
                fixTime(arguments, times[i], running);
            }
            Object value = callOriginal(name, arguments);
            if (value instanceof Long number) {
                result(number);
            } else if (value instanceof Double number) {
                result(number);
            } else if (value != null) {
                result((String) value);
            } else {
                result();
            }
        }

        private void fixTime(List<@Nullable Object> arguments, int index, StatementLog.Entry running) {
            if (index == arguments.size()) {
                arguments.add(running.now());
            } else if (index < arguments.size() && arguments.get(index) instanceof String text) {
                if (text.equalsIgnoreCase("now")) {
                    arguments.set(index, running.now());
                } else if (times.length == 1 && SUBSECONDS.stream().anyMatch(text::equalsIgnoreCase)) {
                    arguments.add(index, running.now());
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
