package dev.corrosion;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How a subscription to a query is kept up to date.
 *
 * @param tier 1: from the changed row itself, found by an index; 2: by querying the affected rows of a join; 3: by
 *     querying the affected groups; 4: by executing the whole query after every change of its tables
 * @param reason why the tier is not a lower one
 * @param tables tables that the query reads, in lower case
 * @param columns names of the result columns
 * @param key what identifies a row of the result on every node; null if the result does not show it
 */
public record SubscriptionPlan(
        int tier,
        String reason,
        List<String> tables,
        List<String> columns,
        @Nullable Key key) {

    /**
     * Identity of the rows of a result.
     *
     * @param columns positions of result columns, from 0; empty if there is at most one row
     */
    public record Key(List<Integer> columns) {}
}
