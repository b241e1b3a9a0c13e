package dev.corrosion.spring.position;

import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;

/** Which responses get a position, on both web stacks. */
final class ResponseRules {

    private static final List<String> CACHE_CONTROLS =
            List.of(HttpHeaders.CACHE_CONTROL, "CDN-Cache-Control", "Surrogate-Control");

    /** With a list of fields, these directives restrict only those fields. */
    private static final Pattern NOT_SHARED = Pattern.compile("(^|,)\\s*(private|no-store|no-cache)\\s*(,|$)");

    private static final Pattern SHARED = Pattern.compile("(^|,)\\s*(public\\s*(,|$)|(max-age|s-maxage)=\"?0*[1-9])");

    private ResponseRules() {}

    /**
     * Returns whether the response gets a position only if it {@linkplain #redirects redirects} or sets a cookie, as a login does, and
     * is not {@linkplain #isForSharedCaches for shared caches}.
     */
    static boolean onlyReads(String method) {
        return method.equals("GET") || method.equals("HEAD") || method.equals("OPTIONS");
    }

    /** Permanent redirects do not count, since caches keep them. */
    static boolean redirects(int status) {
        return status == HttpStatus.FOUND.value()
                || status == HttpStatus.SEE_OTHER.value()
                || status == HttpStatus.TEMPORARY_REDIRECT.value();
    }

    /** Returns whether these headers invite a cache to give the response to other clients. */
    static boolean isForSharedCaches(Function<String, Collection<String>> headers) {
        for (String name : CACHE_CONTROLS) {
            String directives = directives(headers, name);
            if (SHARED.matcher(directives).find()
                    && !NOT_SHARED.matcher(directives).find()) {
                return true;
            }
        }
        String directives = directives(headers, HttpHeaders.CACHE_CONTROL);
        return !directives.contains("max-age")
                && !NOT_SHARED.matcher(directives).find()
                && headers.apply(HttpHeaders.EXPIRES).stream().anyMatch(ResponseRules::isFuture);
    }

    private static String directives(Function<String, Collection<String>> headers, String name) {
        return String.join(",", headers.apply(name)).toLowerCase(Locale.ROOT);
    }

    private static boolean isFuture(String date) {
        try {
            return ZonedDateTime.parse(date, DateTimeFormatter.RFC_1123_DATE_TIME)
                            .toInstant()
                            .toEpochMilli()
                    > System.currentTimeMillis();
        } catch (DateTimeParseException e) {
            return false; // for caches, such as "0", that means expired
        }
    }

    /** Returns whether these values of {@code Access-Control-Expose-Headers} let a page read the position. */
    static boolean exposesPosition(Collection<String> exposed) {
        return exposed.stream().anyMatch(names -> names.contains(Positions.HEADER));
    }
}
