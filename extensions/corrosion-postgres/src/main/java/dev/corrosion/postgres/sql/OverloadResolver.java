package dev.corrosion.postgres.sql;

import static dev.corrosion.postgres.type.PgType.BOOL;
import static dev.corrosion.postgres.type.PgType.BPCHAR;
import static dev.corrosion.postgres.type.PgType.BYTEA;
import static dev.corrosion.postgres.type.PgType.DATE;
import static dev.corrosion.postgres.type.PgType.FLOAT4;
import static dev.corrosion.postgres.type.PgType.FLOAT8;
import static dev.corrosion.postgres.type.PgType.INT4;
import static dev.corrosion.postgres.type.PgType.INT8;
import static dev.corrosion.postgres.type.PgType.INTERVAL;
import static dev.corrosion.postgres.type.PgType.JSONB;
import static dev.corrosion.postgres.type.PgType.TEXT;
import static dev.corrosion.postgres.type.PgType.TIME;
import static dev.corrosion.postgres.type.PgType.TIMESTAMP;
import static dev.corrosion.postgres.type.PgType.TIMESTAMPTZ;
import static dev.corrosion.postgres.type.PgType.UNKNOWN;

import dev.corrosion.postgres.sql.Expr.Op;
import dev.corrosion.postgres.sql.routines.Errors;
import dev.corrosion.postgres.sql.routines.Lists;
import dev.corrosion.postgres.sql.routines.Routine;
import dev.corrosion.postgres.sql.routines.Routines;
import dev.corrosion.postgres.sql.routines.TextFunctions;
import dev.corrosion.postgres.sql.routines.Types;
import dev.corrosion.postgres.type.PgException;
import dev.corrosion.postgres.type.PgType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/** Chooses the operator or function for a name and the types of its arguments. */
final class OverloadResolver {
    /** SQLite passes at most 100 arguments to a function. */
    private static final int MAX_ARGUMENTS = 90;

    /** Costs of converting an argument. The routine with the lowest sum is chosen, and of equal ones the first. */
    private static final int WIDENED = 10;

    private static final int TOLERATED = 100;
    private static final int IMPOSSIBLE = 10_000;

    /** Beginnings of the names of functions that PostgreSQL has, to tell what is not supported from what is misspelt. */
    private static final Pattern OF_POSTGRES = Pattern.compile(
            "json|array_|regexp_|regr_|to_|make_|justify_|stddev|var|covar_|corr|bit_|string_|sha\\d|md5|age$|ts|"
                    + "a?(sin|cos|tan|cot)|cbrt|div$|gcd|lcm|factorial|(min_|trim_)?scale|width_|initcap|reverse|translate|"
                    + "convert|[gs]et_b|num_n|row_to|isfinite|(next|curr|set|last)val|current_time|localtime|log$|date_|xml");

    private final Analysis analysis;

    OverloadResolver(Analysis analysis) {
        this.analysis = analysis;
    }

    Expr call(String name, Expr... arguments) {
        return call(name, List.of(arguments));
    }

    Expr call(String name, List<Expr> arguments) {
        Routine best = null;
        long lowest = IMPOSSIBLE;
        for (Routine routine : Routines.named(name)) {
            long cost = routine.accepts(arguments.size()) ? 0 : IMPOSSIBLE;
            for (int i = 0; i < arguments.size() && cost < lowest; i++) {
                cost += cost(arguments.get(i), routine.parameter(i));
            }
            if (cost < lowest) {
                best = routine;
                lowest = cost;
            }
        }
        if (best == null) {
            throw undefined(name, arguments);
        }
        List<Expr> converted = new ArrayList<>();
        for (Expr argument : arguments) {
            converted.add(analysis.casts.to(argument, best.parameter(converted.size())));
        }
        return apply(best, converted);
    }

    Expr apply(Routine routine, List<Expr> arguments) {
        return new Expr.Call(
                routine,
                routine.zoned() ? Lists.concat(arguments, List.of(Expr.of(analysis.zone.getId()))) : arguments);
    }

    private static int cost(Expr argument, PgType wanted) {
        PgType type = Types.base(argument.type());
        int rank =
                wanted == TEXT ? 0 : wanted == FLOAT8 || wanted == TIMESTAMPTZ || wanted == PgType.TEXT_ARRAY ? 1 : 2;
        if (type == wanted && !(argument instanceof Expr.Untyped)) {
            return 0;
        } else if (wanted == UNKNOWN || wanted == FLOAT4) {
            return IMPOSSIBLE;
        } else if (type == UNKNOWN) {
            return 1 + rank;
        } else if (Types.widens(type, wanted)) {
            return WIDENED + rank;
        }
        // a column that is declared as INTEGER is a bigint here
        return (type == INT8 && wanted == INT4) || argument.mayHold(wanted) ? TOLERATED + rank : IMPOSSIBLE;
    }

    static PgException undefined(String name, List<Expr> arguments) {
        boolean function = Character.isLetter(name.charAt(0));
        boolean simple = arguments.stream()
                .map(Expr::type)
                .noneMatch(type -> Types.isArray(type)
                        || EnumSet.of(TIME, INTERVAL, JSONB, BYTEA).contains(type));
        boolean exists =
                OF_POSTGRES.matcher(name).lookingAt() || (Routines.named(name).isEmpty() ? !function : !simple);
        String call = (function ? "function " : "operator ")
                + name
                + '('
                + Lists.join(arguments, value -> value.type().typeName())
                + ')';
        return exists
                ? Errors.unsupported(call, "cast the arguments or calculate it in the application")
                : new PgException("42883", call + " does not exist or is not supported");
    }

    Expr inCatalog(String name, PgType type, List<Expr> arguments) {
        analysis.catalog.add(name);
        return new Expr.CatalogCall(name, type, Lists.map(arguments, analysis.casts::typed));
    }

    Expr operator(String name, List<Expr> operands) {
        if (operands.size() == 1) {
            return call(name, operands);
        }
        Expr left = operands.get(0);
        Expr right = operands.get(1);
        return switch (name) {
            case "=", "<>", "<", ">", "<=", ">=", "is" -> new Comparisons(analysis).compare(name, left, right);
            case "!~", "!~*", "!~~", "!~~*" -> Op.NOT.of(BOOL, operator(name.substring(1), operands));
            case "~", "~*" -> inCatalog(name.equals("~") ? "pg_regex" : "pg_iregex", BOOL, operands);
            case "~~", "~~*" -> {
                Expr escape = operands.size() > 2 ? analysis.casts.typed(operands.get(2)) : Expr.of("\\");
                // SQLite uses an index for a pattern only if it is a constant
                Expr glob = analysis.casts.typed(right) instanceof Expr.Constant constant
                                && constant.value() instanceof String pattern
                                && escape instanceof Expr.Constant mark
                                && mark.value() instanceof String character
                        ? Expr.of(TextFunctions.glob(pattern, character))
                        : call("$glob", right, escape);
                yield call(name, left.type() == BPCHAR ? left.as(TEXT) : left, glob);
            }
            default -> binary(name, left, right);
        };
    }

    private Expr binary(String name, Expr left, Expr right) {
        PgType first = Types.base((left instanceof Expr.Untyped ? right : left).type());
        PgType second = Types.base((right instanceof Expr.Untyped ? left : right).type());
        boolean untyped = left instanceof Expr.Untyped || right instanceof Expr.Untyped;
        // a literal has the type of the other side if there is such an operator
        PgType common = Types.common(first, second);
        boolean open = (first == UNKNOWN || second == UNKNOWN)
                && common != null
                && (common == UNKNOWN || Types.NUMBERS.contains(common));
        PgType both = first == second || open ? common : null;
        if (both == null || Routines.exact(name, List.of(both, both)) == null) {
            boolean texts = name.equals("||")
                    && !Types.isArray(first)
                    && !Types.isArray(second)
                    && (untyped || !Collections.disjoint(List.of(first, second), List.of(TEXT, UNKNOWN)));
            both = texts ? TEXT : null;
        }
        return both == null
                ? call(name, left, right)
                : call(name, analysis.casts.to(left, both), analysis.casts.to(right, both));
    }

    /** Analyses a function that is no aggregate and returns one value. */
    Expr function(String name, List<Expr> arguments) {
        Casts casts = analysis.casts;
        int count = arguments.size();
        if (name.startsWith("$") || name.startsWith("::")) {
            throw undefined(name, arguments);
        } else if (name.equals("coalesce") && count > 0) {
            List<Expr> values = casts.unified(arguments);
            return count == 1 ? values.get(0) : Op.COALESCE.of(values.get(0).type(), values);
        } else if (name.equals("nullif") && count == 2) {
            List<Expr> values = casts.compared(arguments);
            PgType first = arguments.get(0).type();
            PgType type = values.get(0).type();
            boolean kept =
                    (Types.isInteger(first) && Types.isInteger(type)) || first == FLOAT4 || Types.TIMES.contains(first);
            return casts.to(Op.NULLIF.of(type, values), kept ? first : type);
        } else if (name.equals("date") && count == 1) {
            return casts.to(arguments.get(0), DATE);
        }
        return switch (name) {
            case "greatest", "least" -> call(name, casts.unified(arguments));
            case "concat", "concat_ws", "format" -> call(name, Lists.map(arguments, this::output));
            case "quote_literal" -> call(name, Lists.map(arguments, value -> casts.to(value, TEXT)));
            case "json_build_object", "json_build_array" ->
                call(name, Lists.map(arguments, value -> call("to_json", value)));
            case "jsonb_build_object", "jsonb_build_array", "to_jsonb" ->
                casts.to(function(name.replace("jsonb", "json"), arguments), JSONB);
            case "now", "transaction_timestamp", "statement_timestamp", "clock_timestamp" -> call("now", arguments);
            case "current_date" -> casts.to(call("now", arguments), DATE);
            case "current_timestamp" ->
                count == 1 ? call("$fit", call("now"), arguments.get(0)) : call("now", arguments);
            case "localtimestamp" -> casts.to(function("current_timestamp", arguments), TIMESTAMP);
            case "pg_typeof" -> count == 1 ? Expr.of(arguments.get(0).type().typeName()) : call(name, arguments);
            default ->
                Routines.named(name).isEmpty() && CatalogFunctions.isKnown(name)
                        ? inCatalog(name, Objects.requireNonNullElse(CatalogFunctions.type(name), UNKNOWN), arguments)
                        : call(name, arguments);
        };
    }

    /** Returns the text that a client would receive. A boolean is t or f there, other than with a cast. */
    private Expr output(Expr value) {
        Expr text = value.type() == BPCHAR ? value.as(TEXT) : analysis.casts.to(value, TEXT);
        return value.type() == BOOL ? call("left", text, Expr.of(1)) : text;
    }

    /** Makes an array of values that have the type of its elements. */
    Expr array(List<Expr> items, PgType type) {
        if (items.size() <= MAX_ARGUMENTS) {
            return items.isEmpty()
                    ? new Expr.Constant("[]", type)
                    : call("$array", items).as(type);
        }
        int half = items.size() / 2;
        return call("array_cat", array(items.subList(0, half), type), array(items.subList(half, items.size()), type))
                .as(type);
    }
}
