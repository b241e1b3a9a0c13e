package dev.corrosion.postgres.catalog;

import java.lang.reflect.Method;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** Result that returns the connection of its statement when it is closed. */
final class CatalogResult extends PartialJdbcProxy {

    private final CatalogStatement statement;
    private final ResultSet rows;

    /** Numbers of the columns with functions; null until a value is read. */
    private @Nullable BitSet functions;

    CatalogResult(CatalogStatement statement, ResultSet rows) {
        this.statement = statement;
        this.rows = rows;
    }

    @Override
    @Nullable Object call(Method method, @Nullable Object[] arguments) throws Throwable {
        return switch (method.getName()) {
            case "close" -> {
                rows.close();
                statement.closed(this);
                yield null;
            }
            case "getStatement" -> throw unsupported(method);
            case "getObject", "getString" -> named(forward(rows, method, arguments), arguments[0]);
            default -> forward(rows, method, arguments);
        };
    }

    /** Returns the name of a function instead of its number, as PostgreSQL does for columns of the type {@code regproc}. */
    private @Nullable Object named(@Nullable Object value, @Nullable Object column) throws SQLException {
        if (value == null || !(column instanceof Integer index)) {
            return value;
        }
        BitSet known = functions;
        if (known == null) {
            known = new BitSet();
            ResultSetMetaData columns = rows.getMetaData();
            for (int i = 1; i <= columns.getColumnCount(); i++) {
                known.set(i, columns.getColumnTypeName(i).equalsIgnoreCase("regproc"));
            }
            functions = known;
        }
        return known.get(index) ? statement.functionName(value) : value;
    }
}
