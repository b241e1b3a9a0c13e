package dev.corrosion.spring.data;

import dev.corrosion.jdbc.DataSources;
import java.util.Optional;
import org.springframework.data.jdbc.core.dialect.DialectResolver.JdbcDialectProvider;
import org.springframework.data.relational.core.dialect.Dialect;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcOperations;
import org.springframework.util.ClassUtils;

/** Provides the Spring Data JDBC dialect for DataSources of a node. */
public final class CorrosionDialectProvider implements JdbcDialectProvider {

    /** Creates a provider. Called through {@code spring.factories}. */
    public CorrosionDialectProvider() {}

    @Override
    public Optional<Dialect> getDialect(JdbcOperations operations) {
        String driver = operations.execute((ConnectionCallback<String>)
                connection -> connection.getMetaData().getDriverName());
        return DataSources.DRIVER_NAME.equals(driver) ? Optional.of(dialect()) : Optional.empty();
    }

    private static Dialect dialect() {
        boolean upserts = ClassUtils.isPresent(
                "org.springframework.data.relational.core.sql.render.UpsertRenderContext",
                Dialect.class.getClassLoader());
        return upserts ? new CorrosionJdbcDialect() : new DialectWithoutUpsert();
    }
}
