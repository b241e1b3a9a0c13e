package dev.corrosion.postgres.catalog;

import dev.corrosion.postgres.catalog.CatalogFunction.Arguments;
import dev.corrosion.postgres.type.PgException;
import dev.corrosion.store.sqlite.rewrite.ValueFunction;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.sqlite.Function;
import org.sqlite.core.Codes;

/** Makes a {@link CatalogFunction} callable in SQL. */
final class SqlFunction extends ValueFunction {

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
            arguments[i] = value_type(i) == Codes.SQLITE_BLOB ? value_blob(i) : value(i); // an empty BLOB is null
        }
        try {
            Object value = function.call(new Arguments(Arrays.asList(arguments)));
            if (value instanceof Boolean bool) {
                result(bool ? 1 : 0);
            } else if (value instanceof Integer number) {
                result(number.longValue());
            } else {
                answer(value);
            }
        } catch (PgException e) {
            error(e.getMessage());
        }
    }
}
