package dev.corrosion.spring.position;

import dev.corrosion.spring.position.Positions.Received;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.Cookie;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.springframework.core.Ordered;
import org.springframework.http.HttpHeaders;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.filter.OncePerRequestFilter;
import org.springframework.web.util.WebUtils;
import reactor.core.publisher.Mono;

/** On the servlet stack, lets a request wait for its position, and gives the response one. */
public final class PositionFilter extends OncePerRequestFilter implements Ordered {

    private static final String ATTRIBUTE = PositionFilter.class.getName();

    private final Supplier<Positions> supplier;
    private final Semaphore threads;

    /**
     * Creates the filter.
     *
     * @param positions is not asked before the first request, since a node that opens while Tomcat creates its filters keeps Tomcat's
     *     class loader in its threads
     * @param maxWaiting requests that may wait at a time; further ones go on at once
     */
    public PositionFilter(Supplier<Positions> positions, int maxWaiting) {
        this.supplier = SingletonSupplier.of(positions);
        this.threads = new Semaphore(maxWaiting);
    }

    /** Outside Spring Session, which saves a session just before it passes a commit on. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE + 2;
    }

    int freeThreads() {
        return threads.availablePermits();
    }

    @Override
    protected boolean shouldNotFilterAsyncDispatch() {
        return false;
    }

    @Override
    protected boolean shouldNotFilterErrorDispatch() {
        return false;
    }

    @Override
    protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        // The dispatch to an error page changes the method.
        ServletPosition position =
                request.getAttribute(ATTRIBUTE) instanceof ServletPosition known ? known : begin(request);
        PositionResponse present = WebUtils.getNativeResponse(response, PositionResponse.class);
        PositionResponse followed = present != null ? present : new PositionResponse(response, position);
        try {
            if (present != null) {
                chain.doFilter(request, response);
            } else {
                chain.doFilter(new PositionRequest(request, position), followed);
            }
        } finally {
            if (!request.isAsyncStarted()) {
                followed.beforeCommit();
            }
        }
    }

    private ServletPosition begin(HttpServletRequest request) {
        Positions positions = supplier.get();
        List<String> headers = request.getHeader(Positions.HEADER) == null
                ? List.of()
                : Collections.list(request.getHeaders(Positions.HEADER));
        Received received = positions.received(headers, cookies(request));
        String origin = request.getHeader(HttpHeaders.ORIGIN);
        boolean isCrossOrigin = origin != null
                && Origins.isOther(origin, request::getHeader, request.getServerName(), request.getServerPort());
        ServletPosition position = new ServletPosition(
                positions, received, ResponseRules.onlyReads(request.getMethod()), request.isSecure(), isCrossOrigin);
        request.setAttribute(ATTRIBUTE, position);
        Mono<Void> wait = positions.await(received, isCrossOrigin, request.getMethod());
        if (wait == null) {
            return position;
        }
        if (threads.tryAcquire()) {
            try {
                wait.toFuture().join();
            } finally {
                threads.release();
            }
        } else {
            positions.counts().ended(false, 0);
        }
        return position;
    }

    private static Map<String, String> cookies(HttpServletRequest request) {
        Cookie[] all = request.getCookies();
        if (all == null) {
            return Map.of();
        }
        Map<String, String> ours = new LinkedHashMap<>();
        for (Cookie cookie : all) {
            if (PositionCookies.isName(cookie.getName()) && cookie.getValue() != null) {
                ours.putIfAbsent(cookie.getName(), cookie.getValue());
            }
        }
        return ours;
    }
}
