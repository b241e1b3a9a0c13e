package dev.corrosion.spring;

import dev.corrosion.Row;
import dev.corrosion.spring.ObjectShape.Property;
import dev.corrosion.spring.ObjectShape.Target;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Maps rows to records and beans by column name: first through the constructor, then through the setters of the
 * remaining properties.
 *
 * <p>The assignment of columns is computed once per result, since all rows of a result share their list of columns.
 */
final class ObjectRowMapper<T> implements RowMapper<T> {

    private final Class<T> type;
    private final CorrosionConversions conversions;
    private final ObjectShape.Factory factory;
    private final List<Target> parameters;
    private final List<Property> properties;

    /** The types that {@link TextOrder} concerns, by the names of their parameters and properties. */
    private final Map<String, Class<?>> withTextOrder = new HashMap<>();

    private volatile @Nullable Plan plan;

    ObjectRowMapper(Class<T> type, CorrosionConversions conversions) {
        this.type = type;
        this.conversions = conversions;
        ObjectShape shape = ObjectShape.of(type);
        this.factory = shape.factory();
        this.parameters = shape.parameters();
        List<String> taken =
                parameters.stream().map(target -> normalised(target.name())).toList();
        this.properties = shape.properties().stream()
                .filter(property -> !taken.contains(normalised(property.target().name())))
                .toList();
        Stream.concat(parameters.stream(), properties.stream().map(Property::target))
                .filter(target -> TextOrder.concerns(target.type().toClass()))
                .forEach(target -> withTextOrder.put(
                        normalised(target.name()), target.type().toClass()));
    }

    boolean hasTextOrder() {
        return !withTextOrder.isEmpty();
    }

    @Nullable Class<?> withTextOrder(String column) {
        return withTextOrder.get(normalised(column));
    }

    @Override
    public T map(Row row) {
        return map(row, false);
    }

    /** @param isKeyOnly whether NULL means that the value is unknown, so that a field that cannot be null gets zero */
    T map(Row row, boolean isKeyOnly) {
        Plan current = planFor(row.columns());
        @Nullable Object[] arguments = new Object[parameters.size()];
        for (int i = 0; i < arguments.length; i++) {
            arguments[i] = value(row, current.parameterColumns()[i], parameters.get(i), isKeyOnly);
        }
        T object = type.cast(factory.create(arguments));
        for (int index : current.settable()) {
            Property property = properties.get(index);
            property.setter()
                    .accept(object, value(row, current.propertyColumns()[index], property.target(), isKeyOnly));
        }
        return object;
    }

    private @Nullable Object value(Row row, int column, Target target, boolean isKeyOnly) {
        boolean isMissing = isKeyOnly && column >= 0 && row.get(column) == null;
        Object zero = isMissing && !target.nullable() && !target.hasDefault() ? ZeroValues.of(target.type()) : null;
        return zero == null ? value(row, column, target) : zero;
    }

    private @Nullable Object value(Row row, int column, Target target) {
        if (column < 0) {
            return ObjectShape.Factory.DEFAULT;
        }
        if (target.nullable()
                && row.get(column) == null
                && !CorrosionConversions.isOptional(target.type().toClass())) {
            return null;
        }
        Object value = RowMappers.convert(row, column, target.type(), conversions);
        if (value == null && !target.nullable()) {
            if (target.hasDefault()) {
                return ObjectShape.Factory.DEFAULT;
            }
            Class<?> wanted = target.type().toClass();
            String why = wanted.isPrimitive()
                    ? "is of the primitive type " + wanted.getName() + "; use an object type or COALESCE"
                    : "is not nullable; declare it with ?, or use COALESCE";
            throw new RowMappingException("Column " + row.columns().get(column) + " is NULL, but " + target.name()
                    + " of " + type.getSimpleName() + " " + why);
        }
        return value;
    }

    /**
     * Returns the assignment of the given columns to parameters and properties.
     *
     * @throws RowMappingException if a constructor parameter has neither a column nor a default
     */
    Plan planFor(List<String> columns) {
        Plan current = plan;
        if (current == null
                || !(current.columns() == columns || current.columns().equals(columns))) {
            current = plan(columns);
            plan = current;
        }
        return current;
    }

    private Plan plan(List<String> columns) {
        Map<String, Integer> byName = new HashMap<>();
        for (int i = 0; i < columns.size(); i++) {
            byName.putIfAbsent(normalised(columns.get(i)), i);
        }
        int[] parameterColumns =
                parameters.stream().mapToInt(p -> require(p, byName, columns)).toArray();
        int[] propertyColumns = properties.stream()
                .mapToInt(p -> byName.getOrDefault(normalised(p.target().name()), -1))
                .toArray();
        int[] settable = IntStream.range(0, propertyColumns.length)
                .filter(i -> propertyColumns[i] >= 0)
                .toArray();
        if (IntStream.of(parameterColumns).allMatch(column -> column < 0) && settable.length == 0) {
            throw new RowMappingException(
                    "None of the columns " + columns + " matches a property of " + type.getSimpleName());
        }
        return new Plan(columns, parameterColumns, propertyColumns, settable);
    }

    private int require(Target parameter, Map<String, Integer> byName, List<String> columns) {
        int column = byName.getOrDefault(normalised(parameter.name()), -1);
        if (column < 0 && !parameter.hasDefault()) {
            throw new RowMappingException("No column for " + parameter.name() + " of " + type.getSimpleName()
                    + " among " + columns + "; select it, or rename a column with AS");
        }
        return column;
    }

    /** Removes underscores and case: {@code created_at}, {@code CREATEDAT} and {@code createdAt} are equal. */
    private static String normalised(String name) {
        return name.replace("_", "").toLowerCase(Locale.ROOT);
    }

    /** Assignment of columns. {@code settable} contains the indexes of the properties that have a column. */
    @SuppressWarnings("ArrayRecordComponent") // never compared, private to this class
    record Plan(List<String> columns, int[] parameterColumns, int[] propertyColumns, int[] settable) {}
}
