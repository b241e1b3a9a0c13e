package dev.corrosion.query.plan;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * What is sure to hold for a combination of table rows: all facts of at least one alternative. A combination has at most one
 * row for each {@link TableUse}, and a fact about a use without a row holds. Leaving out a fact is always correct.
 */
record Facts(List<Set<Fact>> alternatives) {

    static final Facts NONE = new Facts(List.of(Set.of()));

    /** Beyond this number, only what alternatives have in common is kept. */
    private static final int MAX_ALTERNATIVES = 64;

    sealed interface Fact {
        List<TableUse> uses();
    }

    /** The combination has a row for this use. */
    record Present(TableUse use) implements Fact {
        @Override
        public List<TableUse> uses() {
            return List.of(use);
        }
    }

    record Equal(TableUse use, Equality equality) implements Fact {
        @Override
        public List<TableUse> uses() {
            return List.of(use);
        }
    }

    /** Two columns are equal, and not NULL. */
    record Join(Operand.Origin one, Operand.Origin other) implements Fact {
        @Override
        public List<TableUse> uses() {
            return List.of(one.use(), other.use());
        }
    }

    record IsNull(Equality.Constant constant) implements Fact {
        @Override
        public List<TableUse> uses() {
            return List.of();
        }
    }

    static Facts of(Fact fact) {
        return new Facts(List.of(Set.of(fact)));
    }

    Facts and(Facts other) {
        if (alternatives.size() * other.alternatives.size() > MAX_ALTERNATIVES) {
            return alternatives.size() > other.alternatives.size() ? common().and(other) : and(other.common());
        }
        List<Set<Fact>> all = new ArrayList<>();
        for (Set<Fact> mine : alternatives) {
            for (Set<Fact> theirs : other.alternatives) {
                Set<Fact> both = new LinkedHashSet<>(mine);
                both.addAll(theirs);
                add(all, both);
            }
        }
        return new Facts(all);
    }

    Facts or(Facts other) {
        List<Set<Fact>> all = new ArrayList<>(alternatives);
        other.alternatives.forEach(alternative -> add(all, alternative));
        return all.size() > MAX_ALTERNATIVES ? new Facts(all).common() : new Facts(all);
    }

    /** Leaves out the facts about these uses. */
    Facts without(Collection<TableUse> uses) {
        List<Set<Fact>> all = new ArrayList<>();
        for (Set<Fact> alternative : alternatives) {
            Set<Fact> rest = new LinkedHashSet<>(alternative);
            rest.removeIf(fact -> !Collections.disjoint(uses, fact.uses()));
            add(all, rest);
        }
        return new Facts(all);
    }

    private Facts common() {
        Set<Fact> common = new LinkedHashSet<>(alternatives.get(0));
        alternatives.forEach(common::retainAll);
        return new Facts(List.of(common));
    }

    /** An alternative that has all facts of another one adds nothing. */
    private static void add(List<Set<Fact>> all, Set<Fact> alternative) {
        if (all.stream().noneMatch(alternative::containsAll)) {
            all.removeIf(other -> other.containsAll(alternative));
            all.add(alternative);
        }
    }
}
