package dev.corrosion.query.routing;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What is sure to hold for a combination of table rows: in each factor, all facts of at least one alternative. A combination has at most one
 * row for each {@link TableUse}, and a fact about a use without a row holds. Leaving out a fact is always correct.
 *
 * <p>AND multiplies alternatives, since a join is followed only with the facts of its own alternative. Where that would make too many, it
 * begins a further factor. What all alternatives of one factor have in common is also in the others.
 */
record Facts(List<List<Set<Fact>>> factors) {

    static final Facts NONE = new Facts(List.of(List.of(Set.of())));

    /** Holds for no row. */
    static final Facts NEVER = of(new Is(new Equality.Constant(0L, 0), 1L));

    /** Alternatives that AND makes in one factor. */
    private static final int MAX_PRODUCT = 64;

    /** Beyond this number, OR keeps only what alternatives have in common. */
    private static final int MAX_ALTERNATIVES = 256;

    /** Further factors are left out. */
    private static final int MAX_FACTORS = 8;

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

    record Truth(Operand.Origin origin, boolean value) implements Fact {
        @Override
        public List<TableUse> uses() {
            return List.of(origin.use());
        }
    }

    /** A constant has this canonical value. */
    record Is(Equality.Constant constant, @Nullable Object value) implements Fact {
        @Override
        public List<TableUse> uses() {
            return List.of();
        }
    }

    static Facts of(Fact fact) {
        return new Facts(List.of(List.of(Set.of(fact))));
    }

    Facts and(Facts other) {
        List<List<Set<Fact>>> all = new ArrayList<>(factors);
        for (List<Set<Fact>> factor : other.factors) {
            int at = 0;
            while (at < all.size() && all.get(at).size() * factor.size() > MAX_PRODUCT) {
                at++;
            }
            if (factor.size() > 1 && at == all.size() && at < MAX_FACTORS) {
                all.add(common(all.get(0)));
            }
            for (int i = 0; i < all.size(); i++) {
                all.set(i, product(all.get(i), i == at ? factor : common(factor)));
            }
        }
        return new Facts(all.stream().distinct().toList());
    }

    Facts or(Facts other) {
        return new Facts(factors.stream()
                .flatMap(mine -> other.factors.stream().map(theirs -> sum(mine, theirs)))
                .distinct()
                .limit(MAX_FACTORS)
                .toList());
    }

    /** Leaves out the facts about these uses. */
    Facts without(Collection<TableUse> uses) {
        return new Facts(factors.stream().map(factor -> without(factor, uses)).toList());
    }

    private static List<Set<Fact>> without(List<Set<Fact>> alternatives, Collection<TableUse> uses) {
        List<Set<Fact>> all = new ArrayList<>();
        for (Set<Fact> alternative : alternatives) {
            Set<Fact> rest = new LinkedHashSet<>(alternative);
            rest.removeIf(fact -> !Collections.disjoint(uses, fact.uses()));
            add(all, rest);
        }
        return all;
    }

    private static List<Set<Fact>> product(List<Set<Fact>> these, List<Set<Fact>> those) {
        List<Set<Fact>> all = new ArrayList<>();
        for (Set<Fact> mine : these) {
            for (Set<Fact> theirs : those) {
                Set<Fact> both = new LinkedHashSet<>(mine);
                both.addAll(theirs);
                add(all, both);
            }
        }
        return all;
    }

    private static List<Set<Fact>> sum(List<Set<Fact>> these, List<Set<Fact>> those) {
        List<Set<Fact>> all = new ArrayList<>(these);
        those.forEach(alternative -> add(all, alternative));
        return all.size() > MAX_ALTERNATIVES ? common(all) : all;
    }

    private static List<Set<Fact>> common(List<Set<Fact>> alternatives) {
        Set<Fact> common = new LinkedHashSet<>(alternatives.get(0));
        alternatives.forEach(common::retainAll);
        return List.of(common);
    }

    /** An alternative that has all facts of another one adds nothing. */
    private static void add(List<Set<Fact>> all, Set<Fact> alternative) {
        if (all.stream().noneMatch(alternative::containsAll)) {
            all.removeIf(other -> other.containsAll(alternative));
            all.add(alternative);
        }
    }
}
