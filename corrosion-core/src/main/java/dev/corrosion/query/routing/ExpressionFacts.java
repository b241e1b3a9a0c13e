package dev.corrosion.query.routing;

import dev.corrosion.query.plan.Expressions;
import dev.corrosion.query.plan.LongLists;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.From;
import dev.corrosion.sql.syntax.Node;
import dev.corrosion.sql.syntax.Operator;
import dev.corrosion.sql.syntax.Select;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the equalities in the expressions of one SELECT. Each expression must be passed once, so that its subqueries are analysed. */
final class ExpressionFacts {

    private final TableUses analysis;
    private final NameScope scope;

    boolean hasAggregate;

    /** The first column of PARTITION BY of each window. */
    final Set<Operand> partitions = new HashSet<>();

    /** Whether an aggregate may belong to an outer SELECT, as it does if it names only that SELECT's columns. */
    boolean mayAggregateOuterRows;

    ExpressionFacts(TableUses analysis, NameScope scope) {
        this.analysis = analysis;
        this.scope = scope;
    }

    /** Returns what holds if a condition is true. */
    Facts whenTrue(@Nullable Expr condition) throws SQLException {
        if (condition == null) {
            return Facts.NONE;
        }
        Expr at = condition.bare();
        if (at instanceof Expr.Binary binary) {
            return whenTrue(binary.left(), binary.operator(), binary.right());
        }
        if (at instanceof Expr.NullTest test && !test.negated()) {
            return nullable(test.value()).is(literal(null));
        }
        if (at instanceof Expr.In in && !in.negated()) {
            return in(row(in.value()), in.members());
        }
        if (at instanceof Expr.Unary not && not.prefix() == Expr.Unary.Prefix.NOT) {
            return value(not.operand()).hasTruth(false);
        }
        if (at instanceof Expr.Name) {
            return Objects.equals(truth(at), false) ? Facts.NEVER : value(at).hasTruth(true);
        }
        if (at instanceof Expr.Exists exists) {
            return analysis.subquery(exists.select(), scope, false).facts();
        }
        visit(at);
        return Facts.NONE;
    }

    private Facts whenTrue(Expr left, Operator operator, Expr right) throws SQLException {
        return switch (operator) {
            case AND -> whenTrue(left).and(whenTrue(right));
            case OR -> whenTrue(left).or(whenTrue(right));
            case EQUAL ->
                isConstant(left) && isConstant(right) ? value(left).is(value(right)) : equal(row(left), row(right));
            case IS -> {
                Boolean truth = truth(right);
                yield truth == null
                        ? nullable(left).is(nullable(right))
                        : value(left).hasTruth(truth);
            }
            default -> {
                visit(left);
                visit(right);
                yield Facts.NONE;
            }
        };
    }

    /** The constant of a subquery's column is NULL in an aggregate of no rows. */
    private Operand nullable(Expr expression) throws SQLException {
        Operand value = value(expression);
        return value instanceof Operand.Constants && !isConstant(expression) ? Operand.unknown() : value;
    }

    private static boolean isConstant(Expr expression) {
        return Expressions.isConstant(expression) || truth(expression) != null;
    }

    /** Returns null unless the expression is the literal TRUE or FALSE. */
    private static @Nullable Boolean truth(Expr expression) {
        if (!(expression.bare() instanceof Expr.Name name) || name.table() != null || name.isQuoted()) {
            return null;
        }
        return Expressions.isTruth(name.column()) ? SqlNames.same("true", name.column()) : null;
    }

    private static Operand literal(@Nullable Object value) {
        return new Operand.Constants(List.of(new Equality.Constant(value, 0)));
    }

    private Facts in(List<Operand> left, Node members) throws SQLException {
        List<? extends Expr> items = members instanceof Expr.Parentheses list ? list.items() : constantRows(members);
        if (items == null) {
            Relation right = analysis.subquery(members, scope, false);
            return right.facts()
                    .and(equal(
                            left,
                            right.columns().stream().map(Relation.Output::value).toList()));
        }
        if (items.size() > LongLists.MAX_VALUES) {
            visit(members);
            return Facts.NONE;
        }
        List<List<Operand>> rows = new ArrayList<>();
        for (Expr item : items) {
            rows.add(row(item));
        }
        return rows.isEmpty()
                ? Facts.NEVER
                : inRows(left, rows, LongLists.isShortened(scope.place.parsed().text(members)));
    }

    /** Returns the rows of a VALUES that has nothing but parameters and literals; otherwise null. */
    private static @Nullable List<Expr.Parentheses> constantRows(Node members) {
        if (members.children().size() != 1 || !(members.children().get(0) instanceof Select.Values values)) {
            return null;
        }
        boolean areConstant = values.rows().stream()
                .flatMap(row -> row.items().stream())
                .allMatch(item -> item instanceof Expr.Parameter || item instanceof Expr.Literal);
        return areConstant ? values.rows() : null;
    }

    /** Compares each column on its own, so that lists of any length give the same condition. */
    private static Facts inRows(List<Operand> left, List<List<Operand>> rows, boolean shortened) {
        Facts facts = Facts.NONE;
        if (rows.stream().allMatch(row -> row.size() == left.size())) {
            for (int column = 0; column < left.size(); column++) {
                facts = facts.and(inColumn(left.get(column), rows, column, shortened));
            }
        }
        return facts;
    }

    private static Facts inColumn(Operand left, List<List<Operand>> rows, int column, boolean shortened) {
        int width = rows.get(0).size();
        List<Equality.Constant> constants = new ArrayList<>();
        List<Facts> alternatives = new ArrayList<>();
        for (List<Operand> row : rows) {
            Operand value = row.get(column);
            if (value instanceof Operand.Constants some) {
                constants.addAll(some.values());
            } else {
                // Row values are compared as a compound SELECT, in which one item can set the affinity or collation of
                // all.
                alternatives.add(width == 1 ? left.equalTo(value) : Facts.NONE);
            }
        }
        if (constants.size() == 2 && shortened) {
            for (int number = constants.get(0).parameter() + width;
                    number < constants.get(1).parameter();
                    number += width) {
                constants.add(new Equality.Constant(null, number));
            }
        }
        if (!constants.isEmpty()) {
            alternatives.add(left.equalTo(new Operand.Constants(List.copyOf(constants))));
        }
        return alternatives.stream().reduce(Facts::or).orElse(Facts.NONE);
    }

    private static Facts equal(List<Operand> left, List<Operand> right) {
        Facts facts = Facts.NONE;
        for (int i = 0; left.size() == right.size() && i < left.size(); i++) {
            facts = facts.and(left.get(i).equalTo(right.get(i)));
        }
        return facts;
    }

    /** Returns the parts of a row value, or the single value. */
    private List<Operand> row(Expr expression) throws SQLException {
        List<Operand> parts = new ArrayList<>();
        for (Expr part : expression.row()) {
            parts.add(value(part));
        }
        return parts;
    }

    Operand value(Expr expression) throws SQLException {
        Expr at = expression.bare();
        Boolean truth = truth(at);
        if (truth != null) {
            return literal(truth ? 1L : 0L);
        }
        if (at instanceof Expr.Name name) {
            return name.schema() != null ? Operand.unknown() : scope.resolve(name.table(), name.column());
        }
        if (Expressions.isConstant(at)) {
            Expr date = Expressions.markedDate(at);
            return date == null
                    ? constant(at)
                    : new Operand.Constants(constant(date).values(), true);
        }
        if (at instanceof Expr.Subquery scalar) {
            Relation relation = analysis.subquery(scalar.select(), scope, true);
            return relation.columns().size() == 1 ? relation.column(0).nullUnless(relation.facts()) : Operand.unknown();
        }
        visit(at);
        return Operand.unknown();
    }

    private Operand.Constants constant(Expr constant) throws SQLException {
        return new Operand.Constants(
                constant instanceof Expr.Parameter parameter
                        ? List.of(new Equality.Constant(null, parameter.number()))
                        : PlainSql.list(
                                analysis.connection,
                                "SELECT " + scope.place.parsed().text(constant),
                                row -> new Equality.Constant(SqlValues.read(row, 1), 0)));
    }

    /** Looks for subqueries, aggregates and windows in a part whose value does not matter. */
    void visit(@Nullable Node part) throws SQLException {
        if (part instanceof Select || part instanceof From.Table) {
            analysis.subquery(part, scope, true);
        } else if (part instanceof Expr.Name name) {
            value(name);
        } else if (part instanceof Select.Window window) {
            analysis.requirePlain(window);
            partitions.add(
                    !window.partition().isEmpty() && window.partition().get(0) instanceof Expr.Name name
                            ? value(name)
                            : Operand.unknown());
        } else if (part != null) {
            int resolved = scope.resolved;
            for (Node child : part.children()) {
                visit(child);
            }
            if (part instanceof Expr.Call call && call.over() == null && analysis.catalog.isAggregate(call)) {
                hasAggregate = true;
                mayAggregateOuterRows |= resolved == scope.resolved && call.has(Expr.Name.class);
            }
        }
    }
}
