package dev.corrosion.sql;

import dev.corrosion.Statement;
import dev.corrosion.sql.Operands.Span;
import dev.corrosion.sql.ParameterUses.Comparison;
import dev.corrosion.sql.ParameterUses.Condition;
import dev.corrosion.sql.ParameterUses.InList;
import dev.corrosion.sql.ParameterUses.Use;
import dev.corrosion.values.internal.Writers;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Binds the values of one statement. It copies the text, with four exceptions:
 *
 * <ul>
 *   <li>{@code IN (?)} gets a parameter for each element of a list.
 *   <li>{@code id = ?} becomes {@code id IN (?, ?)} if rows may have the value in {@link StoredForms#second two forms}.
 *   <li>{@code at >= ?} with an instant becomes {@code (at >= ? AND rtrim(at, 'Z') >= ?)}: the first part uses the index,
 *       and the second is exact.
 *   <li>A compared decimal becomes {@code CAST(? AS NUMERIC)}, with which SQLite reads a TEXT column as numbers.
 * </ul>
 */
final class Binding {

    private static final int MAX_DEPTH = 64;
    private static final Comparator<@Nullable Object> VALUE_ORDER = Comparator.nullsFirst(Binding::compare);

    private final ParameterValues conversion;
    private final String sql;
    private final String original;
    private final List<String> names;
    private final boolean binaryUuids;
    private final ParameterUses uses;
    private final Operands tokens;

    private final List<@Nullable Object> given = new ArrayList<>();
    private final List<@Nullable Object> bound = new ArrayList<>();

    /** New numbers of the parameters that have one value, by their given numbers. */
    private final Map<Integer, Integer> renumbered = new HashMap<>();

    private boolean rewritten;
    private int depth;

    /** Number of the parameter that is being converted, for messages. */
    private int current;

    /**
     * @param original the text as the user wrote it, for messages
     * @param names names of the parameters, for messages; empty if they have none
     */
    Binding(ParameterValues conversion, String sql, String original, List<String> names, boolean binaryUuids) {
        this.conversion = conversion;
        this.sql = sql;
        this.original = original;
        this.names = names;
        this.binaryUuids = binaryUuids;
        this.uses = ParameterUses.of(sql);
        this.tokens = uses.tokens();
    }

    /** @param values value of parameter n at index n - 1 */
    Statement of(List<@Nullable Object> values) {
        if (values.size() > uses.count()) {
            throw new IllegalArgumentException("the statement has no parameter " + values.size() + ": " + original);
        }
        try {
            for (current = 1; current <= values.size(); current++) {
                given.add(conversion.plain(values.get(current - 1)));
            }
            String text = copy(new Span(0, tokens.size() - 1));
            if (rewritten) {
                return new Statement(text, bound, Map.of());
            }
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("parameter " + name() + ": " + e.getMessage(), e);
        }
        List<@Nullable Object> byGivenNumber = new ArrayList<>(values.size());
        for (int number = 1; number <= values.size(); number++) {
            Integer now = renumbered.get(number);
            byGivenNumber.add(now == null ? null : bound.get(now - 1));
        }
        return new Statement(sql, byGivenNumber, Map.of());
    }

    private String copy(Span span) {
        if (++depth > MAX_DEPTH) {
            throw new IllegalArgumentException("its condition is nested in more than " + MAX_DEPTH + " others");
        }
        StringBuilder text = new StringBuilder();
        int copied = tokens.token(span.first()).start();
        for (int i = span.first(); i <= span.last(); i++) {
            int start = tokens.token(i).start();
            Condition condition = uses.condition(i);
            InList list = uses.list(i);
            String replacement;
            if (condition != null && condition.last() <= span.last() && needsRewrite(condition)) {
                replacement = condition(condition);
                i = condition.last();
            } else if (list != null && needsRewrite(list)) {
                replacement = list(list);
                i = tokens.partner(i);
            } else if (uses.number(i) > 0) {
                replacement = parameter(uses.number(i), uses.use(i));
            } else {
                continue;
            }
            text.append(sql, copied, start).append(replacement);
            copied = tokens.token(i).end();
        }
        depth--;
        return text.append(sql, copied, tokens.token(span.last()).end()).toString();
    }

    private String parameter(int number, Use use) {
        Object value = value(number);
        Object stored = stored(value, use == Use.WITHIN_IN ? Use.OTHER : use);
        if (use == Use.WITHIN_IN
                && value != null
                && stored instanceof String
                && (value instanceof Collection || value.getClass().isArray())) {
            throw new IllegalArgumentException(
                    "a list stands for its elements only in IN (?), without SELECT, VALUES or a function. To compare it as one JSON text, write json(?)");
        }
        Integer known = renumbered.putIfAbsent(number, bound.size() + 1);
        boolean same = known != null && Objects.deepEquals(bound.get(known - 1), stored);
        rewritten |= known != null && !same;
        String parameter = same ? "?" + known : add(stored);
        if (value instanceof BigDecimal && (use == Use.EQUALITY || use == Use.RANGE)) {
            rewritten = true;
            return " CAST(" + parameter + " AS NUMERIC)";
        }
        return parameter;
    }

    private boolean needsRewrite(Condition condition) {
        return condition.comparisons().stream().anyMatch(one -> needsRewrite(one) || needsRewrite(one.reversed()));
    }

    /** Looks at the right operand. */
    private boolean needsRewrite(Comparison comparison) {
        Object value = value(uses.number(comparison.right()));
        if (Operands.RANGES.contains(comparison.operator())) {
            return value instanceof Instant;
        }
        // As a number, a decimal with too many digits would also equal its neighbours.
        return value instanceof BigDecimal decimal ? !Writers.isExact(decimal) : second(value) != null;
    }

    private boolean needsRewrite(InList list) {
        for (Span item : list.items()) {
            Object value = value(uses.number(item));
            if (!ParameterValues.isStandard(value) || value instanceof BigDecimal || second(value) != null) {
                return true;
            }
        }
        return false;
    }

    private String condition(Condition condition) {
        rewritten = true;
        StringJoiner text = new StringJoiner(" AND ", "(", ")");
        for (Comparison one : condition.comparisons()) {
            text.add(comparison(needsRewrite(one.reversed()) ? one.reversed() : one));
        }
        return condition.negated() ? "(NOT " + text + ")" : text.toString();
    }

    private String comparison(Comparison comparison) {
        String left = copy(comparison.left());
        String operator = comparison.operator();
        if (!needsRewrite(comparison)) {
            return left + " " + operator + " " + copy(comparison.right());
        }
        Object value = value(uses.number(comparison.right()));
        if (value instanceof Instant instant && Operands.RANGES.contains(operator)) {
            return left + " " + operator.charAt(0) + "= " + add(StoredForms.indexBound(instant, operator))
                    + " AND rtrim(" + left + ", 'Z') " + operator + " "
                    + add(StoredForms.exactBound(instant, operator));
        }
        return left + (operator.startsWith("=") ? " IN (" : " NOT IN (") + add(stored(value, Use.EQUALITY)) + ", "
                + add(second(value)) + ")";
    }

    /** Sorts the values, since the order of a Set differs between processes, and a durable query must stay the same. */
    private String list(InList list) {
        rewritten = true;
        StringJoiner text = new StringJoiner(",", "(", ")");
        Set<@Nullable Object[]> rows = new TreeSet<>((one, other) -> Arrays.compare(one, other, VALUE_ORDER));
        for (Span item : list.items()) {
            if (uses.number(item) == 0) {
                text.add(copy(item));
                continue;
            }
            Object value = value(uses.number(item));
            List<@Nullable Object> elements = ParameterValues.elements(value);
            for (Object element : elements == null ? Collections.singletonList(value) : elements) {
                addRows(rows, conversion.plain(element), list.width());
            }
        }
        for (@Nullable Object[] row : rows) {
            text.add(
                    row.length == 1
                            ? add(row[0])
                            : Stream.of(row).map(this::add).collect(Collectors.joining(",", "(", ")")));
        }
        return text.toString();
    }

    private void addRows(Set<@Nullable Object[]> rows, @Nullable Object element, int width) {
        List<@Nullable Object> components = width > 1 || element instanceof Object[]
                ? ParameterValues.tuple(element, width)
                : Collections.singletonList(element);
        @Nullable Object[] first = new Object[width];
        @Nullable Object[] second = new Object[width];
        for (int i = 0; i < width; i++) {
            Object value = conversion.plain(components.get(i));
            Object other = StoredForms.second(value, binaryUuids && width == 1);
            first[i] = stored(value, Use.EQUALITY);
            second[i] = other == null ? first[i] : other;
        }
        rows.add(first);
        rows.add(second);
        requireRoom(rows.size() * width);
    }

    private @Nullable Object stored(@Nullable Object value, Use use) {
        String digits = use == Use.STORED && value instanceof BigDecimal decimal ? StoredForms.digits(decimal) : null;
        Object stored = digits == null ? conversion.stored(value) : digits;
        if (value != null && !(value instanceof String) && stored instanceof String text) {
            BindingWarnings.check(original, name(), value, text, use);
        }
        return stored;
    }

    private @Nullable Object second(@Nullable Object value) {
        return StoredForms.second(value, binaryUuids);
    }

    private @Nullable Object value(int number) {
        if (number == 0 || number > given.size()) {
            return null;
        }
        current = number;
        return given.get(number - 1);
    }

    private String add(@Nullable Object stored) {
        requireRoom(1);
        bound.add(stored);
        return "?" + bound.size();
    }

    private void requireRoom(int values) {
        if (bound.size() + values > ParameterBinder.MAX_VALUES) {
            throw new IllegalArgumentException(
                    "the statement has more than " + ParameterBinder.MAX_VALUES
                            + " values, of which a UUID, an Instant or a decimal may count twice; put them into a table, and use a subquery");
        }
    }

    private String name() {
        return names.isEmpty() ? Integer.toString(current) : names.get(current - 1);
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
