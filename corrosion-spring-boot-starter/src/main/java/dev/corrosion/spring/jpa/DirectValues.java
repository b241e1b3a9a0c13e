package dev.corrosion.spring.jpa;

import dev.corrosion.values.internal.ValueType;
import java.sql.CallableStatement;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.List;
import org.hibernate.type.descriptor.ValueBinder;
import org.hibernate.type.descriptor.ValueExtractor;
import org.hibernate.type.descriptor.WrapperOptions;
import org.hibernate.type.descriptor.java.JavaType;
import org.hibernate.type.descriptor.jdbc.BasicBinder;
import org.hibernate.type.descriptor.jdbc.BasicExtractor;
import org.hibernate.type.descriptor.jdbc.JdbcType;

/** Binders and extractors that exchange values with the DataSource in the types declared by entities. */
final class DirectValues {

    private static final List<Class<?>> TYPES = ValueType.directTypes();

    private DirectValues() {}

    static boolean isDirect(JavaType<?> type) {
        return TYPES.contains(type.getJavaTypeClass());
    }

    static <X> ValueBinder<X> binder(JavaType<X> type, JdbcType jdbcType) {
        return new BasicBinder<>(type, jdbcType) {

            @Override
            protected void doBind(PreparedStatement statement, X value, int index, WrapperOptions options)
                    throws SQLException {
                statement.setObject(index, value);
            }

            @Override
            protected void doBind(CallableStatement statement, X value, String name, WrapperOptions options)
                    throws SQLException {
                throw noProcedures();
            }
        };
    }

    static <X> ValueExtractor<X> extractor(JavaType<X> type, JdbcType jdbcType) {
        return new BasicExtractor<>(type, jdbcType) {

            @Override
            protected X doExtract(ResultSet rows, int column, WrapperOptions options) throws SQLException {
                return rows.getObject(column, type.getJavaTypeClass());
            }

            @Override
            protected X doExtract(CallableStatement statement, int index, WrapperOptions options) throws SQLException {
                throw noProcedures();
            }

            @Override
            protected X doExtract(CallableStatement statement, String name, WrapperOptions options)
                    throws SQLException {
                throw noProcedures();
            }
        };
    }

    private static SQLException noProcedures() {
        return new SQLFeatureNotSupportedException("SQLite does not support stored procedures", "0A000");
    }
}
