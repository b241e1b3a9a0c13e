package dev.corrosion.postgres.sql;

import dev.corrosion.postgres.sql.Syntax.From;
import dev.corrosion.postgres.sql.Syntax.Side;
import dev.corrosion.postgres.sql.Syntax.Statement;
import dev.corrosion.postgres.sql.Syntax.Value;
import dev.corrosion.postgres.sql.routines.Errors;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** Reads queries with all their clauses. */
final class QueryParser {
    private static final Set<String> AFTER_QUERY =
            TokenReader.words(") union intersect except order limit offset fetch");

    final ExpressionParser expressions;
    private final TokenReader tokens;
    private boolean nowait;

    QueryParser(TokenReader tokens) {
        this.tokens = tokens;
        this.expressions = new ExpressionParser(tokens, this);
    }

    /** Returns whether a query follows and not an expression, which may also begin with a query in parentheses. */
    boolean isNext() {
        int ahead = 0;
        while (tokens.peek(ahead).is("(")) {
            ahead++;
        }
        Token first = tokens.peek(ahead);
        if (!first.is("select") && !first.is("with") && !first.is("values") && !first.is("table")) {
            return false;
        }
        int open = ahead;
        for (int depth = open; open > 0 && tokens.peek(ahead).kind() != Token.Kind.END; ahead++) {
            depth += tokens.peek(ahead).is("(") ? 1 : tokens.peek(ahead).is(")") ? -1 : 0;
            if (depth < open && !AFTER_QUERY.contains(tokens.peek(ahead + 1).text())) {
                return false;
            }
            open = Math.min(open, depth);
        }
        return true;
    }

    /** Reads a query or a write. */
    Statement parse() {
        tokens.descend();
        Statement statement;
        if (tokens.accept("with")) {
            statement = new Syntax.With(tokens.accept("recursive"), tokens.list(this::common), parse());
        } else if (tokens.atAny("insert", "update", "delete")) {
            statement = new WriteParser(tokens, this).parse();
        } else {
            statement = sorted(combined(() -> combined(this::operand, "intersect"), "union", "except"));
        }
        tokens.ascend();
        return statement;
    }

    private Syntax.Common common() {
        Syntax.Alias alias = new Syntax.Alias(tokens.name(), tokens.names());
        tokens.expect("as");
        boolean materialized = !tokens.accept("not", "materialized") && tokens.accept("materialized");
        tokens.expect("(");
        Statement query = tokens.closed(parse());
        Errors.refuse(tokens.atAny("search", "cycle"), "SEARCH or CYCLE", "keep the path in a column");
        return new Syntax.Common(alias, materialized, query);
    }

    private Statement combined(Supplier<Statement> operand, String... operators) {
        Statement left = operand.get();
        while (tokens.atAny(operators)) {
            String operator = tokens.name().toUpperCase(Locale.ROOT);
            boolean all = !tokens.accept("distinct") && tokens.accept("all");
            Errors.refuse(all && !operator.equals("UNION"), operator + " ALL", "use EXISTS");
            left = new Syntax.SetOperation(operator, all, left, operand.get());
        }
        return left;
    }

    private Statement operand() {
        return switch (tokens.oneOf("(", "values", "table", "select")) {
            case "(" -> tokens.closed(parse());
            case "values" -> new Syntax.Values(tokens.list(this::row));
            case "table" -> Syntax.Select.all(table(false));
            default -> select();
        };
    }

    private List<Value> row() {
        tokens.expect("(");
        return tokens.closed(expressions.list());
    }

    private Statement select() {
        List<Value> on = tokens.accept("distinct", "on") ? row() : List.of();
        boolean distinct = on.isEmpty() && !tokens.accept("all") && tokens.accept("distinct");
        List<Syntax.Item> items = tokens.isAtEnd() || tokens.atAny("from", "where") ? List.of() : items();
        Errors.refuse(tokens.at("into"), "SELECT INTO", "declare the table in a schema file");
        From from = tokens.accept("from") ? from() : null;
        Value where = expressions.after("where");
        List<Value> groups = tokens.accept("group", "by") ? tokens.list(this::group) : List.of();
        Value having = expressions.after("having");
        Map<String, Syntax.Window> windows = new LinkedHashMap<>();
        while (tokens.accept(windows.isEmpty() ? "window" : ",")) {
            String name = tokens.name();
            tokens.expect("as");
            Errors.require(windows.put(name, window()) == null, "42P20", "window " + name + " is defined twice");
        }
        return new Syntax.Select(distinct, on, items, from, where, groups, having, windows);
    }

    private Value group() {
        Errors.refuse(
                tokens.at("grouping", "sets")
                        || tokens.at("rollup", "(")
                        || tokens.at("cube", "(")
                        || tokens.at("(", ")"),
                "GROUPING SETS, ROLLUP or CUBE",
                "use UNION ALL");
        return expressions.parse();
    }

    List<Syntax.Item> items() {
        return tokens.list(() -> new Syntax.Item(expressions.parse(), atAlias() ? tokens.name() : null));
    }

    private boolean atAlias() {
        return tokens.accept("as") || (tokens.peek().isName() && !tokens.atReserved());
    }

    private Syntax.Alias alias(String otherwise) {
        return atAlias() ? new Syntax.Alias(tokens.name(), tokens.names()) : new Syntax.Alias(otherwise, List.of());
    }

    private Statement sorted(Statement query) {
        List<Syntax.Order> order = order();
        boolean locks = locks();
        Value limit = null;
        Value offset = null;
        while (true) {
            if (limit == null && tokens.accept("limit")) {
                limit = tokens.accept("all") ? new Syntax.Literal(null) : expressions.parse();
            } else if (offset == null && tokens.accept("offset")) {
                offset = expressions.parse();
                tokens.accept(tokens.at("row") ? "row" : "rows");
            } else if (limit == null && tokens.accept("fetch")) {
                tokens.oneOf("first", "next");
                limit = tokens.atAny("row", "rows") ? new Syntax.Digits("1") : expressions.parse();
                tokens.oneOf("row", "rows");
                Errors.refuse(!tokens.accept("only"), "WITH TIES", "use rank() in a subquery");
            } else {
                break;
            }
        }
        locks |= locks();
        return order.isEmpty() && limit == null && offset == null && !locks
                ? query
                : new Syntax.Sorted(query, order, limit, offset, locks, nowait);
    }

    private boolean locks() {
        boolean locks = false;
        while (!tokens.accept("for", "read", "only") && tokens.accept("for")) {
            locks = true;
            tokens.oneOf("update", "share", "no key update", "key share");
            if (tokens.accept("of")) {
                tokens.list(tokens::name);
            }
            nowait |= !tokens.accept("skip", "locked") && tokens.accept("nowait");
        }
        return locks;
    }

    /** Reads ORDER BY, if it follows. */
    List<Syntax.Order> order() {
        return tokens.accept("order", "by") ? tokens.list(this::term) : List.of();
    }

    private Syntax.Order term() {
        Value value = expressions.parse();
        Errors.refuse(tokens.at("using"), "ORDER BY .. USING", "use ASC or DESC");
        boolean descending = !tokens.accept("asc") && tokens.accept("desc");
        boolean nullsFirst =
                tokens.accept("nulls") ? tokens.oneOf("first", "last").equals("first") : descending;
        return new Syntax.Order(value, descending, nullsFirst);
    }

    Syntax.Window window() {
        if (!tokens.accept("(")) {
            return new Syntax.Window(tokens.name(), List.of(), List.of(), null);
        }
        String base = tokens.atAny("partition", "order", "rows", "range", "groups", ")") ? null : tokens.name();
        List<Value> partition = tokens.accept("partition", "by") ? expressions.list() : List.of();
        return tokens.closed(new Syntax.Window(base, partition, order(), tokens.at(")") ? null : frame()));
    }

    private Syntax.Frame frame() {
        String unit = tokens.oneOf("rows", "range", "groups");
        boolean between = tokens.accept("between");
        Syntax.Bound start = bound();
        Syntax.Bound end = new Syntax.Bound(null, "current row");
        if (between) {
            tokens.expect("and");
            end = bound();
        }
        String exclusion = tokens.accept("exclude") ? tokens.oneOf("current row", "group", "ties", "no others") : "";
        return new Syntax.Frame(unit, start, end, exclusion);
    }

    private Syntax.Bound bound() {
        return tokens.atAny("current", "unbounded")
                ? new Syntax.Bound(null, tokens.oneOf("current row", "unbounded preceding", "unbounded following"))
                : new Syntax.Bound(expressions.parse(), tokens.oneOf("preceding", "following"));
    }

    From from() {
        From from = joined();
        while (tokens.accept(",")) {
            from = new Syntax.Join(Side.INNER, from, joined(), null, List.of(), false);
        }
        return from;
    }

    private From joined() {
        tokens.descend();
        From left = source();
        while (tokens.atAny("natural", "cross", "join", "inner", "left", "right", "full")) {
            boolean natural = tokens.accept("natural");
            boolean plain = natural || tokens.accept("cross");
            Side side = tokens.at("join")
                    ? Side.INNER
                    : Side.valueOf(
                            tokens.oneOf("inner", "left", "right", "full").toUpperCase(Locale.ROOT));
            tokens.oneOf("join", "outer join");
            From right = plain ? source() : joined();
            Value on = plain ? null : expressions.after("on");
            List<String> using = List.of();
            if (!plain && on == null) {
                tokens.expect("using", "(");
                using = tokens.closed(tokens.list(tokens::name));
            }
            left = new Syntax.Join(side, left, right, on, using, natural);
        }
        tokens.ascend();
        return left;
    }

    private From source() {
        Errors.refuse(
                tokens.accept("lateral") && tokens.at("("),
                "LATERAL with a subquery",
                "use a subquery in the results or a window function");
        Errors.refuse(tokens.at("rows", "from"), "ROWS FROM", "join the functions");
        if (tokens.accept("(")) {
            if (isNext()) {
                return new Syntax.Derived(tokens.closed(parse()), alias(""));
            }
            From join = tokens.closed(joined());
            Errors.refuse(atAlias(), "an alias of a join", "use a subquery");
            return join;
        } else if (!tokens.peek(tokens.peek(1).is(".") ? 3 : 1).is("(")) {
            return table(true);
        } else if (expressions.parse() instanceof Syntax.Call call) {
            return new Syntax.Rows(call, tokens.accept("with", "ordinality"), alias(call.name()));
        }
        throw tokens.unexpected();
    }

    /** Reads the name of a table, with or without a schema. */
    Syntax.Table table(boolean aliased) {
        tokens.accept("only");
        String schema = null;
        String name = tokens.name();
        while (tokens.accept(".")) {
            schema = name;
            name = tokens.name();
        }
        tokens.accept("*");
        Syntax.Alias alias =
                aliased ? alias(name) : new Syntax.Alias(tokens.accept("as") ? tokens.name() : name, List.of());
        Errors.refuse(tokens.at("tablesample"), "TABLESAMPLE", "use ORDER BY random() LIMIT");
        return new Syntax.Table(schema, name, alias);
    }
}
