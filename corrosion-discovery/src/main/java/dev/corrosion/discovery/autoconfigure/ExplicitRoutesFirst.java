package dev.corrosion.discovery.autoconfigure;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.gateway.handler.predicate.PathRoutePredicateFactory;
import org.springframework.cloud.gateway.route.Route;
import org.springframework.cloud.gateway.route.RouteLocator;
import reactor.core.publisher.Flux;

/**
 * Moves a route of the gateway's discovery locator behind the explicit routes that it would hide: those with a path below that of its
 * service. Eureka lists names in upper case, so the two did not meet there. Other routes, such as {@code /**}, keep their place.
 */
final class ExplicitRoutesFirst implements RouteLocator {

    private static final Logger log = LoggerFactory.getLogger(ExplicitRoutesFirst.class);

    private static final String ALL_BELOW = "/**";

    private final RouteLocator routes;
    private final String locatorPrefix;
    private final boolean onlyWarns;
    private final Set<String> warned = ConcurrentHashMap.newKeySet();

    /**
     * @param locatorPrefix what precedes the name of the service in the IDs of the locator's routes
     * @param onlyWarns whether the locator's paths are in lower case with any registry, so that callers may rely on its routes
     */
    ExplicitRoutesFirst(RouteLocator routes, String locatorPrefix, boolean onlyWarns) {
        this.routes = routes;
        this.locatorPrefix = locatorPrefix;
        this.onlyWarns = onlyWarns;
    }

    @Override
    public Flux<Route> getRoutes() {
        return reordered(routes.getRoutes());
    }

    @Override
    public Flux<Route> getRoutesByMetadata(Map<String, Object> metadata) {
        return reordered(routes.getRoutesByMetadata(metadata));
    }

    private Flux<Route> reordered(Flux<Route> all) {
        return all.collectSortedList(Comparator.comparingInt(Route::getOrder)).flatMapIterable(this::reordered);
    }

    /** The gateway tries routes of the same order in the sequence in which it gets them. */
    private List<Route> reordered(List<Route> sorted) {
        List<Route> result = new ArrayList<>();
        for (int i = sorted.size() - 1; i >= 0; i--) {
            Route route = sorted.get(i);
            int hidden = isOfLocator(route) ? lastHidden(route, result) : -1;
            if (hidden >= 0 && onlyWarns) {
                warn(route, result.get(hidden));
                result.add(0, route);
            } else {
                result.add(
                        hidden + 1,
                        hidden < 0 ? route : withOrder(route, result.get(hidden).getOrder()));
            }
        }
        return result;
    }

    private boolean isOfLocator(Route route) {
        return route.getId().startsWith(locatorPrefix);
    }

    /** Returns the index of the last explicit route that a route of the locator hides, or -1. */
    private int lastHidden(Route located, List<Route> later) {
        String service = located.getId().substring(locatorPrefix.length()).toLowerCase(Locale.ROOT);
        List<String> roots = paths(located).stream()
                .filter(path -> path.endsWith(ALL_BELOW)
                        && path.toLowerCase(Locale.ROOT).contains(service))
                .map(path -> path.substring(0, path.length() - ALL_BELOW.length()))
                .toList();
        for (int i = later.size() - 1; i >= 0; i--) {
            if (!isOfLocator(later.get(i)) && paths(later.get(i)).stream().anyMatch(path -> isBelow(path, roots))) {
                return i;
            }
        }
        return -1;
    }

    private static boolean isBelow(String path, List<String> roots) {
        return roots.stream()
                .anyMatch(root -> path.equals(root) || path.startsWith(root + "/") || path.startsWith(root + "*"));
    }

    private static List<String> paths(Route route) {
        List<String> paths = new ArrayList<>();
        route.getPredicate().accept(predicate -> {
            if (predicate.getConfig() instanceof PathRoutePredicateFactory.Config config) {
                paths.addAll(config.getPatterns());
            }
        });
        return paths;
    }

    private static Route withOrder(Route route, int order) {
        return Route.async()
                .id(route.getId())
                .uri(route.getUri())
                .asyncPredicate(route.getPredicate())
                .filters(route.getFilters())
                .metadata(route.getMetadata())
                .order(order)
                .build();
    }

    private void warn(Route located, Route explicit) {
        if (warned.add(explicit.getId())) {
            log.warn(
                    "The gateway's route '{}' is hidden by the route of the discovery locator for {}. Give it order: -1, or"
                            + " remove spring.cloud.gateway.server.webflux.discovery.locator.lower-case-service-id",
                    explicit.getId(),
                    paths(located));
        }
    }
}
