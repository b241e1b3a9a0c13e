package dev.corrosion.spring.jooq;

import dev.corrosion.jdbc.DataSources;
import dev.corrosion.values.internal.ValueType;
import dev.corrosion.values.internal.ValueType.Kind;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import org.jooq.ExecuteContext;
import org.jooq.ExecuteListener;
import org.jooq.Query;
import org.jooq.SQLDialect;
import org.jooq.exception.DataAccessException;

/**
 * jOOQ listener that binds numbers and temporal values unchanged to the DataSource of a node. jOOQ would bind them to
 * SQLite as text: decimals would then be greater than every number, and temporal values would have a different format
 * and not equal stored ones.
 */
public final class ValueBinding implements ExecuteListener {

    private static final long serialVersionUID = 1;

    private static final Set<Kind> KINDS = Set.of(Kind.BIG_NUMBER, Kind.TIME, Kind.TIME_PART, Kind.JDBC_TIME);

    /** Creates a listener for {@code DefaultConfiguration.set(ExecuteListener...)}. */
    public ValueBinding() {}

    @Override
    public void bindEnd(ExecuteContext context) {
        Query query = context.query();
        if (query == null || context.family() != SQLDialect.SQLITE) {
            return;
        }
        try {
            if (DataSources.DRIVER_NAME.equals(
                    context.connection().getMetaData().getDriverName())) {
                bind(context, query.getBindValues());
            }
        } catch (SQLException e) {
            throw new DataAccessException("Failed to bind the parameters: " + e.getMessage(), e);
        }
    }

    private static void bind(ExecuteContext context, List<Object> values) throws SQLException {
        for (int i = 0; i < values.size(); i++) {
            Object value = values.get(i);
            if (value != null && KINDS.contains(ValueType.of(value.getClass()).kind())) {
                context.statement().setObject(i + 1, value);
            }
        }
    }
}
