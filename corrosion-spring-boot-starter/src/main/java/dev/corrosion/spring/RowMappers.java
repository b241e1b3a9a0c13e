package dev.corrosion.spring;

import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.ConcurrentReferenceHashMap;
import org.springframework.util.LinkedCaseInsensitiveMap;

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

    /** Returns the mapper for the rows of a query. */
    <T> RowMapper<T> of(Class<T> type, String sql) {
        RowMapper<T> mapper = of(type);
        if (mapper instanceof ObjectRowMapper<T> object && object.hasTextOrder()) {
            return new TextOrder<>(mapper, object::withTextOrder, TextOrder.sortedColumns(sql));
        }
        return TextOrder.concerns(type)
                ? new TextOrder<>(mapper, column -> type, TextOrder.sortedColumns(sql))
                : mapper;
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
        } else if (type != Row.class && type != Map.class) {
            requireOneColumn(type, columns);
        }
    }

    private <T> RowMapper<?> create(Class<T> type) {
        if (type == Row.class) {
            return row -> row;
        }
        if (type == Map.class) {
            return this::map;
        }
        if (conversions.isSingleColumn(type)) {
            ResolvableType wanted = ResolvableType.forClass(type);
            return new SingleColumn(wanted, conversions);
        }
        return new ObjectRowMapper<>(type, conversions);
    }

    /** Returns the values by their names, in any case as with Spring's clients; or the JSON object in the only column. */
    private Object map(Row row) {
        if (row.columns().size() == 1 && conversions.isJsonObject(row.get(0))) {
            return new SingleColumn(ResolvableType.forClass(Map.class), conversions).map(row);
        }
        Map<String, @Nullable Object> map =
                new LinkedCaseInsensitiveMap<>(row.columns().size(), Locale.ROOT);
        for (int i = 0; i < row.columns().size(); i++) {
            if (!map.containsKey(row.columns().get(i))) {
                BigDecimal decimal = row.decimal(i);
                map.put(row.columns().get(i), decimal == null ? row.get(i) : decimal);
            }
        }
        return map;
    }

    /** Maps a row, and returns null where the mapper of a simple type would refuse a NULL. */
    @SuppressWarnings("unchecked") // the mapper converts to its own type
    static <T> @Nullable T mapNullable(RowMapper<T> mapper, Row row) {
        if (mapper instanceof TextOrder<T> order) {
            return mapNullable(order.mapper(), order.checked(row));
        }
        return (RowMapper<?>) mapper instanceof SingleColumn single ? (T) single.value(row) : mapper.map(row);
    }

    private record SingleColumn(ResolvableType type, CorrosionConversions conversions) implements RowMapper<Object> {

        @Override
        public Object map(Row row) {
            Object value = value(row);
            if (value == null) {
                throw new RowMappingException("Column " + row.columns().get(0)
                        + " is NULL, which a stream cannot contain; use COALESCE or map to a record");
            }
            return value;
        }

        @Nullable Object value(Row row) {
            requireOneColumn(type.toClass(), row.columns());
            return convert(row, 0, type, conversions);
        }
    }

    private static void requireOneColumn(Class<?> type, List<String> columns) {
        if (columns.size() != 1) {
            throw new RowMappingException("Cannot map the columns " + columns + " to " + type.getSimpleName()
                    + "; select a single column or map to a record");
        }
    }

    /** Converts the value of a column to the given type; null for NULL, unless a value class can hold it. */
    static @Nullable Object convert(Row row, int column, ResolvableType type, CorrosionConversions conversions) {
        BigDecimal decimal = row.decimal(column);
        if (decimal != null && type.toClass().isInstance(decimal)) {
            return decimal;
        }
        Object value = decimal != null && type.toClass() == String.class ? decimal.toPlainString() : row.get(column);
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
