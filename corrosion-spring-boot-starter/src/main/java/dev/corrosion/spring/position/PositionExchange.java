package dev.corrosion.spring.position;

import dev.corrosion.spring.position.Positions.Given;
import dev.corrosion.spring.position.Positions.Received;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.ResponseCookie;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.util.MultiValueMap;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.ServerWebExchangeDecorator;
import org.springframework.web.server.WebSession;
import reactor.core.publisher.Mono;

/**
 * Gives a response of WebFlux its position. The actions before a commit run in the order of their registration, and those of the session
 * or the application may write or set a cookie. So the position is taken again after them. A decorator of the response would see each
 * registration, but would hide that the response can send files without copying them.
 */
final class PositionExchange extends ServerWebExchangeDecorator {

    private static final int MAX_ACTIONS = 64;

    private final Positions positions;
    private final Received received;
    private final boolean isCrossOrigin;
    private final boolean onlyReads;

    /** Registered actions. */
    private volatile int actions;

    private boolean followsSession;
    private boolean hasGiven;

    private PositionExchange(
            ServerWebExchange exchange, Positions positions, Received received, boolean isCrossOrigin) {
        super(exchange);
        this.positions = positions;
        this.received = received;
        this.isCrossOrigin = isCrossOrigin;
        this.onlyReads =
                ResponseRules.onlyReads(exchange.getRequest().getMethod().name());
    }

    static ServerWebExchange of(
            ServerWebExchange exchange, Positions positions, Received received, boolean isCrossOrigin) {
        PositionExchange followed = new PositionExchange(exchange, positions, received, isCrossOrigin);
        exchange.getResponse().beforeCommit(() -> Mono.fromRunnable(followed::update));
        return followed;
    }

    @Override
    public Mono<WebSession> getSession() {
        return super.getSession().doOnNext(session -> {
            if (!followsSession) {
                followsSession = true;
                updateLast();
            }
        });
    }

    /** Whoever writes the body asks for the response after the others have registered their actions. */
    @Override
    public ServerHttpResponse getResponse() {
        if (!onlyReads && actions < MAX_ACTIONS && positions.hasRecentWrites()) {
            updateLast();
        }
        return super.getResponse();
    }

    /** Parallel parts of a handler may ask for the response at the same time. */
    private synchronized void updateLast() {
        ServerHttpResponse response = super.getResponse();
        if (!response.isCommitted()) {
            int number = actions + 1;
            actions = number;
            response.beforeCommit(() -> number == actions ? Mono.fromRunnable(this::update) : Mono.empty());
        }
    }

    private void update() {
        ServerHttpResponse response = super.getResponse();
        HttpHeaders headers = response.getHeaders();
        if (onlyReads && !isPersonal(response)) {
            if (hasGiven) {
                headers.remove(Positions.HEADER);
                response.getCookies().keySet().removeIf(PositionCookies::isName);
            }
            return;
        }
        String present = headers.getFirst(Positions.HEADER);
        Given given = positions.forResponse(received, present);
        if (given != null) {
            hasGiven = true;
            headers.set(Positions.HEADER, given.all());
        } else if (present == null) {
            return;
        }
        boolean secure = "https".equals(getRequest().getURI().getScheme());
        putLast(response, given == null ? List.of() : given.cookies(secure));
        if (isCrossOrigin
                && !ResponseRules.exposesPosition(headers.getOrEmpty(HttpHeaders.ACCESS_CONTROL_EXPOSE_HEADERS))) {
            headers.add(HttpHeaders.ACCESS_CONTROL_EXPOSE_HEADERS, Positions.HEADER);
        }
    }

    private static boolean isPersonal(ServerHttpResponse response) {
        HttpHeaders headers = response.getHeaders();
        HttpStatusCode status = response.getStatusCode();
        return ((status != null && ResponseRules.redirects(status.value()))
                        || headers.containsHeader(HttpHeaders.SET_COOKIE)
                        || (!response.getCookies().isEmpty()
                                && !response.getCookies().keySet().stream().allMatch(PositionCookies::isName)))
                && !ResponseRules.isForSharedCaches(headers::getOrEmpty);
    }

    /** A response sends its cookies after those in its headers, where a gateway has put the ones of its route. */
    private static void putLast(ServerHttpResponse response, List<ResponseCookie> added) {
        MultiValueMap<String, ResponseCookie> cookies = response.getCookies();
        Map<String, ResponseCookie> last = new LinkedHashMap<>();
        cookies.forEach((name, all) -> {
            if (PositionCookies.isName(name)) {
                all.forEach(cookie -> last.put(name, cookie));
            }
        });
        last.keySet().forEach(cookies::remove);
        HttpHeaders headers = response.getHeaders();
        List<String> present = headers.getOrEmpty(HttpHeaders.SET_COOKIE);
        List<String> lines = new ArrayList<>();
        for (String line : PositionCookies.arranged(present, List.of())) {
            ResponseCookie routed = cookies.isEmpty() && added.isEmpty() ? null : PositionCookies.parse(line);
            if (routed != null) {
                last.put(routed.getName(), routed);
            } else {
                lines.add(line);
            }
        }
        if (!lines.equals(present)) {
            headers.remove(HttpHeaders.SET_COOKIE);
            lines.forEach(line -> headers.add(HttpHeaders.SET_COOKIE, line));
        }
        added.forEach(cookie -> last.put(cookie.getName(), cookie));
        last.values().forEach(response::addCookie);
    }
}
