package dev.corrosion.console.webflux;

import dev.corrosion.console.Console;
import dev.corrosion.http.webflux.Logins;
import org.springframework.security.web.server.csrf.CsrfToken;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Mono;

/** What Spring Security knows of a request. Loaded only in applications that have it. */
final class SecuredExchange {

    private SecuredExchange() {}

    /**
     * Gives the page the CSRF token, without which the application would refuse its queries.
     *
     * @return whether a user is logged in
     */
    static Mono<Boolean> prepare(ServerWebExchange exchange) {
        Mono<Boolean> authenticated = Logins.isAuthenticated(exchange);
        Mono<CsrfToken> token = exchange.getAttribute(CsrfToken.class.getName());
        if (token == null || !exchange.getRequest().getPath().value().endsWith(Console.FIRST_DATA)) {
            return authenticated;
        }
        return token.doOnNext(known -> exchange.getResponse()
                        .getHeaders()
                        .set(Console.CSRF, known.getHeaderName() + " " + known.getToken()))
                .then(authenticated);
    }
}
