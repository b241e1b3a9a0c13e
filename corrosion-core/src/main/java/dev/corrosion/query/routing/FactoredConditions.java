package dev.corrosion.query.routing;

import dev.corrosion.query.routing.RowCondition.And;
import dev.corrosion.query.routing.RowCondition.Joined;
import dev.corrosion.query.routing.RowCondition.Or;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Rewrites conditions so that what alternatives have in common is tested once. Four optional filters make 16 alternatives, which all
 * repeat the rest of the condition. Equal joins become one object, so that they share their lookups. Not thread-safe.
 */
final class FactoredConditions {

    /** Parts go by their numbers, since the hash of a join covers whole tables. */
    private final Map<RowCondition, Integer> numbers = new HashMap<>();

    private final List<RowCondition> parts = new ArrayList<>();

    RowCondition of(RowCondition condition) {
        if (condition instanceof And and) {
            return new And(and.parts().stream().map(this::of).toList());
        }
        return condition instanceof Or or
                ? anyOf(or.parts().stream().map(this::numbersOf).toList())
                : condition;
    }

    private BitSet numbersOf(RowCondition alternative) {
        BitSet found = new BitSet();
        for (RowCondition part : alternative instanceof And and ? and.parts() : List.of(alternative)) {
            found.set(numbers.computeIfAbsent(of(part), first -> {
                parts.add(first);
                return parts.size() - 1;
            }));
        }
        return found;
    }

    private RowCondition anyOf(Collection<BitSet> alternatives) {
        Map<Integer, Set<BitSet>> beside = new TreeMap<>();
        for (BitSet alternative : alternatives) {
            alternative.stream().forEach(part -> {
                BitSet rest = (BitSet) alternative.clone();
                rest.clear(part);
                beside.computeIfAbsent(part, first -> new LinkedHashSet<>()).add(rest);
            });
        }
        Set<BitSet> most =
                beside.values().stream().max(Comparator.comparingInt(Set::size)).orElse(Set.of());
        if (most.size() < 2) {
            return new Or(alternatives.stream()
                    .<RowCondition>map(all -> new And(conditions(all)))
                    .toList());
        }
        // (a AND x) OR (b AND x) is (a OR b) AND x.
        BitSet shared = new BitSet();
        beside.forEach((part, rests) -> shared.set(part, rests.equals(most)));
        List<RowCondition> heads = conditions(shared);
        RowCondition head = heads.size() == 1 ? heads.get(0) : new Or(heads);
        RowCondition tail = anyOf(most);
        RowCondition with =
                new And(heads.stream().anyMatch(Joined.class::isInstance) ? List.of(tail, head) : List.of(head, tail));
        List<BitSet> others =
                alternatives.stream().filter(all -> !all.intersects(shared)).toList();
        return others.isEmpty() ? with : new Or(List.of(with, anyOf(others)));
    }

    /** Joins come last, since they must read. */
    private List<RowCondition> conditions(BitSet some) {
        return some.stream()
                .mapToObj(parts::get)
                .sorted(Comparator.comparing(Joined.class::isInstance))
                .toList();
    }
}
