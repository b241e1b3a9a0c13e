package dev.corrosion.query;

import dev.corrosion.Row;
import dev.corrosion.query.plan.SortOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Row of a result as delivered.
 *
 * @param key identifies the row within its group; null if nothing does
 * @param order values of ORDER BY; null without an order
 */
@SuppressWarnings("ArrayRecordComponent") // never compared as a whole
record KeptRow(
        long id, Row row, @Nullable Object key, @Nullable Object @Nullable [] order) {

    /** Converts a row that was read: the columns of the result come first, those of ORDER BY last. */
    static KeptRow read(
            long id, QueryAnalysis query, @Nullable Object[] values, @Nullable Object key, SortOrder order) {
        int terms = order.terms().size();
        return new KeptRow(
                id,
                query.row(values),
                key,
                terms == 0 ? null : Arrays.copyOfRange(values, values.length - terms, values.length));
    }

    ResultRow told() {
        return new ResultRow(id, row);
    }

    KeptRow withId(long other) {
        return new KeptRow(other, row, key, order);
    }

    /** Returns the rows in an order; equal rows keep their relative order. */
    static List<ResultRow> sorted(List<KeptRow> rows, SortOrder order) {
        List<KeptRow> sorted = new ArrayList<>(rows);
        sorted.sort((one, other) -> {
            int byTerms = one.order() == null || other.order() == null ? 0 : order.compare(one.order(), other.order());
            return byTerms != 0 ? byTerms : Long.compare(one.id(), other.id());
        });
        return sorted.stream().map(KeptRow::told).toList();
    }
}
