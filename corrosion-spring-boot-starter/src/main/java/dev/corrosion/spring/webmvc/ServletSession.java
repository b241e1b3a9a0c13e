package dev.corrosion.spring.webmvc;

import dev.corrosion.internal.Pool;
import dev.corrosion.spring.internal.StreamSession;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpSession;
import org.jspecify.annotations.Nullable;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** The session of a servlet request, in the container or in Spring Session. */
final class ServletSession {

    /** Attribute of a request that has passed the filter of Spring Session. */
    private static final String REPOSITORY = "org.springframework.session.SessionRepository";

    /** Attribute with the session that the request has used. The filter saves it again when the response ends. */
    private static final String CURRENT = REPOSITORY + ".CURRENT_SESSION";

    private ServletSession() {}

    /** Must be called on the thread of the request. */
    static StreamSession of(HttpServletRequest request) {
        Object repository = request.getAttribute(REPOSITORY);
        if (repository != null) {
            return new InRepository(request, repository, (HttpSession) request.getAttribute(CURRENT));
        }
        HttpSession session = request.getSession(false);
        return () -> Mono.justOrEmpty(session).map(found -> inContainer(request, found));
    }

    private static Mono<Boolean> inContainer(HttpServletRequest request, HttpSession session) {
        try {
            String id = session.getId();
            boolean hadLogin = session.getAttribute(StreamSession.LOGIN) != null;
            return Mono.fromSupplier(() -> {
                        // Makes Tomcat expire an idle session, which it would otherwise notice up to a minute later.
                        boolean unused = request.isRequestedSessionIdValid();
                        boolean hasLogin = session.getAttribute(StreamSession.LOGIN) != null;
                        return id.equals(session.getId()) && (hasLogin || !hadLogin);
                    })
                    .onErrorReturn(IllegalStateException.class, false)
                    .subscribeOn(Pool.elastic()); // the expiry calls the application's listeners
        } catch (IllegalStateException invalidated) {
            return Mono.just(false);
        }
    }

    /** Loaded only with Spring Session, whose {@link HttpSession} is a copy that learns nothing of other requests. */
    private static final class InRepository implements StreamSession {

        private final HttpServletRequest request;
        private final SessionRepository<?> sessions;
        private final @Nullable HttpSession used;

        InRepository(HttpServletRequest request, Object sessions, @Nullable HttpSession used) {
            this.request = request;
            this.sessions = (SessionRepository<?>) sessions;
            this.used = used;
        }

        @Override
        public Mono<Mono<Boolean>> find() {
            if (used != null) {
                return Mono.just(check(used.getId(), used.getAttribute(LOGIN) != null));
            }
            // getSession would count as a use.
            return Mono.fromSupplier(request::getRequestedSessionId)
                    .<Session>mapNotNull(sessions::findById)
                    .map(session -> check(session.getId(), session.getAttribute(LOGIN) != null))
                    .subscribeOn(Schedulers.isInNonBlockingThread() ? Pool.elastic() : Schedulers.immediate());
        }

        private Mono<Boolean> check(String id, boolean hadLogin) {
            return Mono.fromSupplier(() -> {
                        boolean valid = false;
                        try {
                            Session now = sessions.findById(id);
                            valid = now != null && (!hadLogin || now.getAttribute(LOGIN) != null);
                            return valid;
                        } finally {
                            if (!valid) {
                                request.removeAttribute(CURRENT); // or the end of the response would undo the logout
                            }
                        }
                    })
                    .subscribeOn(Pool.elastic());
        }
    }
}
