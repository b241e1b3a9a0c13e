package dev.corrosion.console;

import dev.corrosion.http.ApiException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Text of a primary key. Each value has its type in front, since 1 and '1' are different keys. */
final class KeyCursor {

    private KeyCursor() {}

    static String encode(List<@Nullable Object> key) {
        List<String> parts = new ArrayList<>();
        for (Object value : key) {
            parts.add(
                    value instanceof byte[] bytes
                            ? "x" + HexFormat.of().formatHex(bytes)
                            : value instanceof Double real
                                    ? "r" + real
                                    : value instanceof Number integer
                                            ? "i" + integer
                                            : value == null
                                                    ? "n"
                                                    : "t"
                                                            + URLEncoder.encode(
                                                                    value.toString(), StandardCharsets.UTF_8));
        }
        return String.join(",", parts);
    }

    /** Returns the values; none for an empty text. */
    static List<@Nullable Object> decode(String text) {
        List<@Nullable Object> key = new ArrayList<>();
        if (!text.isEmpty()) {
            for (String part : text.split(",", -1)) {
                key.add(value(part));
            }
        }
        return key;
    }

    private static @Nullable Object value(String part) {
        String value = part.isEmpty() ? "" : part.substring(1);
        try {
            return switch (part.isEmpty() ? ' ' : part.charAt(0)) {
                case 'i' -> Long.parseLong(value);
                case 'r' -> Double.parseDouble(value);
                case 'x' -> HexFormat.of().parseHex(value);
                case 't' -> URLDecoder.decode(value, StandardCharsets.UTF_8);
                case 'n' -> null;
                default -> throw new IllegalArgumentException(part);
            };
        } catch (IllegalArgumentException e) {
            throw ApiException.badRequest("parameter after is not the position of a row: " + part);
        }
    }

    /** Returns the function that encodes these fields of a row, as texts. */
    static Function<Fields, String> of(String... fields) {
        return row -> encode(Stream.of(fields)
                .<Object>map(field -> String.valueOf(row.get(field)))
                .toList());
    }
}
