package dev.corrosion.spring.position;

import java.net.HttpCookie;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseCookie;

/**
 * Names and forms of the cookies. A response sets two. The common one, {@link Positions#COOKIE}, has all that the client must wait for
 * as far as this process knows. A response that another process gives at the same time replaces it, so the latest writes are also in
 * the writer's cookie, whose name ends in a number of this process.
 */
final class PositionCookies {

    /** Cookies of writers from which a client gets no further name. */
    static final int MAX_WRITERS = 8;

    /** Writes in the cookie of a writer. All cookies together must leave room in the 8 KiB that servers allow for headers. */
    static final int MAX_WRITES = 4;

    /** Headers or cookies of a request that are decrypted. Responses at the same time can exceed {@link #MAX_WRITERS}. */
    static final int MAX_READ = 32;

    /** Members whose cookies fit into a request. In a larger cluster, a batch of requests may reach more writers that know of no other. */
    private static final int MAX_MEMBERS = 48;

    /** Names that the processes of a larger cluster share. */
    private static final int SHARED_NAMES = 24;

    private static final String PREFIX = Positions.COOKIE + "_";
    private static final String COMMON_LINE = Positions.COOKIE + "=";
    private static final Pattern WRITER = Pattern.compile(PREFIX + "[0-9a-f]{1,8}");

    private PositionCookies() {}

    static boolean isName(String name) {
        return name.startsWith(Positions.COOKIE)
                && (name.equals(Positions.COOKIE) || WRITER.matcher(name).matches());
    }

    /** @param line begins with the name of a cookie and an equals sign */
    static boolean isLine(String line) {
        return line.startsWith(COMMON_LINE)
                || (line.startsWith(PREFIX) && isName(line.substring(0, Math.max(0, line.indexOf('=')))));
    }

    /**
     * Returns the name of a writer's cookie. Replacing a cookie that the request has brought loses nothing, since the common cookie
     * repeats its writes.
     *
     * @param brought names of the cookies of writers that the client has
     * @param isCrowded whether so many write that one name for each could overfill the headers of a client that calls them all at once
     * @param members the number of other nodes that are present
     */
    static String nameOf(int writer, List<String> brought, boolean isCrowded, long members) {
        String own = PREFIX + Integer.toHexString(members < MAX_MEMBERS ? writer : Math.floorMod(writer, SHARED_NAMES));
        if (brought.contains(own)) {
            return own;
        } else if (brought.size() >= MAX_WRITERS) {
            return brought.get(Math.floorMod(writer, brought.size()));
        }
        return isCrowded ? PREFIX + Math.floorMod(writer, MAX_WRITERS) : own;
    }

    static ResponseCookie.ResponseCookieBuilder of(String name, String value, boolean secure) {
        return ResponseCookie.from(name, value)
                .path("/")
                .maxAge(Position.LIFETIME)
                .httpOnly(true)
                .secure(secure)
                .sameSite("Lax");
    }

    /** Returns null unless this value of {@code Set-Cookie} is a valid cookie with a position. */
    static @Nullable ResponseCookie parse(String line) {
        if (!isLine(line)) {
            return null;
        }
        try {
            HttpCookie cookie = HttpCookie.parse(line).get(0);
            return of(cookie.getName(), cookie.getValue(), cookie.getSecure())
                    .path(cookie.getPath())
                    .domain(cookie.getDomain())
                    .build();
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /**
     * Returns the values of {@code Set-Cookie} with those of positions at the end, since simple clients keep only the first.
     *
     * @param added replace cookies of the same name
     */
    static List<String> arranged(Collection<String> present, List<String> added) {
        List<String> lines = new ArrayList<>();
        present.stream().filter(line -> !isLine(line)).forEach(lines::add);
        present.stream().filter(line -> isLine(line) && !hasNameOf(added, line)).forEach(lines::add);
        lines.addAll(added);
        return lines;
    }

    private static boolean hasNameOf(List<String> lines, String line) {
        return lines.stream().anyMatch(other -> other.regionMatches(0, line, 0, line.indexOf('=') + 1));
    }
}
