package dev.corrosion.internal;

import java.util.Map;

/**
 * The subscribed queries that differ only in their parameters and literals.
 *
 * @param sql text of one of them
 * @param writes says for each table whether its writes are routed, or reach all of these queries
 * @param evaluations sum of their complete and partial evaluations
 * @param evaluationMillis total time of these evaluations
 * @param lagMillis age of the oldest commit for which one of them has not been updated yet
 */
public record QueryReport(
        String sql,
        int tier,
        Map<String, String> writes,
        int queries,
        int subscribers,
        long evaluations,
        long evaluationMillis,
        long lagMillis) {}
