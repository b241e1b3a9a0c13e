package dev.corrosion.spring;

import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.ConcurrentReferenceHashMap;

/** Creates and caches row mappers. Cached mappers are softly referenced. */
final class RowMappers {

    private final CorrosionConversions conversions;
    private final Map<Class<?>, RowMapper<?>> mappers = new ConcurrentReferenceHashMap<>();

    RowMappers(CorrosionConversions conversions) {
        this.conversions = conversions;
    }

    @SuppressWarnings("unchecked") // each mapper is stored under its own type
    <T> RowMapper<T> of(Class<T> type) {
        return (RowMapper<T>) mappers.computeIfAbsent(type, this::create);
    }

    /**
     * Checks that rows with the given columns can be mapped to a type.
     *
     * @throws RowMappingException if they cannot
     */
    void require(Class<?> type, List<String> columns) {
        RowMapper<?> mapper = of(type);
        if (mapper instanceof ObjectRowMapper<?> object) {
            object.planFor(columns);
        } else if (type != Row.class) {
            requireOneColumn(type, columns);
        }
    }

    private <T> RowMapper<?> create(Class<T> type) {
        if (type == Row.class) {
            return row -> row;
        }
        if (conversions.isSingleColumn(type)) {
            ResolvableType wanted = ResolvableType.forClass(type);
            return row -> single(row, wanted);
        }
        return new ObjectRowMapper<>(type, conversions);
    }

    private Object single(Row row, ResolvableType type) {
        requireOneColumn(type.toClass(), row.columns());
        Object value = convert(row, 0, type, conversions);
        if (value == null) {
            throw new RowMappingException("Column " + row.columns().get(0)
                    + " is NULL, which a stream cannot contain; use COALESCE or map to a record");
        }
        return value;
    }

    private static void requireOneColumn(Class<?> type, List<String> columns) {
        if (columns.size() != 1) {
            throw new RowMappingException("Cannot map the columns " + columns + " to " + type.getSimpleName()
                    + "; select a single column or map to a record");
        }
    }

    /** Converts the value of a column to the given type; null for NULL, unless a value class can hold it. */
    static @Nullable Object convert(Row row, int column, ResolvableType type, CorrosionConversions conversions) {
        Object value = row.get(column);
        try {
            return conversions.read(value, type);
        } catch (CorrosionException e) {
            throw e;
        } catch (RuntimeException e) {
            throw new RowMappingException(
                    "Cannot convert column " + row.columns().get(column) + " with "
                            + (value == null ? "NULL" : value.getClass().getSimpleName() + " '" + value + "'") + " to "
                            + type.toClass().getSimpleName() + ": " + e.getMessage(),
                    e);
        }
    }
}
