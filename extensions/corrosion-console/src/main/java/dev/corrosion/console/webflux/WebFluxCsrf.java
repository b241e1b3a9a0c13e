package dev.corrosion.console.webflux;

import dev.corrosion.console.Console;
import org.springframework.security.web.server.csrf.CsrfToken;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebHandler;
import reactor.core.publisher.Mono;

/** Gives the page the CSRF token of Spring Security, without which the application would refuse its queries. */
public final class WebFluxCsrf implements WebHandler {

    private final WebHandler console;

    public WebFluxCsrf(WebHandler console) {
        this.console = console;
    }

    @Override
    public Mono<Void> handle(ServerWebExchange exchange) {
        Mono<CsrfToken> token = exchange.getAttribute(CsrfToken.class.getName());
        if (token == null || !exchange.getRequest().getPath().value().endsWith(Console.FIRST_DATA)) {
            return console.handle(exchange);
        }
        return token.doOnNext(known -> exchange.getResponse()
                        .getHeaders()
                        .set(Console.CSRF, known.getHeaderName() + " " + known.getToken()))
                .then(Mono.defer(() -> console.handle(exchange)));
    }
}
