package dev.corrosion.client.protocol;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;

/** Type whose JSON form is a string, and which may be the key of a map. */
record TextType<T>(Function<T, String> format, Function<String, @Nullable T> parse) implements JsonType<T> {

    @Override
    public void write(JsonGenerator json, T value, RowColumns columns) {
        json.writeString(format.apply(value));
    }

    @Override
    public @Nullable T read(JsonParser json, RowColumns columns) {
        return parse.apply(json.getString());
    }
}
