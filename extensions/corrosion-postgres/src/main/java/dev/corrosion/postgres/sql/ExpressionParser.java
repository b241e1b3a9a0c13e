package dev.corrosion.postgres.sql;

import dev.corrosion.postgres.sql.Syntax.Operator;
import dev.corrosion.postgres.sql.Syntax.Value;
import dev.corrosion.postgres.sql.routines.Errors;
import dev.corrosion.postgres.sql.routines.Lists;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads operators with the precedence that PostgreSQL has. */
final class ExpressionParser {
    private enum Level {
        NONE,
        OR,
        AND,
        NOT,
        IS,
        COMPARISON,
        MEMBERSHIP,
        OTHER,
        SUM,
        PRODUCT,
        POWER,
        ZONE,
        SIGN
    }

    private final TokenReader tokens;
    private final QueryParser queries;
    private final OperandParser operands;

    ExpressionParser(TokenReader tokens, QueryParser queries) {
        this.tokens = tokens;
        this.queries = queries;
        this.operands = new OperandParser(tokens, queries, this);
    }

    Value parse() {
        return above(Level.NONE);
    }

    /** Reads an expression that ends before IN, as in {@code position(a IN b)}. */
    Value withoutMembership() {
        return above(Level.MEMBERSHIP);
    }

    List<Value> list() {
        return tokens.list(this::parse);
    }

    /** Reads the expression after a keyword; null if the keyword does not follow. */
    @Nullable Value after(String word) {
        return tokens.accept(word) ? parse() : null;
    }

    private Value above(Level floor) {
        tokens.descend();
        Value value = prefixed();
        for (Level level = level(); level.compareTo(floor) > 0; level = level()) {
            value = infix(value, level);
        }
        tokens.ascend();
        return value;
    }

    private Level level() {
        Token token = tokens.peek();
        if (token.kind() == Token.Kind.OPERATOR) {
            return switch (token.text()) {
                case "=", "<>", "<", ">", "<=", ">=" -> Level.COMPARISON;
                case "+", "-" -> Level.SUM;
                case "*", "/", "%" -> Level.PRODUCT;
                case "^" -> Level.POWER;
                default -> Level.OTHER;
            };
        }
        return switch (token.kind() == Token.Kind.WORD ? token.text() : "") {
            case "or" -> Level.OR;
            case "and" -> Level.AND;
            case "is", "isnull", "notnull" -> Level.IS;
            case "not", "in", "between", "like", "ilike", "similar", "overlaps" -> Level.MEMBERSHIP;
            case "operator" -> tokens.peek(1).is("(") ? Level.OTHER : Level.NONE;
            case "at" -> tokens.peek(1).is("time") ? Level.ZONE : Level.NONE;
            case "collate" -> Level.ZONE;
            default -> Level.NONE;
        };
    }

    private Value prefixed() {
        if (tokens.accept("not")) {
            return new Operator("not", above(Level.NOT));
        } else if (!tokens.atAny("+", "-", "~", "@", "|/", "||/")) {
            return operands.parse();
        }
        Level level = tokens.atAny("+", "-") ? Level.SIGN : Level.OTHER;
        String sign = tokens.next().text();
        Value value = above(level);
        if (sign.equals("-") && value instanceof Syntax.Digits digits) {
            String text = digits.text();
            return new Syntax.Digits(text.startsWith("-") ? text.substring(1) : '-' + text);
        }
        return new Operator(sign, value);
    }

    private Value infix(Value left, Level level) {
        if (level == Level.MEMBERSHIP) {
            return membership(left, tokens.accept("not"));
        }
        String word = tokens.next().text();
        return switch (word) {
            case "and", "or" -> {
                List<Value> parts = new ArrayList<>(List.of(left));
                do {
                    parts.add(above(level));
                } while (tokens.accept(word));
                yield new Operator(word, parts);
            }
            case "isnull" -> new Operator("is null", left);
            case "notnull" -> new Operator("is not null", left);
            case "is" -> is(left, tokens.accept("not"));
            case "at" -> {
                tokens.expect("time", "zone");
                yield new Syntax.Call("timezone", above(level), left);
            }
            case "collate" -> {
                tokens.accept("pg_catalog", ".");
                String name = tokens.name();
                Errors.refuse(
                        !name.matches("default|[Cc]|POSIX|ucs_basic|C.UTF-8"), "the collation " + name, "use \"C\"");
                yield left;
            }
            case "operator" -> {
                tokens.expect("(");
                tokens.accept("pg_catalog", ".");
                if (tokens.peek().kind() != Token.Kind.OPERATOR) {
                    throw tokens.unexpected();
                }
                yield binary(tokens.closed(tokens.next().text()), left, level);
            }
            default -> binary(word, left, level);
        };
    }

    private Value binary(String operator, Value left, Level level) {
        if (tokens.atAny("any", "some", "all") && tokens.peek(1).is("(")) {
            boolean all = tokens.next().is("all");
            tokens.next();
            return new Syntax.Quantified(operator, left, tokens.closed(queries.isNext() ? rows() : parse()), all);
        }
        Value right = above(level);
        if (level == Level.COMPARISON && level() == level) {
            throw tokens.unexpected();
        }
        return level == Level.MEMBERSHIP && tokens.accept("escape")
                ? new Operator(operator, left, right, above(level))
                : new Operator(operator, left, right);
    }

    private Value rows() {
        return new Syntax.Subquery(Syntax.Use.ROWS, queries.parse());
    }

    private Value is(Value value, boolean not) {
        if (tokens.accept("null")) {
            return new Operator(not ? "is not null" : "is null", value);
        } else if (tokens.accept("distinct", "from")) {
            return negated(!not, new Operator("is", value, above(Level.IS)));
        }
        String truth = tokens.oneOf("true", "false", "unknown");
        return negated(
                not,
                new Operator(
                        "is", new Operator("and", value), new Syntax.Literal(truth.equals("unknown") ? null : truth)));
    }

    private static Value negated(boolean not, Value value) {
        return not ? new Operator("not", value) : value;
    }

    private Value membership(Value value, boolean not) {
        Errors.refuse(tokens.at("similar"), "SIMILAR TO", "use LIKE");
        Errors.refuse(tokens.at("overlaps"), "OVERLAPS", "compare the ends");
        if (tokens.accept("in", "(")) {
            Value in = queries.isNext()
                    ? new Syntax.Quantified("=", value, rows(), false)
                    : new Operator("in", Lists.concat(List.of(value), list()));
            return negated(not, tokens.closed(in));
        } else if (tokens.accept("between")) {
            boolean symmetric = !tokens.accept("asymmetric") && tokens.accept("symmetric");
            Value low = withoutMembership();
            tokens.expect("and");
            Value high = withoutMembership();
            Value range = range(value, low, high);
            return negated(not, symmetric ? new Operator("or", range, range(value, high, low)) : range);
        }
        String operator = tokens.oneOf("like", "ilike").equals("like") ? "~~" : "~~*";
        return binary(not ? '!' + operator : operator, value, Level.MEMBERSHIP);
    }

    private static Value range(Value value, Value from, Value to) {
        return new Operator("and", new Operator(">=", value, from), new Operator("<=", value, to));
    }
}
