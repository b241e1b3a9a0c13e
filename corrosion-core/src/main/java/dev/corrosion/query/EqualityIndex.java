package dev.corrosion.query;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Index of queries by the values that they require in one column. Not thread-safe. */
final class EqualityIndex<Q> {

    /** Queries of one value that are kept in an immutable list, which takes far less memory than a set. */
    private static final int FEW = 16;

    private final Map<@Nullable Object, Collection<Q>> byValue = new HashMap<>();

    /** Queries whose values SQLite converts in a way that is not imitated. */
    private final Set<Q> uncertain = new LinkedHashSet<>();

    /** @param values canonical values; empty if they are uncertain */
    void add(Q query, Optional<List<@Nullable Object>> values) {
        if (values.isEmpty()) {
            uncertain.add(query);
            return;
        }
        for (Object value : values.get()) {
            Set<Q> same = changeable(value);
            same.add(query);
            store(value, same);
        }
    }

    void remove(Q query, Optional<List<@Nullable Object>> values) {
        uncertain.remove(query);
        for (Object value : values.orElse(List.of())) {
            Set<Q> same = changeable(value);
            same.remove(query);
            store(value, same);
        }
    }

    private Set<Q> changeable(@Nullable Object value) {
        Collection<Q> same = byValue.getOrDefault(value, List.of());
        return same instanceof Set<Q> many ? many : new LinkedHashSet<>(same);
    }

    private void store(@Nullable Object value, Set<Q> queries) {
        if (queries.isEmpty()) {
            byValue.remove(value);
        } else {
            byValue.put(value, queries.size() > FEW ? queries : List.copyOf(queries));
        }
    }

    /** Returns the queries that are known to require this canonical value. The caller must not change the set. */
    Set<Q> find(@Nullable Object value) {
        return byValue.containsKey(value) ? changeable(value) : Set.of();
    }

    Set<Q> uncertain() {
        return uncertain;
    }
}
