package dev.corrosion.spring.position;

import dev.corrosion.spring.position.Positions.Received;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.core.Ordered;
import org.springframework.http.HttpCookie;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.server.reactive.ServerHttpRequest;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.ServerWebExchangeDecorator;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;
import org.springframework.web.server.WebSession;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** On WebFlux, lets a request wait for its position, and gives the response one. */
public final class PositionWebFilter implements WebFilter, Ordered {

    private final Positions positions;

    public PositionWebFilter(Positions positions) {
        this.positions = positions;
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE + 2;
    }

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
        ServerHttpRequest request = exchange.getRequest();
        HttpCookie cookie = request.getHeaders().containsHeader(HttpHeaders.COOKIE)
                ? request.getCookies().getFirst(Positions.COOKIE)
                : null;
        Received received = positions.received(
                request.getHeaders().getFirst(Positions.HEADER), cookie == null ? null : cookie.getValue());
        Exchange followed = new Exchange(exchange, received);
        followed.addPositionAtCommit();
        Mono<Void> wait = positions.await(received.position());
        if (wait == null) {
            return chain.filter(followed);
        }
        // A wait ends on a thread of the node, where no code of the application may run. On Tomcat, that code may
        // block.
        Scheduler next = Schedulers.isInNonBlockingThread() ? Schedulers.parallel() : Schedulers.boundedElastic();
        return wait.publishOn(next).then(Mono.defer(() -> chain.filter(followed)));
    }

    /** The actions before a commit run in the order of their registration, so the position is taken again after that of the session. */
    private final class Exchange extends ServerWebExchangeDecorator {

        private final Received received;
        private final AtomicBoolean isRegistrationOver = new AtomicBoolean();

        Exchange(ServerWebExchange exchange, Received received) {
            super(exchange);
            this.received = received;
        }

        @Override
        public Mono<WebSession> getSession() {
            return super.getSession().doOnNext(session -> {
                if (isRegistrationOver.compareAndSet(false, true)) {
                    addPositionAtCommit();
                }
            });
        }

        void addPositionAtCommit() {
            getResponse().beforeCommit(() -> {
                isRegistrationOver.set(true); // the response is going through its actions
                return Mono.fromRunnable(this::addPosition);
            });
        }

        private void addPosition() {
            ServerHttpResponse response = getResponse();
            HttpHeaders headers = response.getHeaders();
            HttpStatusCode status = response.getStatusCode();
            if (ResponseRules.onlyReads(getRequest().getMethod().name())
                    && (status == null || !ResponseRules.redirects(status.value()))
                    && !headers.containsHeader(HttpHeaders.SET_COOKIE)
                    && response.getCookies().isEmpty()) {
                return;
            }
            String position = positions.forResponse(received, headers.getFirst(Positions.HEADER));
            if (position != null) {
                boolean secure = "https".equals(getRequest().getURI().getScheme());
                headers.set(Positions.HEADER, position);
                headers.put(
                        HttpHeaders.SET_COOKIE,
                        ResponseRules.withCookie(headers.getOrEmpty(HttpHeaders.SET_COOKIE), position, secure));
            }
        }
    }
}
