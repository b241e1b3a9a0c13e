package dev.corrosion.sql.binding;

import dev.corrosion.sql.StoredTimes;
import dev.corrosion.sql.TimeSql;
import dev.corrosion.sql.binding.Binding.Form;
import dev.corrosion.sql.binding.ParameterUses.Filter;
import dev.corrosion.sql.binding.Place.Trait;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.Select;
import dev.corrosion.sql.syntax.Span;
import dev.corrosion.values.internal.TimeForms;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Writes the comparisons of a statement that belong to a {@link Keyset}, so that they compare stored forms, as ORDER BY does. */
final class Pages {

    private final Binding binding;
    private final ParameterUses uses;

    /** Keysets by the filter that they are in. */
    private final Map<Span, Keyset> keysets = new HashMap<>();

    /** Whether the SQL that is being written looks for the row at which a page starts. */
    private boolean seeking;

    Pages(Binding binding, ParameterUses uses) {
        this.binding = binding;
        this.uses = uses;
    }

    /** Returns whether a comparison belongs to a keyset, and its stored forms may compare otherwise than its values. */
    boolean contain(Comparison comparison) {
        List<Expr> row = comparison.right().row();
        boolean matters = !seeking
                && comparison.filter() != null
                && row.size() == comparison.left().row().size()
                && row.stream()
                        .map(binding::value)
                        .anyMatch(value -> TimeForms.isTime(value)
                                || value instanceof LocalDate
                                || value instanceof BigDecimal
                                || (!comparison.isRange() && binding.needsTwoForms(value)));
        return matters && keyset(comparison).contains(comparison);
    }

    private Keyset keyset(Comparison comparison) {
        Filter filter = Objects.requireNonNull(comparison.filter());
        return keysets.computeIfAbsent(
                filter.condition().span(), span -> new Keyset(uses.sql(), filter, binding::value));
    }

    /** The exact comparison depends on the form in each row, so the index gets a wider one that does not. */
    String compare(Comparison comparison) {
        SortOrder order = keyset(comparison).order();
        String exact = asStored(comparison);
        boolean equality = comparison.operator().startsWith("=");
        if (!equality && !comparison.isRange()) {
            return exact;
        }
        List<Expr> columns = comparison.left().row();
        String operator = equality ? order.forward(order.term(columns.get(0))) + "=" : comparison.operator();
        List<String> bounds = new ArrayList<>();
        for (Expr item : comparison.right().row()) {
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
    private @Nullable String indexBound(Expr operand, boolean lower) {
        if (binding.value(operand) instanceof BigDecimal decimal) {
            List<Place> places =
                    uses.parameters(operand).stream().map(uses::place).toList();
            boolean certain = places.size() == 1
                    && !places.get(0).is(Trait.OPTIONAL)
                    && !places.get(0).is(Trait.CALCULATED);
            Object limit = lower ? StoredForms.lowerBound(decimal) : StoredForms.upperBound(decimal);
            return certain && limit != null ? binding.shared(limit) : null;
        }
        return binding.copy(operand, time -> outermost(StoredTimes.near(time), lower));
    }

    private static String outermost(List<String> forms, boolean lowest) {
        return lowest ? Collections.min(forms) : Collections.max(forms);
    }

    /** Returns a comparison of forms as they are stored. That of a decimal depends on the column. */
    private String asStored(Comparison comparison) {
        List<Expr> columns = comparison.left().row();
        List<Expr> row = comparison.right().row();
        StringJoiner right = new StringJoiner(", ", "(", ")");
        for (int i = 0; i < row.size(); i++) {
            Expr item = row.get(i);
            Object value = binding.value(item);
            if (value instanceof BigDecimal) {
                right.add("iif(typeof(" + binding.copy(columns.get(i), Form.FIRST) + ") = 'text', CAST("
                        + binding.copy(item, Form.SECOND) + " AS TEXT), " + binding.copy(item, Form.FIRST) + ")");
            } else if (value != null && TimeForms.isTime(value)) {
                right.add(storedTime(comparison, columns.get(i), item, StoredTimes.near(value)));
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
    private String storedTime(Comparison comparison, Expr column, Expr item, List<String> forms) {
        String sortable = in(item, forms.get(0));
        if (forms.size() == 1) {
            return sortable;
        }
        String stored = binding.copy(column, Form.FIRST);
        SortOrder order = keyset(comparison).order();
        int term = order.term(column);
        String old = in(
                item,
                outermost(forms.subList(1, forms.size()), order.forward(term).equals(">")));
        String list = list(item, forms);
        String lastForm = in(item, forms.get(forms.size() - 1));
        return "iif(" + stored + " BETWEEN " + in(item, Collections.min(forms)) + " AND "
                + in(item, Collections.max(forms))
                + ", coalesce(" + seek(comparison, term) + ", CASE WHEN " + stored + " IN " + list + " THEN "
                + stored
                + " WHEN length(" + stored + ") = length(" + sortable + ") THEN " + sortable + " WHEN substr(" + stored
                + ", 30) = 'Z' THEN " + lastForm + " ELSE " + old + " END), " + sortable + ")";
    }

    private String in(Expr item, String form) {
        return binding.copy(item, time -> form);
    }

    private String list(Expr item, List<String> forms) {
        return forms.stream().map(form -> in(item, form)).collect(Collectors.joining(", ", "(", ")"));
    }

    /** Returns a subquery for a term of ORDER BY in the row after which the page starts. */
    private String seek(Comparison comparison, int term) {
        Keyset keyset = keyset(comparison);
        Select.Core select = keyset.filter().select();
        Expr filter = keyset.filter().condition();
        seeking = true;
        StringJoiner conditions = new StringJoiner(" AND ");
        keyset.others(filter, comparison).forEach(other -> conditions.add("(" + binding.copy(other) + ")"));
        keyset.place(comparison).forEach((sorted, item) -> {
            Object value = binding.value(item);
            String column = "(" + binding.copy(keyset.order().expression(sorted)) + ")";
            if (value != null && TimeForms.isTime(value)) {
                conditions.add(column + " IN " + list(item, StoredTimes.near(value)));
            } else {
                conditions.add(column + " = (" + binding.copy(item, Form.FIRST) + ")");
            }
        });
        int results = select.results().get(select.results().size() - 1).span().end();
        String text = "(SELECT " + TimeSql.PLACE + " FROM ("
                + binding.copy(select.span().start(), results) + ", "
                + binding.copy(keyset.order().expression(term)) + " AS " + TimeSql.PLACE + " "
                + binding.copy(results, filter.span().start()) + " " + conditions;
        String rest = binding.copy(filter.span().end(), select.span().end());
        seeking = false;
        return text + (rest.isEmpty() ? "" : " " + rest) + "))";
    }
}
