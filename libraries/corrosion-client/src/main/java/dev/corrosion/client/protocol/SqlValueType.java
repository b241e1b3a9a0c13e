package dev.corrosion.client.protocol;

import java.util.Base64;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Value of SQLite except NULL. Numbers with a decimal point or an exponent are REAL. Values without a JSON form are objects:
 * {@code {"blob": "<Base64>"}} and {@code {"real": "Infinity"}}.
 */
final class SqlValueType implements JsonType<Object> {

    private static final String BLOB = "blob";
    private static final String REAL = "real";

    @Override
    public void write(JsonGenerator json, Object value, RowColumns columns) {
        if (value instanceof String text) {
            json.writeString(text);
        } else if (value instanceof Long integer) {
            json.writeNumber(integer);
        } else if (value instanceof Double real && Double.isFinite(real)) {
            json.writeNumber(real);
        } else if (value instanceof Double real) {
            object(json, REAL, real.toString());
        } else if (value instanceof byte[] bytes) {
            object(json, BLOB, Base64.getEncoder().encodeToString(bytes));
        } else {
            throw new IllegalArgumentException(
                    "not a value of SQLite: " + value.getClass().getName());
        }
    }

    private static void object(JsonGenerator json, String name, String value) {
        json.writeStartObject();
        json.writeStringProperty(name, value);
        json.writeEndObject();
    }

    @Override
    public Object read(JsonParser json, RowColumns columns) {
        return switch (json.currentToken()) {
            case VALUE_STRING -> json.getString();
            case VALUE_NUMBER_INT -> json.getLongValue();
            case VALUE_NUMBER_FLOAT -> json.getDoubleValue();
            case START_OBJECT -> object(json);
            default -> throw new IllegalArgumentException("not a value of SQLite: " + json.currentToken());
        };
    }

    private static Object object(JsonParser json) {
        String name = json.nextName();
        JsonToken token = json.nextToken();
        String text = token == JsonToken.VALUE_STRING ? json.getString() : "";
        if (json.nextToken() != JsonToken.END_OBJECT) {
            throw new IllegalArgumentException("a value of SQLite is an object with one property");
        }
        if (BLOB.equals(name)) {
            return Base64.getDecoder().decode(text);
        }
        if (REAL.equals(name)) {
            return Double.parseDouble(text);
        }
        throw new IllegalArgumentException("unknown type of value: " + name);
    }
}
