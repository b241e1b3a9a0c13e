package dev.corrosion.query.routing;

import dev.corrosion.query.grammar.SQLiteParser.ExprContext;
import dev.corrosion.query.grammar.SQLiteParser.Expr_andContext;
import dev.corrosion.query.grammar.SQLiteParser.Expr_notContext;
import dev.corrosion.query.grammar.SQLiteParser.Expr_orContext;
import dev.corrosion.query.grammar.SQLiteParser.Function_callContext;
import dev.corrosion.query.grammar.SQLiteParser.In_listContext;
import dev.corrosion.query.grammar.SQLiteParser.In_tableContext;
import dev.corrosion.query.grammar.SQLiteParser.NestedContext;
import dev.corrosion.query.grammar.SQLiteParser.Over_clauseContext;
import dev.corrosion.query.grammar.SQLiteParser.Predicate_equalityContext;
import dev.corrosion.query.grammar.SQLiteParser.Predicate_inContext;
import dev.corrosion.query.grammar.SQLiteParser.Predicate_isContext;
import dev.corrosion.query.grammar.SQLiteParser.Predicate_nullContext;
import dev.corrosion.query.grammar.SQLiteParser.Primary_columnContext;
import dev.corrosion.query.grammar.SQLiteParser.Primary_parenthesesContext;
import dev.corrosion.query.grammar.SQLiteParser.Primary_subqueryContext;
import dev.corrosion.query.grammar.SQLiteParser.Select_stmtContext;
import dev.corrosion.query.grammar.SQLiteParser.SubqueryContext;
import dev.corrosion.query.grammar.SQLiteParser.Values_clauseContext;
import dev.corrosion.query.plan.Aggregates;
import dev.corrosion.query.plan.DatabaseSchema;
import dev.corrosion.query.plan.Expressions;
import dev.corrosion.query.plan.LongLists;
import dev.corrosion.query.plan.NotFollowed;
import dev.corrosion.query.plan.ParsedSelect;
import dev.corrosion.shaded.antlr.ParserRuleContext;
import dev.corrosion.shaded.antlr.tree.ParseTree;
import dev.corrosion.sql.Nesting;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import dev.corrosion.sql.SqlValues;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the equalities in the expressions of one SELECT. Each expression must be passed once, so that its subqueries are analysed. */
final class ExpressionFacts {

    /** Analyses the sources of rows within expressions. */
    interface Subqueries {
        /** Analyses a subquery. Of a scalar one, only the first row counts. */
        Relation select(SubqueryContext subquery, boolean scalar) throws SQLException;

        Relation table(In_tableContext table) throws SQLException;
    }

    private static final Set<SqlToken.Kind> CONSTANT_TOKENS =
            Set.of(SqlToken.Kind.PARAMETER, SqlToken.Kind.LITERAL, SqlToken.Kind.NUMBER);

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
    Facts whenTrue(@Nullable ParserRuleContext condition) throws SQLException {
        if (condition == null) {
            return Facts.NONE;
        }
        ParserRuleContext at = Expressions.unwrap(condition);
        if (at instanceof Expr_andContext and) {
            return whenTrue(and.expr(0)).and(whenTrue(and.expr(1)));
        }
        if (at instanceof Expr_orContext or) {
            return whenTrue(or.expr(0)).or(whenTrue(or.expr(1)));
        }
        if (at instanceof Predicate_equalityContext equal && (equal.ASSIGN() != null || equal.EQ() != null)) {
            return isConstant(equal.predicate()) && isConstant(equal.relation())
                    ? value(equal.predicate()).is(value(equal.relation()))
                    : equal(row(equal.predicate()), row(equal.relation()));
        }
        if (at instanceof Predicate_isContext is && (is.NOT_() == null) == (is.DISTINCT_() == null)) {
            Boolean truth = truth(is.relation());
            return truth == null
                    ? nullable(is.predicate()).is(nullable(is.relation()))
                    : value(is.predicate()).hasTruth(truth);
        }
        if (at instanceof Predicate_nullContext test && test.ISNULL_() != null) {
            return nullable(test.predicate()).is(literal(null));
        }
        if (at instanceof Predicate_inContext in && in.NOT_() == null) {
            return in.in_list() == null ? inSelect(in) : inList(row(in.predicate()), in.in_list());
        }
        if (at instanceof Expr_notContext not) {
            return value(not.expr()).hasTruth(false);
        }
        if (at instanceof Primary_columnContext) {
            return Objects.equals(truth(at), false) ? Facts.NEVER : value(at).hasTruth(true);
        }
        if (at instanceof Primary_subqueryContext exists && exists.EXISTS_() != null) {
            return subqueries.select(exists.subquery(), false).facts();
        }
        visit(at);
        return Facts.NONE;
    }

    /** The constant of a subquery's column is NULL in an aggregate of no rows. */
    private Operand nullable(ParserRuleContext expression) throws SQLException {
        Operand value = value(expression);
        return value instanceof Operand.Constants && !isConstant(expression) ? Operand.unknown() : value;
    }

    private static boolean isConstant(ParserRuleContext expression) {
        return Expressions.isConstant(Expressions.unwrap(expression)) || truth(expression) != null;
    }

    /** Returns null unless the expression is the literal TRUE or FALSE. */
    private static @Nullable Boolean truth(ParserRuleContext expression) {
        String text = Expressions.unwrap(expression) instanceof Primary_columnContext name ? name.getText() : null;
        return Expressions.isTruth(text) ? SqlNames.same("true", text) : null;
    }

    private static Operand literal(@Nullable Object value) {
        return new Operand.Constants(List.of(new Equality.Constant(value, 0)));
    }

    private Facts inSelect(Predicate_inContext in) throws SQLException {
        List<Operand> left = row(in.predicate());
        List<List<Operand>> listed =
                in.subquery() == null ? List.of() : constantRows(in.subquery().select_stmt());
        if (!listed.isEmpty()) {
            return inRows(left, listed, false);
        }
        Relation right =
                in.subquery() == null ? subqueries.table(in.in_table()) : subqueries.select(in.subquery(), false);
        return right.facts()
                .and(equal(
                        left,
                        right.columns().stream().map(Relation.Output::value).toList()));
    }

    /** Returns the rows of a VALUES that has nothing but parameters and literals; otherwise none. */
    private List<List<Operand>> constantRows(Select_stmtContext select) throws SQLException {
        Values_clauseContext values = select.select_term(0).values_clause();
        if (values == null || select.getChildCount() > 1 || values.nested().size() > LongLists.MAX_VALUES) {
            return List.of();
        }
        List<List<Operand>> rows = new ArrayList<>();
        for (NestedContext nested : values.nested()) {
            List<Operand> row = new ArrayList<>();
            for (List<SqlToken> item : Nesting.items(SqlTokenizer.tokenizeStored(parsed.text(nested)), 0)) {
                if (item.size() != 1 || !CONSTANT_TOKENS.contains(item.get(0).kind())) {
                    return List.of();
                }
                row.add(constant(item.get(0).text()));
            }
            rows.add(row);
        }
        return rows;
    }

    private Facts inList(List<Operand> left, In_listContext list) throws SQLException {
        if (list.expr().size() > LongLists.MAX_VALUES) {
            visit(list);
            return Facts.NONE;
        }
        List<List<Operand>> rows = new ArrayList<>();
        for (ExprContext item : list.expr()) {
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
    private List<Operand> row(ParserRuleContext expression) throws SQLException {
        if (!(Expressions.unwrap(expression) instanceof Primary_parenthesesContext row)) {
            return List.of(value(expression));
        }
        List<Operand> parts = new ArrayList<>();
        for (ExprContext part : row.expr()) {
            parts.add(value(part));
        }
        return parts;
    }

    Operand value(ParserRuleContext expression) throws SQLException {
        ParserRuleContext at = Expressions.unwrap(expression);
        Boolean truth = truth(at);
        if (truth != null) {
            return literal(truth ? 1L : 0L);
        }
        if (at instanceof Primary_columnContext name) {
            return name.schema != null
                    ? Operand.unknown()
                    : scope.resolve(
                            name.table == null ? null : Expressions.unquote(name.table.getText()),
                            Expressions.columnName(name));
        }
        if (Expressions.isConstant(at)) {
            String date = Expressions.markedDate(at);
            return date == null
                    ? constant(at.getText())
                    : new Operand.Constants(constant(date).values(), true);
        }
        if (at instanceof Primary_subqueryContext scalar && scalar.EXISTS_() == null) {
            Relation relation = subqueries.select(scalar.subquery(), true);
            return relation.columns().size() == 1 ? relation.column(0).nullUnless(relation.facts()) : Operand.unknown();
        }
        visit(at);
        return Operand.unknown();
    }

    private Operand.Constants constant(String text) throws SQLException {
        return new Operand.Constants(
                text.startsWith("?")
                        ? List.of(new Equality.Constant(null, Integer.parseInt(text.substring(1))))
                        : PlainSql.list(
                                connection, "SELECT " + text, row -> new Equality.Constant(SqlValues.read(row, 1), 0)));
    }

    /** Looks for subqueries, aggregates and windows in a part whose value does not matter. */
    void visit(@Nullable ParseTree part) throws SQLException {
        if (part instanceof SubqueryContext subquery) {
            subqueries.select(subquery, true);
        } else if (part instanceof In_tableContext table) {
            subqueries.table(table);
        } else if (part instanceof Primary_columnContext name) {
            value(name);
        } else if (part instanceof NestedContext nested) {
            requireNoTable(nested);
        } else if (part != null) {
            int resolved = scope.resolved;
            for (int i = 0; i < part.getChildCount(); i++) {
                visit(part.getChild(i));
            }
            if (part instanceof Over_clauseContext over) {
                partitions.add(over.nested() == null ? Operand.unknown() : partition(over.nested()));
            }
            if (part instanceof Function_callContext call
                    && call.over_clause() == null
                    && Aggregates.is(call, catalog)) {
                hasAggregate = true;
                mayAggregateOuterRows |= resolved == scope.resolved
                        && !ParsedSelect.all(call, Primary_columnContext.class).isEmpty();
            }
        }
    }

    private Operand partition(NestedContext window) {
        List<SqlToken> tokens = SqlTokenizer.tokenizeStored(parsed.text(window));
        if (tokens.size() < 5
                || !tokens.get(1).is("PARTITION")
                || !tokens.get(2).is("BY")) {
            return Operand.unknown();
        }
        int column = tokens.get(4).is(".") ? 5 : 3;
        SqlToken name = tokens.get(column);
        boolean alone = Stream.of(",", "ORDER", ")").anyMatch(tokens.get(column + 1)::is);
        return alone && name.isName()
                ? scope.resolve(
                        column == 3 ? null : Expressions.unquote(tokens.get(3).text()), name.name())
                : Operand.unknown();
    }

    /** The grammar does not take such parentheses apart. */
    private void requireNoTable(NestedContext nested) {
        String text = parsed.text(nested);
        if (SqlTokenizer.tokenizeStored(text).stream().anyMatch(token -> token.is("SELECT") || token.is("IN"))
                || Aggregates.isIn(text, catalog)) {
            throw new NotFollowed(
                    "it has a subquery, IN or an aggregate in a window, in VALUES or in a table function");
        }
    }
}
