package dev.corrosion.spring.data;

import org.springframework.data.jdbc.core.dialect.JdbcDialect;
import org.springframework.data.relational.core.sql.render.PostgresUpsertRenderContext;
import org.springframework.data.relational.core.sql.render.UpsertRenderContext;

/**
 * Spring Data JDBC dialect for the database of a node. Detected automatically for a DataSource of a node, unless there
 * is a bean of type {@link JdbcDialect}. To be declared as a bean, it needs Spring Boot 4.1 or later.
 */
public class CorrosionJdbcDialect extends DialectWithoutUpsert implements JdbcDialect {

    /** Creates a dialect. */
    public CorrosionJdbcDialect() {}

    @Override
    public UpsertRenderContext getUpsertRenderContext() {
        return PostgresUpsertRenderContext.INSTANCE; // same ON CONFLICT clause
    }
}
