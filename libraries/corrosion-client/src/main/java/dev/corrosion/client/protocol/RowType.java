package dev.corrosion.client.protocol;

import dev.corrosion.Row;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Row of a result: {@code {"values": [...]}}, with {@code "columns": [...]} before it if they differ from those of the last
 * row in the stream.
 */
final class RowType implements JsonType<Row> {

    private static final String COLUMNS = "columns";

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
            Object value = row.get(i);
            if (value == null) {
                json.writeNull();
            } else {
                cells.write(json, value, columns);
            }
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    @Override
    public Row read(JsonParser json, RowColumns columns) {
        List<@Nullable Object> values = new ArrayList<>();
        for (String name = json.nextName(); name != null; name = json.nextName()) {
            boolean isColumns = name.equals(COLUMNS);
            List<@Nullable Object> items = isColumns ? new ArrayList<>() : values;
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
        return Row.of(columns.names(), values.toArray());
    }
}
