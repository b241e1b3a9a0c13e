package dev.corrosion.sql;

import dev.corrosion.sql.Binding.Form;
import dev.corrosion.sql.Operands.Span;
import dev.corrosion.sql.ParameterUses.Comparison;
import dev.corrosion.sql.ValuePath.Place;
import dev.corrosion.values.internal.TimeForms;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Writes the comparisons of a statement that belong to a {@link Keyset}, so that they compare stored forms, as ORDER BY does. */
final class Pages {

    private final Binding binding;
    private final ParameterUses uses;
    private final Operands tokens;

    /** Keysets by the filter that they are in. */
    private final Map<Span, Keyset> keysets = new HashMap<>();

    /** Whether the SQL that is being written looks for the row at which a page starts. */
    private boolean seeking;

    Pages(Binding binding, ParameterUses uses) {
        this.binding = binding;
        this.uses = uses;
        this.tokens = uses.tokens();
    }

    /** Returns whether a comparison belongs to a keyset, and its stored forms may compare otherwise than its values. */
    boolean contain(Comparison comparison) {
        List<Span> row = tokens.columns(comparison.right());
        boolean matters = !seeking
                && row.size() == tokens.columns(comparison.left()).size()
                && row.stream()
                        .map(binding::value)
                        .anyMatch(value -> TimeForms.isTime(value)
                                || value instanceof LocalDate
                                || value instanceof BigDecimal
                                || (!comparison.isRange() && binding.needsTwoForms(value)));
        SortedSelect query = matters ? query(comparison) : null;
        return query != null && keyset(query).contains(comparison);
    }

    private @Nullable SortedSelect query(Comparison comparison) {
        return SortedSelect.around(tokens, comparison.left().first());
    }

    private Keyset keyset(SortedSelect query) {
        return keysets.computeIfAbsent(query.filter(), filter -> new Keyset(query, uses, binding::value));
    }

    /** The exact comparison depends on the form in each row, so the index gets a wider one that does not. */
    String compare(Comparison comparison) {
        SortedSelect query = Objects.requireNonNull(query(comparison));
        String exact = asStored(comparison, query);
        boolean equality = comparison.operator().startsWith("=");
        if (!equality && !comparison.isRange()) {
            return exact;
        }
        List<Span> columns = tokens.columns(comparison.left());
        String operator = equality ? query.forward(query.term(columns.get(0))) + "=" : comparison.operator();
        List<String> bounds = new ArrayList<>();
        for (Span item : tokens.columns(comparison.right())) {
            String limit = indexBound(item, operator.startsWith(">"));
            if (limit == null) {
                operator = operator.charAt(0) + "=";
                break;
            }
            bounds.add(limit);
        }
        String bounded = columns.stream()
                .limit(bounds.size())
                .map(column -> binding.copy(column, Form.FIRST))
                .collect(Collectors.joining(", ", "(", ") "));
        return bounds.isEmpty() ? exact : bounded + operator + " (" + String.join(", ", bounds) + ") AND " + exact;
    }

    /** Returns SQL for a lower or upper bound of all stored forms of an operand; null if there is none. */
    private @Nullable String indexBound(Span operand, boolean lower) {
        if (binding.value(operand) instanceof BigDecimal decimal) {
            List<Place> places =
                    uses.parameters(operand.first()).stream().map(uses::place).toList();
            boolean certain = places.size() == 1
                    && !places.get(0).optional()
                    && !places.get(0).calculated();
            Object limit = lower ? StoredForms.lowerBound(decimal) : StoredForms.upperBound(decimal);
            return certain && limit != null ? binding.shared(limit) : null;
        }
        return binding.copy(operand, time -> outermost(StoredTimes.near(time), lower));
    }

    private static String outermost(List<String> forms, boolean lowest) {
        return lowest ? Collections.min(forms) : Collections.max(forms);
    }

    /** Returns a comparison of forms as they are stored. That of a decimal depends on the column. */
    private String asStored(Comparison comparison, SortedSelect query) {
        List<Span> columns = tokens.columns(comparison.left());
        List<Span> row = tokens.columns(comparison.right());
        StringJoiner right = new StringJoiner(", ", "(", ")");
        for (int i = 0; i < row.size(); i++) {
            Span item = row.get(i);
            Object value = binding.value(item);
            if (value instanceof BigDecimal) {
                right.add("iif(typeof(" + binding.copy(columns.get(i), Form.FIRST) + ") = 'text', CAST("
                        + binding.copy(item, Form.SECOND) + " AS TEXT), " + binding.copy(item, Form.FIRST) + ")");
            } else if (value != null && TimeForms.isTime(value)) {
                right.add(storedTime(comparison, query, columns.get(i), item, StoredTimes.near(value)));
            } else {
                right.add(binding.copy(item, Form.FIRST));
            }
        }
        return binding.copy(comparison.left(), Form.FIRST) + " " + comparison.operator() + " " + right;
    }

    /**
     * Returns SQL for the form that a time has in the row after which the page starts. It matters only for the rows that sort between
     * its forms. If that row has been deleted, each of these is compared with a form of its own kind.
     */
    private String storedTime(Comparison comparison, SortedSelect query, Span column, Span item, List<String> forms) {
        String sortable = in(item, forms.get(0));
        if (forms.size() == 1) {
            return sortable;
        }
        String stored = binding.copy(column, Form.FIRST);
        int term = query.term(column);
        String old = in(
                item,
                outermost(forms.subList(1, forms.size()), query.forward(term).equals(">")));
        String list = list(item, forms);
        String lastForm = in(item, forms.get(forms.size() - 1));
        return "iif(" + stored + " BETWEEN " + in(item, Collections.min(forms)) + " AND "
                + in(item, Collections.max(forms))
                + ", coalesce(" + seek(comparison, query, term) + ", CASE WHEN " + stored + " IN " + list + " THEN "
                + stored
                + " WHEN length(" + stored + ") = length(" + sortable + ") THEN " + sortable + " WHEN substr(" + stored
                + ", 30) = 'Z' THEN " + lastForm + " ELSE " + old + " END), " + sortable + ")";
    }

    private String in(Span item, String form) {
        return binding.copy(item, time -> form);
    }

    private String list(Span item, List<String> forms) {
        return forms.stream().map(form -> in(item, form)).collect(Collectors.joining(", ", "(", ")"));
    }

    /** Returns a subquery for a term of ORDER BY in the row after which the page starts. */
    private String seek(Comparison comparison, SortedSelect query, int term) {
        Keyset keyset = keyset(query);
        Span select = query.select();
        Span filter = query.filter();
        seeking = true;
        StringJoiner conditions = new StringJoiner(" AND ");
        keyset.others(filter, comparison).forEach(other -> conditions.add("(" + binding.copy(other) + ")"));
        keyset.place(comparison).forEach((sorted, item) -> {
            Object value = binding.value(item);
            String column = "(" + binding.copy(query.expression(sorted)) + ")";
            if (value != null && TimeForms.isTime(value)) {
                conditions.add(column + " IN " + list(item, StoredTimes.near(value)));
            } else {
                conditions.add(column + " = (" + binding.copy(item, Form.FIRST) + ")");
            }
        });
        int from = Math.min(tokens.next(select.first(), Set.of("FROM")), filter.first() - 1);
        String text = "(SELECT corrosion_place FROM (" + binding.copy(new Span(select.first(), from - 1)) + ", "
                + binding.copy(query.expression(term)) + " AS corrosion_place "
                + binding.copy(new Span(from, filter.first() - 1)) + " " + conditions
                + (filter.last() < select.last() ? " " + binding.copy(new Span(filter.last() + 1, select.last())) : "")
                + "))";
        seeking = false;
        return text;
    }
}
