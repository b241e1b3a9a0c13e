package dev.corrosion.spring.jpa;

import dev.corrosion.store.sqlite.routines.Routine;
import dev.corrosion.store.sqlite.routines.TimeKind;
import dev.corrosion.values.internal.TimeForms;
import java.time.LocalDate;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.query.common.TemporalUnit;
import org.hibernate.query.sqm.ComparisonOperator;
import org.hibernate.query.sqm.tree.expression.Conversion;
import org.hibernate.sql.ast.spi.SqlSelection;
import org.hibernate.sql.ast.tree.SqlAstNode;
import org.hibernate.sql.ast.tree.Statement;
import org.hibernate.sql.ast.tree.expression.AggregateFunctionExpression;
import org.hibernate.sql.ast.tree.expression.BinaryArithmeticExpression;
import org.hibernate.sql.ast.tree.expression.CaseSearchedExpression;
import org.hibernate.sql.ast.tree.expression.CaseSimpleExpression;
import org.hibernate.sql.ast.tree.expression.ColumnReference;
import org.hibernate.sql.ast.tree.expression.Distinct;
import org.hibernate.sql.ast.tree.expression.Duration;
import org.hibernate.sql.ast.tree.expression.Expression;
import org.hibernate.sql.ast.tree.expression.Literal;
import org.hibernate.sql.ast.tree.expression.SelfRenderingExpression;
import org.hibernate.sql.ast.tree.expression.UnaryOperation;
import org.hibernate.sql.ast.tree.expression.UnparsedNumericLiteral;
import org.hibernate.sql.ast.tree.insert.InsertSelectStatement;
import org.hibernate.sql.ast.tree.insert.Values;
import org.hibernate.sql.ast.tree.predicate.BetweenPredicate;
import org.hibernate.sql.ast.tree.predicate.InListPredicate;
import org.hibernate.sql.ast.tree.predicate.InSubQueryPredicate;
import org.hibernate.sql.ast.tree.select.QueryPart;
import org.hibernate.sql.ast.tree.update.Assignment;
import org.hibernate.sql.exec.spi.JdbcOperation;

/** Writes the operators for times, durations and decimals, whose stored forms SQLite would take for texts or integers. */
final class ValueTranslator<T extends JdbcOperation> extends QueryTranslator<T> {

    ValueTranslator(SessionFactoryImplementor sessions, Statement statement) {
        super(sessions, statement);
    }

    /** A time becomes a parameter, for which the DataSource knows the forms that rows have and get. */
    @Override
    protected void renderLiteral(Literal literal, boolean cast) {
        Object value = literal.getLiteralValue();
        if ((TimeForms.isTime(value) && (Operands.kind(literal) != null || Operands.isDuration(literal)))
                || value instanceof LocalDate) {
            getParameterBinders().add((statement, position, bindings, context) -> statement.setObject(position, value));
            appendSql('?');
        } else if (Operands.kind(literal) != null || Operands.javaClass(literal) == UUID.class) {
            getParameterBinders().add(literal);
            appendSql('?');
        } else {
            separate(literal);
            super.renderLiteral(literal, cast);
        }
    }

    @Override
    public <N extends Number> void visitUnparsedNumericLiteral(UnparsedNumericLiteral<N> literal) {
        separate(literal);
        super.visitUnparsedNumericLiteral(literal);
    }

    /** Two minus signs would begin a comment. */
    private void separate(Literal literal) {
        if (literal.getLiteralValue() instanceof Number number && Math.copySign(1, number.doubleValue()) < 0) {
            appendSql(' ');
        }
    }

    @Override
    public void visitBinaryArithmeticExpression(BinaryArithmeticExpression calculation) {
        String operator = calculation.getOperator().getOperatorSqlTextString();
        calculate(
                calculation,
                "(?1" + operator + "?2)",
                calculation.getLeftHandOperand(),
                calculation.getRightHandOperand());
    }

    @Override
    public void visitUnaryOperationExpression(UnaryOperation signed) {
        calculate(signed, "(" + signed.getOperator().getOperatorChar() + "?1)", signed.getOperand());
    }

    @Override
    public void visitDuration(Duration duration) {
        String factor = duration.getUnit().conversionFactor(TemporalUnit.NANOSECOND, getDialect());
        calculate(duration, "(?1" + factor + ")", duration.getMagnitude());
    }

    @Override
    public void visitConversion(Conversion conversion) {
        Duration duration = conversion.getDuration();
        String factor = duration.getUnit().conversionFactor(conversion.getUnit(), getDialect());
        Sql.of("(?1" + factor + ")", Operands.number(duration.getMagnitude())).accept(this);
    }

    private void calculate(Expression result, String pattern, Expression... operands) {
        new Sql(
                        Operands.isDuration(result) ? Routine.DURATION.of(pattern) : pattern,
                        Stream.of(operands).map(Operands::number).toList())
                .accept(this);
    }

    /** Adds durations as nanoseconds, which Hibernate also expects as the result. */
    @Override
    public void visitSelfRenderingExpression(SelfRenderingExpression expression) {
        if (expression instanceof AggregateFunctionExpression call
                && call.getFunctionName().equals("sum")
                && Operands.isDuration(call.getArguments().get(0))) {
            SqlAstNode argument = call.getArguments().get(0);
            Expression nanos = argument instanceof Distinct distinct
                    ? Sql.of("distinct ?1", Operands.number(distinct.getExpression()))
                    : Operands.number((Expression) argument);
            Sql total = call.getFilter() == null
                    ? Sql.of("sum(?1)", nanos)
                    : Sql.of("sum(?1) filter (where ?2)", nanos, call.getFilter());
            (Operands.isDuration(call) ? Sql.of(Routine.DURATION.of("?1"), total) : total).accept(this);
        } else {
            super.visitSelfRenderingExpression(expression);
        }
    }

    @Override
    protected void visitAnsiCaseSearchedExpression(CaseSearchedExpression choice, Consumer<Expression> writer) {
        TimeKind kind = Operands.kind(choice);
        super.visitAnsiCaseSearchedExpression(choice, result -> writer.accept(Operands.as(kind, result)));
    }

    @Override
    protected void visitAnsiCaseSimpleExpression(CaseSimpleExpression choice, Consumer<Expression> writer) {
        TimeKind kind = Operands.kind(choice);
        super.visitAnsiCaseSimpleExpression(choice, result -> writer.accept(Operands.as(kind, result)));
    }

    @Override
    void compare(Expression left, ComparisonOperator operator, Expression right) {
        if (Operands.isColumn(right) && !Operands.isColumn(left)) {
            renderComparisonStandard(comparable(left, right), operator, right);
        } else {
            renderComparisonStandard(left, operator, comparable(right, left));
        }
    }

    /**
     * Gives a value the form of what it is compared with, which stays as it is and so can use its index. The functions
     * around a calculated time tell the node to compare it with rows in old forms too.
     */
    private static Expression comparable(Expression value, Expression with) {
        TimeKind kind = Operands.kind(with);
        if (kind == TimeKind.DATE) {
            return Operands.comparedWith(kind, value);
        }
        Expression converted = converted(value, with);
        if (!isCalculated(converted, with) || Operands.isBound(with)) {
            return converted;
        }
        String function = kind == TimeKind.LOCAL
                ? "time_as_local"
                : kind != null && kind.isInstant() ? "time_as_instant" : "corrosion_time";
        return Sql.of(function + "(?1)", converted);
    }

    private static Expression converted(Expression value, Expression to) {
        if (Operands.isDuration(value) == Operands.isDuration(to)) {
            return Operands.as(Operands.kind(to), value);
        } else if (Operands.isDuration(to)) {
            return Sql.of(Routine.DURATION.of("?1"), value);
        }
        return Operands.type(to).getJdbcType().isNumber() ? Operands.number(value) : value;
    }

    /** Returns whether a value is calculated, and has a type with several stored forms. */
    private static boolean isCalculated(Expression value, Expression typed) {
        TimeKind kind = Operands.kind(typed);
        return (Operands.isDuration(typed) || (kind != null && kind != TimeKind.DATE))
                && !Operands.isColumn(value)
                && !Operands.isBound(value);
    }

    @Override
    public void visitBetweenPredicate(BetweenPredicate range) {
        Expression value = range.getExpression();
        super.visitBetweenPredicate(new BetweenPredicate(
                value,
                comparable(range.getLowerBound(), value),
                comparable(range.getUpperBound(), value),
                range.isNegated(),
                range.getExpressionType()));
    }

    @Override
    public void visitInListPredicate(InListPredicate list) {
        Expression value = list.getTestExpression();
        super.visitInListPredicate(
                Operands.kind(value) == null
                        ? list
                        : new InListPredicate(
                                value,
                                list.getListExpressions().stream()
                                        .map(item -> comparable(item, value))
                                        .toList(),
                                list.isNegated(),
                                list.getExpressionType()));
    }

    @Override
    public void visitInSubQueryPredicate(InSubQueryPredicate test) {
        Expression value = Operands.comparedWith(Operands.kind(test.getSubQuery()), test.getTestExpression());
        super.visitInSubQueryPredicate(
                new InSubQueryPredicate(value, test.getSubQuery(), test.isNegated(), test.getExpressionType()));
    }

    @Override
    protected void visitSetAssignment(Assignment assignment) {
        List<ColumnReference> columns = assignment.getAssignable().getColumnReferences();
        super.visitSetAssignment(
                columns.size() == 1
                        ? new Assignment(
                                assignment.getAssignable(), stored(assignment.getAssignedValue(), columns.get(0)))
                        : assignment);
    }

    /** A query gets a WHERE, without which SQLite would take ON CONFLICT for the condition of a join. */
    @Override
    protected void visitInsertSource(InsertSelectStatement insert) {
        List<ColumnReference> columns = insert.getTargetColumns();
        QueryPart query = insert.getSourceSelectStatement();
        if (query == null) {
            visitValuesList(insert.getValuesList().stream()
                    .map(row -> new Values(stored(row.getExpressions(), columns)))
                    .toList());
            return;
        }
        List<SqlSelection> selected =
                query.getFirstQuerySpec().getSelectClause().getSqlSelections();
        List<String> names =
                IntStream.range(0, columns.size()).mapToObj(i -> "c" + i).toList();
        appendSql("with new_(" + String.join(",", names) + ") as (");
        query.accept(this);
        appendSql(") select ");
        for (int i = 0; i < names.size(); i++) {
            appendSql(i == 0 ? "" : ",");
            Expression source =
                    selected.size() == names.size() ? selected.get(i).getExpression() : columns.get(i);
            stored(new Sql(names.get(i), List.of(), source), columns.get(i)).accept(this);
        }
        appendSql(" from new_ where true");
    }

    private static List<Expression> stored(List<Expression> values, List<ColumnReference> columns) {
        return values.size() != columns.size()
                ? values
                : IntStream.range(0, values.size())
                        .mapToObj(i -> stored(values.get(i), columns.get(i)))
                        .toList();
    }

    /** A calculated time is marked as written, so that the node looks for its key in all forms. */
    private static Expression stored(Expression value, ColumnReference column) {
        Expression converted = converted(value, column);
        return isCalculated(converted, column) ? Sql.of("corrosion_time(?1)", converted) : converted;
    }
}
