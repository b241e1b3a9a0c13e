package dev.corrosion.spring.webmvc;

import dev.corrosion.spring.internal.StreamSession;
import jakarta.servlet.http.HttpServletRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.MethodParameter;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.http.ResponseEntity;
import org.springframework.web.context.request.NativeWebRequest;
import org.springframework.web.method.support.HandlerMethodReturnValueHandler;
import org.springframework.web.method.support.ModelAndViewContainer;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerAdapter;
import org.springframework.web.servlet.mvc.method.annotation.ResponseBodyEmitterReturnValueHandler;
import reactor.core.publisher.Flux;

/**
 * Gives the streams that controllers return their {@link StreamSession}. The thread of the request would not do, since a stream may
 * be created on another, as in {@code flatMapMany}.
 */
public final class StreamSessionHandlers implements BeanPostProcessor {

    /** Sends the streams in a {@code ResponseEntity}. Not every supported Spring has it. */
    private static final String OF_ENTITIES =
            "org.springframework.web.servlet.mvc.method.annotation.ResponseEntityReturnValueHandler";

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof RequestMappingHandlerAdapter adapter) {
            List<HandlerMethodReturnValueHandler> handlers = adapter.getReturnValueHandlers();
            if (handlers != null) {
                adapter.setReturnValueHandlers(withSessions(handlers, adapter.getReactiveAdapterRegistry()));
            }
        }
        return bean;
    }

    /** Keeps Spring's handlers in the list, where other libraries look for them. */
    private static List<HandlerMethodReturnValueHandler> withSessions(
            List<HandlerMethodReturnValueHandler> handlers, ReactiveAdapterRegistry adapters) {
        List<HandlerMethodReturnValueHandler> all = new ArrayList<>();
        for (HandlerMethodReturnValueHandler handler : handlers) {
            if (handler instanceof ResponseBodyEmitterReturnValueHandler
                    || handler.getClass().getName().equals(OF_ENTITIES)) {
                all.add(new WithSession(handler, adapters));
            }
            all.add(handler);
        }
        return all;
    }

    private record WithSession(HandlerMethodReturnValueHandler usual, ReactiveAdapterRegistry adapters)
            implements HandlerMethodReturnValueHandler {

        @Override
        public boolean supportsReturnType(MethodParameter type) {
            return usual.supportsReturnType(type);
        }

        @Override
        public void handleReturnValue(
                @Nullable Object value, MethodParameter type, ModelAndViewContainer model, NativeWebRequest request)
                throws Exception {
            usual.handleReturnValue(withSession(value, request), type, model, request);
        }

        private @Nullable Object withSession(@Nullable Object value, NativeWebRequest request) {
            Object body = value instanceof ResponseEntity<?> entity ? entity.getBody() : value;
            ReactiveAdapter adapter = body == null ? null : adapters.getAdapter(body.getClass());
            if (adapter == null
                    || !adapter.isMultiValue()
                    || !(request.getNativeRequest() instanceof HttpServletRequest servlet)) {
                return value;
            }
            StreamSession session = ServletSession.of(servlet);
            Flux<?> stream = Flux.from(adapter.toPublisher(body))
                    .contextWrite(context -> context.put(StreamSession.class, session));
            return value instanceof ResponseEntity<?> entity
                    ? new ResponseEntity<>(stream, entity.getHeaders(), entity.getStatusCode())
                    : stream;
        }
    }
}
