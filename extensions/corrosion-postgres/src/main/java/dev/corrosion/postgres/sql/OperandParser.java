package dev.corrosion.postgres.sql;

import static dev.corrosion.postgres.type.PgType.BOOL;

import dev.corrosion.postgres.sql.Syntax.Call;
import dev.corrosion.postgres.sql.Syntax.Cast;
import dev.corrosion.postgres.sql.Syntax.Literal;
import dev.corrosion.postgres.sql.Syntax.Operator;
import dev.corrosion.postgres.sql.Syntax.Use;
import dev.corrosion.postgres.sql.Syntax.Value;
import dev.corrosion.postgres.sql.routines.Errors;
import dev.corrosion.postgres.sql.routines.Lists;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Reads constants, columns, calls, subqueries, CASE and arrays, and what may follow them, such as {@code ::type}. */
final class OperandParser {
    private static final int MAX_PARAMETERS = 65_535;

    /** Functions that are written without parentheses. */
    private static final Set<String> BARE =
            TokenReader.words("current_user session_user user current_role current_catalog current_schema system_user"
                    + " current_date current_time current_timestamp localtime localtimestamp");

    private final TokenReader tokens;
    private final QueryParser queries;
    private final ExpressionParser expressions;

    OperandParser(TokenReader tokens, QueryParser queries, ExpressionParser expressions) {
        this.tokens = tokens;
        this.queries = queries;
        this.expressions = expressions;
    }

    Value parse() {
        Value value = first();
        while (true) {
            if (tokens.accept("::")) {
                value = new Cast(value, TypeName.read(tokens));
            } else if (tokens.accept("[")) {
                value = tokens.at(":") ? value : new Operator("[]", value, expressions.parse());
                Errors.refuse(tokens.at(":"), "a part of an array", "use unnest");
                tokens.expect("]");
            } else if (tokens.accept(".")) {
                value = new Syntax.Field(value, tokens.name());
            } else {
                return value;
            }
        }
    }

    private Value first() {
        return switch (tokens.peek().kind()) {
            case NUMBER -> new Syntax.Digits(tokens.next().text());
            case TEXT -> new Literal(tokens.text());
            case PARAMETER -> {
                String digits = tokens.next().text();
                int number = digits.length() > 5 ? 0 : Integer.parseInt(digits);
                Errors.require(number >= 1 && number <= MAX_PARAMETERS, "42P02", "there is no parameter $" + digits);
                yield new Syntax.Parameter(number);
            }
            case WORD -> word();
            case QUOTED -> name();
            default -> tokens.accept("*") ? new Syntax.Star(null) : parentheses();
        };
    }

    private Value parentheses() {
        tokens.expect("(");
        if (queries.isNext()) {
            return subquery(Use.SCALAR);
        }
        List<Value> items = tokens.closed(expressions.list());
        return items.size() == 1 ? items.get(0) : new Operator("row", items);
    }

    private Value subquery(Use use) {
        return new Syntax.Subquery(use, tokens.closed(queries.parse()));
    }

    private Value word() {
        if (TypeName.isBeforeLiteral(tokens)) {
            TypeName type = TypeName.read(tokens);
            Value value = new Cast(new Literal(tokens.text()), type);
            TypeName.refuseFields(type.type(), tokens);
            return value;
        } else if (tokens.accept("null")) {
            return new Literal(null);
        } else if (tokens.accept("default")) {
            return new Syntax.Default();
        } else if (tokens.atAny("true", "false")) {
            return new Cast(new Literal(tokens.name()), TypeName.of(BOOL));
        } else if (tokens.accept("case")) {
            return cases();
        } else if (tokens.accept("array", "[")) {
            Errors.refuse(tokens.at("["), "an array of arrays", "use JSON");
            List<Value> items = tokens.at("]") ? List.of() : expressions.list();
            tokens.expect("]");
            return new Operator("array", items);
        } else if (tokens.atReserved() && !tokens.atAny("left", "right")) {
            throw tokens.unexpected();
        }
        boolean bare = BARE.contains(tokens.peek().text())
                && !tokens.peek(1).is(".")
                && !tokens.peek(1).is("(");
        return bare ? new Call(tokens.name()) : name();
    }

    private Value name() {
        String table = null;
        String name = tokens.name();
        while (tokens.accept(".")) {
            if (tokens.accept("*")) {
                return new Syntax.Star(name);
            }
            table = name;
            name = tokens.name();
        }
        if (!tokens.accept("(")) {
            return new Syntax.Name(table, name);
        }
        return switch (name) {
            case "exists" -> subquery(Use.EXISTS);
            case "array" -> subquery(Use.ARRAY);
            case "row" -> new Operator(name, tokens.closed(expressions.list()));
            case "cast" -> {
                Value value = expressions.parse();
                tokens.expect("as");
                yield new Cast(value, tokens.closed(TypeName.read(tokens)));
            }
            case "extract" -> {
                Value field = new Literal(tokens.next().text());
                tokens.expect("from");
                yield new Call(name, field, tokens.closed(expressions.parse()));
            }
            case "position" -> {
                Value part = expressions.withoutMembership();
                tokens.expect("in");
                yield new Call(name, tokens.closed(expressions.parse()), part);
            }
            case "trim" -> tokens.closed(trim());
            case "overlay" -> throw Errors.unsupported(name, "use left, || and substr");
            default -> call(name);
        };
    }

    private Value trim() {
        String name = tokens.accept("leading") ? "ltrim" : tokens.accept("trailing") ? "rtrim" : "btrim";
        tokens.accept("both");
        List<Value> first = tokens.at("from") ? List.of() : expressions.list();
        List<Value> arguments = tokens.accept("from") ? Lists.concat(expressions.list(), first) : first;
        return new Call(name, arguments.toArray(Value[]::new));
    }

    private Value call(String name) {
        boolean distinct = !tokens.accept("all") && tokens.accept("distinct");
        List<Value> arguments = tokens.at(")") ? new ArrayList<>() : tokens.list(this::argument);
        if (name.equals("substring") && tokens.atAny("from", "for")) {
            arguments.add(tokens.accept("from") ? expressions.parse() : new Syntax.Digits("1"));
            arguments.addAll(Lists.optional(expressions.after("for")));
        }
        List<Syntax.Order> order = tokens.closed(queries.order());
        Errors.refuse(tokens.at("within"), "WITHIN GROUP", "use a window function");
        Value filter = tokens.accept("filter", "(", "where") ? tokens.closed(expressions.parse()) : null;
        return new Call(name, arguments, distinct, order, filter, tokens.accept("over") ? queries.window() : null);
    }

    private Value argument() {
        Errors.refuse(
                tokens.at("variadic")
                        || tokens.peek(1).is("=>")
                        || tokens.peek(1).is(":="),
                "a named or VARIADIC argument",
                "pass the arguments in their order");
        return expressions.parse();
    }

    private Value cases() {
        Value subject = tokens.at("when") ? null : expressions.parse();
        List<Value> tests = new ArrayList<>();
        List<Value> results = new ArrayList<>();
        do {
            tokens.expect("when");
            tests.add(expressions.parse());
            tokens.expect("then");
            results.add(expressions.parse());
        } while (tokens.at("when"));
        results.add(tokens.accept("else") ? expressions.parse() : new Literal(null));
        tokens.expect("end");
        return new Syntax.Case(subject, tests, results);
    }
}
