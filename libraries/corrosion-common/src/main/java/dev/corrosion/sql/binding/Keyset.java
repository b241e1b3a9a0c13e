package dev.corrosion.sql.binding;

import dev.corrosion.sql.binding.ParameterUses.Filter;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.Node;
import dev.corrosion.sql.syntax.Operator;
import dev.corrosion.sql.syntax.ParsedSql;
import dev.corrosion.sql.syntax.Span;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The comparisons of a filter that name a place in the order of its query: {@code (at, id) > (?, ?)}, or {@code at > ? OR
 * at = ? AND id > ?}, which may also be spelled {@code at >= ? AND (at > ? OR id > ?)}. A comparison beside these is no
 * part of them, whatever its column and value are.
 *
 * <p>They must compare as ORDER BY does, or pages would skip and repeat rows. ORDER BY cannot be made exact instead: the
 * first page has no parameter, so nothing shows that its texts are decimals, or times in the old forms.
 */
final class Keyset {

    private static final Map<String, String> OPPOSITES =
            Map.of("<", ">=", "<=", ">", ">", "<=", ">=", "<", "=", "<>", "==", "<>", "<>", "=", "!=", "=");

    /** A condition, with each NOT moved into its operators. */
    private sealed interface Part {}

    private record Junction(boolean and, List<Part> parts) implements Part {}

    /** Compares a term of ORDER BY with an operand. */
    private record Bound(int term, String operator, Expr operand) implements Part {}

    private record Other(Expr condition) implements Part {}

    /** A bound that may leave the ties of a range to later terms, with the index of the part that it is in. */
    private record Tie(Bound bound, int part) {}

    private final ParsedSql sql;
    private final Filter filter;
    private final SortOrder order;
    private final Function<Expr, @Nullable Object> values;

    /** Offsets of the operands of the comparisons that belong to a keyset. */
    private final NavigableSet<Integer> members = new TreeSet<>();

    /** One of these operands for each term of ORDER BY. */
    private final Map<Integer, Expr> place = new TreeMap<>();

    /** @param values gives the value of the parameter in an operand, or null */
    Keyset(ParsedSql sql, Filter filter, Function<Expr, @Nullable Object> values) {
        this.sql = sql;
        this.filter = filter;
        this.order = new SortOrder(sql, filter);
        this.values = values;
        read(filter.condition(), false);
    }

    Filter filter() {
        return filter;
    }

    SortOrder order() {
        return order;
    }

    /** @param comparison has the parameter on its right */
    boolean contains(Comparison comparison) {
        List<Expr> columns = comparison.left().row();
        return columns.size() > 1
                ? comparison.isRange() && columns.stream().allMatch(column -> order.term(column) != SortOrder.NONE)
                : members.contains(start(comparison.right()));
    }

    /** Returns the row after which a comparison of this keyset continues: an operand for each term of ORDER BY that it has. */
    Map<Integer, Expr> place(Comparison comparison) {
        List<Expr> columns = comparison.left().row();
        Map<Integer, Expr> row = new TreeMap<>(columns.size() > 1 ? Map.of() : place);
        for (int i = 0; i < columns.size(); i++) {
            row.put(order.term(columns.get(i)), comparison.right().row().get(i));
        }
        return row;
    }

    /** Returns the conditions that all rows of the query meet, apart from those that have a part of a place. */
    List<Expr> others(Expr condition, Comparison comparison) {
        Span span = condition.span();
        if (members.subSet(span.start(), span.end()).isEmpty()
                && !span.contains(comparison.right().span())) {
            return List.of(condition);
        }
        List<Expr> parts = Chains.operands(condition.bare(), Operator.AND);
        return parts.size() < 2
                ? List.of()
                : parts.stream()
                        .flatMap(part -> others(part, comparison).stream())
                        .toList();
    }

    /** Reads a condition, and adds the keysets within it to the members, the inner ones first. */
    private Part read(Expr written, boolean negated) {
        Expr condition = written.bare();
        for (Operator operator : List.of(Operator.OR, Operator.AND)) {
            List<Expr> operands = Chains.operands(condition, operator);
            if (operands.size() > 1) {
                return junction(operands, (operator == Operator.AND) != negated, negated);
            }
        }
        if (condition instanceof Expr.Unary not && not.prefix() == Expr.Unary.Prefix.NOT) {
            return read(not.operand(), !negated);
        }
        readParts(condition);
        List<Comparison> comparisons = Comparison.of(sql, condition, filter);
        if (comparisons.size() != 1) {
            return new Other(condition);
        }
        Comparison first = comparisons.get(0);
        Comparison one = order.term(first.left()) == SortOrder.NONE ? first.reversed() : first;
        int term = order.term(one.left());
        String opposite = opposite(one.operator());
        return term == SortOrder.NONE
                ? new Other(condition)
                : new Bound(term, negated ? opposite : opposite(opposite), one.right());
    }

    /** Reads the arguments of a function, or the branches of a CASE, as alternatives. */
    private void readParts(Expr expression) {
        if (Chains.isCalculation(expression) || Chains.isTest(expression)) {
            for (Node part : expression.children()) {
                if (part instanceof Expr operand) {
                    readParts(operand);
                }
            }
            return;
        }
        List<Expr> alternatives = expression.children().stream()
                .flatMap(part -> part instanceof Expr.When ? part.children().stream() : Stream.of(part))
                .filter(Expr.class::isInstance)
                .flatMap(part -> Chains.operands((Expr) part, Operator.OR).stream())
                .toList();
        junction(alternatives, false, false);
    }

    private Part junction(List<Expr> conditions, boolean and, boolean negated) {
        List<Part> parts = new ArrayList<>();
        for (Expr condition : conditions) {
            parts(read(condition, negated), and).forEach(parts::add);
        }
        addMembers(parts, and);
        return new Junction(and, parts);
    }

    /** Finds a range in one part whose ties another part leaves to a later term of ORDER BY. */
    private void addMembers(List<Part> parts, boolean and) {
        Map<Object, List<Tie>> ties = new HashMap<>();
        for (int i = 0; i < parts.size(); i++) {
            Part part = parts.get(i);
            Map<Integer, Boolean> continued = new HashMap<>();
            for (Bound bound : bounds(part, !and)) {
                if (continued.computeIfAbsent(
                        bound.term(), term -> !later(part, term).isEmpty() || breaksTies(part, term))) {
                    ties.computeIfAbsent(key(bound), key -> new ArrayList<>()).add(new Tie(bound, i));
                }
            }
        }
        for (int i = 0; i < parts.size() && !ties.isEmpty(); i++) {
            // In an alternative, the range of a nullable column stands deeper: a = ? AND (at > ? OR at IS NULL).
            for (Bound range :
                    and ? bounds(parts.get(i), false) : allBounds(parts.get(i)).toList()) {
                for (Tie tie : ties.getOrDefault(key(range), List.of())) {
                    // A complete keyset takes no further range: that is a filter which happens to have the same value.
                    if (tie.part() != i
                            && leaves(range, tie.bound(), and)
                            && !members.contains(start(tie.bound().operand()))) {
                        List.of(range, tie.bound()).forEach(this::addMember);
                        later(parts.get(tie.part()), range.term()).forEach(this::addMember);
                    }
                }
            }
        }
    }

    /** Returns what is equal for the bounds that compare one term with one value. */
    private Object key(Bound bound) {
        Object value = values.apply(bound.operand());
        return value == null
                ? bound.operand().span()
                : List.of(bound.term(), value instanceof byte[] bytes ? ByteBuffer.wrap(bytes) : value);
    }

    private static boolean leaves(Bound range, Bound tie, boolean and) {
        String direction = range.operator().substring(0, 1);
        return Comparison.isRange(range.operator())
                && range.operator().endsWith("=") == and
                && (and ? Set.of("<>", direction) : Set.of("=", direction + "=")).contains(tie.operator());
    }

    private static List<Bound> later(Part part, int term) {
        return allBounds(part)
                .filter(bound -> bound.term() > term && Comparison.isRange(bound.operator()))
                .toList();
    }

    private void addMember(Bound bound) {
        members.add(start(bound.operand()));
        place.putIfAbsent(bound.term(), bound.operand());
    }

    private static int start(Expr operand) {
        return operand.span().start();
    }

    /** Finds a range on later terms that is not spelled like one, such as the tuple of an embedded id, or an id whose case is ignored. */
    private boolean breaksTies(Part part, int term) {
        if (part instanceof Junction junction) {
            return junction.parts().stream().anyMatch(inner -> breaksTies(inner, term));
        }
        return part instanceof Other other
                && other.condition() instanceof Expr.Binary range
                && range.operator().isRange()
                && order.sortsLaterBy(term, range);
    }

    private static Stream<Part> parts(Part part, boolean and) {
        return part instanceof Junction junction && junction.and() == and ? junction.parts().stream() : Stream.of(part);
    }

    private static List<Bound> bounds(Part part, boolean and) {
        return parts(part, and)
                .filter(Bound.class::isInstance)
                .map(Bound.class::cast)
                .toList();
    }

    private static Stream<Bound> allBounds(Part part) {
        if (part instanceof Junction junction) {
            return junction.parts().stream().flatMap(Keyset::allBounds);
        }
        return part instanceof Bound bound ? Stream.of(bound) : Stream.empty();
    }

    private static String opposite(String operator) {
        return Objects.requireNonNull(OPPOSITES.get(operator));
    }
}
