package dev.corrosion.console.mvc;

import dev.corrosion.http.ApiHandler;
import dev.corrosion.http.ApiResponse;
import dev.corrosion.http.UnfinishedStreamException;
import dev.corrosion.http.webflux.Logins;
import dev.corrosion.internal.access.Scope;
import dev.corrosion.spring.internal.MountLifecycle;
import jakarta.servlet.AsyncContext;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Iterator;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.context.SmartLifecycle;
import org.springframework.web.HttpRequestHandler;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Serves a handler below a path of a Spring MVC application. The filters of the application apply, such as those of Spring Security.
 * Subscriptions occupy a thread only while something is written. On shutdown they end first, since the web server would wait for them.
 */
public final class MvcMount extends MountLifecycle implements HttpRequestHandler, SmartLifecycle {

    /** A servlet container notices that a client has gone only when it writes. */
    private static final Duration HEARTBEAT = Duration.ofSeconds(10);

    private static final byte[] EMPTY_LINE = {'\n'};

    private static final int THREADS = 4;

    /** Maximum number of chunks that wait for these threads. There are fewer streams than that, with one chunk each. */
    private static final int QUEUE = 1000;

    private final ApiHandler handler;
    private final String basePath;
    private final @Nullable String authority;
    private final Set<Scope> scopes;
    private final Scheduler writers;

    /**
     * @param basePath path with a leading slash and without a trailing one
     * @param authority authority of the users who need no token; null if there are none
     * @param scopes what those users may do
     */
    public MvcMount(ApiHandler handler, String basePath, @Nullable String authority, Set<Scope> scopes) {
        super(UnfinishedStreamException::new);
        this.authority = authority;
        this.scopes = scopes;
        this.handler = handler;
        this.basePath = basePath;
        this.writers = Schedulers.newBoundedElastic(THREADS, QUEUE, "corrosion-console", 60, true);
    }

    @Override
    public void handleRequest(HttpServletRequest request, HttpServletResponse response) throws IOException {
        boolean isOperator = authority != null && Logins.hasAuthority(request.getUserPrincipal(), authority);
        ApiResponse answer = handler.handle(MvcRequest.of(request, basePath, isOperator ? scopes : null))
                .block();
        if (answer == null) {
            throw new IllegalStateException("the handler has not answered");
        }
        response.setStatus(answer.status());
        answer.headers().forEach(response::setHeader);
        if (answer.body() instanceof ApiResponse.Content content) {
            response.setContentLength(content.bytes().length);
            response.getOutputStream().write(content.bytes());
        } else if (answer.body() instanceof ApiResponse.Stream stream) {
            flush(response, stream);
            if (stream.endless() && request.isAsyncSupported()) {
                follow(stream, request.startAsync());
            } else {
                copy(stream.chunks(), response.getOutputStream());
            }
        }
    }

    /** Sends the headers before the first line is available. */
    private static void flush(HttpServletResponse response, ApiResponse.Stream stream) throws IOException {
        try {
            response.flushBuffer();
        } catch (IOException e) {
            stream.abandon();
            throw e;
        }
    }

    private static void copy(Flux<byte[]> chunks, OutputStream output) throws IOException {
        try (Stream<byte[]> pieces = chunks.toStream(1)) {
            for (Iterator<byte[]> each = pieces.iterator(); each.hasNext(); ) {
                output.write(each.next());
                output.flush();
            }
        }
    }

    private void follow(ApiResponse.Stream stream, AsyncContext client) {
        client.setTimeout(0);
        Flux<byte[]> heartbeats = Flux.interval(HEARTBEAT).onBackpressureDrop().map(tick -> EMPTY_LINE);
        untilStopped(Flux.merge(stream.chunks(), heartbeats))
                .publishOn(writers, 1)
                .subscribe(new StreamWriter(client));
    }
}
