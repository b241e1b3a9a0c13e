package dev.corrosion.sql.syntax;

import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlToken.Kind;
import dev.corrosion.sql.syntax.Expr.Literal;
import dev.corrosion.sql.syntax.Expr.Parentheses;
import dev.corrosion.sql.syntax.Expr.Unary;
import dev.corrosion.sql.syntax.Select.SortKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Parses expressions by precedence climbing. */
final class ExpressionParser {

    /** SQLite's levels of precedence, from the loosest. All operators between two expressions group to the left. */
    private enum Level {
        NONE,
        OR,
        AND,
        NOT,
        EQUALITY,
        RELATION,
        BITS,
        SUM,
        PRODUCT,
        CONCATENATION,
        COLLATION,
        SIGN
    }

    private static final Set<String> MATCHES = Cursor.words("LIKE GLOB MATCH REGEXP");
    private static final Set<String> RAISE_ACTIONS = Cursor.words("IGNORE ROLLBACK ABORT FAIL");

    private static final Map<String, Operator> OPERATORS =
            new HashMap<>(Map.of("==", Operator.EQUAL, "!=", Operator.NOT_EQUAL));

    static {
        for (Operator operator : Operator.values()) {
            OPERATORS.put(operator.sql(), operator);
        }
    }

    private final Cursor in;
    private final QueryParser queries;

    ExpressionParser(Cursor in, QueryParser queries) {
        this.in = in;
        this.queries = queries;
    }

    Expr expression() throws UnknownSyntaxException {
        return above(Level.NONE);
    }

    /** Reads a keyword and its expression, if that keyword follows. */
    @Nullable Expr after(String keyword) throws UnknownSyntaxException {
        return in.take(keyword) ? expression() : null;
    }

    List<Expr> list() throws UnknownSyntaxException {
        List<Expr> items = new ArrayList<>();
        do {
            items.add(expression());
        } while (in.take(","));
        return List.copyOf(items);
    }

    Parentheses parentheses() throws UnknownSyntaxException {
        int start = in.start();
        in.expect("(");
        List<Expr> items = in.is(")") ? List.of() : list();
        in.expect(")");
        return new Parentheses(in.since(start), items);
    }

    /** Reads an expression up to the first operator that binds no tighter than a level. */
    private Expr above(Level floor) throws UnknownSyntaxException {
        int outer = in.enter();
        Expr left = operand();
        for (Level level = level(); level.compareTo(floor) > 0; level = level()) {
            in.wrap();
            left = operation(left, level);
        }
        in.leave(outer);
        return left;
    }

    /** Returns the level of the operator that follows. */
    private Level level() {
        return switch (in.word()) {
            case "OR" -> Level.OR;
            case "AND" -> Level.AND;
            case "=", "==", "<>", "!=", "IS", "IN", "BETWEEN", "ISNULL", "NOTNULL", "NOT" -> Level.EQUALITY;
            case "LIKE", "GLOB", "MATCH", "REGEXP" -> Level.EQUALITY;
            case "<", "<=", ">", ">=" -> Level.RELATION;
            case "&", "|", "<<", ">>" -> Level.BITS;
            case "+", "-" -> Level.SUM;
            case "*", "/", "%" -> Level.PRODUCT;
            case "||", "->", "->>" -> Level.CONCATENATION;
            case "COLLATE" -> Level.COLLATION;
            default -> Level.NONE;
        };
    }

    private Expr operation(Expr left, Level level) throws UnknownSyntaxException {
        int start = left.span().start();
        if (in.take("COLLATE")) {
            String collation = in.name();
            return new Expr.Collate(in.since(start), left, collation);
        }
        Operator operator = operator();
        if (operator == null) {
            return test(start, left);
        }
        Expr right = above(level);
        return new Expr.Binary(in.since(start), left, operator, right);
    }

    private @Nullable Operator operator() throws UnknownSyntaxException {
        if (in.take("IS")) {
            boolean negated = in.take("NOT");
            return negated == in.take("DISTINCT", "FROM") ? Operator.IS : Operator.IS_NOT;
        }
        Operator operator = OPERATORS.get(in.word());
        if (operator != null) {
            in.next();
        }
        return operator;
    }

    /** Reads one of the tests that NOT can negate. */
    private Expr test(int start, Expr value) throws UnknownSyntaxException {
        boolean negated = in.take("NOT");
        if (in.take("BETWEEN")) {
            Expr low = above(Level.AND);
            in.expect("AND");
            Expr high = above(Level.EQUALITY);
            return new Expr.Between(in.since(start), value, negated, low, high);
        }
        if (in.take("IN")) {
            Node members = queries.isSubquery() ? queries.subquery() : in.is("(") ? parentheses() : queries.table();
            return new Expr.In(in.since(start), value, negated, members);
        }
        if (negated ? in.take("NULL") : in.take("NOTNULL")) {
            return new Expr.NullTest(in.since(start), value, true);
        }
        if (!negated && in.take("ISNULL")) {
            return new Expr.NullTest(in.since(start), value, false);
        }
        String keyword = in.expect(MATCHES);
        Expr pattern = above(Level.EQUALITY);
        Expr escape = in.take("ESCAPE") ? above(Level.EQUALITY) : null;
        return new Expr.Like(in.since(start), value, negated, keyword, pattern, escape);
    }

    private Expr operand() throws UnknownSyntaxException {
        int start = in.start();
        if (queries.isSubquery()) {
            Select select = queries.subquery();
            return new Expr.Subquery(in.since(start), select);
        }
        String word = in.word();
        return switch (word) {
            case "-" -> unary(Unary.Prefix.MINUS, Level.SIGN);
            case "+" -> unary(Unary.Prefix.PLUS, Level.SIGN);
            case "~" -> unary(Unary.Prefix.BIT_NOT, Level.SIGN);
            case "NOT" -> unary(Unary.Prefix.NOT, Level.NOT);
            case "(" -> parentheses();
            case "NULL" -> literal(Literal.Kind.NULL);
            case "CURRENT_DATE", "CURRENT_TIME", "CURRENT_TIMESTAMP" ->
                new Expr.CurrentTime(new Span(start, in.next().end()), word);
            case "EXISTS" -> exists();
            case "CASE" -> cases();
            case "CAST" -> cast();
            case "RAISE" -> raise();
            default -> valueOrName();
        };
    }

    private Expr unary(Unary.Prefix prefix, Level level) throws UnknownSyntaxException {
        int start = in.next().start();
        Expr operand = above(level);
        return new Unary(in.since(start), prefix, operand);
    }

    private Expr literal(Literal.Kind kind) throws UnknownSyntaxException {
        SqlToken token = in.next();
        return new Literal(in.since(token.start()), kind, token.text());
    }

    private Expr exists() throws UnknownSyntaxException {
        int start = in.next().start();
        Select select = queries.subquery();
        return new Expr.Exists(in.since(start), select);
    }

    private Expr cases() throws UnknownSyntaxException {
        int start = in.next().start();
        Expr subject = in.is("WHEN") ? null : expression();
        List<Expr.When> branches = new ArrayList<>();
        do {
            int when = in.start();
            in.expect("WHEN");
            Expr condition = expression();
            in.expect("THEN");
            Expr result = expression();
            branches.add(new Expr.When(in.since(when), condition, result));
        } while (in.is("WHEN"));
        Expr otherwise = after("ELSE");
        in.expect("END");
        return new Expr.Case(in.since(start), subject, List.copyOf(branches), otherwise);
    }

    private Expr cast() throws UnknownSyntaxException {
        int start = in.next().start();
        in.expect("(");
        Expr value = expression();
        in.expect("AS");
        int ofType = in.start();
        while (in.isName(0)) {
            in.next();
        }
        if (in.is("(")) {
            parentheses();
        }
        String type = in.textSince(ofType);
        in.expect(")");
        return new Expr.Cast(in.since(start), value, type);
    }

    private Expr raise() throws UnknownSyntaxException {
        int start = in.next().start();
        in.expect("(");
        String action = in.expect(RAISE_ACTIONS);
        Expr message = after(",");
        in.expect(")");
        return new Expr.Raise(in.since(start), action, message);
    }

    private Expr valueOrName() throws UnknownSyntaxException {
        int start = in.start();
        if (in.is(Kind.NUMBER)) {
            return literal(Literal.Kind.NUMBER);
        }
        if (in.is(Kind.PARAMETER)) {
            return in.parameter();
        }
        if (in.is(Kind.LITERAL) && !in.word(1).equals(".")) {
            return literal(in.isName(0) ? Literal.Kind.TEXT : Literal.Kind.BLOB);
        }
        if (in.word(1).equals("(")) {
            return call();
        }
        boolean isQualified = in.word(1).equals(".");
        String schema = isQualified && in.word(3).equals(".") ? qualifier() : null;
        String table = isQualified ? qualifier() : null;
        boolean isQuoted = !in.is(Kind.WORD);
        String column = in.name();
        return new Expr.Name(in.since(start), schema, table, column, isQuoted);
    }

    /** Reads a name and its dot. */
    String qualifier() throws UnknownSyntaxException {
        String name = in.name();
        in.expect(".");
        return name;
    }

    private Expr call() throws UnknownSyntaxException {
        int start = in.start();
        String name = in.name();
        in.expect("(");
        boolean distinct = !in.take("ALL") && in.take("DISTINCT");
        List<Expr> arguments = in.take("*") || in.is(")") || in.is("ORDER") ? List.of() : list();
        List<SortKey> order = queries.order();
        in.expect(")");
        Expr filter = null;
        if (in.take("FILTER", "(")) {
            in.expect("WHERE");
            filter = expression();
            in.expect(")");
        }
        // Otherwise OVER is an alias.
        boolean hasWindow = in.is("OVER") && (in.word(1).equals("(") || in.isName(1)) && in.take("OVER");
        Select.Window over = hasWindow ? queries.window() : null;
        return new Expr.Call(in.since(start), name, distinct, arguments, order, filter, over);
    }
}
