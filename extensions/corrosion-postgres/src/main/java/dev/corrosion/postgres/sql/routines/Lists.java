package dev.corrosion.postgres.sql.routines;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Short forms of what the stages do with the lists in their trees. */
public final class Lists {
    private Lists() {}

    public static <T, R> List<R> map(List<T> items, Function<T, R> function) {
        List<R> mapped = new ArrayList<>(items.size());
        for (T item : items) {
            mapped.add(function.apply(item));
        }
        return mapped;
    }

    /** Combines the elements at the same positions, as far as the first list goes. */
    public static <T, U, R> List<R> zip(List<T> first, List<U> second, BiFunction<T, U, R> function) {
        List<R> mapped = new ArrayList<>(first.size());
        for (int i = 0; i < first.size(); i++) {
            mapped.add(function.apply(first.get(i), second.get(i)));
        }
        return mapped;
    }

    public static <T> List<T> concat(List<? extends T> first, List<? extends T> second) {
        List<T> all = new ArrayList<>(first);
        all.addAll(second);
        return all;
    }

    public static <T> List<T> rest(List<T> items) {
        return items.subList(1, items.size());
    }

    public static <T> List<T> optional(@Nullable T item) {
        return item == null ? List.of() : List.of(item);
    }

    public static <T> String join(List<T> items, Function<T, String> text) {
        return String.join(",", map(items, text));
    }
}
