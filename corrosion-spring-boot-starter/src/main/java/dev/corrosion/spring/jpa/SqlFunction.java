package dev.corrosion.spring.jpa;

import java.util.List;
import java.util.function.Function;
import org.hibernate.metamodel.model.domain.ReturnableType;
import org.hibernate.query.sqm.function.AbstractSqmFunctionDescriptor;
import org.hibernate.query.sqm.function.AbstractSqmSelfRenderingFunctionDescriptor;
import org.hibernate.query.sqm.function.SqmFunctionRegistry;
import org.hibernate.sql.ast.SqlAstNodeRenderingMode;
import org.hibernate.sql.ast.SqlAstTranslator;
import org.hibernate.sql.ast.spi.SqlAppender;
import org.hibernate.sql.ast.tree.SqlAstNode;

/** A function of the query language whose SQL depends on the types of its arguments. */
final class SqlFunction extends AbstractSqmSelfRenderingFunctionDescriptor {

    private final Function<List<? extends SqlAstNode>, SqlAstNode> sql;

    private SqlFunction(AbstractSqmFunctionDescriptor declared, Function<List<? extends SqlAstNode>, SqlAstNode> sql) {
        super(
                declared.getName(),
                declared.getArgumentsValidator(),
                declared.getReturnTypeResolver(),
                declared.getArgumentTypeResolver());
        this.sql = sql;
    }

    /** Replaces the SQL of a function. It keeps the types that Hibernate has declared. */
    static void replace(
            SqmFunctionRegistry functions, String name, Function<List<? extends SqlAstNode>, SqlAstNode> sql) {
        functions.register(
                name, new SqlFunction((AbstractSqmFunctionDescriptor) functions.findFunctionDescriptor(name), sql));
    }

    @Override
    public void render(
            SqlAppender appender,
            List<? extends SqlAstNode> arguments,
            ReturnableType<?> type,
            SqlAstTranslator<?> translator) {
        translator.render(sql.apply(arguments), SqlAstNodeRenderingMode.DEFAULT);
    }
}
