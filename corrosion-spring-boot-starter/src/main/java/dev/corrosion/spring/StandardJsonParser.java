package dev.corrosion.spring;

import dev.corrosion.Internal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.json.JsonParseException;
import org.springframework.boot.json.JsonParser;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * JSON parser that reads all of JSON in every application. Without Jackson's databind module, the one of Spring Boot's factory
 * does not support escape sequences, nor colons in property names.
 */
@Internal
public final class StandardJsonParser implements JsonParser {

    /** Has no state. */
    public static final JsonParser INSTANCE = new StandardJsonParser();

    private static final JsonFactory JSON = new JsonFactory();

    private StandardJsonParser() {}

    @Override
    public Map<String, Object> parseMap(@Nullable String json) throws JsonParseException {
        if (parse(json) instanceof Map<?, ?> map) {
            Map<String, Object> result = new LinkedHashMap<>();
            map.forEach((name, value) -> result.put(String.valueOf(name), value));
            return result;
        }
        throw new JsonParseException(new IllegalArgumentException("not a JSON object"));
    }

    /** Returns the members of a JSON object as texts, sorted by name. */
    public static Map<String, String> parseTexts(String json) throws JsonParseException {
        Map<String, String> texts = new TreeMap<>();
        INSTANCE.parseMap(json).forEach((name, value) -> texts.put(name, String.valueOf(value)));
        return texts;
    }

    @Override
    public List<Object> parseList(@Nullable String json) throws JsonParseException {
        if (parse(json) instanceof List<?> list) {
            return new ArrayList<>(list);
        }
        throw new JsonParseException(new IllegalArgumentException("not a JSON array"));
    }

    private static @Nullable Object parse(@Nullable String json) {
        try (tools.jackson.core.JsonParser parser =
                JSON.createParser(ObjectReadContext.empty(), json == null ? "" : json)) {
            parser.nextToken();
            Object value = value(parser);
            if (parser.nextToken() != null) {
                throw new JsonParseException(new IllegalArgumentException("unexpected content after the value"));
            }
            return value;
        } catch (JacksonException e) {
            throw new JsonParseException(e);
        }
    }

    private static @Nullable Object value(tools.jackson.core.JsonParser parser) {
        JsonToken token = parser.currentToken();
        if (token == null) {
            return null;
        }
        return switch (token) {
            case START_OBJECT -> {
                Map<String, @Nullable Object> map = new LinkedHashMap<>();
                for (String name = parser.nextName(); name != null; name = parser.nextName()) {
                    parser.nextToken();
                    map.put(name, value(parser));
                }
                yield map;
            }
            case START_ARRAY -> {
                List<@Nullable Object> list = new ArrayList<>();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    list.add(value(parser));
                }
                yield list;
            }
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> parser.getNumberValue();
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            case VALUE_STRING -> parser.getString();
            default -> null;
        };
    }
}
