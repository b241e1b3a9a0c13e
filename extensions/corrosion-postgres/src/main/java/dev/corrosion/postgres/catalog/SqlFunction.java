package dev.corrosion.postgres.catalog;

import dev.corrosion.postgres.catalog.CatalogFunction.Arguments;
import dev.corrosion.postgres.type.PgException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.sqlite.Function;
import org.sqlite.core.Codes;

/** Makes a {@link CatalogFunction} callable in SQL. */
final class SqlFunction extends Function {

    private static final int ANY_NUMBER_OF_ARGUMENTS = -1;

    private final CatalogFunction function;

    private SqlFunction(CatalogFunction function) {
        this.function = function;
    }

    /** Registers functions by their names. They must return the same value as long as the connection exists. */
    static void register(Connection connection, Map<String, CatalogFunction> functions) throws SQLException {
        for (Map.Entry<String, CatalogFunction> function : functions.entrySet()) {
            Function.create(
                    connection,
                    function.getKey(),
                    new SqlFunction(function.getValue()),
                    ANY_NUMBER_OF_ARGUMENTS,
                    FLAG_DETERMINISTIC);
        }
    }

    @Override
    protected void xFunc() throws SQLException {
        @Nullable Object[] arguments = new @Nullable Object[args()];
        for (int i = 0; i < arguments.length; i++) {
            arguments[i] = argument(i);
        }
        try {
            answer(function.call(new Arguments(Arrays.asList(arguments))));
        } catch (PgException e) {
            error(e.getMessage());
        }
    }

    private @Nullable Object argument(int index) throws SQLException {
        return switch (value_type(index)) {
            case Codes.SQLITE_INTEGER -> value_long(index);
            case Codes.SQLITE_FLOAT -> value_double(index);
            case Codes.SQLITE_TEXT -> value_text(index);
            case Codes.SQLITE_BLOB -> value_blob(index);
            default -> null;
        };
    }

    private void answer(@Nullable Object value) throws SQLException {
        if (value == null) {
            result();
        } else if (value instanceof Boolean bool) {
            result(bool ? 1 : 0);
        } else if (value instanceof Double number) {
            result(number);
        } else if (value instanceof Number number) {
            result(number.longValue());
        } else if (value instanceof byte[] bytes) {
            result(bytes);
        } else {
            result(value.toString());
        }
    }
}
