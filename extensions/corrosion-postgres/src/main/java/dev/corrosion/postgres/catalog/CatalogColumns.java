package dev.corrosion.postgres.catalog;

import java.lang.reflect.Method;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Names and types of the columns of a result, also after it has been closed. */
final class CatalogColumns extends PartialJdbcProxy {

    private record Column(String label, String table, String type) {}

    private final List<Column> columns = new ArrayList<>();

    private CatalogColumns() {}

    static ResultSetMetaData copy(ResultSetMetaData source) throws SQLException {
        CatalogColumns copy = new CatalogColumns();
        for (int i = 1; i <= source.getColumnCount(); i++) {
            String table = source.getTableName(i);
            copy.columns.add(
                    new Column(source.getColumnLabel(i), table == null ? "" : table, source.getColumnTypeName(i)));
        }
        return proxy(ResultSetMetaData.class, copy);
    }

    @Override
    @Nullable Object call(Method method, @Nullable Object[] arguments) throws SQLException {
        if (method.getName().equals("getColumnCount")) {
            return columns.size();
        }
        int index = arguments.length == 1 && arguments[0] instanceof Integer number ? number : 0;
        if (index < 1 || index > columns.size()) {
            throw new SQLException("there is no column " + index);
        }
        Column column = columns.get(index - 1);
        return switch (method.getName()) {
            case "getColumnLabel", "getColumnName" -> column.label;
            case "getTableName" -> column.table;
            case "getColumnTypeName" -> column.type;
            default -> throw unsupported(method);
        };
    }
}
