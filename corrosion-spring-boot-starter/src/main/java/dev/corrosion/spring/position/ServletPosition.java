package dev.corrosion.spring.position;

import dev.corrosion.spring.position.Positions.Given;
import dev.corrosion.spring.position.Positions.Received;
import jakarta.servlet.http.HttpServletResponse;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;

/** Keeps the position in the headers of a servlet response up to date, through all dispatches of its request. */
final class ServletPosition {

    private final Positions positions;
    private final Received received;
    private final boolean onlyReads;
    private final boolean secure;
    private final boolean isCrossOrigin;

    /** The state from which the position was last taken. */
    private PositionMemory known = PositionMemory.EMPTY;

    private @Nullable String header;
    private List<String> cookies = List.of();

    /** Whether the response has had a position, of this process or of a gateway's route. */
    private boolean isPresent;

    ServletPosition(Positions positions, Received received, boolean onlyReads, boolean secure, boolean isCrossOrigin) {
        this.positions = positions;
        this.received = received;
        this.onlyReads = onlyReads;
        this.secure = secure;
        this.isCrossOrigin = isCrossOrigin;
    }

    /** Notes a header that the application has set. */
    void headerSet(@Nullable String name) {
        isPresent = isPresent || Positions.HEADER.equalsIgnoreCase(name);
    }

    /**
     * Called before each step that may commit the response. Until then the application, and the container itself, may change any header.
     *
     * @param redirects whether the status is about to become that of a {@linkplain ResponseRules#redirects redirect}
     */
    @SuppressWarnings("ReferenceEquality") // this runs for each write, and an equal state only costs an update
    void update(HttpServletResponse response, boolean redirects) {
        PositionMemory now = positions.memory();
        if ((now == known && !isPresent) || response.isCommitted()) {
            return;
        }
        if (onlyReads && !isPersonal(response, redirects)) {
            withdraw(response);
            return;
        }
        if (now != known) {
            known = now;
            take(response);
        }
        if (isPresent) {
            restore(response);
        }
    }

    private static boolean isPersonal(HttpServletResponse response, boolean redirects) {
        return (redirects || ResponseRules.redirects(response.getStatus()) || setsOtherCookie(response))
                && !ResponseRules.isForSharedCaches(response::getHeaders);
    }

    private static boolean setsOtherCookie(HttpServletResponse response) {
        return response.containsHeader(HttpHeaders.SET_COOKIE)
                && !response.getHeaders(HttpHeaders.SET_COOKIE).stream().allMatch(PositionCookies::isLine);
    }

    private void take(HttpServletResponse response) {
        Given given = positions.forResponse(received, response.getHeader(Positions.HEADER));
        if (given != null) {
            header = given.all();
            cookies = given.cookies(secure).stream().map(Object::toString).toList();
            isPresent = true;
        }
    }

    private void restore(HttpServletResponse response) {
        if (header != null && !header.equals(response.getHeader(Positions.HEADER))) {
            response.setHeader(Positions.HEADER, header);
        }
        List<String> present = new ArrayList<>(response.getHeaders(HttpHeaders.SET_COOKIE));
        List<String> arranged = PositionCookies.arranged(present, cookies);
        if (!arranged.equals(present)) {
            setCookies(response, arranged);
        }
        if (isCrossOrigin
                && !ResponseRules.exposesPosition(response.getHeaders(HttpHeaders.ACCESS_CONTROL_EXPOSE_HEADERS))) {
            response.addHeader(HttpHeaders.ACCESS_CONTROL_EXPOSE_HEADERS, Positions.HEADER);
        }
    }

    private void withdraw(HttpServletResponse response) {
        if (header != null) {
            response.setHeader(Positions.HEADER, null);
            List<String> others = new ArrayList<>(response.getHeaders(HttpHeaders.SET_COOKIE));
            others.removeIf(PositionCookies::isLine);
            setCookies(response, others);
            known = PositionMemory.EMPTY;
            header = null;
            cookies = List.of();
            isPresent = false;
        }
    }

    private static void setCookies(HttpServletResponse response, List<String> lines) {
        response.setHeader(HttpHeaders.SET_COOKIE, lines.isEmpty() ? null : lines.get(0));
        lines.stream().skip(1).forEach(line -> response.addHeader(HttpHeaders.SET_COOKIE, line));
    }
}
