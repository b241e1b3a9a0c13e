package dev.corrosion.spring.webflux;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.context.ApplicationContext;
import org.springframework.core.MethodParameter;
import org.springframework.core.Ordered;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotationAwareOrderComparator;
import org.springframework.util.ConcurrentReferenceHashMap;
import org.springframework.web.reactive.HandlerResult;
import org.springframework.web.reactive.HandlerResultHandler;
import org.springframework.web.reactive.function.server.ServerResponse;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Mono;

/**
 * Passes a result that may be a stream to its usual handler, with a {@link PacedResponse}. A {@code WebFilter} would show that
 * response to controllers and other filters too, which may cast it to the class of the server.
 */
public final class LiveResultHandler implements HandlerResultHandler, Ordered {

    /** Reaches the stream in {@code Mono<ResponseEntity<Flux<T>>>}. */
    private static final int TYPE_DEPTH = 2;

    private final ApplicationContext context;

    /** A child context, such as that of the actuator's port, uses this bean too, but has handlers of its own. */
    private final Map<ApplicationContext, List<HandlerResultHandler>> handlers = new ConcurrentReferenceHashMap<>();

    /** Whether the return type of a controller's method has a stream. Each response of the application asks for that. */
    private final Map<MethodParameter, Boolean> streaming = new ConcurrentReferenceHashMap<>();

    public LiveResultHandler(ApplicationContext context) {
        this.context = context;
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public boolean supports(HandlerResult result) {
        return (result.getReturnValue() instanceof ServerResponse || hasStream(result))
                && usualHandler(context, result).isPresent();
    }

    private boolean hasStream(HandlerResult result) {
        Boolean known = streaming.get(result.getReturnTypeSource());
        if (known == null) {
            known = hasStream(result.getReturnType(), TYPE_DEPTH);
            streaming.put(result.getReturnTypeSource(), known);
        }
        return known;
    }

    private static boolean hasStream(ResolvableType type, int depth) {
        ReactiveAdapter adapter = ReactiveAdapterRegistry.getSharedInstance().getAdapter(type.toClass());
        return (adapter != null && adapter.isMultiValue())
                || (depth > 0 && Arrays.stream(type.getGenerics()).anyMatch(inner -> hasStream(inner, depth - 1)));
    }

    @Override
    public Mono<Void> handleResult(ServerWebExchange exchange, HandlerResult result) {
        return Optional.ofNullable(exchange.getApplicationContext())
                .flatMap(serving -> usualHandler(serving, result))
                .or(() -> usualHandler(context, result))
                .orElseThrow()
                .handleResult(PacedResponse.in(exchange), result);
    }

    private Optional<HandlerResultHandler> usualHandler(ApplicationContext of, HandlerResult result) {
        return handlers.computeIfAbsent(of, LiveResultHandler::otherHandlers).stream()
                .filter(handler -> handler.supports(result))
                .findFirst();
    }

    /** Finds and orders them as {@code DispatcherHandler} does. */
    private static List<HandlerResultHandler> otherHandlers(ApplicationContext of) {
        return BeanFactoryUtils.beansOfTypeIncludingAncestors(of, HandlerResultHandler.class, true, false)
                .values()
                .stream()
                .filter(handler -> !(handler instanceof LiveResultHandler))
                .sorted(AnnotationAwareOrderComparator.INSTANCE)
                .toList();
    }
}
