package dev.corrosion.jdbc;

import dev.corrosion.store.sqlite.SizeLimits;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;
import org.sqlite.Function;

/**
 * Replaces SQLite's {@code random()} and {@code randomblob(n)} on the writer connection, so that the replay of a
 * statement gets the values of its first run, such as generated keys. For the borrower of the writer.
 */
final class RandomFunctions {

    private @Nullable Connection connection;
    private @Nullable SecureRandom source;
    private StatementLog.@Nullable Entry statement;

    void install(Connection writer) throws SQLException {
        if (writer.equals(connection)) {
            return;
        }
        Function random = new Function() {
            @Override
            protected void xFunc() throws SQLException {
                // Like SQLite, this avoids the smallest number, whose abs() overflows.
                result(Math.max(
                        -Long.MAX_VALUE, ByteBuffer.wrap(draw(Long.BYTES)).getLong()));
            }
        };
        Function blob = new Function() {
            @Override
            protected void xFunc() throws SQLException {
                long length = Math.max(1, value_long(0));
                if (length > SizeLimits.MAX_ROW_BYTES) {
                    throw new SQLException("string or blob too big");
                }
                result(draw((int) length));
            }
        };
        Function.create(writer, "random", random, 0, 0);
        Function.create(writer, "randomblob", blob, 1, 0);
        connection = writer;
    }

    /** Sets the statement that keeps or repeats the values from now on; null for none. */
    void drawFor(StatementLog.@Nullable Entry running) {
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
}
