package dev.corrosion.spring.jooq;

import dev.corrosion.jdbc.DataSources;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import org.jooq.ExecuteContext;
import org.jooq.ExecuteContext.BatchMode;
import org.jooq.ExecuteListener;
import org.jooq.SQLDialect;
import org.jooq.exception.DataAccessException;

/**
 * jOOQ listener that binds numbers and temporal values unchanged to the DataSource of a node. jOOQ would bind them to
 * SQLite as text: decimals would then be greater than every number, and temporal values would have a different format
 * and not equal stored ones.
 */
public final class ValueBinding implements ExecuteListener {

    private static final long serialVersionUID = 1;

    /** Creates a listener for {@code DefaultConfiguration.set(ExecuteListener...)}. */
    public ValueBinding() {}

    @Override
    public void prepareEnd(ExecuteContext context) {
        // A batch takes its parameters before it starts to bind.
        if (context.batchMode() == BatchMode.SINGLE && isNode(context)) {
            UnchangedValues.replaceParameters(context);
        }
    }

    @Override
    public void bindStart(ExecuteContext context) {
        if (context.batchMode() == BatchMode.NONE && isNode(context)) {
            UnchangedValues.replaceParameters(context);
        }
    }

    @Override
    public void executeStart(ExecuteContext context) {
        if (context.batchMode() == BatchMode.MULTIPLE
                && isNode(context)
                && Arrays.stream(context.batchQueries())
                        .flatMap(query -> query.getBindValues().stream())
                        .anyMatch(UnchangedValues::isBoundAsText)) {
            context.statement(new PreparedBatch(context));
        }
    }

    @Override
    public void executeEnd(ExecuteContext context) {
        ResultSet rows = context.resultSet();
        if (rows != null && isNode(context)) {
            context.resultSet(new ReadableTimes(rows, context));
        }
    }

    @Override
    public void recordStart(ExecuteContext context) {
        if (context.resultSet() instanceof ReadableTimes rows) {
            rows.columns();
        }
    }

    private static boolean isNode(ExecuteContext context) {
        try {
            return context.family() == SQLDialect.SQLITE
                    && DataSources.DRIVER_NAME.equals(
                            context.connection().getMetaData().getDriverName());
        } catch (SQLException e) {
            throw new DataAccessException("Failed to read the name of the driver: " + e.getMessage(), e);
        }
    }
}
