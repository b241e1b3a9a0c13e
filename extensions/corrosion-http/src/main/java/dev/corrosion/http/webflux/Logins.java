package dev.corrosion.http.webflux;

import java.security.Principal;
import org.springframework.security.authentication.AuthenticationTrustResolver;
import org.springframework.security.authentication.AuthenticationTrustResolverImpl;
import org.springframework.security.core.Authentication;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Mono;

/** Tells users from anonymous clients. Loaded only in applications that have Spring Security. */
public final class Logins {

    private static final AuthenticationTrustResolver TRUST = new AuthenticationTrustResolverImpl();

    private Logins() {}

    /** Returns whether the application has authenticated the client. That its filters have let the request pass says nothing. */
    public static Mono<Boolean> isAuthenticated(ServerWebExchange exchange) {
        return exchange.<Principal>getPrincipal()
                .map(principal -> !(principal instanceof Authentication known) || TRUST.isAuthenticated(known))
                .defaultIfEmpty(false);
    }
}
