package dev.corrosion.console;

import dev.corrosion.NodeStatus;
import dev.corrosion.http.ApiExtension.Call;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;

/** {@code subscriptions}: the queries that the node keeps up to date, the most expensive first. */
record SubscriptionList(Supplier<NodeStatus> source) {

    private static final double MILLIS = 1e6;

    Fields answer(Call call) {
        List<NodeStatus.Subscription> all = source.get().subscriptions().stream()
                .filter(query -> Page.matches(call, query.sql()))
                .sorted(Comparator.comparing(NodeStatus.Subscription::evaluationTime)
                        .reversed())
                .toList();
        return Page.of(all, call, SubscriptionList::view);
    }

    private static Fields view(NodeStatus.Subscription query) {
        return new Fields()
                .with("sql", CellText.cut(query.sql().strip()))
                .with("tables", query.tables())
                .with("rows", query.rows())
                .with("tier", query.tier())
                .with("subscribers", query.subscribers())
                .with("evaluations", query.evaluations())
                .with("millis", query.evaluationTime().toNanos() / MILLIS);
    }
}
