package dev.corrosion.spring.jpa;

import dev.corrosion.store.sqlite.routines.Routine;
import dev.corrosion.store.sqlite.routines.TimeKind;
import jakarta.persistence.TemporalType;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.hibernate.metamodel.mapping.JdbcMapping;
import org.hibernate.metamodel.mapping.JdbcMappingContainer;
import org.hibernate.query.sqm.sql.internal.SqmParameterInterpretation;
import org.hibernate.sql.ast.spi.SqlSelection;
import org.hibernate.sql.ast.tree.SqlAstNode;
import org.hibernate.sql.ast.tree.expression.BinaryArithmeticExpression;
import org.hibernate.sql.ast.tree.expression.CaseSearchedExpression;
import org.hibernate.sql.ast.tree.expression.CaseSimpleExpression;
import org.hibernate.sql.ast.tree.expression.Distinct;
import org.hibernate.sql.ast.tree.expression.Duration;
import org.hibernate.sql.ast.tree.expression.Expression;
import org.hibernate.sql.ast.tree.expression.FunctionExpression;
import org.hibernate.sql.ast.tree.expression.JdbcParameter;
import org.hibernate.sql.ast.tree.expression.Literal;
import org.hibernate.sql.ast.tree.expression.SqlSelectionExpression;
import org.hibernate.sql.ast.tree.expression.UnaryOperation;
import org.hibernate.sql.ast.tree.select.SelectStatement;
import org.hibernate.type.JavaObjectType;
import org.hibernate.type.SqlTypes;
import org.hibernate.type.spi.TypeConfiguration;
import org.jspecify.annotations.Nullable;

/** Tells the types of expressions, and converts between the forms that they have in SQLite. */
@SuppressWarnings("deprecation") // only TemporalType tells what a java.util.Date stands for
final class Operands {

    private static final Map<String, TimeKind> CLOCKS = Map.of(
            "current_date", TimeKind.DATE,
            "local_date", TimeKind.DATE,
            "current_time", TimeKind.TIME,
            "local_time", TimeKind.TIME,
            "local_datetime", TimeKind.LOCAL,
            "current_timestamp", TimeKind.INSTANT,
            "offset_datetime", TimeKind.INSTANT,
            "instant", TimeKind.INSTANT);

    /** The functions whose result has the form of one of their arguments, with its index. */
    private static final Map<String, Integer> LIKE_ARGUMENT =
            Map.of("timestampadd", 2, "trunc", 0, "min", 0, "max", 0, "nullif", 0, "cast", 1);

    /** The functions that return any of their arguments. */
    static final Set<String> CHOICES = Set.of("coalesce", "least", "greatest");

    private Operands() {}

    /** Returns the type of an expression, which is that of any object if it has none or several. */
    static JdbcMapping type(SqlAstNode node) {
        JdbcMappingContainer type = node instanceof Expression expression ? expression.getExpressionType() : null;
        return type == null || type.getJdbcTypeCount() != 1 ? JavaObjectType.INSTANCE : type.getSingleJdbcMapping();
    }

    static Class<?> javaClass(SqlAstNode node) {
        return node instanceof Literal literal && literal.getLiteralValue() != null
                ? literal.getLiteralValue().getClass()
                : type(node).getJdbcJavaType().getJavaTypeClass();
    }

    static boolean isReal(SqlAstNode node) {
        return javaClass(node) == Double.class || javaClass(node) == Float.class;
    }

    /** Returns whether SQLite gets a value as a parameter, which the DataSource compares with all stored forms. */
    static boolean isBound(SqlAstNode node) {
        return node instanceof Literal || node instanceof JdbcParameter || node instanceof SqmParameterInterpretation;
    }

    static boolean isColumn(SqlAstNode node) {
        return node instanceof Expression expression && expression.getColumnReference() != null;
    }

    /** Returns null for what is no time. Hibernate may give a function the type of its context, which is not that of its SQL. */
    static @Nullable TimeKind kind(SqlAstNode node) {
        if (node instanceof Sql made && made.like() != null) {
            return kind(made.like());
        }
        if (node instanceof SqlSelectionExpression selected) {
            return kind(selected.getSelection().getExpression());
        }
        if (node instanceof SelectStatement query) {
            List<SqlSelection> columns =
                    query.getQueryPart().getFirstQuerySpec().getSelectClause().getSqlSelections();
            return columns.size() == 1 ? kind(columns.get(0).getExpression()) : null;
        }
        if (node instanceof CaseSearchedExpression || node instanceof CaseSimpleExpression) {
            return common(results(node));
        }
        if (node instanceof FunctionExpression call) {
            String name = call.getFunctionName();
            if (CLOCKS.containsKey(name)) {
                return CLOCKS.get(name);
            } else if (LIKE_ARGUMENT.containsKey(name)) {
                return kind(call.getArguments().get(LIKE_ARGUMENT.get(name)));
            } else if (CHOICES.contains(name)) {
                return common(call.getArguments());
            }
        }
        TemporalType precision = TypeConfiguration.getSqlTemporalType(type(node));
        return precision == null ? null : kind(javaClass(node), precision);
    }

    private static TimeKind kind(Class<?> type, TemporalType precision) {
        if (type == Instant.class || type == OffsetDateTime.class || type == ZonedDateTime.class) {
            return TimeKind.INSTANT;
        } else if (type == LocalDateTime.class) {
            return TimeKind.LOCAL;
        } else if (type == OffsetTime.class) {
            return TimeKind.OFFSET_TIME;
        } else if (type == LocalDate.class || precision == TemporalType.DATE) {
            return TimeKind.DATE;
        }
        return precision == TemporalType.TIME ? TimeKind.TIME : TimeKind.TIMESTAMP;
    }

    /** Returns the results of a CASE. */
    static List<Expression> results(SqlAstNode node) {
        List<Expression> results = new ArrayList<>();
        if (node instanceof CaseSearchedExpression searched) {
            searched.getWhenFragments().forEach(when -> results.add(when.getResult()));
            results.add(searched.getOtherwise());
        } else if (node instanceof CaseSimpleExpression simple) {
            simple.getWhenFragments().forEach(when -> results.add(when.getResult()));
            results.add(simple.getOtherwise());
        }
        results.removeIf(Objects::isNull);
        return results;
    }

    /** Returns the kind to which all times among some values convert without a loss; null if there is none. */
    static @Nullable TimeKind common(List<? extends SqlAstNode> values) {
        return values.stream()
                .map(Operands::kind)
                .filter(Objects::nonNull)
                .max(Enum::compareTo)
                .orElse(null);
    }

    /** Returns the two arguments by which a routine gets a time. */
    static String time(int position, SqlAstNode time) {
        return "?" + position + "," + Sql.quoted(Objects.requireNonNullElse(kind(time), TimeKind.LOCAL));
    }

    private static boolean sameForm(@Nullable TimeKind one, @Nullable TimeKind other) {
        return one == null || other == null || one == other || (one.isInstant() && other.isInstant());
    }

    /** Converts a time whose kind has another form. */
    static Expression as(@Nullable TimeKind kind, Expression value) {
        return kind == null || sameForm(kind, kind(value)) ? value : sortable(kind, value);
    }

    /** Like {@link #as}, but a time that is compared with a date keeps its time of day. */
    static Expression comparedWith(@Nullable TimeKind kind, Expression value) {
        return as(kind == TimeKind.DATE && kind(value) != TimeKind.DATE ? TimeKind.DATE_OR_LOCAL : kind, value);
    }

    /** Returns the sortable form of a time that may be stored in any. */
    static Sql sortable(TimeKind kind, SqlAstNode time) {
        return Sql.of(Routine.TIME_AS.of(time(1, time), Sql.quoted(kind)), time);
    }

    /** Returns whether an expression is a duration in its stored form. Hibernate takes that for nanoseconds. */
    static boolean isDuration(SqlAstNode node) {
        if (node instanceof Duration) {
            return true;
        } else if (node instanceof BinaryArithmeticExpression sum) {
            return sum.getOperator().getOperatorSqlText() == '/'
                    ? isDuration(sum.getLeftHandOperand()) && !isDuration(sum.getRightHandOperand())
                    : isDuration(sum.getLeftHandOperand()) || isDuration(sum.getRightHandOperand());
        } else if (node instanceof UnaryOperation signed) {
            return isDuration(signed.getOperand());
        } else if (node instanceof Distinct distinct) {
            return isDuration(distinct.getExpression());
        }
        return type(node).getJdbcType().getDefaultSqlTypeCode() == SqlTypes.DURATION
                && !Number.class.isAssignableFrom(javaClass(node));
    }

    /** Returns an operand of a calculation. The CAST lets the node calculate exactly with a decimal that is a text. */
    static Expression number(Expression value) {
        if (isDuration(value)) {
            return Sql.of(Routine.NANOS.of("?1"), value);
        }
        return javaClass(value) == BigDecimal.class && isColumn(value) ? Sql.of("cast(?1 as numeric)", value) : value;
    }
}
