package dev.corrosion.http;

import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Parses query parameters and the content type of requests. */
final class Parameters {

    /** Maximum timeout; larger values are reduced to it. */
    private static final long MAX_SECONDS = Duration.ofDays(365).toSeconds();

    private Parameters() {}

    /** Returns the timeout, which is given in whole seconds; null if it is not set, zero for no timeout. */
    static @Nullable Duration timeout(ApiRequest request) {
        Long seconds = number(request, "timeout");
        return seconds == null ? null : Duration.ofSeconds(Math.min(seconds, MAX_SECONDS));
    }

    /** Returns an integer that is not negative; null if it is not set. */
    static @Nullable Long number(ApiRequest request, String name) {
        return notNegative(request, name, "integer", Long::valueOf);
    }

    /** Returns a finite number that is not negative; null if it is not set. */
    static @Nullable Double real(ApiRequest request, String name) {
        return notNegative(request, name, "number", Double::valueOf);
    }

    private static <T extends Number> @Nullable T notNegative(
            ApiRequest request, String name, String kind, Function<String, T> parser) {
        String text = request.query().get(name);
        if (text == null || text.isEmpty()) {
            return null;
        }
        try {
            T value = parser.apply(text);
            if (value.doubleValue() >= 0 && Double.isFinite(value.doubleValue())) {
                return value;
            }
        } catch (NumberFormatException e) {
            // same error as for a negative or infinite number
        }
        throw ApiException.badRequest("parameter " + name + " must be a non-negative " + kind + ": " + text);
    }

    static boolean flag(ApiRequest request, String name) {
        String text = request.query().getOrDefault(name, "false");
        return switch (text) {
            case "true", "1" -> true;
            case "false", "0", "" -> false;
            default -> throw ApiException.badRequest("parameter " + name + " must be true or false: " + text);
        };
    }

    /**
     * Requires the content type of JSON. This also prevents cross-site requests: browsers do not send this content type to another
     * site without a preflight request.
     */
    static void requireJson(ApiRequest request) {
        String type = request.header("content-type");
        String plain = type == null ? "" : type.split(";", 2)[0].trim();
        if (!plain.equalsIgnoreCase("application/json")) {
            throw new ApiException(
                    ApiException.UNSUPPORTED_MEDIA_TYPE,
                    "unsupported media type: send the body with Content-Type: application/json");
        }
    }
}
