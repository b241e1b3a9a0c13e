package dev.corrosion.discovery.consul;

import dev.corrosion.discovery.catalog.Catalog;
import dev.corrosion.discovery.catalog.LiveCatalog;
import dev.corrosion.discovery.consul.Answers.Answer;
import dev.corrosion.discovery.consul.Answers.Lookup;
import dev.corrosion.http.ApiResponse;
import dev.corrosion.internal.Pool;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/**
 * Implements Consul's blocking queries: responds immediately if the client does not have the current result, else as
 * soon as the result changes. Waiting requests do not occupy a thread. After a change, each distinct query that depends on the
 * changed part of the catalogue runs once, regardless of the number of waiting requests.
 */
final class BlockingQueries {

    /** Maximum number of waiting requests. */
    static final int MAX_WAITING = 1000;

    /**
     * Minimum pause between evaluations, as a multiple of the last evaluation's duration. Limits the CPU time spent
     * under continuous changes.
     */
    private static final int PAUSE_FACTOR = 4;

    private final Answers answers;
    private final LargeResponses large = new LargeResponses(Runtime.getRuntime().maxMemory() / 16);
    private final ResponseIndexes indexes;

    /** Queries of one service do not queue behind those of the whole catalogue. */
    private final Evaluator ofServices = new Evaluator("corrosion-service-watches", Duration.ZERO);

    private final Evaluator ofOthers = new Evaluator("corrosion-catalog-watches", Duration.ofMillis(20));

    /** Guarded by this, like the fields below and those of the evaluators. */
    private final Map<CatalogScope, Set<PendingRequest>> waiting = new HashMap<>();

    private int waitingCount;
    private Catalog seen = Catalog.EMPTY;
    private boolean stopped;

    /** A waiting request. Compared by identity, since several clients may send the same request. */
    private static final class PendingRequest {

        private final Lookup lookup;
        private final BlockingQueryOptions options;

        /** Hash of the response that the client has. */
        private final String hash;

        private final Sinks.One<ApiResponse> response = Sinks.one();

        PendingRequest(Lookup lookup, BlockingQueryOptions options, String hash) {
            this.lookup = lookup;
            this.options = options;
            this.hash = hash;
        }
    }

    BlockingQueries(LiveCatalog catalog, Answers answers, Clock clock) {
        this.answers = answers;
        this.indexes = new ResponseIndexes(clock);
        catalog.listen(this::changed);
    }

    /** Responds with the current answer, or waits for another one if the client has it. Does not block. */
    Mono<ApiResponse> execute(Answer answer, BlockingQueryOptions options) {
        SerializedResponse content = answer.content();
        if (ResponseIndexes.isCurrent(options, content)) {
            // A waiting request must not keep the content.
            PendingRequest request = new PendingRequest(answer.lookup(), options, content.hash());
            long revision = answer.revision();
            return Mono.defer(() -> awaitChange(request, revision));
        }
        long index = indexes.index(answer.lookup().parameters(), content, options.index());
        return Mono.just(content.response(index, large.body(content)));
    }

    private synchronized Mono<ApiResponse> awaitChange(PendingRequest request, long revision) {
        if (stopped) {
            return Mono.just(unavailable("The node is shutting down"));
        }
        if (waitingCount >= MAX_WAITING) {
            return Mono.just(unavailable("Too many blocking queries; at most " + MAX_WAITING + " may wait"));
        }
        CatalogScope scope = request.lookup.scope();
        waiting.computeIfAbsent(scope, first -> new HashSet<>()).add(request);
        waitingCount++;
        if (scope.revision(seen) != revision) {
            evaluator(scope).add(scope);
        }
        Mono<ApiResponse> timedOut = Mono.fromCallable(
                        () -> respond(request, answers.get(request.lookup).content()))
                .subscribeOn(evaluator(scope).scheduler);
        return request.response
                .asMono()
                .timeout(request.options.maxWait(), timedOut)
                .doOnNext(response -> remove(request)) // before the client can ask again
                .doFinally(signal -> remove(request));
    }

    private synchronized void remove(PendingRequest request) {
        Set<PendingRequest> all = waiting.get(request.lookup.scope());
        if (all != null && all.remove(request)) {
            waitingCount--;
            if (all.isEmpty()) {
                waiting.remove(request.lookup.scope());
            }
        }
    }

    synchronized int waiting() {
        return waitingCount;
    }

    private ApiResponse respond(PendingRequest request, SerializedResponse content) {
        long before = request.options.index();
        boolean same = content.hash().equals(request.hash) && before != 0;
        return content.response(
                same ? before : indexes.index(request.lookup.parameters(), content, before), large.body(content));
    }

    private synchronized void changed(Catalog now) {
        if (waitingCount > 0) {
            for (CatalogScope scope : CatalogScope.changed(seen, now)) {
                if (waiting.containsKey(scope)) {
                    evaluator(scope).add(scope);
                }
            }
        }
        seen = now;
    }

    private Evaluator evaluator(CatalogScope scope) {
        return scope.kind() == CatalogScope.Kind.SERVICE ? ofServices : ofOthers;
    }

    /** Runs the queries of changed scopes on a thread of its own. */
    private final class Evaluator {

        private final Scheduler scheduler;
        private final long delayNanos;
        private Set<CatalogScope> changed = new HashSet<>();
        private boolean scheduled;

        /** Earliest time of the next evaluation, by {@link System#nanoTime}. */
        private long pausedUntil = System.nanoTime();

        /** @param delay time for which changes are gathered */
        Evaluator(String name, Duration delay) {
            this.scheduler = Pool.scheduler(name, 1);
            this.delayNanos = delay.toNanos();
        }

        void add(CatalogScope scope) {
            changed.add(scope);
            schedule();
        }

        private void schedule() {
            if (!scheduled && !changed.isEmpty()) {
                scheduled = true;
                long pause = Math.max(delayNanos, pausedUntil - System.nanoTime());
                scheduler.schedule(this::evaluate, pause, TimeUnit.NANOSECONDS);
            }
        }

        private void evaluate() {
            long startNanos = System.nanoTime();
            List<PendingRequest> requests = new ArrayList<>();
            synchronized (BlockingQueries.this) {
                changed.forEach(scope -> requests.addAll(waiting.getOrDefault(scope, Set.of())));
                changed = new HashSet<>();
            }
            try {
                requests.stream()
                        .collect(Collectors.groupingBy(request -> request.lookup.parameters()))
                        .values()
                        .forEach(BlockingQueries.this::respondIfChanged);
            } finally {
                synchronized (BlockingQueries.this) {
                    long endNanos = System.nanoTime();
                    pausedUntil = endNanos + PAUSE_FACTOR * (endNanos - startNanos);
                    scheduled = false;
                    schedule();
                }
            }
        }
    }

    /** @param requests requests with equal parameters */
    private void respondIfChanged(List<PendingRequest> requests) {
        try {
            SerializedResponse content = answers.get(requests.get(0).lookup).content();
            requests.stream()
                    .filter(request -> !content.hash().equals(request.hash))
                    .forEach(request -> request.response.tryEmitValue(respond(request, content)));
        } catch (RuntimeException e) {
            requests.forEach(request -> request.response.tryEmitError(e));
        }
    }

    synchronized void start() {
        stopped = false;
    }

    /** Completes all waiting requests, since the server would wait for them during its shutdown. */
    void stop() {
        List<PendingRequest> released;
        synchronized (this) {
            stopped = true;
            released = waiting.values().stream().flatMap(Set::stream).toList();
        }
        released.forEach(request -> request.response.tryEmitValue(unavailable("The node is shutting down")));
    }

    private static ApiResponse unavailable(String reason) {
        ApiResponse.Body body = new ApiResponse.Content(
                SerializedResponse.of(Map.of("error", reason)).json());
        return new ApiResponse(503, Map.of("content-type", "application/json", "retry-after", "1"), body);
    }
}
