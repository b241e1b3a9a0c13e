package dev.corrosion.spring.internal;

import reactor.core.publisher.Mono;

/** In the context of the subscriber that writes an HTTP response, under this class. */
public interface StreamSession {

    /** The attribute in which Spring Security keeps a login. A logout may remove it and keep the session. */
    String LOGIN = "SPRING_SECURITY_CONTEXT";

    /**
     * Finds the session of the request, and creates none.
     *
     * @return empty without a session. Otherwise a check, which tells at each subscription whether the session still exists under
     *     its ID, with the login that it had. The check does not count as a use of the session
     */
    Mono<Mono<Boolean>> find();
}
