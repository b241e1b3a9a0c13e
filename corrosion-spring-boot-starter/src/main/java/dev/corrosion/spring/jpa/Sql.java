package dev.corrosion.spring.jpa;

import java.util.List;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.metamodel.mapping.JdbcMappingContainer;
import org.hibernate.query.sqm.produce.function.internal.PatternRenderer;
import org.hibernate.sql.ast.SqlAstTranslator;
import org.hibernate.sql.ast.spi.SqlAppender;
import org.hibernate.sql.ast.tree.SqlAstNode;
import org.hibernate.sql.ast.tree.expression.Expression;
import org.hibernate.sql.ast.tree.expression.SelfRenderingExpression;
import org.hibernate.type.JavaObjectType;
import org.jspecify.annotations.Nullable;

/**
 * An expression that the dialect makes from others. In its pattern, {@code ?1} stands for the first of them.
 *
 * @param like an expression that has the same type, if that matters
 */
record Sql(
        String pattern,
        List<? extends SqlAstNode> arguments,
        @Nullable Expression like) implements SelfRenderingExpression {

    Sql(String pattern, List<? extends SqlAstNode> arguments) {
        this(pattern, arguments, null);
    }

    static Sql of(String pattern, SqlAstNode... arguments) {
        return new Sql(pattern, List.of(arguments));
    }

    static String quoted(Enum<?> constant) {
        return "'" + constant.name() + "'";
    }

    @Override
    public void renderToSql(SqlAppender sql, SqlAstTranslator<?> translator, SessionFactoryImplementor sessions) {
        new PatternRenderer(pattern).render(sql, arguments, translator);
    }

    @Override
    public JdbcMappingContainer getExpressionType() {
        return like == null ? JavaObjectType.INSTANCE : like.getExpressionType();
    }
}
