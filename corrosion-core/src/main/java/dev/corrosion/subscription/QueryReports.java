package dev.corrosion.subscription;

import dev.corrosion.NodeStatus;
import dev.corrosion.internal.QueryReport;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Sums up the queries that differ only in their constants, since there may be thousands of them. */
final class QueryReports {

    private QueryReports() {}

    /** Returns the costliest first. */
    static List<QueryReport> of(Collection<SharedQuery> queries) {
        Map<Integer, List<SharedQuery>> alike = queries.stream()
                .collect(Collectors.groupingBy(query -> query.analysis().pattern()));
        return alike.values().stream()
                .map(QueryReports::sum)
                .sorted(Comparator.comparingLong((QueryReport report) -> report.evaluationMillis() + report.lagMillis())
                        .reversed())
                .toList();
    }

    private static QueryReport sum(List<SharedQuery> queries) {
        int tier = 0;
        int subscribers = 0;
        long evaluations = 0;
        Duration time = Duration.ZERO;
        long lag = 0;
        for (SharedQuery query : queries) {
            NodeStatus.Subscription status = query.status();
            tier = Math.max(tier, status.tier());
            subscribers += status.subscribers();
            evaluations += status.evaluations();
            time = time.plus(status.evaluationTime());
            lag = Math.max(lag, query.updater().lag(query).toMillis());
        }
        SharedQuery first = queries.get(0);
        return new QueryReport(
                first.statement().sql(),
                tier,
                first.analysis().describeRouting(),
                queries.size(),
                subscribers,
                evaluations,
                time.toMillis(),
                lag);
    }
}
