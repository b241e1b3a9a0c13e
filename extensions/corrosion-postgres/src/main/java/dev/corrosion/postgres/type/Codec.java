package dev.corrosion.postgres.type;

import dev.corrosion.internal.Texts;
import java.nio.ByteBuffer;
import java.time.ZoneId;

/** Converts between the values of SQLite and the two formats of a type. */
interface Codec {

    /** Writes a value as text. */
    void writeText(Object value, PgBuffer out);

    /** Writes a value as text for a session in a time zone. */
    default void writeText(Object value, ZoneId zone, PgBuffer out) {
        writeText(value, out);
    }

    /** Writes a value in the binary format. */
    void writeBinary(Object value, PgBuffer out);

    /** Reads a value that a client sent as text. */
    Object parse(String text);

    /** Reads a text of a session in a time zone. */
    default Object parse(String text, ZoneId zone) {
        return parse(text);
    }

    /** Reads a value in the binary format, up to the limit of the buffer. */
    Object read(ByteBuffer in);

    /** Returns the error for a stored value that is not one of the column's type, as SQLite permits. */
    static PgException misfit(Object value, String type) {
        String shown =
                value instanceof byte[] bytes ? "a BLOB of " + bytes.length + " bytes" : "'" + excerpt(value) + "'";
        return new PgException(
                "22P02", "the stored value " + shown + " is no " + type + "; select it as text, with column::text");
    }

    /** Returns the error for a value of a client. */
    static PgException invalid(Object value, String type) {
        return new PgException("22P02", "not a value of type " + type + ": \"" + excerpt(value) + '"');
    }

    static PgException outOfRange(Object value, String type) {
        return new PgException("22003", "value \"" + excerpt(value) + "\" does not fit into type " + type);
    }

    static void requireSize(ByteBuffer in, int size, String type) {
        if (in.remaining() != size) {
            throw invalidBinary(type);
        }
    }

    static PgException invalidBinary(String type) {
        return new PgException("22P03", "incorrect binary data format for type " + type);
    }

    static String excerpt(Object value) {
        return Texts.shortened(value.toString(), 100);
    }
}
