package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.sql.Affinity;
import dev.corrosion.sql.DecimalType;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.Node;
import dev.corrosion.sql.syntax.Operator;
import dev.corrosion.sql.syntax.Select;
import dev.corrosion.sql.syntax.Span;
import dev.corrosion.store.sqlite.rewrite.TypedSql.Reference;
import dev.corrosion.store.sqlite.rewrite.ValueType.Kind;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Replaces the operators and functions that calculate with decimals, and keeps for each the SQL that gives all its digits. */
final class Calculations {

    /**
     * SQL that may return a value as a text with all its digits.
     *
     * @param isCalculated whether a result should have these digits too
     */
    private record Digits(String sql, boolean isCalculated) {}

    private static final String TRUTH =
            "(lower(trim(@)) IN ('t', 'true', 'y', 'yes', 'on') OR CAST(@ AS NUMERIC) <> 0)";

    /** SQL for casts to types that SQLite lacks, and for which it would read a number from the start of a text. */
    private static final Map<String, String> CASTS = Map.of(
            "uuid", "lower(@)", "boolean", TRUTH, "bool", TRUTH, "json", "CAST(@ AS TEXT)", "jsonb", "CAST(@ AS TEXT)");

    /** A literal that keeps its digits and its scale as a REAL, which Java reads faster than a text. */
    private static final Pattern SHORT = Pattern.compile("\\d{1,6}\\.\\d{0,3}[1-9]");

    private final TypedSql sql;
    private final Edits edits;
    private final boolean mayFail;
    private final IdentityHashMap<Expr, Digits> digits = new IdentityHashMap<>(2);

    Calculations(TypedSql sql, Edits edits, Rewrite.Use use) {
        this.sql = sql;
        this.edits = edits;
        this.mayFail = use != Rewrite.Use.ROW;
    }

    /** Returns SQL that may give an expression as a text with all its digits. */
    String exact(Expr value) {
        Digits known = digits.get(value);
        return known == null ? edits.text(value) : known.sql;
    }

    /** Like {@link #exact}, but faster for most rows, and too long to become a part of further calculations. */
    String exactOnce(Expr value) {
        Units units = Units.of(sql, edits, value);
        return units == null ? exact(value) : units.orElse(exact(value));
    }

    /** Returns SQL for the digits of a value with those of its scale. */
    String withScale(Expr value) {
        return needsScale(value)
                ? DecimalFunctions.TEXT + "(" + exact(value) + ", "
                        + sql.type(value).scale() + ")"
                : exact(value);
    }

    /** A whole number may be a REAL, as that of {@code floor} is, unless a table has stored it. */
    private boolean needsScale(Expr value) {
        ValueType type = sql.type(value);
        if (!type.isDecimal() || type.scale() != 0) {
            return type.isDecimal() && type.hasScale();
        }
        Reference name = sql.column(value);
        return !hasDigits(value) && (name == null ? value.has(Expr.Call.class) : name.table() == null);
    }

    private boolean hasDigits(Expr value) {
        return digits.containsKey(value);
    }

    /** Records the digits of an expression that has been replaced. */
    void calculated(Expr value, String exact) {
        digits.put(value, new Digits(exact, true));
    }

    /** Returns SQL that rounds a value for the column which stores it. */
    static String stored(String value, DecimalType type, String column) {
        return DecimalFunctions.STORE + "(" + value + ", " + type.precision() + ", " + type.scale() + ", "
                + SqlNames.literal(column) + ")";
    }

    /** Lets a statement return all digits of its calculated columns, and returns these columns. */
    BitSet returnDigits(Node statement) {
        BitSet changed = new BitSet(0);
        List<Column> columns =
                digits.isEmpty() || TypedSql.comparesResults(statement) ? List.of() : sql.columns(statement);
        for (int i = 0; i < columns.size(); i++) {
            Column column = columns.get(i);
            if (column.value() == null
                    ? areCalculated(column.results(), column.type())
                    : isCalculated(column.values().get(0))) {
                column.results().forEach(value -> edits.replace(value, exactOnce(value)));
                changed.set(i);
            }
        }
        return changed;
    }

    private boolean isCalculated(Expr value) {
        Digits known = digits.get(value);
        return known != null && known.isCalculated;
    }

    /** A result could not tell digits from a text of the user. */
    private boolean areCalculated(List<Expr> branches, ValueType type) {
        return type.isDecimal()
                && branches.stream().anyMatch(this::isCalculated)
                && branches.stream().noneMatch(branch -> sql.type(branch).kind() == Kind.OTHER);
    }

    void visit(Node node) {
        if (node instanceof Select.SortKey key) {
            compared(key.value());
        } else if (node instanceof Expr.Between || node instanceof Expr.In) {
            compared((Expr) node.children().get(0));
        } else if (node instanceof Expr.Binary binary) {
            binary(binary);
        } else if (node instanceof Expr.Cast cast) {
            cast(cast);
        } else if (node instanceof Expr.Name || node instanceof Expr.Literal) {
            atom((Expr) node);
        } else if (node instanceof Expr.Unary minus && minus.prefix() == Expr.Unary.Prefix.MINUS) {
            wrap(minus, minus.operand(), exact -> DecimalFunctions.call("subtract", true, "0", exact));
        } else if (node instanceof Expr value && !digits.isEmpty()) {
            choice(value);
        }
        if (node instanceof Expr.Call call && !call.arguments().isEmpty()) {
            function(call, SqlNames.lower(call.name()), call.arguments());
        }
    }

    private void atom(Expr atom) {
        Reference reference = sql.references.get(atom);
        Expr aliased = reference == null ? null : reference.column().value();
        if (aliased != null && isCalculated(aliased)) {
            // The column of the result may become a text.
            compared(aliased);
            edits.replace(atom, "(" + edits.text(aliased) + ")");
        } else if (reference == null
                && atom instanceof Expr.Literal number
                && sql.type(number).isLiteral()) {
            String text = Types.digits(number);
            digits.put(number, new Digits(SHORT.matcher(text).matches() ? text : SqlNames.literal(text), false));
        }
    }

    /** Gives an expression digits if its operand has them. */
    private void wrap(Expr node, Expr operand, UnaryOperator<String> call) {
        Digits inner = digits.get(operand);
        if (inner != null) {
            digits.put(node, new Digits(call.apply(inner.sql), inner.isCalculated));
        }
    }

    private void choice(Expr node) {
        List<Expr> branches = sql.branches(node);
        if (!Collections.disjoint(digits.keySet(), branches)) {
            ValueType type = sql.type(node);
            Map<Span, String> parts = new HashMap<>();
            branches.forEach(branch -> parts.put(branch.span(), type.hasScale() ? exact(branch) : withScale(branch)));
            digits.put(node, new Digits(edits.text(node, parts), areCalculated(branches, type)));
        }
    }

    private void binary(Expr.Binary node) {
        if (node.operator().isArithmetic()) {
            arithmetic(node, node.left(), node.operator(), node.right());
        } else if (node.operator() == Operator.CONCATENATE) {
            asText(node.left());
            asText(node.right());
        } else if (node.operator().isComparison()) {
            compared(node.left());
            compared(node.right());
        }
    }

    private void arithmetic(Expr node, Expr left, Operator operator, Expr right) {
        ValueType type = sql.type(node);
        if (!type.isDecimal() && (!type.isLiteral() || operator == Operator.REMAINDER)) {
            return;
        }
        boolean divides = operator == Operator.DIVIDE || operator == Operator.REMAINDER;
        String name = SqlNames.lower(operator.name())
                + (divides && !(mayFail && type.isDecimal()) ? DecimalFunctions.OR_NULL : "");
        // Where only the values tell the scale of the result, they must have their own.
        Function<Expr, String> argument =
                type.hasScale() || operator == Operator.DIVIDE ? this::exact : this::withScale;
        call(node, name, argument.apply(unchecked(left)), argument.apply(unchecked(right)));
        Units units = Units.of(sql, edits, node);
        if (units != null) {
            edits.replace(node, units.orElse(edits.text(node)));
        }
        if (left instanceof Expr.Binary && type.isDecimal()) {
            // Otherwise a chain of operators would keep each of its beginnings.
            edits.forget(left);
            digits.remove(left);
        }
    }

    private void call(Expr node, String name, String... arguments) {
        boolean isDecimal = sql.type(node).isDecimal();
        if (isDecimal) {
            edits.replace(node, DecimalFunctions.call(name, false, arguments));
        }
        digits.put(node, new Digits(DecimalFunctions.call(name, true, arguments), isDecimal));
    }

    /** Gives a decimal that becomes a text its scale. */
    private void asText(Expr value) {
        if (needsScale(value) || (sql.type(value).isDecimal() && hasDigits(value))) {
            edits.replace(value, withScale(value));
        }
    }

    private void cast(Expr.Cast cast) {
        Expr value = cast.value();
        DecimalType decimal = DecimalType.of(cast.type());
        if (decimal == null) {
            if (Affinity.of(cast.type(), false) == Affinity.TEXT) {
                asText(value);
            }
            String instead = CASTS.get(SqlNames.lower(cast.type()));
            if (instead != null) {
                String text = edits.text(value);
                String once = "(SELECT " + instead.replace("@", "value") + " FROM (SELECT " + text + " AS value))";
                edits.replace(cast, edits.isRepeatable(value) ? instead.replace("@", text) : once);
            }
        } else if (decimal.precision() > 0) {
            call(cast, "cast", exact(value), String.valueOf(decimal.precision()), String.valueOf(decimal.scale()));
            // A comparison converts a text on its other side only for a CAST.
            edits.replace(cast, "CAST(" + edits.text(cast) + " AS NUMERIC)");
        } else if (!readsText(cast)) {
            digits.put(cast, new Digits(exact(value), isCalculated(value)));
        } else {
            // SQLite would make 0 of a text that is no number. A parameter has been a decimal, as a rule.
            calculated(cast, DecimalFunctions.call("add", true, exact(value), "0"));
            String text = edits.operand(value);
            String checked = DecimalFunctions.call("add", false, text, "0");
            if (value instanceof Expr.Name) {
                String isNumber = text + " = CAST(" + text + " AS NUMERIC)";
                edits.replace(cast, "CAST(iif(" + isNumber + ", " + text + ", " + checked + ") AS NUMERIC)");
            } else if (sql.type(value).kind() != Kind.ANY) {
                edits.replace(cast, "CAST(" + checked + " AS NUMERIC)");
            }
        }
    }

    /** Returns whether an expression casts what may be a text to a decimal without a precision. */
    private boolean readsText(Expr node) {
        if (!mayFail || !(node instanceof Expr.Cast cast)) {
            return false;
        }
        Kind from = sql.type(cast.value()).kind();
        return (from == Kind.OTHER || from == Kind.ANY) && Types.isPlainDecimal(cast);
    }

    /** Leaves out the cast of a text for a function that checks its arguments itself. */
    private Expr unchecked(Expr argument) {
        return readsText(argument.bare()) ? ((Expr.Cast) argument.bare()).value() : argument;
    }

    /** Leaves the cast of a text to SQLite where it is only compared, since an index may have it. */
    private void compared(Expr value) {
        if (!digits.isEmpty() && readsText(value.bare())) {
            edits.forget(value.bare());
        }
    }

    private void function(Expr.Call call, String name, List<Expr> arguments) {
        ValueType type = sql.type(call);
        Expr first = arguments.get(0);
        boolean isUnary = arguments.size() == 1;
        Expr last = arguments.get(arguments.size() - 1);
        switch (name) {
            case "concat", "concat_ws", "group_concat", "string_agg" -> arguments.forEach(this::asText);
            case "mod" -> {
                if (type.kind() == Kind.INTEGER) { // SQLite's function calculates with REALs
                    edits.replace(call, "(" + edits.operand(first) + " % " + edits.operand(last) + ")");
                } else {
                    arithmetic(call, first, Operator.REMAINDER, last);
                }
            }
            case "sign" -> {
                if (type.kind() == Kind.REAL) {
                    edits.replace(call, "CAST(" + edits.text(call) + " AS REAL)");
                }
            }
            default -> {
                if (type.isDecimal() && (isUnary || call.over() == null)) {
                    decimalFunction(call, name, arguments);
                }
            }
        }
    }

    private void decimalFunction(Expr.Call call, String name, List<Expr> arguments) {
        Expr first = arguments.get(0);
        switch (name + "/" + Math.min(arguments.size(), 3)) {
            case "sum/1", "avg/1" -> aggregate(call, name, first);
            case "round/1" -> call(call, name, exact(unchecked(first)), "0");
            case "round/2", "trunc/2" -> call(call, name, exact(unchecked(first)), edits.text(arguments.get(1)));
            case "trunc/1" -> wrap(call, first, exact -> DecimalFunctions.call(name, true, exact, "0"));
            case "abs/1", "floor/1", "ceil/1", "ceiling/1" ->
                wrap(call, first, exact -> DecimalFunctions.call(name.replace("ing", ""), true, exact));
            case "min/1", "max/1" -> extreme(call, name, first);
            case "min/2", "min/3" -> pairs(call, "least");
            case "max/2", "max/3" -> pairs(call, "greatest");
            case "nullif/2" -> pairs(call, name);
            default -> {
                if (Extremes.isExtreme(name)) {
                    pairs(call, name);
                }
            }
        }
    }

    /** Gives digits to a function that compares its arguments, and whose nearest number SQLite finds by itself. */
    private void pairs(Expr.Call call, String name) {
        if (areCalculated(call.arguments(), sql.type(call))) {
            calculated(
                    call,
                    call.arguments().stream()
                            .map(this::withScale)
                            .reduce((left, right) -> DecimalFunctions.call(name, true, left, right))
                            .orElseThrow());
        }
    }

    /** With its own min or max, SQLite takes the other columns from the row that has it. */
    private void extreme(Expr.Call call, String name, Expr value) {
        compared(value);
        if (call.over() == null && hasDigits(value) && !value.has(Select.class)) {
            String inJava = with(call, DecimalFunctions.name(name, true), exactOnce(value));
            wrap(call, value, exact -> "iif(" + edits.text(call) + " IS NULL, NULL, " + inJava + ")");
        }
    }

    /** Returns a call of another aggregate with another argument, and with the same DISTINCT, FILTER and OVER. */
    private String with(Expr.Call call, String name, String argument) {
        return name + "(" + (call.distinct() ? "DISTINCT " : "") + argument
                + edits.text(call.arguments().get(0).span().end(), call.span().end());
    }

    private void aggregate(Expr.Call call, String name, Expr value) {
        String exact = exact(unchecked(value));
        Units units = call.distinct() || call.filter() != null ? null : Units.of(sql, edits, value);
        String count;
        if (call.over() != null) {
            // The driver ends the process if a window function in Java has an empty frame. SQLite adds integers
            // exactly.
            count = with(call, "count", edits.text(value));
            String[] sums = IntStream.range(0, DecimalFunctions.PARTS)
                    .mapToObj(part -> with(call, "sum", DecimalFunctions.PART + "(" + exact + ", " + part + ")"))
                    .toArray(String[]::new);
            call(call, "of_parts", sums);
        } else if (units != null) {
            count = "count(" + (value instanceof Expr.Name ? edits.text(value) : units.sql()) + ")";
            edits.replace(call, units.sum(exact, false, hasOneGroup()));
            calculated(call, units.sum(exact, true, hasOneGroup()));
        } else {
            // Equal decimals may have different texts.
            String argument = call.distinct() ? edits.text(value) : exact;
            calculated(call, with(call, DecimalFunctions.name(name, true), argument));
            edits.replace(call, with(call, DecimalFunctions.name(name, false), argument));
            return;
        }
        if (name.equals("avg")) {
            call(call, "divide", exact(call), count);
        }
    }

    private boolean hasOneGroup() {
        return sql.parsed.tree() instanceof Select select
                && sql.results.size() == 1
                && select.terms().get(0) instanceof Select.Core core
                && core.groupBy().isEmpty();
    }
}
