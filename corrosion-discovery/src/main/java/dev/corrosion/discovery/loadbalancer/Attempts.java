package dev.corrosion.discovery.loadbalancer;

import dev.corrosion.discovery.loadbalancer.Chooser.Outcome;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.LoadBalancerUriTools;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.RequestDataContext;
import org.springframework.core.retry.RetryTemplate;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import reactor.core.publisher.Mono;

/**
 * The attempts of a call. A call <em>moves</em> when it gets another attempt at another instance, and {@link #move} has
 * the rule for that. It moves once, apart from attempts at instances that have stopped. Thread-safe.
 *
 * <p>Only the HTTP client knows how an attempt has ended, and only the {@link AdaptiveLoadBalancer} knows the
 * instances. They share this object as an attribute of the request.
 */
final class Attempts {

    static final String ATTRIBUTE = Attempts.class.getName();

    /**
     * Passes the attempts to the load balancer if the requests of a client have no attributes. The load balancer clears
     * the value when the request starts.
     */
    static final ThreadLocal<@Nullable Attempts> OF_NEXT_REQUEST = new ThreadLocal<>();

    /** RetryTemplate, {@code @Retryable}, Resilience4j, and the retry filter of Gateway for Web MVC. */
    private static final List<String> RETRY_LIBRARIES = List.of(
            "org.springframework.retry.", RetryTemplate.class.getPackageName() + ".", "io.github.resilience4j.retry.");

    /** A request that never ends must not follow each deployment. */
    private static final int MAX_STOPS = 3;

    interface BlockingAttempt<T> {
        T run(boolean second) throws IOException;
    }

    /** Reactive clients report their attempts themselves, since Spring Cloud does not report cancellations. */
    final boolean reactive;

    volatile boolean retriedByApplication;

    private @Nullable AdaptiveLoadBalancer balancer;
    private @Nullable Request<?> request;
    private List<ServiceInstance> allowed = List.of();
    private @Nullable ServiceInstance target;
    private Chooser.@Nullable Call call;
    private long started;
    private boolean answered;
    private boolean moved;
    private int stops;

    Attempts(boolean reactive) {
        this.reactive = reactive;
    }

    /** Returns null if the request is not one of HTTP, or if no client follows it. */
    static @Nullable Attempts of(@Nullable Request<?> request) {
        return request != null
                        && request.getContext() instanceof RequestDataContext context
                        && context.getClientRequest() != null
                        && context.getClientRequest().getAttributes().get(ATTRIBUTE) instanceof Attempts attempts
                ? attempts
                : null;
    }

    /** Returns whether a request may be sent twice: a GET or HEAD whose headers announce no body. */
    static boolean isSafe(HttpMethod method, HttpHeaders headers) {
        return (method.equals(HttpMethod.GET) || method.equals(HttpMethod.HEAD))
                && Objects.requireNonNullElse(headers.getFirst(HttpHeaders.CONTENT_LENGTH), "0")
                        .equals("0")
                && !headers.containsHeader(HttpHeaders.TRANSFER_ENCODING);
    }

    /** Returns an action that undoes what interceptors do to these headers from now on. */
    static Runnable restorer(HttpHeaders headers) {
        // Each call pays for this list, and hardly any needs the map.
        List<Map.Entry<String, String[]>> saved = new ArrayList<>();
        if (!headers.isEmpty()) {
            headers.forEach((name, values) -> saved.add(Map.entry(name, values.toArray(String[]::new))));
        }
        return () -> {
            HttpHeaders original = new HttpHeaders();
            saved.forEach(header -> original.put(header.getKey(), new ArrayList<>(Arrays.asList(header.getValue()))));
            if (!original.equals(HttpHeaders.copyOf(headers))) { // unchanged ones may be read-only
                headers.clear();
                headers.putAll(original);
            }
        };
    }

    /** @param among the instances that the request may go to */
    synchronized void chosen(
            AdaptiveLoadBalancer by, Request<?> asked, List<ServiceInstance> among, ServiceInstance instance) {
        balancer = by;
        request = asked;
        allowed = among;
        target = instance;
    }

    synchronized void chosenIfUnknown(AdaptiveLoadBalancer by, Request<?> asked, ServiceInstance instance) {
        chosen(by, asked, allowed, Objects.requireNonNullElse(target, instance));
    }

    /** Completes when the next attempt has its instance, for clients that do not ask the load balancer again. */
    synchronized Mono<Void> awaitTarget() {
        return target == null && balancer != null && request != null
                ? balancer.choose(request).then()
                : Mono.empty();
    }

    /** Returns the instance of the second attempt, if there is one. */
    synchronized @Nullable ServiceInstance movedTo() {
        return moved ? target : null;
    }

    /** Returns a URI with the address of the chosen instance. */
    synchronized URI atTarget(URI uri) {
        return target == null
                ? uri
                : URI.create(uri.getScheme() + ":"
                        + LoadBalancerUriTools.reconstructURI(target, uri).getRawSchemeSpecificPart());
    }

    synchronized boolean isTarget(URI uri) {
        return target != null && atTarget(uri).equals(uri);
    }

    synchronized boolean isRunning() {
        return call != null;
    }

    synchronized void start() {
        cancel();
        started = System.nanoTime();
        call = balancer == null || target == null ? null : balancer.start(target);
    }

    synchronized void answered(int status) {
        answered = true;
        end(status >= 500 ? Outcome.FAILURE : status >= 400 ? Outcome.REJECTED : Outcome.SUCCESS);
    }

    /** Ends an attempt that has not ended yet. */
    void cancel() {
        end(Outcome.CANCELLED);
    }

    synchronized void end(Outcome outcome) {
        if (balancer != null && call != null) {
            balancer.end(call, outcome);
        }
        call = null;
    }

    /**
     * Ends an attempt that has failed. Returns whether the call moves, and then makes another instance the target. After
     * a stop, the call begins anew without a target, since it may have waited for a connection while its list got old.
     *
     * @param safe whether the request may be sent twice
     * @param unwritten whether the client has not even asked for the request, which Reactor Netty does once it is connected
     */
    synchronized boolean move(Throwable thrown, boolean safe, boolean unwritten) {
        Causes causes = new Causes(thrown);
        end(causes.outcome());
        if (answered || balancer == null || target == null || !causes.isConnectionFailure()) {
            return false;
        }
        boolean notSent = (unwritten || safe) && causes.isRefusalBy(target);
        if ((safe || notSent) && stops < MAX_STOPS && balancer.beginsAnew(allowed, target)) {
            stops++;
            target = null;
            return true;
        } else if (moved) {
            return false;
        }
        ServiceInstance other = notSent || (safe && !retriedByApplication && !isInRetryLoop())
                ? balancer.move(allowed, target, System.nanoTime() - started, !notSent)
                : null;
        moved = other != null;
        target = moved ? other : target;
        return moved;
    }

    /** Only a blocking call fails on the stack on which it has begun. */
    private boolean isInRetryLoop() {
        return !reactive && StackWalker.getInstance().walk(frames -> frames.anyMatch(Attempts::repeats));
    }

    /** An operator of Reactor repeats what it subscribes to, but not what it emits to. */
    private static boolean repeats(StackWalker.StackFrame frame) {
        return RETRY_LIBRARIES.stream().anyMatch(frame.getClassName()::startsWith)
                || (frame.getClassName().startsWith("reactor.core.publisher.FluxRetry")
                        && frame.getMethodName().endsWith("subscribe"));
    }

    /**
     * Runs the call of a blocking client. Only an {@link IOException} can move the call, since other exceptions come
     * from interceptors.
     */
    <T> T runBlocking(boolean safe, BlockingAttempt<T> attempt) throws IOException {
        for (boolean second = false; ; second = true) {
            OF_NEXT_REQUEST.set(this);
            try {
                return attempt.run(second);
            } catch (IOException e) {
                if (!move(e, safe, false)) {
                    throw e;
                }
            } finally {
                OF_NEXT_REQUEST.remove();
                cancel();
            }
        }
    }

    /** Runs the call of a reactive client, and again if the predicate moves it. {@code retryWhen} would cost each healthy call more. */
    <T> Mono<T> run(Supplier<Mono<T>> attempt, Predicate<Throwable> move) {
        return Mono.defer(() -> runSubscribed(attempt, move));
    }

    /** Is like {@link #run}, for a caller that is being subscribed to. */
    <T> Mono<T> runSubscribed(Supplier<Mono<T>> attempt, Predicate<Throwable> move) {
        return attempt.get().onErrorResume(failure -> move.test(failure) ? run(attempt, move) : Mono.error(failure));
    }

    /** Reports an attempt of a reactive client at the chosen instance. The attempt itself has to call {@link #answered}. */
    <T> Mono<T> follow(Mono<T> attempt) {
        return Mono.using(
                () -> {
                    start();
                    return attempt;
                },
                same -> same.doOnError(thrown -> end(new Causes(thrown).outcome())),
                same -> cancel());
    }
}
