package dev.corrosion.postgres.sql.routines;

import static dev.corrosion.postgres.type.PgType.BOOL;
import static dev.corrosion.postgres.type.PgType.UNKNOWN;

import dev.corrosion.memory.HeapMeter;
import dev.corrosion.postgres.type.PgException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** Values of jsonb: maps, lists, texts, decimals, booleans and {@link #NULL}. */
final class Json {
    /** The null of JSON, which is a value. */
    static final Object NULL = new Object();

    /** Memory for a small value in a collection. */
    static final int VALUE_BYTES = 64;

    private static final JsonFactory FACTORY = new JsonFactory();
    private static final List<String> KINDS = List.of("null", "string", "number", "boolean", "array", "object");

    /** Order of the keys in jsonb. */
    private static final Comparator<Object> KEYS = Comparator.comparing(
            key -> key.toString().getBytes(StandardCharsets.UTF_8),
            Comparator.<byte[]>comparingInt(key -> key.length).thenComparing(Arrays::compareUnsigned));

    private Json() {}

    /** @param deep false to keep the members of an object or array as they are written, as the type json does */
    static Object parse(String text, boolean deep) {
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), text.toCharArray())) {
            Errors.require(parser.nextToken() != null, "22P02", "an empty text is not JSON");
            Object value = value(parser, deep ? null : text, new HeapMeter());
            Errors.require(parser.nextToken() == null, "22P02", "a value has more text after its JSON");
            return value;
        } catch (JacksonException | NumberFormatException e) {
            throw new PgException(
                    "22P02", "a value is not JSON, or is nested too deeply; select it as text, with column::text");
        }
    }

    private static Object value(JsonParser parser, @Nullable String source, HeapMeter meter) {
        return switch (parser.currentToken()) {
            case START_OBJECT -> {
                Map<Object, Object> members = object();
                while (parser.nextToken() != JsonToken.END_OBJECT) {
                    String key = string(parser);
                    parser.nextToken();
                    members.put(key, member(parser, source, meter));
                }
                yield members;
            }
            case START_ARRAY -> {
                List<Object> items = new ArrayList<>();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    items.add(member(parser, source, meter));
                }
                yield items;
            }
            case VALUE_STRING -> string(parser);
            case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
            case VALUE_NULL -> NULL;
            default -> Decimals.of(parser.getString());
        };
    }

    private static String string(JsonParser parser) {
        String text = parser.getString();
        Errors.require(
                text.codePoints().noneMatch(c -> c == 0 || Character.getType(c) == Character.SURROGATE),
                "22P05",
                "JSON has an escape that is no character of a text");
        return text;
    }

    private static Object member(JsonParser parser, @Nullable String source, HeapMeter meter) {
        meter.allocated(VALUE_BYTES);
        if (source == null) {
            return value(parser, null, meter);
        }
        int start = (int) parser.currentTokenLocation().getCharOffset();
        parser.skipChildren().finishToken();
        return source.substring(start, (int) parser.currentLocation().getCharOffset());
    }

    static Map<Object, Object> object() {
        return new TreeMap<>(KEYS);
    }

    static String kind(Object value) {
        return KINDS.get(rank(value));
    }

    private static int rank(Object value) {
        return value instanceof Map
                ? 5
                : value instanceof List
                        ? 4
                        : value instanceof Boolean
                                ? 3
                                : value instanceof BigDecimal ? 2 : value instanceof String ? 1 : 0;
    }

    static String text(Object value) {
        StringBuilder out = new StringBuilder();
        write(value, out);
        return out.toString();
    }

    private static void write(Object value, StringBuilder out) {
        if (value instanceof String text) {
            out.append('"');
            for (int i = 0; i < text.length(); i++) {
                char c = text.charAt(i);
                int escape = "\"\\\b\f\n\r\t".indexOf(c);
                if (escape >= 0) {
                    out.append('\\').append("\"\\bfnrt".charAt(escape));
                } else if (c < ' ') {
                    out.append("\\u").append(HexFormat.of().toHexDigits(c));
                } else {
                    out.append(c);
                }
            }
            out.append('"');
        } else if (value instanceof Map || value instanceof List) {
            boolean object = value instanceof Map;
            Object[] parts = parts(value);
            out.append(object ? '{' : '[');
            for (int i = 0; i < parts.length; i++) {
                write(parts[i], out.append(i == 0 ? "" : object && i % 2 == 1 ? ": " : ", "));
            }
            out.append(object ? '}' : ']');
        } else {
            out.append(
                    value instanceof BigDecimal number ? number.toPlainString() : value.equals(NULL) ? "null" : value);
        }
    }

    /** Returns the elements of an array, or the keys and values of an object in turn. */
    private static Object[] parts(Object value) {
        return value instanceof Map<?, ?> map
                ? map.entrySet().stream()
                        .flatMap(member -> Stream.of(member.getKey(), member.getValue()))
                        .toArray()
                : ((List<?>) value).toArray();
    }

    /** Compares two whole values, of which an empty array is the least. */
    static int compare(Object first, Object second) {
        int empty = Boolean.compare(second.equals(List.of()), first.equals(List.of()));
        return empty != 0 ? empty : compareParts(first, second);
    }

    private static int compareParts(Object first, Object second) {
        if (rank(first) != rank(second) || first.equals(NULL)) {
            return rank(first) - rank(second);
        } else if (first instanceof Map || first instanceof List) {
            Object[] left = parts(first);
            Object[] right = parts(second);
            return left.length != right.length
                    ? left.length - right.length
                    : Arrays.compare(left, right, Json::compareParts);
        }
        return Values.compare(first instanceof Boolean ? BOOL : UNKNOWN, first, second);
    }
}
