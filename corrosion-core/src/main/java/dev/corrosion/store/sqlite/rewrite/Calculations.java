package dev.corrosion.store.sqlite.rewrite;

import static dev.corrosion.store.sqlite.rewrite.EditedSql.words;

import dev.corrosion.sql.Affinity;
import dev.corrosion.sql.DecimalType;
import dev.corrosion.sql.Decimals;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.store.sqlite.rewrite.ValueType.Kind;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Gives types to operators and functions, and replaces those of decimals. Each method is called just after its last token. */
final class Calculations {

    private static final Set<String> CHOICES = words("coalesce ifnull");
    private static final Set<String> ESTIMATED = words("abs coalesce ifnull round");
    private static final Set<String> LIKE_ANY = words("min max");
    private static final Set<String> LIKE_FIRST =
            words("abs nullif lag lead first_value last_value nth_value likely unlikely likelihood");
    private static final Set<String> WHOLE = words("ceil ceiling floor trunc");
    private static final Set<String> TEXTS = words("concat concat_ws group_concat string_agg");
    private static final Set<String> INTEGERS = words("count length instr sign row_number rank dense_rank ntile");
    private static final Set<String> REALS = words("avg total round mod julianday sqrt exp ln log log2 log10 pow power"
            + " pi sin cos tan asin acos atan atan2 degrees radians percent_rank cume_dist");

    private static final String TRUTH =
            "(lower(trim(@)) IN ('t', 'true', 'y', 'yes', 'on') OR CAST(@ AS NUMERIC) <> 0)";

    /** SQL for casts to types that SQLite lacks, and for which it would read a number from the start of a text. */
    private static final Map<String, String> CASTS = Map.of(
            "uuid", "lower(@)", "boolean", TRUTH, "bool", TRUTH, "json", "CAST(@ AS TEXT)", "jsonb", "CAST(@ AS TEXT)");

    private final EditedSql sql;

    Calculations(EditedSql sql) {
        this.sql = sql;
    }

    Operand plain(int first, ValueType type) {
        return new Operand(first, sql.at - 1, type);
    }

    Operand literal(int token) {
        String text = sql.token(token).text().replace("_", "");
        boolean whole = text.length() < 19 && text.chars().allMatch(Character::isDigit);
        if (whole) {
            return plain(token, ValueType.INTEGER).with(new Formula.Literal(text, new BigDecimal(text)));
        }
        if (text.startsWith("0x") || text.startsWith("0X")) {
            return plain(token, ValueType.INTEGER);
        }
        // With a large exponent, it is the way to write infinity.
        BigDecimal value = text.matches(".*[eE][+-]?\\d{3,}") || text.length() > Decimals.MAX_DIGITS / 2
                ? null
                : Decimals.of(text);
        if (value == null) {
            return plain(token, ValueType.REAL);
        }
        if (text.chars().allMatch(Character::isDigit) && Decimals.nearest(value) instanceof Long) {
            return plain(token, ValueType.INTEGER);
        }
        Kind kind = value.stripTrailingZeros().scale() > 0 ? Kind.FRACTION : Kind.POINT;
        return new Operand(
                token,
                token,
                new ValueType(kind, value.scale()),
                SqlNames.literal(text),
                false,
                new Formula.Literal(text, value));
    }

    Operand negated(int first, Operand value) {
        String digits = value.digits() == null ? null : DecimalFunctions.call("subtract", true, "0", value.digits());
        Formula formula = value.formula();
        return new Operand(first, value.last(), value.type(), digits, value.calculated())
                .with(formula == null ? null : new Formula.Negation(formula));
    }

    Operand arithmetic(int first, Operand left, String operator, Operand right) {
        ValueType type = left.type().apply(operator, right.type());
        Formula one = left.formula();
        Formula other = right.formula();
        Operand result = operation(first, left, operator, right, type)
                .with(one == null || other == null ? null : new Formula.Operation(one, operator, other, type));
        Units units = Units.of(result);
        if (units != null) {
            sql.replace(first, result.last(), units.orElse(result.number(sql)));
        }
        return result;
    }

    private Operand operation(int first, Operand left, String operator, Operand right, ValueType type) {
        if (!type.isDecimal() && (!type.isLiteral() || operator.equals("%"))) {
            return plain(first, type);
        }
        String name =
                switch (operator) {
                    case "+" -> "add";
                    case "-" -> "subtract";
                    case "*" -> "multiply";
                    case "/" -> "divide";
                    default -> "remainder";
                };
        // Where only the values tell the scale of the result, they must have their own.
        return type.hasScale() || operator.equals("/")
                ? call(first, type, name, left.exact(sql), right.exact(sql))
                : call(first, type, name, withScale(left), withScale(right));
    }

    private Operand call(int first, ValueType type, String name, String... arguments) {
        if (type.isDecimal()) {
            sql.replace(first, sql.at - 1, DecimalFunctions.call(name, false, arguments));
        }
        return new Operand(first, sql.at - 1, type, DecimalFunctions.call(name, true, arguments), type.isDecimal());
    }

    private String withScale(Operand value) {
        return value.type().isDecimal() && value.type().scale() > 0
                ? DecimalFunctions.TEXT + "(" + value.exact(sql) + ", "
                        + value.type().scale() + ")"
                : value.exact(sql);
    }

    /** Gives a decimal that becomes a text its scale. */
    void asText(Operand value) {
        if (value.type().isDecimal() && (value.digits() != null || value.type().scale() > 0)) {
            sql.replace(value.first(), value.last(), withScale(value));
        }
    }

    Operand cast(int first, Operand value, String declared) {
        DecimalType decimal = DecimalType.of(declared);
        if (decimal == null) {
            if (Affinity.of(declared, false) == Affinity.TEXT) {
                asText(value);
            }
            String instead = CASTS.get(SqlNames.lower(declared));
            if (instead != null) {
                sql.replace(first, sql.at - 1, instead.replace("@", value.number(sql)));
            }
            return plain(first, ValueType.declared(declared));
        }
        if (decimal.precision() == 0) {
            int scale = value.type().kind() == Kind.INTEGER
                    ? Decimals.ANY_SCALE
                    : value.type().scale();
            Formula formula = value.formula();
            return new Operand(first, sql.at - 1, ValueType.decimal(scale), value.exact(sql), value.calculated())
                    .with(formula == null ? null : new Formula.Cast(formula, declared));
        }
        Operand rounded = call(
                first,
                ValueType.decimal(decimal.scale()),
                "cast",
                value.exact(sql),
                String.valueOf(decimal.precision()),
                String.valueOf(decimal.scale()));
        // A comparison converts a text on its other side only for a CAST.
        sql.replace(first, rounded.last(), "CAST(" + rounded.number(sql) + " AS NUMERIC)");
        return rounded;
    }

    /** Returns an expression whose value is that of one of its parts. */
    Operand choice(int first, List<Operand> parts) {
        ValueType type = parts.stream().map(Operand::type).reduce(ValueType::or).orElse(ValueType.OTHER);
        if (parts.stream().allMatch(part -> part.digits() == null)) {
            return plain(first, type);
        }
        StringBuilder digits = new StringBuilder();
        int next = first;
        for (Operand part : parts) {
            digits.append(sql.text(next, part.first() - 1)).append(' ');
            digits.append(type.hasScale() ? part.exact(sql) : withScale(part)).append(' ');
            next = part.last() + 1;
        }
        // A result could not tell digits from a text of the user.
        boolean calculated = type.isDecimal()
                && parts.stream().anyMatch(Operand::calculated)
                && parts.stream().noneMatch(part -> part.type().kind() == Kind.OTHER);
        return new Operand(first, sql.at - 1, type, digits + sql.text(next, sql.at - 1), calculated);
    }

    /** @param close index of the parenthesis after the arguments, which FILTER and OVER follow */
    Operand function(int first, String name, List<Operand> arguments, int close, boolean window) {
        Operand result = result(first, name, arguments, close, window);
        Formula value = arguments.isEmpty() || window ? null : arguments.get(0).formula();
        if (value == null || !ESTIMATED.contains(name)) {
            return result;
        }
        return arguments.size() == 2 && arguments.get(1).formula() instanceof Formula.Literal second
                ? result.with(new Formula.Call(name, value, second))
                : result.with(arguments.size() == 1 ? new Formula.Call(name, value, null) : null);
    }

    private Operand result(int first, String name, List<Operand> arguments, int close, boolean window) {
        int count = arguments.size();
        ValueType type = count == 0 ? ValueType.OTHER : arguments.get(0).type();
        if (count == 1 && type.isDecimal() && (name.equals("sum") || name.equals("avg"))) {
            return aggregate(first, name, arguments.get(0), close, window);
        }
        if (name.equals("round") && (count == 1 || count == 2) && (type.isDecimal() || type.kind() == Kind.FRACTION)) {
            return rounded(
                    first,
                    name,
                    arguments.get(0),
                    count == 1 ? "0" : arguments.get(1).number(sql));
        }
        if (name.equals("mod")
                && count == 2
                && type.apply("%", arguments.get(1).type()).isDecimal()) {
            return arithmetic(first, arguments.get(0), "%", arguments.get(1));
        }
        if (name.equals("mod")
                && count == 2
                && arguments.stream().allMatch(one -> one.type().kind() == Kind.INTEGER)) {
            // SQLite's function calculates with REALs.
            sql.replace(
                    first,
                    close,
                    "((" + arguments.get(0).number(sql) + ") % ("
                            + arguments.get(1).number(sql) + "))");
            return plain(first, ValueType.INTEGER);
        }
        if (CHOICES.contains(name)) {
            return choice(first, arguments);
        }
        if (name.equals("iif") || name.equals("if")) {
            return choice(
                    first,
                    IntStream.range(1, count)
                            .filter(i -> i % 2 == 1 || i == count - 1)
                            .mapToObj(arguments::get)
                            .toList());
        }
        if (TEXTS.contains(name)) {
            arguments.forEach(this::asText);
        }
        if (type.isDecimal() && name.equals("trunc") && count == 2) {
            return rounded(first, "trunc", arguments.get(0), arguments.get(1).number(sql));
        }
        String digits = type.isDecimal() && !window ? digits(first, name, arguments, close) : null;
        if (digits != null) {
            return new Operand(
                    first,
                    sql.at - 1,
                    WHOLE.contains(name) ? ValueType.decimal(0) : type,
                    digits,
                    arguments.get(0).calculated());
        }
        if (LIKE_ANY.contains(name)) {
            return plain(first, arguments.stream().map(Operand::type).reduce(type, ValueType::or));
        }
        if (WHOLE.contains(name)) {
            return plain(first, type.isDecimal() ? ValueType.decimal(0) : type);
        }
        if (name.equals("sign") && (type.isDecimal() || type.kind() == Kind.FRACTION)) {
            return plain(first, ValueType.decimal(0));
        }
        if (name.equals("sign") && type.kind() == Kind.REAL) {
            sql.replace(first, close, "CAST(" + sql.text(first, close) + " AS REAL)");
            return plain(first, type);
        }
        if (LIKE_FIRST.contains(name) || name.equals("sum")) {
            return plain(first, type);
        }
        return plain(
                first,
                INTEGERS.contains(name) ? ValueType.INTEGER : REALS.contains(name) ? ValueType.REAL : ValueType.OTHER);
    }

    private Operand rounded(int first, String name, Operand value, String digits) {
        int scale = digits.matches("\\d{1,3}") ? Integer.parseInt(digits) : Decimals.ANY_SCALE;
        return call(first, ValueType.decimal(scale), name, value.exact(sql), digits);
    }

    /** Returns SQL with all digits for a function whose nearest number SQLite finds by itself; null if there is none. */
    private @Nullable String digits(int first, String name, List<Operand> arguments, int close) {
        String value = arguments.get(0).digits();
        if (value == null || arguments.size() != (name.equals("nullif") ? 2 : 1)) {
            return null;
        }
        String own = "iif(" + sql.text(first, sql.at - 1) + " IS NULL, NULL, ";
        return switch (name) {
            case "abs", "floor", "ceil" -> DecimalFunctions.call(name, true, value);
            case "ceiling" -> DecimalFunctions.call("ceil", true, value);
            case "trunc" -> DecimalFunctions.call(name, true, value, "0");
            case "nullif" -> own + value + ")";
            // With its own min or max, SQLite takes the other columns from the row that has it.
            case "min", "max" ->
                own + DecimalFunctions.name(name, true) + "(" + arguments.get(0).exactOnce(sql)
                        + sql.text(close, sql.at - 1) + ")";
            default -> null;
        };
    }

    private Operand aggregate(int first, String name, Operand value, int close, boolean window) {
        ValueType type = name.equals("sum") ? value.type() : ValueType.decimal(Decimals.ANY_SCALE);
        int last = sql.at - 1;
        if (window) {
            // The driver ends the process if a window function in Java has an empty frame. SQLite adds integers
            // exactly.
            String over = sql.text(close, last);
            List<String> sums = new ArrayList<>();
            for (int part = 0; part < DecimalFunctions.PARTS; part++) {
                sums.add("sum(" + DecimalFunctions.PART + "(" + value.exact(sql) + ", " + part + ")" + over);
            }
            return total(
                    first, name, type, "count(" + value.number(sql) + over, "of_parts", sums.toArray(String[]::new));
        }
        Units units = value.first() == first + 2 && value.last() == last - 1 ? Units.of(value) : null;
        if (units != null) {
            return total(first, name, type, units.count(), DecimalFunctions.OF_UNITS, units.sum(value.exact(sql)));
        }
        // Equal decimals may have different texts.
        String argument = sql.word(value.first() - 1).equals("DISTINCT") ? value.number(sql) : value.exact(sql);
        String rest = sql.text(first + 1, value.first() - 1) + " " + argument + " " + sql.text(value.last() + 1, last);
        sql.replace(first, last, DecimalFunctions.name(name, false) + rest);
        return new Operand(first, last, type, DecimalFunctions.name(name, true) + rest, true);
    }

    /** Returns a {@code sum} or {@code avg}, whose sum a function puts together from SQLite's sums of integers. */
    private Operand total(int first, String name, ValueType type, String count, String function, String[] parts) {
        return name.equals("sum")
                ? call(first, type, function, parts)
                : call(first, type, "divide", DecimalFunctions.call(function, true, parts), count);
    }

    /** Returns SQL that rounds a value for the column which stores it. */
    static String stored(String value, DecimalType type, String column) {
        return DecimalFunctions.STORE + "(" + value + ", " + type.precision() + ", " + type.scale() + ", "
                + SqlNames.literal(column) + ")";
    }
}
