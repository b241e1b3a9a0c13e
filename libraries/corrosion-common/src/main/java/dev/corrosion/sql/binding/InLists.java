package dev.corrosion.sql.binding;

import dev.corrosion.sql.StoredTimes;
import dev.corrosion.sql.binding.Binding.Form;
import dev.corrosion.sql.binding.Place.Use;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.ParsedSql;
import dev.corrosion.values.internal.TimeForms;
import dev.corrosion.values.internal.Writers;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes the lists of {@code IN}, with an item for each element of a collection, and for each form that rows may have for a value. */
final class InLists {

    /** In a longer list, a time is looked for only in its own two forms, so that it counts as two values at most. */
    private static final int SHORT_LIST = 1000;

    private static final Comparator<@Nullable Object> VALUE_ORDER = Comparator.nullsFirst(InLists::compare);

    /** The items of a list that have Java times in the same columns. */
    private static final class Group {
        final List<String> written = new ArrayList<>();

        /** Sorted, since the order of a Set differs between processes, and a durable query must stay the same. */
        final Set<@Nullable Object[]> rows = new TreeSet<>((one, other) -> Arrays.compare(one, other, VALUE_ORDER));
    }

    private final Binding binding;
    private final ParameterValues conversion;
    private final ParsedSql sql;
    private final boolean binaryUuids;

    InLists(Binding binding, ParameterValues conversion, ParsedSql sql, boolean binaryUuids) {
        this.binding = binding;
        this.conversion = conversion;
        this.sql = sql;
        this.binaryUuids = binaryUuids;
    }

    boolean needRewrite(Expr.Parentheses list) {
        for (Expr item : list.items()) {
            Object value = binding.value(item);
            boolean several = item.bare() instanceof Expr.Parameter && !ParameterValues.isStandard(value);
            if (several || binding.hasTime(item) || value instanceof BigDecimal || binding.second(value) != null) {
                return true;
            }
        }
        return false;
    }

    String in(Expr.In in, Expr.Parentheses list) {
        String left = binding.copy(in.value());
        int width = in.value().row().size();
        boolean isPlain = Chains.isPlain(in.value());
        if (width > 1 || !isPlain || !hasOnlyExactDecimals(list)) {
            List<String> lists = lists(list, width, true, isPlain);
            return lists.size() == 1
                    ? left
                            + sql.text()
                                    .substring(
                                            in.value().span().end(), list.span().start())
                            + lists.get(0)
                    : anyOf(in, lists.stream().map(one -> left + " IN " + one).toList());
        }
        // A list ignores a CAST of its items, so texts that are numbers are cast instead. No number is at least '',
        // and with the hint SQLite knows that, and searches the index of a numeric column.
        String numbers = left + " IN " + lists(list, 1, false, false).get(0);
        String texts = "likelihood(" + left + " >= '', 0.0) AND " + Binding.isNumber(left) + " AND "
                + Binding.numeric(left) + " IN " + lists(list, 1, false, false).get(0);
        return anyOf(in, List.of(numbers, texts));
    }

    private static String anyOf(Expr.In in, List<String> conditions) {
        return (in.negated() ? "(NOT (" : "((") + String.join(" OR ", conditions) + "))";
    }

    /** Returns whether the list has decimals, and SQLite has a number for each of them. */
    private boolean hasOnlyExactDecimals(Expr.Parentheses list) {
        List<BigDecimal> decimals = list.items().stream()
                .flatMap(item -> values(item).stream())
                .filter(BigDecimal.class::isInstance)
                .map(BigDecimal.class::cast)
                .toList();
        return !decimals.isEmpty() && decimals.stream().allMatch(Writers::isExact);
    }

    /** Returns the values for which an item of an IN stands. */
    private List<@Nullable Object> values(Expr item) {
        Object value = binding.value(item);
        List<@Nullable Object> elements =
                item.bare() instanceof Expr.Parameter ? ParameterValues.elements(value) : null;
        if (elements == null) {
            return Collections.singletonList(value);
        }
        elements.replaceAll(conversion::plain);
        return elements;
    }

    /** @param splits whether Java times get a list of their own. The node could not tell their forms from the texts that it must convert */
    private List<String> lists(Expr.Parentheses list, int width, boolean bothForms, boolean splits) {
        Map<String, Group> groups = new TreeMap<>();
        for (Expr item : list.items()) {
            if (item.bare() instanceof Expr.Parameter) {
                List<@Nullable Object> elements = values(item);
                boolean brief = elements.size() * width * list.items().size() > SHORT_LIST;
                for (Object element : elements) {
                    List<@Nullable Object> row = components(element, width);
                    addRows(group(groups, splits ? row : List.of()).rows, row, bothForms, brief);
                }
            } else {
                List<@Nullable Object> row = new ArrayList<>();
                item.row().forEach(column -> row.add(binding.value(column)));
                boolean brief = list.items().size() * width > SHORT_LIST;
                group(groups, splits ? row : List.of()).written.addAll(written(item, bothForms, brief));
            }
        }
        for (Group group : groups.size() > 1 ? groups.values() : List.<Group>of()) {
            if (group.rows.isEmpty() && group.written.size() == 1) {
                group.written.add(group.written.get(0)); // alone, a subquery would stand for all of its rows
            }
        }
        return groups.isEmpty()
                ? List.of("()")
                : groups.values().stream().map(this::text).toList();
    }

    private static Group group(Map<String, Group> groups, List<? extends @Nullable Object> row) {
        StringBuilder columns = new StringBuilder();
        row.forEach(value -> columns.append(TimeForms.isTime(value) ? 't' : '-'));
        return groups.computeIfAbsent(columns.toString(), key -> new Group());
    }

    private String text(Group group) {
        StringJoiner text = new StringJoiner(",", "(", ")");
        group.written.forEach(text::add);
        for (@Nullable Object[] row : group.rows) {
            text.add(
                    row.length == 1
                            ? binding.add(row[0])
                            : Stream.of(row).map(binding::add).collect(Collectors.joining(",", "(", ")")));
        }
        return text.toString();
    }

    /** Returns an item that is more than a parameter in each of its forms. */
    private List<String> written(Expr item, boolean bothForms, boolean brief) {
        if (binding.hasTime(item)) {
            return combinations(item.row().stream()
                            .map(column -> forms(column, brief))
                            .toList())
                    .stream()
                    .map(row -> "(" + String.join(",", row) + ")")
                    .toList();
        }
        Object value = binding.value(item);
        return bothForms && binding.second(value) != null
                ? List.of(binding.copy(item, Form.FIRST), binding.copy(item, Form.SECOND))
                : List.of(binding.copy(item, value == null ? Form.USUAL : Form.FIRST));
    }

    /** Returns an operand in each form of its time. */
    private List<String> forms(Expr operand, boolean brief) {
        Object value = binding.value(operand);
        return value == null || !TimeForms.isTime(value)
                ? List.of(binding.copy(operand))
                : forms(value, brief).stream()
                        .map(form -> binding.copy(operand, time -> form))
                        .toList();
    }

    private static List<String> forms(Object time, boolean brief) {
        return brief ? StoredTimes.own(time) : StoredTimes.all(time);
    }

    /** Returns the rows that have one of the alternatives in each column. */
    private <T extends @Nullable Object> List<List<T>> combinations(List<? extends List<? extends T>> columns) {
        List<List<T>> rows = List.of(List.of());
        for (List<? extends T> alternatives : columns) {
            binding.requireRoom(rows.size() * alternatives.size());
            List<List<T>> longer = new ArrayList<>();
            for (List<T> row : rows) {
                for (T next : alternatives) {
                    longer.add(new ArrayList<>(row));
                    longer.get(longer.size() - 1).add(next);
                }
            }
            rows = longer;
        }
        return rows;
    }

    private List<@Nullable Object> components(@Nullable Object element, int width) {
        return width == 1 && !(element instanceof Object[])
                ? Collections.singletonList(element)
                : ParameterValues.tuple(element, width).stream()
                        .<@Nullable Object>map(conversion::plain)
                        .toList();
    }

    private void addRows(
            Set<@Nullable Object[]> rows, List<@Nullable Object> values, boolean bothForms, boolean brief) {
        List<List<? extends @Nullable Object>> columns = new ArrayList<>();
        for (Object value : values) {
            if (value != null && TimeForms.isTime(value)) {
                columns.add(forms(value, brief));
                continue;
            }
            Object first = binding.stored(value, Use.EQUALITY);
            Object other = bothForms ? StoredForms.second(value, binaryUuids && values.size() == 1) : null;
            columns.add(other == null ? Collections.singletonList(first) : Arrays.asList(first, other));
        }
        this.<@Nullable Object>combinations(columns).forEach(row -> rows.add(row.toArray()));
        binding.requireRoom(rows.size() * values.size());
    }

    @SuppressWarnings("unchecked") // both are of the same class: Long, Double or String
    private static int compare(Object one, Object other) {
        if (one.getClass() != other.getClass()) {
            return one.getClass().getName().compareTo(other.getClass().getName());
        }
        return one instanceof byte[] bytes
                ? Arrays.compareUnsigned(bytes, (byte[]) other)
                : ((Comparable<Object>) one).compareTo(other);
    }
}
