package dev.corrosion.discovery.consul.filter;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Parsed filter expression, which selects entries of a response.
 *
 * @param comparisons all comparisons in the expression
 */
public record Filter(Predicate<Map<String, ?>> predicate, List<FilterComparison> comparisons) {

    /** Accepts all entries. */
    public static final Filter NONE = new Filter(entry -> true, List.of());

    /**
     * Validates the expression against the fields of an entry, since the response may contain no entries.
     *
     * @param sample an entry with all fields
     * @throws IllegalArgumentException naming the unknown field
     */
    public Filter requireFor(Map<String, ?> sample) {
        comparisons.forEach(comparison -> comparison.test(sample));
        return this;
    }

    public boolean test(Map<String, ?> entry) {
        return predicate.test(entry);
    }
}
