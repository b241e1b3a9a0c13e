package dev.corrosion.spring.position;

import dev.corrosion.spring.position.Positions.Received;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.Cookie;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.springframework.core.Ordered;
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
        PositionResponse.Request first =
                request.getAttribute(ATTRIBUTE) instanceof PositionResponse.Request known ? known : begin(request);
        PositionResponse present = WebUtils.getNativeResponse(response, PositionResponse.class);
        PositionResponse followed = present != null ? present : new PositionResponse(response, supplier.get(), first);
        try {
            chain.doFilter(request, present != null ? response : followed);
        } finally {
            if (!request.isAsyncStarted()) {
                followed.beforeCommit();
            }
        }
    }

    private PositionResponse.Request begin(HttpServletRequest request) {
        Positions positions = supplier.get();
        Cookie cookie = WebUtils.getCookie(request, Positions.COOKIE);
        Received received =
                positions.received(request.getHeader(Positions.HEADER), cookie == null ? null : cookie.getValue());
        PositionResponse.Request first = new PositionResponse.Request(
                received, ResponseRules.onlyReads(request.getMethod()), request.isSecure());
        request.setAttribute(ATTRIBUTE, first);
        Mono<Void> wait = positions.await(received.position());
        if (wait == null) {
            return first;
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
        return first;
    }
}
