package dev.corrosion.discovery.consul.filter;

import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;

/**
 * Parsed filter expression, which selects entries of a response.
 *
 * @param predicate takes an entry, and the {@code omitted} fields
 * @param comparisons all comparisons in the expression
 * @param omitted values of the fields that entries may lack
 */
public record Filter(
        BiPredicate<Map<String, ?>, Map<String, ?>> predicate,
        List<FilterComparison> comparisons,
        Map<String, ?> omitted) {

    /** Accepts all entries. */
    public static final Filter NONE = new Filter((entry, omitted) -> true, List.of(), Map.of());

    /** Returns this filter for entries that may lack some fields, which then have the given values. */
    public Filter withOmitted(Map<String, ?> fields) {
        return new Filter(predicate, comparisons, fields);
    }

    /**
     * Validates the expression against the fields of an entry, since the response may contain no entries.
     *
     * @param sample an entry with all fields that are not omitted
     * @throws IllegalArgumentException naming the unknown field
     */
    public Filter requireFor(Map<String, ?> sample) {
        comparisons.forEach(comparison -> comparison.test(sample, omitted));
        return this;
    }

    public boolean test(Map<String, ?> entry) {
        return predicate.test(entry, omitted);
    }
}
