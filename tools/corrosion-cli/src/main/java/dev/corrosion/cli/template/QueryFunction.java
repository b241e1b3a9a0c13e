package dev.corrosion.cli.template;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import io.pebbletemplates.pebble.error.PebbleException;
import io.pebbletemplates.pebble.extension.Function;
import io.pebbletemplates.pebble.template.EvaluationContext;
import io.pebbletemplates.pebble.template.PebbleTemplate;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Function of templates that returns the rows of a query.
 *
 * @param sql query with one parameter, or null if it is the first argument
 * @param results returns the rows
 */
record QueryFunction(@Nullable String sql, java.util.function.Function<Statement, List<Row>> results)
        implements Function {

    /** Arguments are named by their position. With null, Pebble allows any number of them. */
    @Override
    public @Nullable List<String> getArgumentNames() {
        return sql == null ? null : List.of("0");
    }

    @Override
    public Object execute(Map<String, Object> arguments, PebbleTemplate template, EvaluationContext context, int line) {
        List<@Nullable Object> values = new ArrayList<>();
        for (int i = 0; arguments.containsKey(String.valueOf(i)); i++) {
            Object value = arguments.get(String.valueOf(i));
            values.add(value instanceof Blob blob ? blob.bytes : value);
        }
        String query = sql == null && !values.isEmpty() ? String.valueOf(values.remove(0)) : sql;
        if (query == null) {
            throw new PebbleException(null, "query() needs an SQL statement", line, template.getName());
        }
        return results.apply(Statement.of(query, values.toArray())).stream()
                .map(QueryFunction::columns)
                .toList();
    }

    private static Map<String, @Nullable Object> columns(Row row) {
        Map<String, @Nullable Object> columns = new LinkedHashMap<>(row.asMap());
        columns.replaceAll((name, value) -> value instanceof byte[] bytes ? new Blob(bytes) : value);
        return columns;
    }

    /** Unlike an array, it is written and compared by its content. */
    private static final class Blob extends AbstractList<Byte> {

        private final byte[] bytes;

        Blob(byte[] bytes) {
            this.bytes = bytes;
        }

        @Override
        public Byte get(int index) {
            return bytes[index];
        }

        @Override
        public int size() {
            return bytes.length;
        }

        @Override
        public String toString() {
            return HexFormat.of().formatHex(bytes);
        }
    }
}
