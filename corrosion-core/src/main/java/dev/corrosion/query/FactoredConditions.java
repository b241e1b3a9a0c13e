package dev.corrosion.query;

import dev.corrosion.query.plan.RowCondition;
import dev.corrosion.query.plan.RowCondition.And;
import dev.corrosion.query.plan.RowCondition.Joined;
import dev.corrosion.query.plan.RowCondition.Or;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Rewrites conditions so that what alternatives have in common is tested once. Four optional filters make 16 alternatives, which all
 * repeat the rest of the condition. Equal joins become one object, so that they share their lookups. Not thread-safe.
 */
final class FactoredConditions {

    private final Map<RowCondition, RowCondition> joins = new HashMap<>();

    RowCondition of(RowCondition condition) {
        if (condition instanceof And and) {
            return new And(and.parts().stream().map(this::of).toList());
        }
        if (condition instanceof Or or) {
            return anyOf(or.parts().stream()
                    .map(this::of)
                    .map(part -> part instanceof And and ? and.parts() : List.of(part))
                    .toList());
        }
        return condition instanceof Joined ? joins.computeIfAbsent(condition, first -> first) : condition;
    }

    private static RowCondition anyOf(List<List<RowCondition>> alternatives) {
        Map<RowCondition, Integer> counts = new LinkedHashMap<>();
        alternatives.forEach(parts -> parts.stream().distinct().forEach(part -> counts.merge(part, 1, Integer::sum)));
        RowCondition common = counts.entrySet().stream()
                .filter(count -> count.getValue() > 1)
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .orElse(null);
        if (common == null) {
            return new Or(alternatives.stream().<RowCondition>map(And::new).toList());
        }
        // (a AND x) OR (b AND x) is (a OR b) AND x.
        Set<Set<RowCondition>> rest = beside(common, alternatives);
        List<RowCondition> heads = counts.keySet().stream()
                .filter(part -> beside(part, alternatives).equals(rest))
                .toList();
        RowCondition head = heads.size() == 1 ? common : new Or(heads);
        RowCondition tail = anyOf(rest.stream().map(List::copyOf).toList());
        RowCondition with =
                new And(heads.stream().anyMatch(Joined.class::isInstance) ? List.of(tail, head) : List.of(head, tail));
        List<List<RowCondition>> others = alternatives.stream()
                .filter(parts -> Collections.disjoint(parts, heads))
                .toList();
        return others.isEmpty() ? with : new Or(List.of(with, anyOf(others)));
    }

    /** Returns the rest of each alternative that has this part. */
    private static Set<Set<RowCondition>> beside(RowCondition part, List<List<RowCondition>> alternatives) {
        Set<Set<RowCondition>> rests = new LinkedHashSet<>();
        for (List<RowCondition> parts : alternatives) {
            if (parts.contains(part)) {
                Set<RowCondition> rest = new LinkedHashSet<>(parts);
                rest.remove(part);
                rests.add(rest);
            }
        }
        return rests;
    }
}
