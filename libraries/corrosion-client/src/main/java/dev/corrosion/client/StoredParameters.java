package dev.corrosion.client;

import dev.corrosion.Statement;
import dev.corrosion.sql.SqlValues;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts parameters to the values that SQLite stores, as a node does when it binds them. */
final class StoredParameters {

    private StoredParameters() {}

    /** @throws IllegalArgumentException if SQLite cannot store a value exactly */
    static Statement of(Statement statement) {
        List<@Nullable Object> positional = new ArrayList<>();
        for (Object value : statement.parameters()) {
            positional.add(SqlValues.stored(value));
        }
        Map<String, @Nullable Object> named = new LinkedHashMap<>();
        statement.named().forEach((name, value) -> named.put(name, SqlValues.stored(value)));
        return new Statement(statement.sql(), positional, named);
    }
}
