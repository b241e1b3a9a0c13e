package dev.corrosion.sql.binding;

import dev.corrosion.Statement;
import dev.corrosion.sql.DecimalType;
import dev.corrosion.sql.Decimals;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.sql.TimeSql;
import dev.corrosion.sql.binding.Place.Trait;
import dev.corrosion.sql.binding.Place.Use;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.ParsedSql;
import dev.corrosion.sql.syntax.Select;
import dev.corrosion.sql.syntax.Span;
import dev.corrosion.sql.syntax.Write;
import dev.corrosion.values.internal.TimeForms;
import dev.corrosion.values.internal.TimeForms.Stamp;
import dev.corrosion.values.internal.Writers;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Binds the values of one statement, so that a parameter is compared by its value, in whichever form a row has that. What
 * is said of {@code ?} here also holds for an expression that passes its value on; see {@link Place}.
 *
 * <ul>
 *   <li>{@code IN (?)} gets a parameter for each element of a list; see {@link InLists}.
 *   <li>{@code id = ?} becomes {@code id IN (?, ?)} if rows may have the value in {@link StoredForms#second two forms}.
 *   <li>A time is compared and written through {@link TimeSql}.
 *   <li>A compared decimal becomes {@code CAST(? AS NUMERIC)}, with which SQLite reads a TEXT column as numbers.
 *   <li>A {@link Keyset} is a place in the order of the query, and so compares stored forms.
 * </ul>
 */
final class Binding {

    private static final int MAX_DEPTH = 64;

    /** The form in which an operand gets the values of its parameters. */
    enum Form {
        /** The one that its place asks for. */
        USUAL,
        FIRST,
        SECOND
    }

    private final ParameterValues conversion;
    private final ParsedSql sql;
    private final String original;
    private final List<String> names;
    private final boolean binaryUuids;
    private final ParameterUses uses;

    private final List<@Nullable Object> given = new ArrayList<>();
    private final List<@Nullable Object> bound = new ArrayList<>();

    /** New numbers of the parameters that have one value, by their given numbers. */
    private final Map<Integer, Integer> renumbered = new HashMap<>();

    private final Map<Object, String> shared = new HashMap<>();
    private final Pages pages;
    private final InLists lists;

    /** The text that a time gets in an operand whose form is not the usual one. */
    private Function<Object, String> timeForm = TimeForms::sortable;

    private boolean rewritten;
    private int depth;

    /** Number of the parameter that is being converted, for messages. */
    private int current;

    /**
     * @param original the text as the user wrote it, for messages
     * @param names names of the parameters, for messages; empty if they have none
     */
    Binding(ParameterValues conversion, ParameterUses uses, String original, List<String> names, boolean binaryUuids) {
        this.conversion = conversion;
        this.sql = uses.sql();
        this.original = original;
        this.names = names;
        this.binaryUuids = binaryUuids;
        this.uses = uses;
        this.pages = new Pages(this, uses);
        this.lists = new InLists(this, conversion, sql, binaryUuids);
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
            String text = statement();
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
        return new Statement(sql.text(), byGivenNumber, Map.of());
    }

    /** SQLite names a result column without an alias after its SQL, so a column whose SQL may change gets its name as an alias. */
    private String statement() {
        StringBuilder text = new StringBuilder();
        Span all = sql.trimmed(new Span(0, sql.text().length()));
        int copied = all.start();
        if (given.stream().anyMatch(value -> value instanceof BigDecimal || isDateOrTime(value))) {
            for (Select.Result result : uses.unnamedResults()) {
                text.append(copy(new Span(copied, result.span().end()), Form.USUAL));
                text.append(" AS ").append(SqlNames.quote(sql.text(result))).append(' ');
                copied = result.span().end();
            }
        }
        return text.append(copy(new Span(copied, all.end()), Form.USUAL)).toString();
    }

    private static boolean isDateOrTime(@Nullable Object value) {
        return value instanceof LocalDate || TimeForms.isTime(value);
    }

    /** Copies the tokens between two offsets. */
    String copy(int start, int end) {
        return copy(sql.trimmed(new Span(start, end)), Form.USUAL);
    }

    String copy(Expr expression) {
        return copy(expression, Form.USUAL);
    }

    /** Copies an operand whose times get this form. */
    String copy(Expr operand, Function<Object, String> form) {
        Function<Object, String> outer = timeForm;
        timeForm = form;
        String text = copy(operand, Form.FIRST);
        timeForm = outer;
        return text;
    }

    String copy(Expr operand, Form form) {
        return copy(operand.span(), form);
    }

    private String copy(Span span, Form form) {
        if (++depth > MAX_DEPTH) {
            throw new IllegalArgumentException("its condition is nested in more than " + MAX_DEPTH + " others");
        }
        StringBuilder text = new StringBuilder();
        int copied = span.start();
        for (Expr part : uses.within(span)) {
            boolean remains = part.span().start() >= copied && span.contains(part.span());
            String replacement = remains ? replacement(part, span, form) : null;
            if (replacement != null) {
                text.append(sql.text(), copied, part.span().start()).append(replacement);
                copied = part.span().end();
            }
        }
        depth--;
        return text.append(sql.text(), copied, span.end()).toString();
    }

    /** Returns the SQL for a part of what is being copied; null if only its own parts change. */
    private @Nullable String replacement(Expr part, Span whole, Form form) {
        List<Comparison> comparisons = uses.comparisons(part);
        for (Comparison one : comparisons) {
            if (needsRewrite(one) || needsRewrite(one.reversed())) {
                return condition(comparisons, part instanceof Expr.Between range && range.negated());
            }
        }
        if (part instanceof Expr.In in && in.members() instanceof Expr.Parentheses list && lists.needRewrite(list)) {
            rewritten = true;
            return lists.in(in, list);
        }
        if ((form == Form.USUAL || !part.span().equals(whole)) && isComparedDecimal(part)) {
            rewritten = true;
            return " " + numeric(copy(part, Form.FIRST));
        }
        return part instanceof Expr.Parameter parameter
                ? parameter(parameter, whole.equals(uses.place(parameter).operand()) ? form : Form.USUAL)
                : null;
    }

    private boolean isComparedDecimal(Expr operand) {
        for (Expr.Parameter parameter : uses.parameters(operand)) {
            Place place = uses.place(parameter);
            if (given(parameter) instanceof BigDecimal && (place.isCompared() || place.use() == Use.LISTED)) {
                return true;
            }
        }
        return false;
    }

    static String numeric(String operand) {
        return "CAST(" + operand + " AS NUMERIC)";
    }

    /** Returns SQL that is true for numbers and their texts. */
    static String isNumber(String operand) {
        return operand + " = " + numeric(operand);
    }

    private String parameter(Expr.Parameter parameter, Form form) {
        Place place = uses.place(parameter);
        Object value = given(parameter);
        boolean calculated = place.is(Trait.CALCULATED);
        Use use = calculated ? Use.OTHER : place.use();
        if (value instanceof BigDecimal decimal && (calculated || use == Use.COLUMN)) {
            return decimal(decimal, calculated);
        }
        if (place.is(Trait.ARITHMETIC) && value != null && isDateOrTime(value)) {
            throw new IllegalArgumentException(TimeSql.noNumber(value));
        }
        if (place.use() == Use.RANGE || place.is(Trait.ORDERED)) {
            StoredForms.requireOrder(value);
        }
        if (value != null && TimeForms.isTime(value)) {
            rewritten = true;
            // A mark keeps changes from being routed by an equality, so a subscription gets one only where it must.
            boolean needsNode = value instanceof Stamp || value instanceof LocalDateTime || place.is(Trait.OPTIONAL);
            boolean isMarked = binaryUuids || (needsNode && (place.isCompared() || place.use() == Use.LISTED));
            return form == Form.USUAL && isMarked
                    ? TimeSql.written(shared(Objects.requireNonNull(stored(value, use))), value)
                    : shared(timeForm.apply(value));
        }
        if (value instanceof LocalDate day && form == Form.USUAL && !calculated && place.isCompared()) {
            rewritten = true;
            return "coalesce(" + shared(day.toString()) + ", " + TimeSql.DATE + ")";
        }
        boolean isList = value != null
                && (value instanceof Collection || value.getClass().isArray());
        boolean listWithinIn = isList && place.is(Trait.WITHIN_IN);
        Object second = form == Form.SECOND && !calculated ? second(value) : null;
        Object stored = second == null ? stored(value, listWithinIn ? Use.OTHER : use) : second;
        if (listWithinIn && stored instanceof String) {
            throw new IllegalArgumentException(
                    "a list stands for its elements only in IN (?), without SELECT, VALUES or a function. To compare it as one JSON text, write json(?)");
        }
        String sortable = value != null && !ParameterValues.isStandard(value) && stored instanceof String json
                ? JsonTimes.sortable(conversion, place, value, json)
                : null;
        if (sortable != null) {
            rewritten = true;
            return binaryUuids ? TimeSql.writtenJson(add(stored), add(sortable)) : add(sortable);
        }
        Integer known = renumbered.putIfAbsent(parameter.number(), bound.size() + 1);
        boolean same = known != null && Objects.deepEquals(bound.get(known - 1), stored);
        rewritten |= known != null && !same;
        return same ? "?" + known : add(stored);
    }

    /** Returns SQL from which the node learns that the value is a decimal, and all its digits. */
    private String decimal(BigDecimal decimal, boolean calculated) {
        rewritten = true;
        Object number = SqlValues.stored(decimal);
        String digits = StoredForms.digits(decimal);
        String parameter = add(digits == null ? number : digits);
        boolean stores = sql.tree() instanceof Write.Insert || sql.tree() instanceof Write.Update;
        if (!calculated && !Decimals.isKept(decimal) && stores) {
            return parameter; // a column of a subquery keeps the digits only as a text
        }
        return " CAST(" + parameter + " AS " + (number instanceof Long ? "NUMERIC" : DecimalType.OF_PARAMETER) + ")";
    }

    private @Nullable Object given(Expr.Parameter parameter) {
        if (parameter.number() > given.size()) {
            return null;
        }
        current = parameter.number();
        return given.get(current - 1);
    }

    /** Returns the value that an operand gets from its parameters. Of several, it takes one that has several forms. */
    @Nullable Object value(Expr operand) {
        Object found = null;
        for (Expr.Parameter parameter : uses.parameters(operand)) {
            Object value = given(parameter);
            Place place = uses.place(parameter);
            boolean isCertain = !place.is(Trait.CALCULATED) && !place.is(Trait.OPTIONAL);
            // Only the node knows the type of a column in a choice, and a cast would give all forms the same text.
            boolean arrives = TimeForms.isTime(value)
                    ? isCertain || !(operand.has(Expr.Name.class) || operand.has(Expr.Cast.class))
                    : !place.is(Trait.CALCULATED) || value instanceof BigDecimal || ParameterValues.isSimple(value);
            if (arrives && (found == null || second(value) != null || TimeForms.isTime(value))) {
                found = value;
            }
        }
        return found;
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
        List<Expr> left = comparison.left().row();
        return hasTime(comparison.right())
                && comparison.right().row().size() == left.size()
                && !(binaryUuids
                        && left.get(0).bare() instanceof Expr.CurrentTime now
                        && now.keyword().equals("CURRENT_TIMESTAMP"));
    }

    boolean hasTime(Expr operand) {
        return operand.row().stream().map(this::value).anyMatch(TimeForms::isTime);
    }

    private boolean isOptionalDecimal(Expr operand) {
        return value(operand) instanceof BigDecimal
                && uses.parameters(operand).stream().map(uses::place).allMatch(place -> place.is(Trait.OPTIONAL))
                && !operand.all(Expr.class).stream().allMatch(this::isNumeric);
    }

    /** Returns whether an expression brings no text into its operand, unless its parts do. */
    private boolean isNumeric(Expr part) {
        if (part instanceof Expr.Parameter parameter) {
            Object value = given(parameter);
            return value == null || value instanceof Number || value instanceof Boolean;
        } else if (part instanceof Expr.Literal literal) {
            return literal.kind() == Expr.Literal.Kind.NULL || literal.kind() == Expr.Literal.Kind.NUMBER;
        } else if (part instanceof Expr.Binary binary) {
            return binary.operator().isArithmetic() || Chains.isTest(binary);
        } else if (part instanceof Expr.Call call) {
            return ParameterUses.passesValues(call);
        }
        return part instanceof Expr.Parentheses || part instanceof Expr.Case || part instanceof Expr.Unary;
    }

    boolean needsTwoForms(@Nullable Object value) {
        // As a number, a decimal with too many digits would also equal its neighbours.
        return value instanceof BigDecimal decimal ? !Writers.isExact(decimal) : second(value) != null;
    }

    private String condition(List<Comparison> comparisons, boolean negated) {
        rewritten = true;
        StringJoiner text = new StringJoiner(" AND ", "(", ")");
        for (Comparison one : comparisons) {
            text.add(comparison(needsRewrite(one) || !needsRewrite(one.reversed()) ? one : one.reversed()));
        }
        return negated ? "(NOT " + text + ")" : text.toString();
    }

    private String comparison(Comparison comparison) {
        if (pages.contain(comparison)) {
            return pages.compare(comparison);
        }
        String operator = comparison.operator();
        Object value = value(comparison.right());
        if (hasTime(comparison)) {
            return value == null || comparison.right().row().size() > 1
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
        String direction = rows.operator().substring(0, 1);
        int last = rows.left().row().size() - 1;
        String text = comparison(rows.ofItems(last, rows.operator()));
        for (int i = last - 1; i >= 0; i--) {
            String operator = rows.isRange() ? direction + "=" : rows.operator();
            String first = comparison(rows.ofItems(i, operator));
            text = rows.isRange()
                    ? first + " AND (" + comparison(rows.ofItems(i, direction)) + " OR " + text + ")"
                    : "(" + first + (direction.equals("=") ? " AND " : " OR ") + text + ")";
        }
        return text;
    }

    @Nullable Object stored(@Nullable Object value, Use use) {
        String digits = use == Use.STORED && value instanceof BigDecimal decimal ? StoredForms.digits(decimal) : null;
        Object stored = digits == null ? conversion.stored(value) : digits;
        if (value != null && !ParameterValues.isStandard(value) && stored instanceof String text) {
            BindingWarnings.check(original, name(), value, text, use);
        }
        return stored;
    }

    @Nullable Object second(@Nullable Object value) {
        return StoredForms.second(value, binaryUuids);
    }

    /** Returns one parameter for equal values. SQLite merges the ranges of an OR only if they have the same. */
    String shared(Object stored) {
        return shared.computeIfAbsent(stored, this::add);
    }

    String add(@Nullable Object stored) {
        requireRoom(1);
        bound.add(stored);
        return "?" + bound.size();
    }

    void requireRoom(int values) {
        if (bound.size() + values > ParameterBinder.MAX_VALUES) {
            throw new IllegalArgumentException(
                    "the statement has more than " + ParameterBinder.MAX_VALUES
                            + " values, of which a UUID, a time or a decimal may count twice; put them into a table, and use a subquery");
        }
    }

    private String name() {
        return names.isEmpty() ? Integer.toString(current) : names.get(current - 1);
    }
}
