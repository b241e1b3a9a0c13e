package dev.corrosion.console.webflux;

import dev.corrosion.http.webflux.WebFluxMount;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebHandler;
import reactor.core.publisher.Mono;

/** Tells the console whether the application has authenticated the client. */
public final class WebFluxConsole implements WebHandler {

    private final WebFluxMount mount;
    private final boolean secured;

    /** @param secured whether the application has Spring Security */
    public WebFluxConsole(WebFluxMount mount, boolean secured) {
        this.mount = mount;
        this.secured = secured;
    }

    @Override
    public Mono<Void> handle(ServerWebExchange exchange) {
        return secured
                ? SecuredExchange.prepare(exchange).flatMap(authenticated -> mount.handle(exchange, authenticated))
                : mount.handle(exchange, false);
    }
}
