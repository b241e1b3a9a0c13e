package dev.corrosion.spring.position;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseCookie;

/** Which responses get a position, and how, on both web stacks. */
final class ResponseRules {

    private ResponseRules() {}

    /** Returns whether the response gets a position only if it {@linkplain #redirects redirects} or sets a cookie, as a login does. */
    static boolean onlyReads(String method) {
        return method.equals("GET") || method.equals("HEAD");
    }

    /** Permanent redirects do not count, since caches keep them. */
    static boolean redirects(int status) {
        return status == HttpStatus.FOUND.value()
                || status == HttpStatus.SEE_OTHER.value()
                || status == HttpStatus.TEMPORARY_REDIRECT.value();
    }

    /** Returns the values of {@code Set-Cookie} with this position in place of an earlier one. */
    static List<String> withCookie(Collection<String> present, String position, boolean secure) {
        List<String> cookies = new ArrayList<>(present);
        cookies.removeIf(cookie -> cookie.startsWith(Positions.COOKIE + "="));
        cookies.add(ResponseCookie.from(Positions.COOKIE, position)
                .path("/")
                .maxAge(Position.LIFETIME)
                .httpOnly(true)
                .secure(secure)
                .sameSite("Lax")
                .build()
                .toString());
        return cookies;
    }
}
