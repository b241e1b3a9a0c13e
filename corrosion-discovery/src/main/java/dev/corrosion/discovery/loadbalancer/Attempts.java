package dev.corrosion.discovery.loadbalancer;

import dev.corrosion.discovery.loadbalancer.Chooser.Outcome;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.RequestDataContext;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.http.HttpMethod;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * The attempts of one call, and the rule for another one. It is an attribute of the request, by which a client and the
 * {@link AdaptiveLoadBalancer} tell each other what has happened. Thread-safe.
 */
final class Attempts {

    static final String ATTRIBUTE = Attempts.class.getName();

    /** For a client whose requests have no attributes. The load balancer takes it when it sees the request first. */
    static final ThreadLocal<@Nullable Attempts> OF_NEXT_REQUEST = new ThreadLocal<>();

    private static final int MAX_ATTEMPTS = 3;

    private static final List<String> RETRY_LIBRARIES =
            List.of("org.springframework.retry.", "org.springframework.core.retry.", "io.github.resilience4j.retry.");

    /** These two are used on the threads of suppliers, while {@link #startNext} holds the lock. */
    private final List<ServiceInstance> tried = new CopyOnWriteArrayList<>();

    private volatile @Nullable ServiceInstance chosen;

    private @Nullable AdaptiveLoadBalancer balancer;
    private @Nullable Request<?> request;
    private Chooser.@Nullable Call call;
    private int failures;
    private boolean sentAgain;
    private boolean retriedByApplication;

    /** A cancellation can overtake the start of an attempt. */
    private boolean closed;

    /** Returns null if the request is not one of HTTP, or if no client follows it. */
    static @Nullable Attempts of(Request<?> request) {
        return request.getContext() instanceof RequestDataContext context
                        && context.getClientRequest() != null
                        && context.getClientRequest().getAttributes().get(ATTRIBUTE) instanceof Attempts attempts
                ? attempts
                : null;
    }

    synchronized void retriedByApplication() {
        retriedByApplication = true;
    }

    void choose(ServiceInstance instance) {
        chosen = instance;
    }

    /** Returns the instances to avoid. */
    List<ServiceInstance> tried() {
        return tried;
    }

    /** @param instance is ignored if the client has asked the load balancer, since Gateway passes on a partial copy */
    synchronized void start(AdaptiveLoadBalancer by, Request<?> of, ServiceInstance instance) {
        ServiceInstance target = Objects.requireNonNullElse(chosen, instance);
        cancel();
        chosen = null;
        balancer = by;
        request = of;
        call = closed ? null : by.start(target);
        tried.add(target);
    }

    /** Chooses the instance for a retry and starts the attempt, for a client that does not do that itself. Blocks. */
    synchronized @Nullable ServiceInstance startNext() {
        if (balancer == null || request == null) {
            return null;
        }
        ServiceInstance next =
                balancer.choose(request).mapNotNull(Response::getServer).block();
        if (next != null) {
            start(balancer, request, next);
        }
        return next;
    }

    synchronized void answered(int status) {
        end(status >= 500 ? Outcome.FAILURE : status >= 400 ? Outcome.REJECTED : Outcome.SUCCESS);
    }

    synchronized void failed(Failure failure) {
        end(failure == Failure.CANCELLED ? Outcome.CANCELLED : Outcome.FAILURE);
    }

    /** Ends an attempt that has not ended yet. Spring Cloud does not report cancellations and errors of the JVM. */
    synchronized void cancel() {
        end(Outcome.CANCELLED);
    }

    private void end(Outcome outcome) {
        if (balancer != null && call != null) {
            balancer.end(call, outcome);
        }
        call = null;
    }

    /**
     * Returns whether to make another attempt after an exception, and takes it from the budget. A request is sent a
     * second time at most, since it may be what kills or blocks the instances.
     *
     * @param repeatable whether the body can be sent again
     */
    synchronized boolean retry(HttpMethod method, boolean repeatable, Throwable thrown) {
        Failure failure = Failure.of(thrown);
        failed(failure);
        boolean sendAgain = failure == Failure.NO_ANSWER
                && (method.equals(HttpMethod.GET) || method.equals(HttpMethod.HEAD))
                && !sentAgain
                && !retriedByApplication
                && !isInRetryLoop();
        sentAgain |= sendAgain;
        return (sendAgain || failure == Failure.NOT_SENT)
                && repeatable
                && ++failures < MAX_ATTEMPTS
                && balancer != null
                && balancer.allowRetry(tried, sendAgain);
    }

    /** Repeats an attempt while the predicate accepts its error, and ends it if the subscriber cancels. */
    <T> Mono<T> run(Supplier<Mono<T>> attempt, Predicate<Throwable> retry) {
        return Mono.defer(attempt).retryWhen(Retry.indefinitely().filter(retry)).doFinally(signal -> close());
    }

    private synchronized void close() {
        closed = true;
        cancel();
    }

    /** Finds RetryTemplate, {@code @Retryable}, Resilience4j, and the retry filter of Gateway for Web MVC. */
    private static boolean isInRetryLoop() {
        return StackWalker.getInstance()
                .walk(frames ->
                        frames.anyMatch(frame -> RETRY_LIBRARIES.stream().anyMatch(frame.getClassName()::startsWith)));
    }
}
