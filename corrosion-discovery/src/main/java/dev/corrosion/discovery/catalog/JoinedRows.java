package dev.corrosion.discovery.catalog;

import dev.corrosion.ActorId;
import dev.corrosion.Corrosion;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.discovery.catalog.RowChanges.RowChange;
import dev.corrosion.internal.DeliveryScheduler;
import dev.corrosion.internal.Pool;
import dev.corrosion.internal.StepListener;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

/**
 * Joins the instances with the summaries of their checks in memory, since the node follows plain columns of one table without
 * running a query. Changes are passed on when both queries have reached the same transaction.
 */
final class JoinedRows {

    private static final String KEY = "instance_id";

    private final List<String> columns;
    private final Sinks.Many<Boolean> ready = Sinks.many().replay().latest();

    /** Guarded by this, like the fields below. */
    private final Map<String, Row> services = new HashMap<>();

    private final Map<String, Row> checks = new HashMap<>();
    private final Map<ActorId, Long> versions = new HashMap<>();
    private Set<String> changed = new HashSet<>();
    private int results;
    private boolean stepsAreReported;
    private boolean complete = true;

    /** Changes of whole steps that wait for the subscriber; one for each instance. */
    private Map<String, RowChange> waiting = new HashMap<>();

    private Map<ActorId, Long> waitingVersions = new HashMap<>();

    private JoinedRows(List<String> columns) {
        this.columns = columns;
    }

    /**
     * Emits like {@link RowChanges#subscribe} for the left join of two queries whose first column is the instance's ID.
     *
     * @param columns of the join: those of the first query, then the others of the second
     */
    static Flux<RowChanges> subscribe(Corrosion corrosion, Statement services, Statement checks, List<String> columns) {
        return Flux.defer(() -> {
            JoinedRows join = new JoinedRows(columns);
            Flux<RowChanges> both = Flux.merge(
                            RowChanges.subscribe(corrosion, services).doOnNext(step -> join.apply(step, join.services)),
                            RowChanges.subscribe(corrosion, checks).doOnNext(step -> join.apply(step, join.checks)))
                    .contextWrite(DeliveryScheduler.context(Schedulers.immediate())
                            .put(StepListener.class, (StepListener) join::endStep));
            return join.ready
                    .asFlux()
                    .takeUntilOther(both.ignoreElements())
                    .onBackpressureLatest()
                    .publishOn(Pool.elastic(), 1)
                    .map(signal -> join.take());
        });
    }

    private synchronized void apply(RowChanges step, Map<String, Row> table) {
        for (RowChange change : step.changes()) {
            if (change.row().get(0) instanceof String id) {
                table.compute(id, (same, before) -> change.exists() ? change.row() : null);
                changed.add(id);
            }
        }
        step.versions().forEach((actor, version) -> versions.merge(actor, version, Math::max));
        results += step.complete() ? 1 : 0;
        if (!stepsAreReported) {
            release();
        }
    }

    private synchronized void endStep() {
        stepsAreReported = true;
        release();
    }

    private void release() {
        if (results < 2 || (changed.isEmpty() && versions.isEmpty() && !complete)) {
            return;
        }
        changed.forEach(id -> waiting.put(id, join(id)));
        changed = new HashSet<>();
        versions.forEach((actor, version) -> waitingVersions.merge(actor, version, Math::max));
        versions.clear();
        ready.tryEmitNext(true).orThrow();
    }

    private RowChange join(String id) {
        Row service = services.get(id);
        if (service == null) {
            return new RowChange(false, Row.of(List.of(KEY), id));
        }
        Row summary = checks.getOrDefault(id, CatalogFeed.NO_CHECKS);
        List<@Nullable Object> values = new ArrayList<>(service.values());
        values.addAll(summary.values().subList(1, summary.columns().size()));
        return new RowChange(true, Row.of(columns, values.toArray()));
    }

    private synchronized RowChanges take() {
        RowChanges all = new RowChanges(complete, List.copyOf(waiting.values()), waitingVersions);
        complete = false;
        waiting = new HashMap<>();
        waitingVersions = new HashMap<>();
        return all;
    }
}
