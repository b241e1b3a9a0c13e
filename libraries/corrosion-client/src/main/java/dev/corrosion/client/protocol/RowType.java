package dev.corrosion.client.protocol;

import dev.corrosion.Row;
import dev.corrosion.sql.Decimals;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Row of a result: {@code {"values": [...]}}, with {@code "columns": [...]} before it if they differ from those of the last
 * row in the stream. If a client asks for them, {@code "decimals": [null, "19.90"]} follows with the digits of its decimal columns.
 */
final class RowType implements JsonType<Row> {

    private static final String COLUMNS = "columns";
    private static final String DECIMALS = "decimals";

    private final JsonType<Object> cells = new SqlValueType();

    @Override
    public void write(JsonGenerator json, Row row, RowColumns columns) {
        json.writeStartObject();
        if (columns.change(row.columns())) {
            json.writeArrayPropertyStart(COLUMNS);
            row.columns().forEach(json::writeString);
            json.writeEndArray();
        }
        json.writeArrayPropertyStart("values");
        for (int i = 0; i < row.columns().size(); i++) {
            cells.writeNullable(json, row.get(i), columns);
        }
        json.writeEndArray();
        if (columns.takesDecimals()) {
            writeDecimals(json, row);
        }
        json.writeEndObject();
    }

    private static void writeDecimals(JsonGenerator json, Row row) {
        int written = 0;
        for (int i = 0; i < row.columns().size(); i++) {
            BigDecimal decimal = row.decimal(i);
            if (decimal != null) {
                if (written == 0) {
                    json.writeArrayPropertyStart(DECIMALS);
                }
                for (; written < i; written++) {
                    json.writeNull();
                }
                json.writeString(decimal.toPlainString());
                written++;
            }
        }
        if (written > 0) {
            json.writeEndArray();
        }
    }

    @Override
    public Row read(JsonParser json, RowColumns columns) {
        List<@Nullable Object> values = new ArrayList<>();
        List<@Nullable Object> digits = new ArrayList<>();
        for (String name = json.nextName(); name != null; name = json.nextName()) {
            boolean isColumns = name.equals(COLUMNS);
            List<@Nullable Object> items = isColumns ? new ArrayList<>() : name.equals(DECIMALS) ? digits : values;
            if (json.nextToken() != JsonToken.START_ARRAY) {
                throw new IllegalArgumentException("a row consists of arrays");
            }
            while (json.nextToken() != JsonToken.END_ARRAY) {
                items.add(json.currentToken() == JsonToken.VALUE_NULL ? null : cells.read(json, columns));
            }
            if (isColumns) {
                columns.change(items.stream().map(String::valueOf).toList());
            }
        }
        Row row = Row.of(columns.names(), values.toArray());
        return digits.isEmpty()
                ? row
                : row.withDecimals((same, i) -> i < digits.size() ? Decimals.of(digits.get(i)) : null);
    }
}
