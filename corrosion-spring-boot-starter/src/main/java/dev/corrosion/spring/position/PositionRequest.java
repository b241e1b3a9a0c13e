package dev.corrosion.spring.position;

import jakarta.servlet.AsyncContext;
import jakarta.servlet.AsyncEvent;
import jakarta.servlet.AsyncListener;
import jakarta.servlet.ServletContext;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.springframework.web.util.WebUtils;

/** An asynchronous request may be completed without passing the filters again. So this one follows its {@link AsyncContext}. */
final class PositionRequest extends HttpServletRequestWrapper {

    private final ServletPosition position;
    private volatile @Nullable Context context;

    PositionRequest(HttpServletRequest request, ServletPosition position) {
        super(request);
        this.position = position;
    }

    @Override
    public AsyncContext startAsync() {
        return follow(super.startAsync());
    }

    @Override
    public AsyncContext startAsync(ServletRequest request, ServletResponse response) {
        return follow(super.startAsync(request, response));
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // the container's context has no other identity
    public AsyncContext getAsyncContext() {
        AsyncContext present = super.getAsyncContext();
        Context followed = context;
        return followed != null && followed.target == present ? followed : present;
    }

    private AsyncContext follow(AsyncContext started) {
        if (!(started.getResponse() instanceof HttpServletResponse response)) {
            return started;
        }
        // Without arguments, the context has the container's response.
        PositionResponse inner = WebUtils.getNativeResponse(response, PositionResponse.class);
        PositionResponse updating = inner != null ? inner : new PositionResponse(response, position);
        Context followed = new Context(started, inner != null ? response : updating, updating);
        started.addListener(followed);
        context = followed;
        return followed;
    }

    /** Gives a listener the context that the application has, which may be its key to the request. */
    private record Relay(Context context, AsyncListener listener) implements AsyncListener {

        @SuppressWarnings("ReferenceEquality") // the container's context has no other identity
        private AsyncEvent followed(AsyncEvent event) {
            return event.getAsyncContext() == context.target
                    ? new AsyncEvent(
                            context, event.getSuppliedRequest(), event.getSuppliedResponse(), event.getThrowable())
                    : event;
        }

        @Override
        public void onComplete(AsyncEvent event) throws IOException {
            listener.onComplete(followed(event));
        }

        @Override
        public void onTimeout(AsyncEvent event) throws IOException {
            listener.onTimeout(followed(event));
        }

        @Override
        public void onError(AsyncEvent event) throws IOException {
            listener.onError(followed(event));
        }

        @Override
        public void onStartAsync(AsyncEvent event) throws IOException {
            listener.onStartAsync(followed(event));
        }
    }

    private static final class Context implements AsyncContext, AsyncListener {

        private final AsyncContext target;
        private final ServletResponse response;
        private final PositionResponse updating;

        Context(AsyncContext target, ServletResponse response, PositionResponse updating) {
            this.target = target;
            this.response = response;
            this.updating = updating;
        }

        @Override
        public void complete() {
            updating.beforeCommit();
            target.complete();
        }

        /** The container may complete the request itself. Tomcat has not committed the response yet. */
        @Override
        public void onComplete(AsyncEvent event) {
            updating.beforeCommit();
        }

        @Override
        public void onTimeout(AsyncEvent event) {}

        @Override
        public void onError(AsyncEvent event) {}

        @Override
        public void onStartAsync(AsyncEvent event) {}

        @Override
        public ServletResponse getResponse() {
            target.getResponse(); // it fails if the request is over
            return response;
        }

        @Override
        public ServletRequest getRequest() {
            return target.getRequest();
        }

        @Override
        public boolean hasOriginalRequestAndResponse() {
            return target.hasOriginalRequestAndResponse();
        }

        @Override
        public void dispatch() {
            target.dispatch();
        }

        @Override
        public void dispatch(String path) {
            target.dispatch(path);
        }

        @Override
        public void dispatch(ServletContext servlets, String path) {
            target.dispatch(servlets, path);
        }

        @Override
        public void start(Runnable task) {
            target.start(task);
        }

        @Override
        public void addListener(AsyncListener listener) {
            target.addListener(new Relay(this, listener));
        }

        @Override
        public void addListener(AsyncListener listener, ServletRequest request, ServletResponse supplied) {
            target.addListener(new Relay(this, listener), request, supplied);
        }

        @Override
        public <T extends AsyncListener> T createListener(Class<T> type) throws ServletException {
            return target.createListener(type);
        }

        @Override
        public void setTimeout(long millis) {
            target.setTimeout(millis);
        }

        @Override
        public long getTimeout() {
            return target.getTimeout();
        }
    }
}
