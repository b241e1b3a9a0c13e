package dev.corrosion.postgres.sql;

import static dev.corrosion.postgres.type.PgType.BOOL;
import static dev.corrosion.postgres.type.PgType.INT4;
import static dev.corrosion.postgres.type.PgType.INT8;
import static dev.corrosion.postgres.type.PgType.NUMERIC;
import static dev.corrosion.postgres.type.PgType.UNKNOWN;

import dev.corrosion.postgres.sql.Expr.Op;
import dev.corrosion.postgres.sql.Syntax.Value;
import dev.corrosion.postgres.sql.routines.Errors;
import dev.corrosion.postgres.sql.routines.Lists;
import dev.corrosion.postgres.sql.routines.Types;
import dev.corrosion.postgres.type.PgType;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Gives the expressions of one query their columns and types. */
final class ExpressionAnalyzer {
    final Analysis analysis;
    final NameScope scope;
    private final Casts casts;

    /** A subquery that is repeated, as in GROUP BY, must be an equal node, although its tables get new names. */
    private final Map<Syntax.Subquery, Expr> subqueries = new HashMap<>();

    ExpressionAnalyzer(Analysis analysis, NameScope scope) {
        this.analysis = analysis;
        this.scope = scope;
        this.casts = analysis.casts;
    }

    Expr analyse(Value value) {
        analysis.enter();
        return analysis.leave(node(value));
    }

    List<Expr> all(List<Value> values) {
        List<Expr> all = new ArrayList<>(values.size());
        for (Value value : values) {
            all.add(analyse(value));
        }
        return all;
    }

    /** Analyses a value by which rows are sorted or grouped. */
    Expr key(Value value) {
        return casts.typed(analyse(value)).comparable();
    }

    /** Analyses the value of a clause that has no aggregates; null if the clause is absent. */
    @Nullable Expr clause(@Nullable Value value, PgType type, String clause) {
        return value == null ? null : Grouping.ofOneRow(casts.implicit(analyse(value), type, clause), clause);
    }

    private Expr node(Value value) {
        if (value instanceof Syntax.Literal literal) {
            return new Expr.Untyped(literal.text(), 0);
        } else if (value instanceof Syntax.Digits digits) {
            return number(digits.text());
        } else if (value instanceof Syntax.Parameter parameter) {
            return casts.parameter(parameter.number());
        } else if (value instanceof Syntax.Name name) {
            return scope.column(name.table(), name.column());
        } else if (value instanceof Syntax.Operator operator) {
            return operator(operator.name(), all(operator.operands()));
        } else if (value instanceof Syntax.Cast cast) {
            return cast(cast.value(), cast.type());
        } else if (value instanceof Syntax.Call call) {
            return call(call);
        } else if (value instanceof Syntax.Case cases) {
            return cases(cases);
        } else if (value instanceof Syntax.Subquery subquery) {
            return subqueries.merge(subquery, subquery(subquery.use(), subquery.query()), (first, again) -> first);
        } else if (value instanceof Syntax.Quantified quantified) {
            return quantified(quantified);
        } else if (value instanceof Syntax.Field field) {
            Expr row = analyse(field.value());
            Errors.refuse(row.type() != PgType.RECORD || row.is(Op.ROW), "a field of a value", "name the column");
            return analysis.calls
                    .call("$field", row, Expr.of(field.name()))
                    .as(field.name().equals("n") ? INT4 : UNKNOWN);
        }
        throw Errors.unsupported(value instanceof Syntax.Star ? "a star here" : "DEFAULT here", "write the values");
    }

    private Expr number(String digits) {
        if (digits.length() <= 20 && digits.chars().allMatch(c -> c == '-' || Character.isDigit(c))) {
            BigInteger whole = new BigInteger(digits);
            if (whole.bitLength() < Long.SIZE) {
                return new Expr.Constant(whole.longValue(), whole.bitLength() < Integer.SIZE ? INT4 : INT8);
            }
        }
        return casts.to(new Expr.Untyped(digits, 0), NUMERIC);
    }

    private Expr cast(Value value, TypeName target) {
        PgType element = target.type().element();
        if (element != null
                && value instanceof Syntax.Operator array
                && array.name().equals("array")) {
            TypeName each = new TypeName(element, target.name(), target.length(), target.scale());
            return analysis.calls.array(Lists.map(array.operands(), item -> cast(item, each)), Types.array(element));
        }
        return casts.explicit(analyse(value), target);
    }

    private List<Expr> conditions(List<Expr> values, String clause) {
        return Lists.map(values, value -> casts.implicit(value, BOOL, clause));
    }

    private Expr operator(String name, List<Expr> operands) {
        return switch (name) {
            case "and" -> Op.AND.of(BOOL, conditions(operands, "AND"));
            case "or" -> Op.OR.of(BOOL, conditions(operands, "OR"));
            case "not" -> Op.NOT.of(BOOL, conditions(operands, "NOT"));
            case "is null", "is not null" -> {
                Op test = name.equals("is null") ? Op.IS_NULL : Op.NOT_NULL;
                yield Op.AND.of(BOOL, Lists.map(Comparisons.items(operands.get(0)), item -> test.of(BOOL, item)));
            }
            case "in" -> new Comparisons(analysis).in(operands);
            case "row" -> Op.ROW.of(PgType.RECORD, operands);
            case "array" -> {
                Errors.require(!operands.isEmpty(), "42P18", "an empty array needs a cast, as in ARRAY[]::text[]");
                List<Expr> items = casts.unified(operands);
                yield analysis.calls.array(items, Types.array(items.get(0).type()));
            }
            case "[]" -> {
                Expr array = operands.get(0);
                Expr element = analysis.calls.call(name, array, operands.get(1), SetFunctions.firstIndex(array));
                yield element.as(Types.element(array.type()));
            }
            default -> analysis.calls.operator(name, operands);
        };
    }

    private Expr quantified(Syntax.Quantified test) {
        String operator = test.operator();
        if (test.right() instanceof Syntax.Operator array
                && array.name().equals("array")
                && !array.operands().isEmpty()) {
            if (operator.equals("=") && !test.all()) {
                return operator("in", all(Lists.concat(List.of(test.left()), array.operands())));
            } else if (operator.contains("~")) {
                return operator(
                        test.all() ? "and" : "or",
                        Lists.map(array.operands(), item -> analyse(new Syntax.Operator(operator, test.left(), item))));
            }
        }
        return new Comparisons(analysis).quantified(operator, analyse(test.left()), analyse(test.right()), test.all());
    }

    private Expr call(Syntax.Call call) {
        String name = call.name();
        if (Aggregates.isKnown(name)) {
            return new Aggregates(this, call).analyse();
        }
        List<Expr> arguments = all(call.arguments());
        if (call.distinct() || !call.order().isEmpty() || call.filter() != null || call.window() != null) {
            throw OverloadResolver.undefined(name, arguments);
        } else if (!SetFunctions.isKnown(name)) {
            return analysis.calls.function(name, arguments);
        } else if (scope.sets == null) {
            throw Errors.unsupported(name + " here", "use it in FROM or in the results of SELECT");
        }
        return scope.sets.inResults(name, arguments);
    }

    private Expr cases(Syntax.Case cases) {
        Value subject = cases.subject();
        List<Expr> parts = new ArrayList<>();
        List<Expr> tests;
        if (subject == null) {
            tests = conditions(all(cases.tests()), "CASE/WHEN");
        } else {
            List<Expr> compared = casts.compared(all(Lists.concat(List.of(subject), cases.tests())));
            parts.add(compared.get(0));
            tests = Lists.rest(compared);
        }
        List<Expr> results = casts.unified(all(cases.results()));
        for (int i = 0; i < tests.size(); i++) {
            parts.add(tests.get(i));
            parts.add(results.get(i));
        }
        parts.add(results.get(tests.size()));
        return Op.CASE.of(results.get(0).type(), parts);
    }

    private Expr subquery(Syntax.Use use, Syntax.Statement statement) {
        NameScope inner = new NameScope(scope);
        Query query = analysis.queries.typed(statement, inner);
        if (use == Syntax.Use.ARRAY) {
            return Aggregates.array(analysis, query, inner.borrowed);
        }
        boolean scalar = use == Syntax.Use.SCALAR;
        Errors.require(!scalar || query.fields().size() == 1, "42601", "the subquery must have one column");
        return new Expr.Subquery(use, query, scalar ? query.values().get(0).type() : BOOL, inner.borrowed);
    }

    /** Analyses the results of SELECT or RETURNING. Literals stay without a type. */
    List<Query.Field> fields(List<Syntax.Item> items) {
        List<Query.Field> fields = new ArrayList<>();
        for (Syntax.Item item : items) {
            if (item.value() instanceof Syntax.Star star) {
                fields.addAll(scope.star(star.table()));
            } else {
                Expr value = analyse(item.value());
                String alias = item.alias();
                fields.add(new Query.Field(alias == null ? name(item.value(), value, null) : alias, value));
            }
            Errors.require(fields.size() <= 1664, "54011", "a result may have 1664 columns");
        }
        return fields;
    }

    /** Names a result. The weak name is that of a cast or CASE around the value, and counts if the value has none. */
    private static String name(Value value, Expr typed, @Nullable String weak) {
        if (value instanceof Syntax.Name name) {
            return name.column();
        } else if (value instanceof Syntax.Call call) {
            return call.name();
        } else if (value instanceof Syntax.Field field) {
            return field.name();
        } else if (value instanceof Syntax.Cast cast) {
            return name(cast.value(), typed, weak == null ? cast.type().label() : weak);
        } else if (value instanceof Syntax.Case cases) {
            return name(cases.results().get(cases.tests().size()), typed, weak == null ? "case" : weak);
        } else if (value instanceof Syntax.Subquery subquery && subquery.use() != Syntax.Use.SCALAR) {
            return subquery.use().name().toLowerCase(Locale.ROOT);
        } else if (value instanceof Syntax.Subquery
                && !(typed instanceof Expr.Subquery)
                && !typed.parts().isEmpty()) {
            return name(
                    value, typed.parts().get(typed.is(Op.CASE) ? typed.parts().size() - 1 : 0), weak);
        } else if (value instanceof Syntax.Subquery && typed instanceof Expr.Subquery subquery) {
            return subquery.query().fields().get(0).name();
        } else if (value instanceof Syntax.Operator operator && operator.name().equals("[]")) {
            return name(operator.operands().get(0), typed, weak);
        } else if (value instanceof Syntax.Operator operator && operator.name().equals("array")) {
            return "array";
        }
        return weak == null ? "?column?" : weak;
    }
}
