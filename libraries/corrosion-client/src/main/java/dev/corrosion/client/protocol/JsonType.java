package dev.corrosion.client.protocol;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;

/**
 * JSON form of a Java type.
 *
 * @param <T> the type
 */
interface JsonType<T> {

    /** Writes a value. */
    void write(JsonGenerator json, T value, RowColumns columns);

    default void writeNullable(JsonGenerator json, @Nullable T value, RowColumns columns) {
        if (value == null) {
            json.writeNull();
        } else {
            write(json, value, columns);
        }
    }

    /**
     * Reads a value whose first token is the parser's current one, up to its last token. Not called for null.
     *
     * @return null if the value belongs to a later release
     */
    @Nullable T read(JsonParser json, RowColumns columns);

    /** Returns the value of a record component that the message lacks. */
    default @Nullable T missing() {
        return null;
    }
}
