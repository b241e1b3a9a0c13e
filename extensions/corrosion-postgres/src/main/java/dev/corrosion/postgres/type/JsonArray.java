package dev.corrosion.postgres.type;

import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.io.JsonStringEncoder;

/** Arrays as JSON texts, the form in which SQL for SQLite has them. */
public final class JsonArray {

    private JsonArray() {}

    /**
     * Returns the elements as values of SQLite. Those that are arrays or objects stay JSON.
     *
     * @throws PgException if the text is no array
     */
    public static List<@Nullable Object> parse(String json) {
        try (JsonParser parser = JsonCodec.FACTORY.createParser(ObjectReadContext.empty(), json.toCharArray())) {
            if (parser.nextToken() != JsonToken.START_ARRAY) {
                throw Codec.invalid(json, "array");
            }
            List<@Nullable Object> elements = new ArrayList<>();
            for (JsonToken token = parser.nextToken(); token != JsonToken.END_ARRAY; token = parser.nextToken()) {
                elements.add(value(parser, token, json));
            }
            if (parser.nextToken() != null) {
                throw Codec.invalid(json, "array");
            }
            return elements;
        } catch (JacksonException e) {
            throw Codec.invalid(json, "array");
        }
    }

    private static @Nullable Object value(JsonParser parser, JsonToken token, String json) {
        return switch (token) {
            case VALUE_NULL -> null;
            case VALUE_TRUE -> 1L;
            case VALUE_FALSE -> 0L;
            case VALUE_NUMBER_INT -> parser.getLongValue();
            case VALUE_NUMBER_FLOAT -> parser.getDoubleValue();
            case VALUE_STRING -> parser.getString();
            default -> {
                int start = (int) parser.currentTokenLocation().getCharOffset();
                yield json.substring(
                        start, (int) parser.skipChildren().currentLocation().getCharOffset());
            }
        };
    }

    public static String write(List<? extends @Nullable Object> elements) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = JsonCodec.FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
            json.writeStartArray();
            for (Object element : elements) {
                if (element instanceof Double number) {
                    json.writeNumber(number);
                } else if (element instanceof Number number) {
                    json.writeNumber(number.longValue());
                } else if (element == null) {
                    json.writeNull();
                } else {
                    json.writeString(element.toString());
                }
            }
            json.writeEndArray();
        }
        return text.toString();
    }

    /** Appends a text in quotes. */
    public static void quote(String text, StringBuilder out) {
        JsonStringEncoder.getInstance().quoteAsString(text, out.append('"'));
        out.append('"');
    }
}
