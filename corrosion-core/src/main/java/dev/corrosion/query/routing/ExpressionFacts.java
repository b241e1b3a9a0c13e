package dev.corrosion.query.routing;

import dev.corrosion.query.plan.Aggregates;
import dev.corrosion.query.plan.DatabaseSchema;
import dev.corrosion.query.plan.Expressions;
import dev.corrosion.query.plan.LongLists;
import dev.corrosion.query.plan.NotFollowed;
import dev.corrosion.query.plan.ParsedSelect;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.From;
import dev.corrosion.sql.syntax.Node;
import dev.corrosion.sql.syntax.Operator;
import dev.corrosion.sql.syntax.Select;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the equalities in the expressions of one SELECT. Each expression must be passed once, so that its subqueries are analysed. */
final class ExpressionFacts {

    /** Analyses the sources of rows within expressions. */
    interface Subqueries {
        /** Analyses a subquery. Of a scalar one, only the first row counts. */
        Relation select(Select subquery, boolean scalar) throws SQLException;

        Relation table(From.Table table) throws SQLException;
    }

    private final Connection connection;
    private final DatabaseSchema catalog;
    private final ParsedSelect parsed;
    private final NameScope scope;
    private final Subqueries subqueries;

    boolean hasAggregate;

    /** The first column of PARTITION BY of each window. */
    final Set<Operand> partitions = new HashSet<>();

    /** Whether an aggregate may belong to an outer SELECT, as it does if it names only that SELECT's columns. */
    boolean mayAggregateOuterRows;

    ExpressionFacts(
            Connection connection,
            DatabaseSchema catalog,
            ParsedSelect parsed,
            NameScope scope,
            Subqueries subqueries) {
        this.connection = connection;
        this.catalog = catalog;
        this.parsed = parsed;
        this.scope = scope;
        this.subqueries = subqueries;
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
            List<Operand> left = row(in.value());
            return in.members() instanceof Expr.Parentheses list ? inList(left, list) : inSelect(left, in.members());
        }
        if (at instanceof Expr.Unary not && not.prefix() == Expr.Unary.Prefix.NOT) {
            return value(not.operand()).hasTruth(false);
        }
        if (at instanceof Expr.Name) {
            return Objects.equals(truth(at), false) ? Facts.NEVER : value(at).hasTruth(true);
        }
        if (at instanceof Expr.Exists exists) {
            return subqueries.select(exists.select(), false).facts();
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

    private Facts inSelect(List<Operand> left, Node members) throws SQLException {
        List<List<Operand>> listed = members instanceof Select select ? constantRows(select) : List.of();
        if (!listed.isEmpty()) {
            return inRows(left, listed, false);
        }
        Relation right = members instanceof Select select
                ? subqueries.select(select, false)
                : subqueries.table((From.Table) members);
        return right.facts()
                .and(equal(
                        left,
                        right.columns().stream().map(Relation.Output::value).toList()));
    }

    /** Returns the rows of a VALUES that has nothing but parameters and literals; otherwise none. */
    private List<List<Operand>> constantRows(Select select) throws SQLException {
        if (select.children().size() > 1
                || !(select.terms().get(0) instanceof Select.Values values)
                || values.rows().size() > LongLists.MAX_VALUES) {
            return List.of();
        }
        List<List<Operand>> rows = new ArrayList<>();
        for (Expr.Parentheses items : values.rows()) {
            List<Operand> row = new ArrayList<>();
            for (Expr item : items.items()) {
                if (!(item instanceof Expr.Parameter || item instanceof Expr.Literal)) {
                    return List.of();
                }
                row.add(constant(item));
            }
            rows.add(row);
        }
        return rows;
    }

    private Facts inList(List<Operand> left, Expr.Parentheses list) throws SQLException {
        if (list.items().size() > LongLists.MAX_VALUES) {
            visit(list);
            return Facts.NONE;
        }
        List<List<Operand>> rows = new ArrayList<>();
        for (Expr item : list.items()) {
            rows.add(row(item));
        }
        return rows.isEmpty() ? Facts.NEVER : inRows(left, rows, LongLists.isShortened(parsed.text(list)));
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
            Relation relation = subqueries.select(scalar.select(), true);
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
                                connection,
                                "SELECT " + parsed.text(constant),
                                row -> new Equality.Constant(SqlValues.read(row, 1), 0)));
    }

    /** Looks for subqueries, aggregates and windows in a part whose value does not matter. */
    void visit(@Nullable Node part) throws SQLException {
        if (part instanceof Select subquery) {
            subqueries.select(subquery, true);
        } else if (part instanceof From.Table table) {
            subqueries.table(table);
        } else if (part instanceof Expr.Name name) {
            value(name);
        } else if (part instanceof Select.Window window) {
            requirePlain(window);
            partitions.add(
                    !window.partition().isEmpty() && window.partition().get(0) instanceof Expr.Name name
                            ? value(name)
                            : Operand.unknown());
        } else if (part != null) {
            int resolved = scope.resolved;
            for (Node child : part.children()) {
                visit(child);
            }
            if (part instanceof Expr.Call call && call.over() == null && Aggregates.is(call, catalog)) {
                hasAggregate = true;
                mayAggregateOuterRows |= resolved == scope.resolved && call.has(Expr.Name.class);
            }
        }
    }

    /** Refuses a part that is not analysed, if it depends on other rows than the present one. */
    void requirePlain(Node part) {
        if (Expressions.hasSubquery(part) || Aggregates.isIn(part, catalog)) {
            throw new NotFollowed("it has a subquery or an aggregate in a window, in VALUES or in a table function");
        }
    }
}
