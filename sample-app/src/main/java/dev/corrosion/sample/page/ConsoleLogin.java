package dev.corrosion.sample.page;

import org.springframework.stereotype.Component;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;
import reactor.core.publisher.Mono;

/** Tells the console's login form of {@code console.html}, since nobody is shown the token of the sample. It admits no request. */
@Component
class ConsoleLogin implements WebFilter {

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
        if (exchange.getRequest().getPath().value().startsWith("/corrosion/")) {
            exchange.getResponse().getHeaders().set("X-Corrosion-Login", "/console.html");
        }
        return chain.filter(exchange);
    }
}
