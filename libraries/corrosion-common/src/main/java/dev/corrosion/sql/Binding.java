package dev.corrosion.sql;

import dev.corrosion.Statement;
import dev.corrosion.sql.Operands.Span;
import dev.corrosion.sql.ParameterUses.Comparison;
import dev.corrosion.sql.ParameterUses.Condition;
import dev.corrosion.sql.ParameterUses.InList;
import dev.corrosion.sql.ValuePath.Place;
import dev.corrosion.sql.ValuePath.Use;
import dev.corrosion.values.internal.TimeForms;
import dev.corrosion.values.internal.Writers;
import java.math.BigDecimal;
import java.time.LocalDate;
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
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Binds the values of one statement, so that a parameter is compared by its value, in whichever form a row has that. What
 * is said of {@code ?} here also holds for an expression that passes its value on; see {@link ValuePath}.
 *
 * <ul>
 *   <li>{@code IN (?)} gets a parameter for each element of a list.
 *   <li>{@code id = ?} becomes {@code id IN (?, ?)} if rows may have the value in {@link StoredForms#second two forms}.
 *   <li>A time is compared and written through {@link TimeSql}.
 *   <li>A compared decimal becomes {@code CAST(? AS NUMERIC)}, with which SQLite reads a TEXT column as numbers.
 *   <li>A {@link Keyset} is a place in the order of the query, and so compares stored forms.
 * </ul>
 */
final class Binding {

    private static final int MAX_DEPTH = 64;

    /** In a longer list, a time is looked for only in its own two forms, so that it counts as two values at most. */
    private static final int SHORT_LIST = 1000;

    private static final Set<Use> COMPARED = Set.of(Use.EQUALITY, Use.RANGE, Use.LISTED);
    private static final Comparator<@Nullable Object> VALUE_ORDER = Comparator.nullsFirst(Binding::compare);

    /** The form in which an operand gets the values of its parameters. */
    enum Form {
        /** The one that its place asks for. */
        USUAL,
        FIRST,
        SECOND
    }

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

    private final Map<Object, String> shared = new HashMap<>();
    private final Pages pages;

    /** The text that a time gets in an operand whose form is not the usual one. */
    private Function<Object, String> timeForm = TimeForms::sortable;

    /** See {@link ResultLabels}. */
    private Map<Integer, String> labels = Map.of();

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
        this.pages = new Pages(this, uses);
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
            if (given.stream()
                    .anyMatch(value ->
                            value instanceof BigDecimal || value instanceof LocalDate || TimeForms.isTime(value))) {
                labels = ResultLabels.of(sql, uses);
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

    String copy(Span span) {
        return copy(span, Form.USUAL);
    }

    /** Copies an operand whose times get this form. */
    String copy(Span span, Function<Object, String> form) {
        Function<Object, String> outer = timeForm;
        timeForm = form;
        String text = copy(span, Form.FIRST);
        timeForm = outer;
        return text;
    }

    String copy(Span span, Form form) {
        if (++depth > MAX_DEPTH) {
            throw new IllegalArgumentException("its condition is nested in more than " + MAX_DEPTH + " others");
        }
        StringBuilder text = new StringBuilder();
        int copied = tokens.token(span.first()).start();
        for (int i = span.first(); i <= span.last(); i++) {
            int start = tokens.token(i).start();
            Condition condition = uses.condition(i);
            InList list = uses.list(i);
            Span decimal = i == span.first() && form != Form.USUAL ? null : comparedDecimal(i);
            String replacement;
            if (condition != null && condition.last() <= span.last() && needsRewrite(condition)) {
                replacement = condition(condition);
                i = condition.last();
            } else if (list != null && tokens.partner(list.open()) <= span.last() && needsRewrite(list)) {
                replacement = in(list);
                i = tokens.partner(list.open());
            } else if (decimal != null && decimal.last() <= span.last()) {
                rewritten = true;
                replacement = " " + numeric(copy(decimal, Form.FIRST));
                i = decimal.last();
            } else if (uses.number(i) > 0) {
                replacement = parameter(i, uses.place(i).operand().equals(span) ? form : Form.USUAL);
            } else if (depth == 1 && labels.containsKey(i)) {
                replacement = tokens.token(i).text();
            } else {
                continue;
            }
            text.append(sql, copied, start).append(replacement).append(depth == 1 ? labels.getOrDefault(i, "") : "");
            copied = tokens.token(i).end();
        }
        depth--;
        return text.append(sql, copied, tokens.token(span.last()).end()).toString();
    }

    /** Returns the operand that begins with this token, if it is compared and has a decimal. */
    private @Nullable Span comparedDecimal(int token) {
        for (int parameter : uses.parameters(token)) {
            Place place = uses.place(parameter);
            if (value(uses.number(parameter)) instanceof BigDecimal && COMPARED.contains(place.use())) {
                return place.operand();
            }
        }
        return null;
    }

    private static String numeric(String operand) {
        return "CAST(" + operand + " AS NUMERIC)";
    }

    /** Returns SQL that is true for numbers and their texts. */
    private static String isNumber(String operand) {
        return operand + " = " + numeric(operand);
    }

    private String parameter(int token, Form form) {
        int number = uses.number(token);
        Place place = uses.place(token);
        Object value = value(number);
        Use use = place.calculated() ? Use.OTHER : place.use();
        if (value instanceof BigDecimal decimal && (place.calculated() || use == Use.COLUMN)) {
            rewritten = true;
            return DecimalParameter.of(decimal, place, tokens, this::add);
        }
        if (place.arithmetic() && value != null && (value instanceof LocalDate || TimeForms.isTime(value))) {
            throw new IllegalArgumentException(TimeSql.noNumber(value));
        }
        if (value != null && TimeForms.isTime(value)) {
            rewritten = true;
            // A subscription is analysed as it is written, so the node must not replace a part.
            return form == Form.USUAL && binaryUuids
                    ? TimeSql.written(shared(Objects.requireNonNull(stored(value, use))), value)
                    : shared(timeForm.apply(value));
        }
        if (value instanceof LocalDate day && form == Form.USUAL && (use == Use.RANGE || use == Use.EQUALITY)) {
            rewritten = true;
            return "coalesce(" + shared(day.toString()) + ", " + TimeSql.DATE + ")";
        }
        boolean isList = value != null
                && (value instanceof Collection || value.getClass().isArray());
        Object second = form == Form.SECOND && !place.calculated() ? second(value) : null;
        Object stored = second == null ? stored(value, isList && place.withinIn() ? Use.OTHER : use) : second;
        if (isList && place.withinIn() && stored instanceof String) {
            throw new IllegalArgumentException(
                    "a list stands for its elements only in IN (?), without SELECT, VALUES or a function. To compare it as one JSON text, write json(?)");
        }
        String sortable = value != null && !ParameterValues.isStandard(value) && stored instanceof String json
                ? JsonTimes.sortable(conversion, tokens, token, value, json)
                : null;
        if (sortable != null) {
            rewritten = true;
            return binaryUuids ? TimeSql.writtenJson(add(stored), add(sortable)) : add(sortable);
        }
        Integer known = renumbered.putIfAbsent(number, bound.size() + 1);
        boolean same = known != null && Objects.deepEquals(bound.get(known - 1), stored);
        rewritten |= known != null && !same;
        return same ? "?" + known : add(stored);
    }

    private @Nullable Object value(int number) {
        if (number > given.size()) {
            return null;
        }
        current = number;
        return given.get(number - 1);
    }

    /** Returns the value that an operand gets from its parameters. Of several, it takes one that has several forms. */
    @Nullable Object value(Span operand) {
        Object found = null;
        for (int parameter : uses.parameters(operand.first())) {
            Place place = uses.place(parameter);
            Object value = value(uses.number(parameter));
            if (place.operand().equals(operand)
                    && (!place.calculated()
                            || value instanceof BigDecimal
                            || TimeForms.isTime(value)
                            || ParameterValues.isSimple(value))
                    && (found == null || second(value) != null || TimeForms.isTime(value))) {
                found = value;
            }
        }
        return found;
    }

    private boolean needsRewrite(Condition condition) {
        return condition.comparisons().stream().anyMatch(one -> needsRewrite(one) || needsRewrite(one.reversed()));
    }

    /** Looks at the right operand. */
    private boolean needsRewrite(Comparison comparison) {
        Object value = value(comparison.right());
        return hasTime(comparison)
                || (!comparison.isRange() && needsTwoForms(value))
                || isOptionalDecimal(comparison.right())
                || pages.contain(comparison);
    }

    /** Only the node knows in which zone the present is meant. */
    private boolean hasTime(Comparison comparison) {
        List<Span> row = tokens.columns(comparison.right());
        return row.stream().map(this::value).anyMatch(TimeForms::isTime)
                && row.size() == tokens.columns(comparison.left()).size()
                && !(binaryUuids && tokens.is(tokens.bare(comparison.left()).first(), "CURRENT_TIMESTAMP"));
    }

    private boolean isOptionalDecimal(Span operand) {
        return value(operand) instanceof BigDecimal
                && uses.parameters(operand.first()).stream()
                        .map(uses::place)
                        .allMatch(place -> !place.operand().equals(operand) || place.optional())
                && IntStream.rangeClosed(operand.first(), operand.last()).anyMatch(this::mayBeText);
    }

    private boolean mayBeText(int token) {
        if (uses.number(token) == 0) {
            return !ValuePath.isNumeric(tokens, token);
        }
        Object value = value(uses.number(token));
        return !(value == null || value instanceof Number || value instanceof Boolean);
    }

    boolean needsTwoForms(@Nullable Object value) {
        // As a number, a decimal with too many digits would also equal its neighbours.
        return value instanceof BigDecimal decimal ? !Writers.isExact(decimal) : second(value) != null;
    }

    private boolean needsRewrite(InList list) {
        for (Span item : list.items()) {
            Object value = value(item);
            boolean several = uses.number(item) > 0 && !ParameterValues.isStandard(value);
            boolean time = tokens.columns(item).stream().map(this::value).anyMatch(TimeForms::isTime);
            if (several || time || value instanceof BigDecimal || second(value) != null) {
                return true;
            }
        }
        return false;
    }

    private String condition(Condition condition) {
        rewritten = true;
        StringJoiner text = new StringJoiner(" AND ", "(", ")");
        for (Comparison one : condition.comparisons()) {
            text.add(comparison(needsRewrite(one) || !needsRewrite(one.reversed()) ? one : one.reversed()));
        }
        return condition.negated() ? "(NOT " + text + ")" : text.toString();
    }

    private String comparison(Comparison comparison) {
        if (pages.contain(comparison)) {
            return pages.compare(comparison);
        }
        String operator = comparison.operator();
        Object value = value(comparison.right());
        if (hasTime(comparison)) {
            return value == null || tokens.columns(comparison.right()).size() > 1
                    ? ofRows(comparison)
                    : TimeSql.compare(copy(comparison.left()), operator, value, form -> copy(comparison.right(), form));
        }
        if (!comparison.isRange() && needsTwoForms(value)) {
            return inBothForms(comparison);
        }
        String left = copy(comparison.left());
        String begin = left + " " + operator + " ";
        if (isOptionalDecimal(comparison.right())) {
            // The other value may be a text, of which CAST would make 0.
            String right = copy(comparison.right(), Form.FIRST);
            return "(" + isNumber(right) + " AND " + begin + numeric(right) + " OR NOT " + isNumber(right) + " AND "
                    + begin + right + ")";
        }
        return begin + copy(comparison.right());
    }

    private String inBothForms(Comparison equality) {
        return copy(equality.left()) + (equality.operator().startsWith("=") ? " IN (" : " NOT IN (")
                + copy(equality.right(), Form.FIRST) + ", " + copy(equality.right(), Form.SECOND) + ")";
    }

    /** Takes a comparison of row values apart. */
    private String ofRows(Comparison rows) {
        List<Span> left = tokens.columns(rows.left());
        List<Span> right = tokens.columns(rows.right());
        String direction = rows.operator().substring(0, 1);
        int last = left.size() - 1;
        String text = comparison(new Comparison(left.get(last), rows.operator(), right.get(last)));
        for (int i = last - 1; i >= 0; i--) {
            String operator = rows.isRange() ? direction + "=" : rows.operator();
            String first = comparison(new Comparison(left.get(i), operator, right.get(i)));
            text = rows.isRange()
                    ? first + " AND (" + comparison(new Comparison(left.get(i), direction, right.get(i))) + " OR "
                            + text + ")"
                    : "(" + first + (direction.equals("=") ? " AND " : " OR ") + text + ")";
        }
        return text;
    }

    private String in(InList list) {
        rewritten = true;
        Span operand = list.left();
        if (operand == null) {
            return items(list, true);
        }
        String left = copy(operand);
        if (list.width() > 1 || !hasOnlyExactDecimals(list)) {
            int end = tokens.token(operand.last()).end();
            return left + sql.substring(end, tokens.token(list.open()).start()) + items(list, true);
        }
        // A list ignores a CAST of its items, so texts that are numbers are cast instead. No number is at least '',
        // and with the hint SQLite knows that, and searches the index of a numeric column.
        return (list.negated() ? "(NOT (" : "((") + left + " IN " + items(list, false) + " OR likelihood(" + left
                + " >= '', 0.0) AND " + isNumber(left) + " AND " + numeric(left) + " IN " + items(list, false) + "))";
    }

    /** Returns whether the list has decimals, and SQLite has a number for each of them. */
    private boolean hasOnlyExactDecimals(InList list) {
        List<BigDecimal> decimals = list.items().stream()
                .flatMap(item -> values(item).stream())
                .filter(BigDecimal.class::isInstance)
                .map(BigDecimal.class::cast)
                .toList();
        return !decimals.isEmpty() && decimals.stream().allMatch(Writers::isExact);
    }

    /** Returns the values for which an item of an IN stands. */
    private List<@Nullable Object> values(Span item) {
        Object value = value(item);
        List<@Nullable Object> elements = uses.number(item) == 0 ? null : ParameterValues.elements(value);
        if (elements == null) {
            return Collections.singletonList(value);
        }
        elements.replaceAll(conversion::plain);
        return elements;
    }

    /** Sorts the values, since the order of a Set differs between processes, and a durable query must stay the same. */
    private String items(InList list, boolean bothForms) {
        StringJoiner text = new StringJoiner(",", "(", ")");
        Set<@Nullable Object[]> rows = new TreeSet<>((one, other) -> Arrays.compare(one, other, VALUE_ORDER));
        for (Span item : list.items()) {
            if (uses.number(item) > 0) {
                List<@Nullable Object> elements = values(item);
                boolean brief = elements.size() * list.width() * list.items().size() > SHORT_LIST;
                elements.forEach(element -> addRows(rows, element, list.width(), bothForms, brief));
                continue;
            }
            List<Span> columns = tokens.columns(item);
            if (columns.stream().map(this::value).anyMatch(TimeForms::isTime)) {
                List<List<String>> forms = columns.stream()
                        .map(column -> forms(column, list.items().size() * list.width() > SHORT_LIST))
                        .toList();
                combinations(forms).forEach(row -> text.add("(" + String.join(",", row) + ")"));
                continue;
            }
            text.add(copy(item, Form.FIRST));
            if (bothForms && second(value(item)) != null) {
                text.add(copy(item, Form.SECOND));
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

    /** Returns an operand in each form of its time. */
    private List<String> forms(Span operand, boolean brief) {
        Object value = value(operand);
        return value == null || !TimeForms.isTime(value)
                ? List.of(copy(operand))
                : (brief ? StoredTimes.own(value) : StoredTimes.all(value))
                        .stream().map(form -> copy(operand, time -> form)).toList();
    }

    /** Returns the rows that have one of the alternatives in each column. */
    private <T extends @Nullable Object> List<List<T>> combinations(List<? extends List<? extends T>> columns) {
        List<List<T>> rows = List.of(List.of());
        for (List<? extends T> alternatives : columns) {
            requireRoom(rows.size() * alternatives.size());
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

    private void addRows(
            Set<@Nullable Object[]> rows, @Nullable Object element, int width, boolean bothForms, boolean brief) {
        List<@Nullable Object> components = width > 1 || element instanceof Object[]
                ? ParameterValues.tuple(element, width)
                : Collections.singletonList(element);
        List<List<? extends @Nullable Object>> columns = new ArrayList<>();
        for (Object component : components) {
            Object value = conversion.plain(component);
            if (value != null && TimeForms.isTime(value)) {
                columns.add(brief ? StoredTimes.own(value) : StoredTimes.all(value));
                continue;
            }
            Object first = stored(value, Use.EQUALITY);
            Object other = bothForms ? StoredForms.second(value, binaryUuids && width == 1) : null;
            columns.add(other == null ? Collections.singletonList(first) : Arrays.asList(first, other));
        }
        this.<@Nullable Object>combinations(columns).forEach(row -> rows.add(row.toArray()));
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

    /** Returns one parameter for equal values. SQLite merges the ranges of an OR only if they have the same. */
    String shared(Object stored) {
        return shared.computeIfAbsent(stored, this::add);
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
                            + " values, of which a UUID, a time or a decimal may count twice; put them into a table, and use a subquery");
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
