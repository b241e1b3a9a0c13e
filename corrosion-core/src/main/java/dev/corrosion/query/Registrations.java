package dev.corrosion.query;

import dev.corrosion.query.plan.QueryAnalysis;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Evaluations by their analysis, so that each query text is checked once for all of them. */
final class Registrations {

    private final Map<QueryAnalysis, Set<Evaluation>> evaluations = new LinkedHashMap<>();

    void add(QueryAnalysis analysis, Evaluation evaluation) {
        evaluations.computeIfAbsent(analysis, text -> new LinkedHashSet<>(2)).add(evaluation);
    }

    void remove(QueryAnalysis analysis, Evaluation evaluation) {
        Set<Evaluation> same = evaluations.get(analysis);
        if (same != null && same.remove(evaluation) && same.isEmpty()) {
            evaluations.remove(analysis);
        }
    }

    /** Passes on the evaluations whose queries read something that has changed. */
    void touchedBy(ChangedRows changed, Consumer<Evaluation> consumer) {
        evaluations.forEach((analysis, same) -> {
            if (changed.touches(analysis.readSet())) {
                same.forEach(consumer);
            }
        });
    }
}
