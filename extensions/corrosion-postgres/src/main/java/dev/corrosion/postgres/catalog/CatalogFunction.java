package dev.corrosion.postgres.catalog;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A function of PostgreSQL in Java. */
@FunctionalInterface
interface CatalogFunction {

    /** Returns a {@code Long}, {@code Double}, {@code String}, {@code Boolean}, {@code Integer}, {@code byte[]} or null. */
    @Nullable Object call(Arguments arguments);

    /** Returns a function that is null if an argument is, as most are in PostgreSQL. */
    static CatalogFunction strict(CatalogFunction function) {
        return arguments -> arguments.values().contains(null) ? null : function.call(arguments);
    }

    /** Values of SQLite: {@code Long}, {@code Double}, {@code String}, {@code byte[]} or null. */
    record Arguments(List<@Nullable Object> values) {

        /** Returns an argument; null also if it is absent. */
        @Nullable Object get(int index) {
            return index < values.size() ? values.get(index) : null;
        }

        /** Returns an argument that is not null as a text; empty if it is. */
        String text(int index) {
            Object value = get(index);
            return value == null ? "" : value.toString();
        }

        /** Returns an argument as a number; 0 if it is none. */
        long number(int index) {
            Object value = get(index);
            if (value instanceof Number number) {
                return number.longValue();
            }
            try {
                return Long.parseLong(text(index).strip());
            } catch (NumberFormatException e) {
                return 0;
            }
        }

        boolean isTrue(int index) {
            return number(index) != 0 || List.of("t", "true", "on").contains(text(index));
        }
    }
}
