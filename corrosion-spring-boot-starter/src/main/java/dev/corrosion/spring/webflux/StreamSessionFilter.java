package dev.corrosion.spring.webflux;

import dev.corrosion.spring.internal.StreamSession;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.core.Ordered;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.ServerWebExchangeDecorator;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;
import org.springframework.web.server.WebSession;
import org.springframework.web.server.session.DefaultWebSessionManager;
import org.springframework.web.server.session.InMemoryWebSessionStore;
import org.springframework.web.server.session.WebSessionManager;
import org.springframework.web.server.session.WebSessionStore;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Gives the streams of a response their {@link StreamSession}. */
public final class StreamSessionFilter implements WebFilter, Ordered {

    /** Notes the time of a lookup only in the copy that it returns. */
    private static final String SPRING_SESSION =
            "org.springframework.session.web.server.session.SpringSessionWebSessionStore";

    private final Supplier<@Nullable WebSessionManager> manager;

    public StreamSessionFilter(Supplier<@Nullable WebSessionManager> manager) {
        this.manager = manager;
    }

    /** Before Spring Security, to notice a session that it starts. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE + 1000;
    }

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
        Watched watched = new Watched(exchange);
        return chain.filter(watched).contextWrite(context -> context.put(StreamSession.class, watched));
    }

    private static boolean canPeek(WebSessionStore store) {
        return store instanceof InMemoryWebSessionStore
                || store.getClass().getName().equals(SPRING_SESSION);
    }

    /** Looks a session up without making it last longer. */
    private static Mono<WebSession> peek(WebSessionStore store, String id) {
        Mono<WebSession> found = store instanceof InMemoryWebSessionStore memory
                ? Mono.fromSupplier(() -> memory.getSessions().get(id))
                : Mono.defer(() -> store.retrieveSession(id));
        return found.filter(session -> !session.isExpired());
    }

    /** Never asks for the session itself: that would delete a cookie which this application does not know, as in a gateway. */
    private final class Watched extends ServerWebExchangeDecorator implements StreamSession {

        private volatile @Nullable WebSession used;

        Watched(ServerWebExchange exchange) {
            super(exchange);
        }

        @Override
        public Mono<WebSession> getSession() {
            return super.getSession().doOnNext(session -> used = session);
        }

        @Override
        public Mono<Mono<Boolean>> find() {
            Mono<WebSession> started = Mono.justOrEmpty(used).filter(WebSession::isStarted);
            if (!(manager.get() instanceof DefaultWebSessionManager standard) || !canPeek(standard.getSessionStore())) {
                // Another store may count each lookup as a use, so only the session's own object is asked.
                return started.map(session -> check(session, Mono.just(session)));
            }
            WebSessionStore store = standard.getSessionStore();
            List<String> requested = standard.getSessionIdResolver().resolveSessionIds(this);
            return started.switchIfEmpty(Flux.fromIterable(requested)
                            .concatMap(id -> peek(store, id))
                            .next())
                    .map(session -> {
                        String id = session.getId();
                        // A new session is stored with the first bytes of the response.
                        return check(
                                session,
                                Mono.defer(() ->
                                        requested.contains(id) || getResponse().isCommitted()
                                                ? peek(store, id)
                                                : Mono.just(session)));
                    });
        }

        private static Mono<Boolean> check(WebSession atStart, Mono<WebSession> present) {
            String id = atStart.getId();
            boolean hadLogin = atStart.getAttribute(LOGIN) != null;
            return present.map(now -> !now.isExpired()
                            && id.equals(now.getId())
                            && (!hadLogin || now.getAttribute(LOGIN) != null))
                    .defaultIfEmpty(false);
        }
    }
}
