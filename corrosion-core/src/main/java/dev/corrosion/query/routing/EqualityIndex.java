package dev.corrosion.query.routing;

import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Index of the numbers of queries by the values that these require in one column. Not thread-safe. */
final class EqualityIndex {

    /** Queries of one value that are kept in an array, since a bit set has a bit for each query of the {@link QueryIndex}. */
    private static final int FEW = 64;

    private final Map<@Nullable Object, int[]> rare = new HashMap<>();
    private final Map<@Nullable Object, BitSet> frequent = new HashMap<>();

    /** Queries whose values SQLite converts in a way that is not imitated. */
    private final BitSet uncertain = new BitSet();

    /**
     * Adds or removes a query.
     *
     * @param values canonical values; empty if they are uncertain
     */
    void set(int query, Optional<List<@Nullable Object>> values, boolean present) {
        uncertain.set(query, present && values.isEmpty());
        for (Object value : values.orElse(List.of())) {
            BitSet same = copyOf(value);
            same.set(query, present);
            rare.remove(value);
            frequent.remove(value);
            if (same.cardinality() > FEW) {
                frequent.put(value, same);
            } else if (!same.isEmpty()) {
                rare.put(value, same.stream().toArray());
            }
        }
    }

    /** Returns the candidates that may require this canonical value. */
    BitSet find(@Nullable Object value, BitSet candidates) {
        BitSet found = copyOf(value);
        found.or(uncertain);
        found.and(candidates);
        return found;
    }

    private BitSet copyOf(@Nullable Object value) {
        int[] few = rare.get(value);
        if (few == null) {
            BitSet many = frequent.get(value);
            return many == null ? new BitSet() : (BitSet) many.clone();
        }
        BitSet queries = new BitSet(few[few.length - 1] + 1);
        for (int query : few) {
            queries.set(query);
        }
        return queries;
    }
}
