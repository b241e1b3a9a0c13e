package dev.corrosion.sql;

import static dev.corrosion.sql.Operands.NONE;

import dev.corrosion.sql.Operands.Span;
import dev.corrosion.sql.ParameterUses.Comparison;
import dev.corrosion.sql.ParameterUses.Condition;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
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

    private static final int MAX_DEPTH = 64;
    private static final Set<String> ALTERNATIVES = Set.of("OR", ",", "WHEN", "THEN", "ELSE");
    private static final Map<String, String> OPPOSITES =
            Map.of("<", ">=", "<=", ">", ">", "<=", ">=", "<", "=", "<>", "==", "<>", "<>", "=", "!=", "=");

    /** A condition, with each NOT moved into its operators. */
    private sealed interface Part {}

    private record Junction(boolean and, List<Part> parts) implements Part {}

    /** Compares a term of ORDER BY with an operand. */
    private record Bound(int term, String operator, Span operand) implements Part {}

    private record Other(Span span) implements Part {}

    private final SortedSelect query;
    private final ParameterUses uses;
    private final Operands tokens;
    private final Function<Span, @Nullable Object> values;

    /** The operands of the comparisons that belong to a keyset. */
    private final Set<Span> members = new HashSet<>();

    /** One of these operands for each term of ORDER BY. */
    private final Map<Integer, Span> place = new TreeMap<>();

    /** @param values gives the value of the parameter in an operand, or null */
    Keyset(SortedSelect query, ParameterUses uses, Function<Span, @Nullable Object> values) {
        this.query = query;
        this.uses = uses;
        this.tokens = uses.tokens();
        this.values = values;
        read(query.filter(), false, 0);
    }

    /** @param comparison has the parameter on its right */
    boolean contains(Comparison comparison) {
        List<Span> columns = tokens.columns(comparison.left());
        return columns.size() > 1
                ? comparison.isRange() && columns.stream().allMatch(column -> query.term(column) != NONE)
                : members.contains(comparison.right());
    }

    /** Returns the row after which a comparison of this keyset continues: an operand for each term of ORDER BY that it has. */
    Map<Integer, Span> place(Comparison comparison) {
        List<Span> columns = tokens.columns(comparison.left());
        Map<Integer, Span> row = new TreeMap<>(columns.size() > 1 ? Map.of() : place);
        for (int i = 0; i < columns.size(); i++) {
            row.put(
                    query.term(columns.get(i)),
                    tokens.columns(comparison.right()).get(i));
        }
        return row;
    }

    /** Returns the conditions that all rows of the query meet, apart from those that have a part of a place. */
    List<Span> others(Span condition, Comparison comparison) {
        Span span = tokens.bare(condition);
        if (Stream.concat(members.stream(), Stream.of(comparison.right()))
                .noneMatch(member -> member.first() >= span.first() && member.first() <= span.last())) {
            return List.of(condition);
        }
        List<Span> parts = tokens.split(span.first(), span.last() + 1, Set.of("AND"));
        return parts.size() < 2
                        || tokens.split(span.first(), span.last() + 1, ALTERNATIVES)
                                        .size()
                                > 1
                ? List.of()
                : parts.stream()
                        .flatMap(part -> others(part, comparison).stream())
                        .toList();
    }

    /** Reads a condition, and adds the keysets within it to the members, the inner ones first. */
    private Part read(Span condition, boolean negated, int depth) {
        Span span = tokens.bare(condition);
        if (depth > MAX_DEPTH) {
            return new Other(span);
        }
        for (Set<String> separators : List.of(ALTERNATIVES, Set.of("AND"))) {
            List<Span> spans = tokens.split(span.first(), span.last() + 1, separators);
            if (spans.size() > 1) {
                boolean and = separators.contains("AND") != negated;
                List<Part> parts = spans.stream()
                        .flatMap(one -> parts(read(one, negated, depth + 1), and))
                        .toList();
                addMembers(parts, and);
                return new Junction(and, parts);
            }
        }
        if (tokens.is(span.first(), "NOT")) {
            return read(new Span(span.first() + 1, span.last()), !negated, depth + 1);
        }
        for (int i = span.first(); i <= span.last(); i = tokens.skip(i)) {
            if (tokens.partner(i) > i) { // the arguments of a function, or the branches of a CASE
                read(new Span(tokens.is(i + 1, "WHEN") ? i + 2 : i + 1, tokens.partner(i) - 1), false, depth + 1);
            }
        }
        return comparison(span, negated);
    }

    private Part comparison(Span span, boolean negated) {
        Condition condition = uses.condition(span.first());
        if (condition == null
                || condition.last() != span.last()
                || condition.comparisons().size() > 1) {
            return new Other(span);
        }
        Comparison written = condition.comparisons().get(0);
        Comparison one = query.term(written.left()) == NONE ? written.reversed() : written;
        int term = query.term(one.left());
        String opposite = opposite(one.operator());
        return term == NONE ? new Other(span) : new Bound(term, negated ? opposite : opposite(opposite), one.right());
    }

    /** Finds a range in one part whose ties another part leaves to a later term of ORDER BY. */
    private void addMembers(List<Part> parts, boolean and) {
        Set<String> leading = and ? Set.of("<=", ">=") : Set.of("<", ">");
        for (Part part : parts) {
            // In an alternative, the range of a nullable column stands deeper: a = ? AND (at > ? OR at IS NULL).
            for (Bound range : and ? bounds(part, false) : allBounds(part).toList()) {
                if (leading.contains(range.operator())) {
                    parts.stream().filter(other -> !other.equals(part)).forEach(other -> addTies(range, other, and));
                }
            }
        }
    }

    private void addTies(Bound range, Part other, boolean and) {
        String direction = range.operator().substring(0, 1);
        Set<String> operators = and ? Set.of("<>", direction) : Set.of("=", direction + "=");
        Object value = values.apply(range.operand());
        for (Bound tie : bounds(other, !and)) {
            // A keyset that is complete takes no further range: that is a filter which happens to have the same value.
            if (tie.term() == range.term()
                    && operators.contains(tie.operator())
                    && !members.contains(tie.operand())
                    && value != null
                    && Objects.deepEquals(value, values.apply(tie.operand()))) {
                List<Bound> later = allBounds(other)
                        .filter(bound -> bound.term() > range.term() && Operands.RANGES.contains(bound.operator()))
                        .toList();
                if (!later.isEmpty() || breaksTies(other, range.term())) {
                    Stream.concat(Stream.of(range, tie), later.stream()).forEach(bound -> {
                        members.add(bound.operand());
                        place.putIfAbsent(bound.term(), bound.operand());
                    });
                }
            }
        }
    }

    /** Finds a range on later terms that is not spelled like one, such as the tuple of an embedded id, or an id whose case is ignored. */
    private boolean breaksTies(Part part, int term) {
        if (part instanceof Junction junction) {
            return junction.parts().stream().anyMatch(inner -> breaksTies(inner, term));
        }
        return part instanceof Other other
                && tokens.split(other.span().first(), other.span().last() + 1, Operands.RANGES)
                                .size()
                        == 2
                && query.sortsLaterBy(term, other.span());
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
