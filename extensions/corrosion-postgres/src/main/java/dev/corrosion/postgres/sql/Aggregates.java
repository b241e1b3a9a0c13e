package dev.corrosion.postgres.sql;

import static dev.corrosion.postgres.type.PgType.BOOL;
import static dev.corrosion.postgres.type.PgType.BYTEA;
import static dev.corrosion.postgres.type.PgType.FLOAT4;
import static dev.corrosion.postgres.type.PgType.FLOAT8;
import static dev.corrosion.postgres.type.PgType.INT2;
import static dev.corrosion.postgres.type.PgType.INT4;
import static dev.corrosion.postgres.type.PgType.INT8;
import static dev.corrosion.postgres.type.PgType.INTERVAL;
import static dev.corrosion.postgres.type.PgType.JSON;
import static dev.corrosion.postgres.type.PgType.JSONB;
import static dev.corrosion.postgres.type.PgType.NUMERIC;
import static dev.corrosion.postgres.type.PgType.TEXT;
import static dev.corrosion.postgres.type.PgType.TIME;
import static dev.corrosion.postgres.type.PgType.UNKNOWN;
import static dev.corrosion.postgres.type.PgType.UUID;

import dev.corrosion.postgres.sql.Expr.Op;
import dev.corrosion.postgres.sql.routines.Decimals;
import dev.corrosion.postgres.sql.routines.Errors;
import dev.corrosion.postgres.sql.routines.Lists;
import dev.corrosion.postgres.sql.routines.Types;
import dev.corrosion.postgres.type.PgException;
import dev.corrosion.postgres.type.PgType;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Analyses one call of an aggregate or window function. */
final class Aggregates {
    private static final Set<String> WINDOWS = TokenReader.words(
            "row_number rank dense_rank ntile percent_rank cume_dist lag lead first_value last_value nth_value");
    private static final Set<String> AGGREGATES =
            TokenReader.words("count sum avg min max bool_and bool_or every string_agg array_agg"
                    + " json_agg jsonb_agg json_object_agg jsonb_object_agg");

    private final ExpressionAnalyzer expressions;
    private final OverloadResolver calls;
    private final Casts casts;
    private final Syntax.Call call;
    private final List<Expr> arguments;
    private final List<Expr.Order> order;
    private final @Nullable Expr filter;
    private final Expr.@Nullable Window window;

    Aggregates(ExpressionAnalyzer expressions, Syntax.Call call) {
        this.expressions = expressions;
        this.calls = expressions.analysis.calls;
        this.casts = expressions.analysis.casts;
        this.call = call;
        this.arguments =
                call.arguments().equals(List.of(new Syntax.Star(null))) ? List.of() : expressions.all(call.arguments());
        this.order = order(call.order());
        this.filter = expressions.clause(call.filter(), BOOL, "FILTER");
        Syntax.Window over = call.window();
        this.window = over == null ? null : window(completed(over, expressions.scope));
    }

    static boolean isKnown(String name) {
        return AGGREGATES.contains(name) || WINDOWS.contains(name);
    }

    /** Analyses {@code ARRAY(query)}. */
    static Expr array(Analysis analysis, Query query, List<Expr> borrowed) {
        Errors.require(query.fields().size() == 1, "42601", "the subquery must have one column");
        Query.Derived rows = analysis.derived(query);
        PgType type = Types.array(rows.value(0).type());
        Expr items = new Expr.Aggregate(
                "group_concat",
                TEXT,
                List.of(analysis.calls.call("$item", rows.value(0))),
                false,
                List.of(),
                null,
                null);
        Expr array = analysis.calls.call("$brackets", Op.COALESCE.of(TEXT, items, Expr.of("")));
        Query all = new Query.Select(
                List.of(new Query.Field("array", array)),
                rows,
                null,
                new Query.Groups(List.of(), null),
                false,
                Query.Range.ALL);
        return new Expr.Subquery(Syntax.Use.SCALAR, all, type, borrowed);
    }

    Expr analyse() {
        String name = call.name();
        Errors.require(!name.equals("count") || !call.arguments().isEmpty(), "42809", "write count(*)");
        Errors.require(window != null || !WINDOWS.contains(name), "42809", name + " needs an OVER clause");
        Errors.refuse(
                window != null && (call.distinct() || !order.isEmpty()),
                "DISTINCT or ORDER BY in a window function",
                "use a subquery");
        if (window == null) {
            Expr all = Grouping.ofOneRow(Op.ROW.of(PgType.RECORD, arguments), "an aggregate");
            Errors.refuse(
                    all.contains(Expr.Column.class::isInstance)
                            && !all.contains(part -> expressions.scope.owner(part) != null),
                    "an aggregate of columns of another query",
                    "move it to that query");
        }
        Expr value = arguments.isEmpty() ? Expr.of(0) : casts.typed(arguments.get(0));
        if (call.distinct()) {
            value.comparable();
            Errors.require(
                    order.stream().allMatch(term -> term.value().equals(value)),
                    "42P10",
                    "an aggregate with DISTINCT can be sorted by its argument only");
        }
        PgType type = value.type();
        return switch (name + '/' + arguments.size()) {
            case "count/0", "row_number/0", "rank/0", "dense_rank/0" -> of(name, INT8);
            case "percent_rank/0", "cume_dist/0" -> of(name, FLOAT8);
            case "count/1" -> of(name, INT8, value);
            case "sum/1", "avg/1" -> total(name, value);
            case "min/1", "max/1" ->
                of(name, type, only(!EnumSet.of(BOOL, JSON, JSONB, UUID, BYTEA).contains(type), value));
            case "bool_and/1", "every/1", "bool_or/1" ->
                of(name.equals("bool_or") ? "max" : "min", BOOL, only(type == BOOL || type == UNKNOWN, value));
            case "array_agg/1" -> collected(value);
            case "string_agg/2" -> strings(value, Op.COALESCE.of(TEXT, casts.to(arguments.get(1), TEXT), Expr.of("")));
            case "json_agg/1", "jsonb_agg/1" ->
                json(
                        call.distinct()
                                ? calls.call("$spaced", calls.call("to_json", collected(value)))
                                : calls.call(
                                        "$brackets",
                                        joined(
                                                Op.COALESCE.of(TEXT, calls.call("to_json", value), Expr.of("null")),
                                                Expr.of(", "))));
            case "json_object_agg/2", "jsonb_object_agg/2" -> {
                Expr member = calls.call(
                        "$member",
                        calls.call("to_json", only(!call.distinct(), value)),
                        calls.call("to_json", arguments.get(1)));
                yield json(calls.call("$braces", joined(member, Expr.of(", "))));
            }
            case "first_value/1", "last_value/1", "lag/1", "lead/1" -> of(name, type, value);
            case "ntile/1" -> of(name, INT4, offset(arguments.get(0), 1, "22014"));
            case "nth_value/2" -> of(name, type, value, offset(arguments.get(1), 1, "22016"));
            case "lag/2", "lead/2", "lag/3", "lead/3" -> neighbour(value);
            default -> throw OverloadResolver.undefined(name, arguments);
        };
    }

    private Expr only(boolean defined, Expr value) {
        if (!defined) {
            throw OverloadResolver.undefined(call.name(), arguments);
        }
        return value;
    }

    private Expr of(String name, PgType type, Expr... values) {
        return new Expr.Aggregate(name, type, List.of(values), call.distinct(), List.of(), filter, window);
    }

    /** Analyses lag and lead. SQLite does not always find the row at a negative distance. */
    private Expr neighbour(Expr value) {
        String name = call.name();
        Expr distance = arguments.get(1);
        if (distance instanceof Expr.Constant constant && constant.value() instanceof Long rows && rows < 0) {
            name = name.equals("lag") ? "lead" : "lag";
            distance = Expr.of(-rows);
        }
        List<Expr> values =
                casts.unified(List.of(value, arguments.size() > 2 ? arguments.get(2) : new Expr.Untyped(null, 0)));
        return of(name, values.get(0).type(), values.get(0), offset(distance, 0, "0A000"), values.get(1));
    }

    private Expr offset(Expr value, int least, String sqlState) {
        return calls.call(
                "$least",
                casts.implicit(value, INT4, call.name()),
                Expr.of(least),
                Expr.of(sqlState),
                Expr.of("the number in " + call.name()));
    }

    private Expr total(String name, Expr value) {
        PgType type = value.type();
        boolean sum = name.equals("sum");
        if (type == UNKNOWN && !sum) {
            return casts.to(of(name, FLOAT8, value), NUMERIC);
        } else if (type == UNKNOWN || type == FLOAT8 || type == FLOAT4) {
            return sum && type == FLOAT4
                    ? casts.to(of(name, FLOAT8, value), type)
                    : of(name, sum ? type : FLOAT8, value);
        }
        Errors.refuse(
                type == INTERVAL || type == TIME, name + " of " + type.typeName(), "use extract(epoch FROM value)");
        only(type == NUMERIC || Types.isInteger(type), value);
        Expr total = type == INT2 || type == INT4 ? of("sum", INT8, value) : exactSum(value);
        return sum ? total : calls.call("/", casts.to(total, NUMERIC), of("count", INT8, value));
    }

    /** SQLite adds faster than Java, and also in windows. It gets parts of the values, whose sums do not overflow. */
    private Expr exactSum(Expr value) {
        if (window == null && (call.distinct() || !(value instanceof Expr.Column) || value.type() != INT8)) {
            return of(SqlFunctions.SUM, NUMERIC, value);
        } else if (value.type() == INT8) {
            return calls.call(
                    "$halves", Lists.map(List.of("$high", "$low"), half -> of("sum", INT8, calls.call(half, value))));
        }
        List<Expr> sums = new ArrayList<>(List.of(of("max", INT4, calls.call("scale", value))));
        Decimals.PARTS.forEach(place -> sums.add(of("sum", INT8, calls.call("$part", value, Expr.of(place)))));
        return calls.call("$parts", sums);
    }

    private Expr joined(Expr text, Expr separator) {
        List<Expr.Order> sorted =
                call.distinct() && order.isEmpty() ? List.of(new Expr.Order(arguments.get(0), false, false)) : order;
        return new Expr.Aggregate("group_concat", TEXT, List.of(text, separator), false, sorted, filter, window);
    }

    private Expr collected(Expr value) {
        PgType type = Types.array(value.type());
        Expr array = calls.call("$brackets", joined(calls.call("$item", value), Expr.of(",")))
                .as(type);
        return call.distinct() ? calls.call("$distinct", array).as(type) : array;
    }

    private Expr strings(Expr value, Expr separator) {
        Expr text = casts.to(only(Types.common(value.type(), TEXT) != null, value), TEXT);
        if (!call.distinct() && window == null) {
            return joined(text, separator);
        }
        // SQLite has no separator with DISTINCT, and loses empty texts in a window
        only(!separator.contains(Expr.Column.class::isInstance), separator);
        return calls.call("$join", collected(text), separator);
    }

    private Expr json(Expr text) {
        return casts.to(text.as(JSON), call.name().startsWith("jsonb") ? JSONB : JSON);
    }

    private List<Expr.Order> order(List<Syntax.Order> terms) {
        return Lists.map(
                terms, term -> new Expr.Order(expressions.key(term.value()), term.descending(), term.nullsFirst()));
    }

    /** Adds the clauses of the window that a window names. */
    static Syntax.Window completed(Syntax.Window window, NameScope scope) {
        if (window.base() == null) {
            return window;
        }
        Syntax.Window base = scope.windows.get(window.base());
        if (base == null) {
            throw new PgException("42704", "window \"" + window.base() + "\" does not exist");
        }
        Errors.require(
                window.partition().isEmpty()
                        && (window.order().isEmpty() || base.order().isEmpty())
                        && (window.frame() == null || base.frame() == null),
                "42P20",
                "a window cannot replace the clauses of another one");
        return new Syntax.Window(
                null,
                base.partition(),
                Lists.concat(base.order(), window.order()),
                window.frame() == null ? base.frame() : window.frame());
    }

    private Expr.Window window(Syntax.Window over) {
        List<Expr> partition = Lists.map(over.partition(), expressions::key);
        List<Expr.Order> terms = order(over.order());
        Syntax.Frame frame = over.frame();
        if (frame == null) {
            return new Expr.Window(partition, terms, null, null, null);
        }
        Expr start = bound(frame, frame.start(), terms);
        Expr end = bound(frame, frame.end(), terms);
        if (frame.unit().equals("range")
                && (start != null || end != null)
                && terms.get(0).value().type() == NUMERIC) {
            // SQLite calculates the ends of a frame exactly for integers only
            terms = Lists.map(
                    terms,
                    term -> new Expr.Order(
                            calls.call("$millionths", term.value()), term.descending(), term.nullsFirst()));
        }
        return new Expr.Window(partition, terms, frame, start, end);
    }

    private @Nullable Expr bound(Syntax.Frame frame, Syntax.Bound bound, List<Expr.Order> terms) {
        PgType type = INT8;
        if (bound.offset() != null && frame.unit().equals("range")) {
            Errors.require(terms.size() == 1, "42P20", "RANGE with an offset needs one value in ORDER BY");
            type = terms.get(0).value().type();
            if (type == NUMERIC && bound.offset() instanceof Syntax.Digits digits) {
                return new Expr.Constant(Decimals.millionths(Decimals.of(digits.text())), INT8);
            }
            Errors.refuse(
                    !Types.isInteger(type) && type != FLOAT8 && type != UNKNOWN,
                    "RANGE with an offset of " + type.typeName(),
                    "use ROWS");
        }
        // SQLite takes no function here
        return (type == FLOAT8 || type == UNKNOWN) && bound.offset() instanceof Syntax.Digits
                ? new Expr.Constant(Double.valueOf(((Syntax.Digits) bound.offset()).text()), type)
                : expressions.clause(bound.offset(), type, "a frame");
    }
}
