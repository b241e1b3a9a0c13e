package dev.corrosion.sql;

import static dev.corrosion.sql.Operands.NONE;

import dev.corrosion.sql.Operands.Span;
import dev.corrosion.sql.ParameterUses.Comparison;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A comparison that names the row after which a sorted result continues. It must compare as ORDER BY does, or pages would
 * skip and repeat rows. ORDER BY cannot be made exact instead: the first page has no parameter, so nothing shows that its
 * texts are instants or decimals.
 *
 * @param forward the operator by which later rows compare with earlier ones
 * @param certain true if the condition also breaks ties, as in {@code at > ? OR at = ? AND id > ?}. A lone {@code at > ?}
 *     may as well be the bound of a period; it names a row only if one has that value.
 */
record PageStart(SortedSelect query, String forward, boolean certain) {

    /**
     * Returns null if the comparison only filters.
     *
     * @param comparison has the parameter on its right
     * @param values gives the value of the parameter in an operand, or null
     */
    static @Nullable PageStart of(Comparison comparison, ParameterUses uses, Function<Span, @Nullable Object> values) {
        SortedSelect query =
                SortedSelect.around(uses.tokens(), comparison.left().first());
        if (query == null) {
            return null;
        }
        List<Span> columns = uses.tokens().columns(comparison.left());
        if (columns.size() > 1) {
            boolean sorted = comparison.isRange() && columns.stream().allMatch(column -> query.term(column) != NONE);
            return sorted ? new PageStart(query, query.forward(query.term(columns.get(0))), true) : null;
        }
        int term = query.term(comparison.left());
        if (term == NONE) {
            return null;
        }
        String forward = query.forward(term);
        Ties ties = new Ties(query, uses.comparisons(query.filter()), values);
        boolean follows = comparison.operator().equals(forward);
        if (ties.areBroken(comparison) || (follows && ties.areBrokenLastBy(term))) {
            return new PageStart(query, forward, true);
        }
        return follows && query.limited() && ties.areFixedBefore(term) ? new PageStart(query, forward, false) : null;
    }

    /** @param all the comparisons of the filter */
    private record Ties(SortedSelect query, List<Comparison> all, Function<Span, @Nullable Object> values) {

        /** Returns whether the filter leaves the rows that equal this value to a later term of ORDER BY. */
        boolean areBroken(Comparison one) {
            int term = query.term(one.left());
            Object value = values.apply(one.right());
            if (term == NONE || value == null || !isOrderedAfter(term)) {
                return false;
            }
            Set<String> operators = all.stream()
                    .filter(other ->
                            query.term(other.left()) == term && Objects.deepEquals(value, values.apply(other.right())))
                    .map(Comparison::operator)
                    .collect(Collectors.toSet());
            boolean equality = operators.stream().anyMatch(Operands.EQUALITIES::contains);
            for (String strict : List.of("<", ">")) {
                boolean inclusive = operators.contains(strict + "=");
                boolean pair = operators.contains(strict)
                        ? equality || inclusive
                        : equality && inclusive && strict.equals(query.forward(term));
                if (pair && (!one.isRange() || one.operator().startsWith(strict))) {
                    return true;
                }
            }
            return false;
        }

        boolean areBrokenLastBy(int term) {
            return !isOrderedAfter(term) && all.stream().anyMatch(this::areBroken);
        }

        /** Returns whether the filter has an equality for each earlier term, so that this one leads the order. */
        boolean areFixedBefore(int term) {
            return IntStream.range(0, term).allMatch(earlier -> all.stream()
                    .anyMatch(other -> other.operator().startsWith("=") && query.term(other.left()) == earlier));
        }

        private boolean isOrderedAfter(int term) {
            return all.stream().anyMatch(other -> other.isRange() && query.term(other.left()) > term);
        }
    }
}
