package dev.corrosion.spring.jooq;

import dev.corrosion.jdbc.DataSources;
import dev.corrosion.values.internal.ValueType;
import dev.corrosion.values.internal.ValueType.Kind;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jooq.ExecuteContext;
import org.jooq.ExecuteListener;
import org.jooq.Param;
import org.jooq.Query;
import org.jooq.SQLDialect;
import org.jooq.exception.DataAccessException;
import org.jooq.tools.jdbc.DefaultResultSet;
import org.jspecify.annotations.Nullable;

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
        try {
            if (query != null && isNode(context)) {
                bind(context, query);
            }
        } catch (SQLException e) {
            throw new DataAccessException("Failed to bind the parameters: " + e.getMessage(), e);
        }
    }

    @Override
    public void executeEnd(ExecuteContext context) {
        ResultSet rows = context.resultSet();
        try {
            if (rows != null && isNode(context)) {
                context.resultSet(new WholeSeconds(rows));
            }
        } catch (SQLException e) {
            throw new DataAccessException("Failed to read the result: " + e.getMessage(), e);
        }
    }

    private static boolean isNode(ExecuteContext context) throws SQLException {
        return context.family() == SQLDialect.SQLITE
                && DataSources.DRIVER_NAME.equals(
                        context.connection().getMetaData().getDriverName());
    }

    /** jOOQ parses the text of a time of day itself, and fails at a fraction. */
    private static final class WholeSeconds extends DefaultResultSet {

        private static final String ZEROS = ".000000000";
        private static final int SECONDS = "00:00:00".length();

        WholeSeconds(ResultSet rows) {
            super(rows);
        }

        @Override
        public @Nullable String getString(int column) throws SQLException {
            String text = super.getString(column);
            boolean whole = text != null
                    && text.length() == SECONDS + ZEROS.length()
                    && text.endsWith(ZEROS)
                    && text.charAt(2) == ':';
            return text != null && whole ? text.substring(0, SECONDS) : text;
        }
    }

    private static void bind(ExecuteContext context, Query query) throws SQLException {
        List<Object> values = query.getBindValues();
        if (values.stream().noneMatch(ValueBinding::isBoundAsText)) {
            return;
        }
        List<Param<?>> params = query.getParams().values().stream()
                .filter(param -> !param.isInline())
                .toList();
        for (int i = 0; i < values.size(); i++) {
            Object value = values.get(i);
            if (isBoundAsText(value)) {
                // A name that occurs twice has only one entry, and then the order does not tell the parameter.
                Stream<Param<?>> candidates =
                        params.size() == values.size() ? Stream.of(params.get(i)) : params.stream();
                Param<?> param = candidates
                        .filter(one -> value.equals(one.getValue()))
                        .findFirst()
                        .orElse(null);
                Object stored = param == null ? value : converted(param);
                if (isBoundAsText(stored)) {
                    context.statement().setObject(i + 1, stored);
                }
            }
        }
    }

    /** A converter of the application may store a time as a number, or a price in cents. */
    private static <T> @Nullable Object converted(Param<T> param) {
        return param.getConverter().to(param.getValue());
    }

    private static boolean isBoundAsText(@Nullable Object value) {
        return value != null && KINDS.contains(ValueType.of(value.getClass()).kind());
    }
}
