package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.sql.DecimalType;
import dev.corrosion.sql.Decimals;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.TimeSql;
import dev.corrosion.sql.TimeType;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.Operator;
import dev.corrosion.store.sqlite.rewrite.TypedSql.Reference;
import dev.corrosion.store.sqlite.rewrite.ValueType.Kind;
import dev.corrosion.values.internal.TimeForms;
import java.math.BigDecimal;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Derives the type of an expression from those of its parts. */
final class Types {

    private static final Set<String> INTEGERS =
            Set.of("count length instr row_number rank dense_rank ntile".split(" ", -1));
    private static final Set<String> REALS =
            Set.of(("total julianday sqrt exp ln log log2 log10 pow power pi sin cos tan asin acos"
                            + " atan atan2 degrees radians percent_rank cume_dist")
                    .split(" ", -1));

    /** With a large exponent, a number is the way to write infinity. */
    private static final Pattern INFINITE = Pattern.compile(".*[eE][+-]?\\d{3,}");

    private Types() {}

    static ValueType of(TypedSql sql, Expr node) {
        Reference reference = sql.references.get(node);
        if (reference != null) {
            return reference.column().type();
        } else if (node instanceof Expr.Name name) {
            boolean isTruth = SqlNames.same(name.column(), "true") || SqlNames.same(name.column(), "false");
            return isTruth ? ValueType.INTEGER : ValueType.OTHER;
        } else if (node instanceof Expr.Parameter) {
            return ValueType.ANY;
        } else if (node instanceof Expr.Literal literal) {
            return switch (literal.kind()) {
                case NULL -> ValueType.ANY;
                case NUMBER -> ofNumber(digits(literal));
                case TEXT, BLOB -> ValueType.OTHER;
            };
        } else if (node instanceof Expr.Binary binary) {
            return binary(sql.type(binary.left()), binary.operator(), sql.type(binary.right()));
        } else if (node instanceof Expr.CurrentTime present) {
            return ValueType.of(TimeType.of(present.keyword().substring("CURRENT_".length())));
        } else if (node instanceof Expr.Unary minus && minus.prefix() == Expr.Unary.Prefix.MINUS) {
            return sql.type(minus.operand());
        } else if (node instanceof Expr.Cast cast) {
            return cast(sql, cast);
        } else if (node instanceof Expr.Subquery query) {
            List<Column> columns = sql.columns(query.select());
            return columns.size() == 1 ? columns.get(0).type() : ValueType.OTHER;
        }
        List<Expr> branches = sql.branches(node);
        if (!branches.isEmpty() || node instanceof Expr.Parentheses) {
            return either(sql, branches);
        }
        return node instanceof Expr.Call call ? call(sql, call) : ValueType.INTEGER;
    }

    /** Returns a number without its separators. */
    static String digits(Expr.Literal number) {
        return number.text().replace("_", "");
    }

    /** Returns the value of a decimal literal; otherwise null. */
    static @Nullable BigDecimal number(TypedSql sql, Expr value) {
        boolean isNumber = value instanceof Expr.Literal literal && literal.kind() == Expr.Literal.Kind.NUMBER;
        return isNumber && sql.type(value).kind() != Kind.REAL && !sql.references.containsKey(value)
                ? Decimals.of(digits((Expr.Literal) value))
                : null;
    }

    /** Returns whether a cast makes a decimal without rounding it. */
    static boolean isPlainDecimal(Expr.Cast cast) {
        DecimalType type = DecimalType.of(cast.type());
        return type != null && type.precision() == 0;
    }

    private static ValueType ofNumber(String text) {
        boolean isWhole = text.indexOf('.') < 0 && text.indexOf('e') < 0 && text.indexOf('E') < 0;
        if ((isWhole && text.length() < 19) || text.regionMatches(true, 0, "0x", 0, 2)) {
            return ValueType.INTEGER;
        }
        BigDecimal value =
                INFINITE.matcher(text).matches() || text.length() > Decimals.MAX_DIGITS / 2 ? null : Decimals.of(text);
        if (value == null) {
            return ValueType.REAL;
        }
        return isWhole && Decimals.nearest(value) instanceof Long
                ? ValueType.INTEGER
                : new ValueType(value.stripTrailingZeros().scale() > 0 ? Kind.FRACTION : Kind.POINT, value.scale());
    }

    private static ValueType binary(ValueType left, Operator operator, ValueType right) {
        return switch (operator) {
            case CONCATENATE, JSON_PART, JSON_VALUE -> ValueType.OTHER;
            default -> operator.isArithmetic() ? left.apply(operator, right) : ValueType.INTEGER;
        };
    }

    private static ValueType cast(TypedSql sql, Expr.Cast cast) {
        ValueType value = sql.type(cast.value());
        ValueType type = ValueType.declared(cast.type());
        if (type.time() == TimeType.TIMESTAMP && (value.time() == TimeType.DATE || isLocalText(sql, cast.value()))) {
            return new ValueType(type.kind(), type.scale(), type.time(), Set.of(ValueType.CALCULATED_LOCAL));
        }
        return type.isDecimal() && !type.hasScale() && value.kind() != Kind.INTEGER
                ? ValueType.decimal(value.scale())
                : type;
    }

    private static boolean isLocalText(TypedSql sql, Expr value) {
        String literal = sql.literal(value);
        return literal != null
                && TimeForms.parse(TimeTexts.normalized(SqlNames.textOf(literal))) instanceof LocalDateTime;
    }

    /** Returns the type of a value that is one of these. Beside a column of times, the text of a time is one too. */
    static ValueType either(TypedSql sql, List<Expr> values) {
        if (values.size() == 1) {
            return sql.type(values.get(0));
        }
        boolean hasTime = values.stream().anyMatch(value -> sql.type(value).time() != null);
        return values.stream()
                .filter(value -> !hasTime || !isTimeText(sql, value.bare()))
                .map(sql::type)
                .reduce(ValueType::or)
                .orElse(ValueType.OTHER);
    }

    private static boolean isTimeText(TypedSql sql, Expr value) {
        String literal = sql.literal(value);
        return literal == null
                ? (value instanceof Expr.Call call && SqlNames.same(call.name(), "datetime"))
                        || Set.of(TimeSql.WRITTEN, TimeSql.WRITTEN_IN_UTC).contains(sql.mark(value))
                : Stream.of(TimeType.TIMESTAMP, TimeType.TIME)
                        .anyMatch(type -> TimeTexts.isTime(SqlNames.textOf(literal), type));
    }

    private static ValueType call(TypedSql sql, Expr.Call call) {
        String name = SqlNames.lower(call.name());
        List<Expr> arguments = call.arguments();
        ValueType first = arguments.isEmpty() ? ValueType.OTHER : sql.type(arguments.get(0));
        ValueType number = first.time() == null ? first : ValueType.OTHER; // a column of times may have milliseconds
        boolean isExact = first.isDecimal() || first.kind() == Kind.FRACTION;
        return switch (name) {
            case "sum" -> isExact ? ValueType.decimal(first.scale()) : number;
            case "abs" -> number;
            case "avg" -> isExact ? ValueType.decimal(Decimals.ANY_SCALE) : ValueType.REAL;
            case "round" -> isExact ? rounded(arguments) : ValueType.REAL;
            case "ceil", "ceiling", "floor", "trunc" -> first.isDecimal() ? rounded(arguments) : number;
            case "sign" -> isExact ? ValueType.decimal(0) : first.kind() == Kind.REAL ? first : ValueType.INTEGER;
            case "mod" -> {
                ValueType type = arguments.size() == 2
                        ? first.apply(Operator.REMAINDER, sql.type(arguments.get(1)))
                        : ValueType.REAL;
                yield type.isDecimal() || type.kind() == Kind.INTEGER ? type : ValueType.REAL;
            }
            case "min", "max", Extremes.LEAST, Extremes.GREATEST -> either(sql, arguments);
            case "nullif" -> first;
            case "date" -> ValueType.of(TimeType.DATE);
            default ->
                INTEGERS.contains(name) ? ValueType.INTEGER : REALS.contains(name) ? ValueType.REAL : ValueType.OTHER;
        };
    }

    private static ValueType rounded(List<Expr> arguments) {
        String digits =
                arguments.size() == 1 ? "0" : arguments.get(1) instanceof Expr.Literal literal ? literal.text() : "";
        return ValueType.decimal(digits.matches("\\d{1,3}") ? Integer.parseInt(digits) : Decimals.ANY_SCALE);
    }
}
