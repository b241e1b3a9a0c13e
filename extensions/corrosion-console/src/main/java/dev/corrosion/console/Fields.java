package dev.corrosion.console;

import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/** JSON object in the making. */
final class Fields extends LinkedHashMap<String, @Nullable Object> {

    Fields with(String name, @Nullable Object value) {
        put(name, value);
        return this;
    }
}
