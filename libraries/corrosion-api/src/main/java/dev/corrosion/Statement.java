package dev.corrosion;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * SQL statement with either positional ({@code ?}) or named ({@code :name}) parameters.
 *
 * <p>Values may be {@code null}, {@link String}, {@code byte[]}, {@link Boolean} (stored as 0 or 1), any {@link Number}
 * (integers exactly, others as REAL), {@link Enum} (stored by name), {@link java.util.UUID}, {@link ActorId} and the {@code java.time}
 * types (stored as ISO text). An {@link java.util.Optional} or a value class of Kotlin is stored as its content.
 *
 * <p>In {@code IN (?)}, a collection or an array stands for its elements. For {@code (a, b) IN (?)}, these are arrays, lists
 * or records. If the statement has named parameters, one positional map, record or bean may provide their values.
 *
 * @param sql exactly one statement
 * @param parameters positional values in order
 * @param named values by name, without the colon
 */
public record Statement(String sql, List<@Nullable Object> parameters, Map<String, @Nullable Object> named) {

    public Statement {
        Objects.requireNonNull(sql, "sql");
        if (sql.isBlank()) {
            throw new IllegalArgumentException("the SQL statement is empty");
        }
        if (!parameters.isEmpty() && !named.isEmpty()) {
            throw new IllegalArgumentException("a statement has positional or named parameters, not both: " + sql);
        }
        parameters = Collections.unmodifiableList(new ArrayList<>(parameters));
        named = Collections.unmodifiableMap(new LinkedHashMap<>(named));
    }

    /** Creates a statement with positional parameters. */
    public static Statement of(String sql, @Nullable Object... parameters) {
        List<@Nullable Object> values = new ArrayList<>(parameters.length);
        Collections.addAll(values, parameters);
        return new Statement(sql, values, Map.of());
    }

    /** Creates a statement with named parameters; the names have no colon. */
    public static Statement of(String sql, Map<String, ? extends @Nullable Object> named) {
        return new Statement(sql, List.of(), new LinkedHashMap<>(named));
    }
}
