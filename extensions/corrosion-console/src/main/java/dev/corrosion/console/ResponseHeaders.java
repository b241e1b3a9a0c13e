package dev.corrosion.console;

import dev.corrosion.http.ApiResponse;
import java.util.HashMap;
import java.util.Map;

/** Headers that keep the page and its data to themselves. */
final class ResponseHeaders {

    private static final Map<String, String> HEADERS = Map.of(
            "content-security-policy",
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self';"
                    + " base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
                    + " require-trusted-types-for 'script'; trusted-types 'none'",
            "x-content-type-options",
            "nosniff",
            "x-frame-options",
            "DENY",
            "referrer-policy",
            "no-referrer",
            "cross-origin-resource-policy",
            "same-origin");

    private ResponseHeaders() {}

    static ApiResponse secure(ApiResponse response) {
        Map<String, String> all = new HashMap<>(response.headers());
        all.putAll(HEADERS);
        return new ApiResponse(response.status(), all, response.body());
    }
}
