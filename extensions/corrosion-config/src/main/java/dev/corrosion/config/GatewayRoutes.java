package dev.corrosion.config;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Checks the routes of Spring Cloud Gateway for WebFlux. That gateway builds its routes in the background after a refresh. If one is
 * wrong, it only logs the error and takes no later change of any route.
 */
final class GatewayRoutes {

    private static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of("spring.cloud.gateway");
    private static final String LOCATOR = "routeDefinitionRouteLocator";

    /** Routes from discovery may wait for data. */
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private GatewayRoutes() {}

    /** Returns a check to run after the change. Routes that fail before the change prove nothing about it, and are not checked. */
    static Runnable checkFor(ApplicationContext context, Set<ConfigurationPropertyName> changed) {
        List<ConfigurationPropertyName> keys =
                changed.stream().filter(PREFIX::isAncestorOf).toList();
        if (keys.isEmpty() || !context.containsBean(LOCATOR) || failure(context).isPresent()) {
            return () -> {};
        }
        return () -> failure(context).ifPresent(failure -> {
            throw new Rejection(keys, "the gateway cannot build a route: " + Rejection.of(failure, keys, "").reason);
        });
    }

    private static Optional<Throwable> failure(ApplicationContext context) {
        Object locator = context.getBean(LOCATOR);
        Object routes = ReflectionUtils.invokeMethod(ClassUtils.getMethod(locator.getClass(), "getRoutes"), locator);
        return ((Flux<?>) Objects.requireNonNull(routes))
                .then(Mono.<Throwable>empty())
                .onErrorResume(Mono::just)
                .take(TIMEOUT)
                .blockOptional();
    }
}
