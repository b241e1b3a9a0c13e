package dev.corrosion.postgres.sql;

import static dev.corrosion.postgres.type.PgType.NUMERIC;
import static dev.corrosion.postgres.type.PgType.TIMESTAMPTZ;
import static dev.corrosion.postgres.type.PgType.UNKNOWN;
import static dev.corrosion.postgres.type.PgType.UUID;

import dev.corrosion.postgres.sql.Expr.Op;
import dev.corrosion.postgres.sql.routines.Errors;
import dev.corrosion.postgres.sql.routines.Lists;
import dev.corrosion.postgres.sql.routines.Routine;
import dev.corrosion.postgres.sql.routines.Routines;
import dev.corrosion.postgres.sql.routines.Types;
import dev.corrosion.postgres.type.PgType;
import dev.corrosion.sql.SqlNames;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Writes typed expressions in the SQL of SQLite. Each text can be an operand without further parentheses. */
final class ExpressionEmitter {
    /** Longest text of an expression, since some repeat their operands. */
    private static final int MAX_LENGTH = 32 << 20;

    private static final int MAX_CHAIN = 90;

    private final QueryEmitter queries;

    /** Number of collations written so far. */
    private int collations;

    ExpressionEmitter(QueryEmitter queries) {
        this.queries = queries;
    }

    String value(Expr value) {
        String sql = node(value);
        Errors.require(sql.length() <= MAX_LENGTH, "54001", "the statement is too complex; split it");
        return sql;
    }

    private String node(Expr value) {
        if (value instanceof Expr.Column column) {
            return SqlNames.backQuote(column.source()) + '.' + SqlNames.backQuote(column.name());
        } else if (value instanceof Expr.Constant constant) {
            return SqlText.value(constant.value());
        } else if (value instanceof Expr.Parameter parameter) {
            return "?" + parameter.number();
        } else if (value instanceof Expr.Untyped untyped) {
            return untyped.parameter() > 0 ? "?" + untyped.parameter() : SqlText.value(untyped.text());
        } else if (value instanceof Expr.Stored stored) {
            return stored(stored);
        } else if (value instanceof Expr.Call call) {
            return call(call.routine(), call.parts());
        } else if (value instanceof Expr.CatalogCall call) {
            return SqlNames.backQuote(call.name()) + list(call.parts());
        } else if (value instanceof Expr.Comparison comparison) {
            return comparison(comparison.operator(), comparison.left(), comparison.right());
        } else if (value instanceof Expr.Aggregate aggregate) {
            return aggregate(aggregate);
        } else if (value instanceof Expr.Subquery subquery) {
            return switch (subquery.use()) {
                case SCALAR -> queries.single(subquery.query());
                case EXISTS -> "(EXISTS " + queries.subquery(subquery.query()) + ')';
                default -> queries.subquery(subquery.query());
            };
        }
        Errors.refuse(value instanceof Expr.Star, "a star for unknown columns here", "name them");
        return operation(((Expr.Operation) value).op(), value.parts());
    }

    private String list(List<Expr> values) {
        return '(' + Lists.join(values, this::value) + ')';
    }

    private String stored(Expr.Stored stored) {
        Expr raw = stored.value();
        if (Types.isInteger(raw.type())) {
            return "CAST(" + value(raw) + " AS TEXT)";
        }
        List<Expr> arguments = stored.scale() < 0 ? List.of(raw) : List.of(raw, Expr.of(stored.scale()));
        return call(Objects.requireNonNull(Routines.exact("$read", Lists.map(arguments, Expr::type))), arguments);
    }

    /** Writes a value for Java, which reads all stored forms. */
    String anyForm(Expr value) {
        return value(value instanceof Expr.Stored stored && stored.scale() < 0 ? stored.value() : value);
    }

    private String call(Routine routine, List<Expr> arguments) {
        boolean cheap = arguments.stream()
                .allMatch(argument -> argument.plain().parts().isEmpty() && isSimple(argument.plain()));
        return routine.sql(Lists.map(arguments, routine.body() == null ? this::value : this::anyForm), cheap);
    }

    private static boolean isSimple(Expr value) {
        return value instanceof Expr.Column || value instanceof Expr.Constant || value instanceof Expr.Parameter;
    }

    /** Writes a value so that SQLite takes the same values for equal as PostgreSQL. */
    String equated(Expr value) {
        int before = collations;
        String sql = value(value);
        if (Types.isCollated(value.type())) {
            collations++;
            return '(' + sql + " COLLATE " + SqlFunctions.collation(value.type()) + ')';
        }
        // SQLite would take the collation of an operand for the result
        return collations == before ? sql : '(' + sql + " COLLATE BINARY)";
    }

    /** Writes values of one type so that SQLite has the order of PostgreSQL among them, with an index if it can. */
    List<String> sorted(List<Expr> values) {
        PgType type = values.get(0).type();
        if (type == NUMERIC && values.stream().allMatch(value -> number(value) != null)) {
            return Lists.map(values, value -> Objects.requireNonNull(number(value))).stream()
                    .map(this::value)
                    .toList();
        }
        // with its Z, a whole second would come after its fractions
        return Lists.map(values, value -> type == TIMESTAMPTZ ? "rtrim(" + equated(value) + ",'Z')" : equated(value));
    }

    /** Returns a numeric as a number of SQLite; null if that might lose digits. */
    static @Nullable Expr number(Expr value) {
        if (value instanceof Expr.Constant constant && constant.value() instanceof String digits) {
            Object number = NUMERIC.parse(digits);
            return number instanceof String ? null : new Expr.Constant(number, UNKNOWN);
        } else if (value instanceof Expr.Stored stored && stored.value() instanceof Expr.Parameter parameter) {
            return applied("$exact", parameter);
        }
        return value instanceof Expr.Stored stored ? stored.value() : null;
    }

    private static Expr applied(String routine, Expr argument) {
        return new Expr.Call(Routines.named(routine).get(0), List.of(argument));
    }

    /** A parameter may have more digits than a number of SQLite. What is left of it decides between equal numbers. */
    private List<String> ranked(List<Expr> pair) {
        if (pair.get(0).type() != NUMERIC
                || pair.stream().anyMatch(value -> number(value) == null)
                || pair.stream().noneMatch(value -> value.raw() instanceof Expr.Parameter)) {
            return sorted(pair);
        }
        return Lists.map(
                pair,
                value -> value.raw() instanceof Expr.Parameter parameter
                        ? value(applied("$number", parameter)) + ',' + value(applied("$rest", parameter))
                        : sorted(List.of(value)).get(0) + ",0");
    }

    private String comparison(String operator, Expr left, Expr right) {
        if (left.type() == UUID
                && (operator.equals("=") || operator.equals("<>"))
                && (left instanceof Expr.Column) != (right instanceof Expr.Column)) {
            String in = in(left instanceof Expr.Column ? List.of(left, right) : List.of(right, left));
            return operator.equals("=") ? in : "(NOT " + in + ')';
        }
        boolean ordered = operator.matches("[<>]=?");
        List<List<String>> pairs = Lists.zip(
                Comparisons.items(left),
                Comparisons.items(right),
                (first, second) -> ordered ? ranked(List.of(first, second)) : sorted(List.of(first, second)));
        String first = Lists.join(pairs, pair -> pair.get(0));
        String second = Lists.join(pairs, pair -> pair.get(1));
        return pairs.size() == 1 && left.type() != NUMERIC
                ? '(' + first + ' ' + operator + ' ' + second + ')'
                : "((" + first + ") " + operator + " (" + second + "))";
    }

    private String in(List<Expr> operands) {
        List<String> values = sorted(operands);
        // Hibernate stores a UUID as its 16 bytes
        boolean uuid = operands.get(0).type() == UUID
                && Lists.rest(operands).stream()
                        .noneMatch(
                                item -> item instanceof Expr.Subquery || item.contains(Expr.Column.class::isInstance));
        return '(' + values.get(0) + " IN ("
                + Lists.join(Lists.rest(values), item -> uuid ? item + ",unhex(" + item + ",'-')" : item) + "))";
    }

    private String operation(Op op, List<Expr> parts) {
        Expr first = parts.get(0);
        return switch (op) {
            case RELABEL -> value(first);
            case AND, OR -> chain(Lists.map(parts, this::value), op);
            case NOT -> "(NOT " + value(first) + ')';
            case IS_NULL -> '(' + value(first.raw()) + " IS NULL)";
            case NOT_NULL -> '(' + value(first.raw()) + " IS NOT NULL)";
            case ROW -> throw Errors.unsupported("a row as a value", "use its columns");
            case COALESCE -> "coalesce" + list(parts);
            case NULLIF -> "nullif(" + Lists.join(parts, this::equated) + ')';
            case IN -> in(parts);
            case IN_QUERY ->
                "((" + Lists.join(Comparisons.items(first), this::equated) + ") IN " + value(parts.get(1)) + ')';
            case IN_ARRAY -> {
                // a null instead of an array makes the result null, not false
                String rows = " FROM json_each(coalesce(" + value(parts.get(1)) + ",'[null]'))";
                yield '('
                        + (first.type() == NUMERIC
                                ? value(first.raw()) + " IN (SELECT "
                                        + value(applied("$exact", new Expr.Column("json_each", "value", NUMERIC)))
                                : equated(first) + " IN (SELECT value" + (first.type() == PgType.TEXT ? "||''" : ""))
                        + rows + (first.type() == UUID ? " UNION ALL SELECT unhex(value,'-')" + rows : "") + "))";
            }
            case CASE -> {
                int start = 1 - parts.size() % 2;
                StringBuilder sql = new StringBuilder(start == 0 ? "(CASE" : "(CASE " + equated(first));
                for (int i = start; i + 1 < parts.size(); i += 2) {
                    sql.append(" WHEN ")
                            .append(equated(parts.get(i)))
                            .append(" THEN ")
                            .append(value(parts.get(i + 1)));
                }
                yield sql + " ELSE " + value(parts.get(parts.size() - 1)) + " END)";
            }
        };
    }

    /** Nests halves, since a long chain is a deep expression for SQLite. */
    static String chain(List<String> parts, Op op) {
        if (parts.size() <= MAX_CHAIN) {
            return parts.size() == 1 ? parts.get(0) : '(' + String.join(" " + op + ' ', parts) + ')';
        }
        int half = parts.size() / 2;
        return chain(List.of(chain(parts.subList(0, half), op), chain(parts.subList(half, parts.size()), op)), op);
    }

    private String aggregate(Expr.Aggregate call) {
        String name = call.name();
        boolean instants = call.type() == TIMESTAMPTZ && (name.equals("min") || name.equals("max"));
        String arguments = instants
                ? sorted(call.arguments()).get(0)
                : Lists.join(
                        call.arguments(),
                        value -> name.equals("count") && !call.distinct() ? value(value.raw()) : equated(value));
        Expr filter = call.filter();
        Expr.Window window = call.window();
        String sql = name
                + (call.distinct() ? "(DISTINCT " : "(")
                + (arguments.isEmpty() && name.equals("count") ? "*" : arguments)
                + queries.order(call.order())
                + ')'
                + (filter == null ? "" : " FILTER (WHERE " + value(filter) + ')')
                + (window == null ? "" : " OVER (" + window(window) + ')');
        return instants ? '(' + sql + "||'Z')" : sql;
    }

    private String window(Expr.Window window) {
        String sql = queries.keys("PARTITION BY ", window.partition()) + queries.order(window.order());
        Syntax.Frame frame = window.frame();
        return frame == null
                ? sql
                : sql + ' ' + frame.unit() + " BETWEEN " + bound(window.start(), frame.start()) + " AND "
                        + bound(window.end(), frame.end())
                        + (frame.exclusion().isEmpty() ? "" : " EXCLUDE " + frame.exclusion());
    }

    private String bound(@Nullable Expr offset, Syntax.Bound bound) {
        return offset == null ? bound.side() : value(offset) + ' ' + bound.side();
    }
}
