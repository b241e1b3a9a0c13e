package dev.corrosion.spring.jpa;

import org.hibernate.Locking;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.query.IllegalQueryOperationException;
import org.hibernate.query.sqm.ComparisonOperator;
import org.hibernate.query.sqm.SetOperator;
import org.hibernate.sql.ast.Clause;
import org.hibernate.sql.ast.spi.AbstractSqlAstTranslator;
import org.hibernate.sql.ast.tree.Statement;
import org.hibernate.sql.ast.tree.cte.CteMaterialization;
import org.hibernate.sql.ast.tree.expression.Any;
import org.hibernate.sql.ast.tree.expression.ColumnReference;
import org.hibernate.sql.ast.tree.expression.Every;
import org.hibernate.sql.ast.tree.expression.Expression;
import org.hibernate.sql.ast.tree.expression.Literal;
import org.hibernate.sql.ast.tree.expression.ModifiedSubQueryExpression;
import org.hibernate.sql.ast.tree.expression.OrderedSetAggregateFunctionExpression;
import org.hibernate.sql.ast.tree.expression.SelfRenderingExpression;
import org.hibernate.sql.ast.tree.expression.Summarization;
import org.hibernate.sql.ast.tree.from.DerivedTableReference;
import org.hibernate.sql.ast.tree.from.NamedTableReference;
import org.hibernate.sql.ast.tree.from.QueryPartTableReference;
import org.hibernate.sql.ast.tree.insert.ConflictClause;
import org.hibernate.sql.ast.tree.insert.InsertSelectStatement;
import org.hibernate.sql.ast.tree.predicate.GroupedPredicate;
import org.hibernate.sql.ast.tree.select.QueryGroup;
import org.hibernate.sql.ast.tree.select.QueryPart;
import org.hibernate.sql.ast.tree.select.QuerySpec;
import org.hibernate.sql.ast.tree.select.SelectStatement;
import org.hibernate.sql.ast.tree.update.UpdateStatement;
import org.hibernate.sql.exec.spi.JdbcOperation;
import org.jspecify.annotations.Nullable;

/** Writes the clauses of a statement in the syntax of SQLite, and refuses those that it lacks. */
abstract class QueryTranslator<T extends JdbcOperation> extends AbstractSqlAstTranslator<T> {

    QueryTranslator(SessionFactoryImplementor sessions, Statement statement) {
        super(sessions, statement);
    }

    private static IllegalQueryOperationException refusal(String what, String instead) {
        return new IllegalQueryOperationException("Corrosion has no " + what + "; write " + instead);
    }

    @Override
    protected LockStrategy determineLockingStrategy(QuerySpec query, Locking.FollowOn followOn) {
        return LockStrategy.NONE;
    }

    @Override
    public void visitQuerySpec(QuerySpec query) {
        if (needsRowNumbers(query)) {
            emulateFetchOffsetWithWindowFunctions(query, true);
        } else {
            super.visitQuerySpec(query);
        }
    }

    @Override
    public void visitQueryGroup(QueryGroup group) {
        if (group.getSetOperator() == SetOperator.INTERSECT_ALL || group.getSetOperator() == SetOperator.EXCEPT_ALL) {
            throw refusal("INTERSECT ALL or EXCEPT ALL", "it without ALL, or write EXISTS");
        } else if (needsRowNumbers(group)) {
            emulateFetchOffsetWithWindowFunctions(group, true);
        } else {
            super.visitQueryGroup(group);
        }
    }

    /** LIMIT has no ties or percents. */
    private boolean needsRowNumbers(QueryPart query) {
        return useOffsetFetchClause(query)
                && !isRowsOnlyFetchClauseType(query)
                && getQueryPartForRowNumbering() != query;
    }

    @Override
    public void visitOffsetFetchClause(QueryPart query) {
        if (!isRowNumberingCurrentQueryPart()) {
            renderLimitOffsetClause(query);
        }
    }

    @Override
    protected void renderDerivedTableReference(DerivedTableReference table) {
        if (table.isLateral()) { // Hibernate's emulation repeats rows that have equal values
            throw refusal("JOIN LATERAL", "a subquery in SELECT or WHERE, or row_number() in a joined subquery");
        }
        super.renderDerivedTableReference(table);
    }

    @Override
    public void visitQueryPartTableReference(QueryPartTableReference table) {
        emulateQueryPartTableReferenceColumnAliasing(table);
    }

    @Override
    protected void renderMaterializationHint(CteMaterialization hint) {
        appendSql(hint == CteMaterialization.NOT_MATERIALIZED ? "not materialized " : "materialized ");
    }

    @Override
    protected void renderPartitionItem(Expression item) {
        if (item instanceof Summarization) {
            throw refusal("ROLLUP or CUBE", "a query for each grouping, and join them with UNION ALL");
        } else if (item instanceof Literal) {
            appendSql("''"); // a number would be a position
        } else {
            item.accept(this);
        }
    }

    /** A condition is a value in SQLite, and so stays NULL if it is unknown. */
    @Override
    protected void renderExpressionAsClauseItem(Expression item) {
        item.accept(this);
    }

    @Override
    protected void renderComparison(Expression left, ComparisonOperator operator, Expression right) {
        if (right instanceof Every all) {
            every(left, operator, all.getSubquery());
        } else if (right instanceof Any any) {
            some(left, operator, any.getSubquery());
        } else if (right instanceof ModifiedSubQueryExpression quantified) {
            if (quantified.getModifier() == ModifiedSubQueryExpression.Modifier.ALL) {
                every(left, operator, quantified.getSubQuery());
            } else {
                some(left, operator, quantified.getSubQuery());
            }
        } else {
            compare(left, operator, right);
        }
    }

    /** Writes a comparison of two values. */
    abstract void compare(Expression left, ComparisonOperator operator, Expression right);

    private void some(Expression left, ComparisonOperator operator, SelectStatement query) {
        if (operator == ComparisonOperator.EQUAL) {
            Sql.of("?1 in ?2", Operands.comparedWith(Operands.kind(query), left), query)
                    .accept(this);
        } else {
            appendSql("(not ");
            every(left, operator.negated(), query);
            appendSql(")");
        }
    }

    /** Compares with the least or greatest value. The left side stays out of the subqueries, since it may be an aggregate. */
    private void every(Expression left, ComparisonOperator operator, SelectStatement query) {
        String of = "(with all_(v) as ?2 select %s from all_)";
        String test =
                switch (operator) {
                    case NOT_EQUAL -> null;
                    case EQUAL -> "?1=" + of.replace("%s", "min(v)") + " and ?1=" + of.replace("%s", "max(v)");
                    case LESS_THAN, LESS_THAN_OR_EQUAL -> "?1" + operator.sqlText() + of.replace("%s", "min(v)");
                    case GREATER_THAN, GREATER_THAN_OR_EQUAL -> "?1" + operator.sqlText() + of.replace("%s", "max(v)");
                    default -> throw refusal("IS DISTINCT FROM with ALL or ANY", "EXISTS");
                };
        String pattern = test == null
                ? "(?1 not in ?2)"
                : "(" + test + " and " + of.replace("%s", "iif(count(*)=count(v),1,null)") + " or not exists ?2)";
        Sql.of(pattern, Operands.comparedWith(Operands.kind(query), left), query)
                .accept(this);
    }

    @Override
    protected void renderDmlTargetTableExpression(NamedTableReference table) {
        super.renderDmlTargetTableExpression(table);
        if (table.getIdentificationVariable() != null
                && !joins(getStatementStack().getCurrent())) {
            appendSql(" as " + table.getIdentificationVariable());
        }
    }

    private static boolean joins(Statement statement) {
        return statement instanceof UpdateStatement update && hasNonTrivialFromClause(update.getFromClause());
    }

    /** With joins, the table is named once more after FROM, and has its alias there. So SET can read the joined tables. */
    @Override
    protected void visitUpdateStatementOnly(UpdateStatement update) {
        if (!joins(update)) {
            super.visitUpdateStatementOnly(update);
            return;
        }
        renderUpdateClause(update);
        renderSetClause(update.getAssignments());
        renderFromClauseJoiningDmlTargetReference(update);
        // Hibernate appends the condition for the same row with AND, also to an OR.
        visitWhereClause(update.getRestriction() == null ? null : new GroupedPredicate(update.getRestriction()));
        visitReturningColumns(update.getReturningColumns());
    }

    /** Each table of an entity that has several is updated alone, by the keys that were selected before. */
    @Override
    public void visitColumnReference(ColumnReference column) {
        if (getStatementStack().getCurrent() instanceof UpdateStatement update
                && !joins(update)
                && getClauseStack().getCurrent() == Clause.SET
                && column.getQualifier() != null
                && !column.getQualifier().equals(update.getTargetTable().getIdentificationVariable())
                && !column.getQualifier().equals(update.getTargetTable().getTableExpression())) {
            throw refusal(
                    "bulk update of an entity with several tables whose SET reads another table",
                    "a subquery that finds the value by the id, or change the entities one by one");
        }
        super.visitColumnReference(column);
    }

    /** SQLite itself ignores a conflict, so Hibernate has no failure to catch. */
    @Override
    protected @Nullable String getUniqueConstraintNameThatMayFail(InsertSelectStatement insert) {
        return null;
    }

    @Override
    public void visitSelfRenderingExpression(SelfRenderingExpression expression) {
        if (expression instanceof OrderedSetAggregateFunctionExpression call
                && !call.getWithinGroup().isEmpty()
                && !call.getFunctionName().equals("listagg")) {
            throw refusal(call.getFunctionName() + " WITHIN GROUP", "median, or a query with ORDER BY and OFFSET");
        }
        super.visitSelfRenderingExpression(expression);
    }

    @Override
    protected void visitConflictClause(ConflictClause conflict) {
        if (conflict != null && conflict.getConstraintName() != null) {
            throw refusal("ON CONFLICT ON CONSTRAINT", "the attributes of the constraint in parentheses");
        }
        visitStandardConflictClause(conflict);
    }
}
