package dev.corrosion.query;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Index of queries by the values that they require in one column. Not thread-safe. */
final class EqualityIndex<Q> {

    private final Map<@Nullable Object, Set<Q>> byValue = new HashMap<>();

    /** Queries whose values SQLite converts in a way that is not imitated. */
    private final Set<Q> uncertain = new LinkedHashSet<>();

    /** @param values canonical values; empty if they are uncertain */
    void add(Q query, Optional<List<@Nullable Object>> values) {
        if (values.isEmpty()) {
            uncertain.add(query);
            return;
        }
        for (Object value : values.get()) {
            Set<Q> same = byValue.putIfAbsent(value, Set.of(query)); // most values belong to one query
            if (same != null) {
                Set<Q> more = same.size() == 1 ? new LinkedHashSet<>(same) : same;
                more.add(query);
                byValue.put(value, more);
            }
        }
    }

    void remove(Q query, Optional<List<@Nullable Object>> values) {
        uncertain.remove(query);
        for (Object value : values.orElse(List.of())) {
            Set<Q> same = byValue.getOrDefault(value, Set.of());
            if (same.size() > 1) {
                same.remove(query);
            } else if (same.contains(query)) {
                byValue.remove(value);
            }
        }
    }

    /** Returns the queries that are known to require this canonical value. The caller must not change the set. */
    Set<Q> find(@Nullable Object value) {
        return byValue.getOrDefault(value, Set.of());
    }

    Set<Q> uncertain() {
        return uncertain;
    }
}
