package dev.corrosion.discovery.consul;

import dev.corrosion.Corrosion;
import dev.corrosion.discovery.foreign.DaemonThreads;
import dev.corrosion.http.ApiResponse;
import java.time.Clock;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/**
 * Implements Consul's blocking queries: responds immediately if the client does not have the current result, else as
 * soon as the result changes. Waiting requests do not occupy a thread. After a change, each distinct query runs once,
 * regardless of the number of waiting requests.
 */
final class BlockingQueries {

    /** Maximum number of waiting requests. */
    static final int MAX_WAITING = 1000;

    /** Up to this number, queries read from the database individually; for more, the whole catalogue is read once. */
    private static final int MAX_SEPARATE_READS = 8;

    private static final Duration MIN_DELAY = Duration.ofMillis(20);

    /**
     * Minimum pause between evaluations, as a multiple of the last evaluation's duration. Limits the CPU time spent
     * under continuous changes.
     */
    private static final int PAUSE_FACTOR = 4;

    private final LookupMemory memory;
    private final LargeResponses large = new LargeResponses(Runtime.getRuntime().maxMemory() / 16);
    private final ResponseIndexes indexes;
    private final CatalogChangeNotifier changeNotifier;
    private final Scheduler scheduler = DaemonThreads.scheduler("corrosion-blocking-queries", 2);
    private final AtomicLong changes = new AtomicLong();

    /** Guarded by this, like the fields below. */
    private final Set<PendingRequest> waiting = new HashSet<>();

    /** Earliest time of the next evaluation, by {@link System#nanoTime}. */
    private long pausedUntil = System.nanoTime();

    private boolean evaluationScheduled;
    private boolean stopped;

    /** A waiting request. Compared by identity, since several clients may send the same request. */
    private static final class PendingRequest {

        private final ReadParameters parameters;
        private final ResponseQuery query;
        private final BlockingQueryOptions options;

        /** Hash of the response that the client has. */
        private final String hash;

        private final Sinks.One<ApiResponse> response = Sinks.one();

        PendingRequest(ReadParameters parameters, ResponseQuery query, BlockingQueryOptions options, String hash) {
            this.parameters = parameters;
            this.query = query;
            this.options = options;
            this.hash = hash;
        }
    }

    BlockingQueries(Corrosion corrosion, CatalogSource catalog, Clock clock) {
        this.memory = new LookupMemory(corrosion, catalog, Runtime.getRuntime().maxMemory() / 5 * 2);
        this.indexes = new ResponseIndexes(clock);
        this.changeNotifier = new CatalogChangeNotifier(corrosion, this::changed);
    }

    /** Reads the database on the calling thread; does not block while waiting for a change. */
    Mono<ApiResponse> execute(ReadParameters parameters, ResponseQuery query, BlockingQueryOptions options) {
        long changesBefore = changes.get();
        SerializedResponse content = read(query);
        String hash = content.hash(); // a waiting request must not keep the content
        return ResponseIndexes.isCurrent(options, content)
                ? Mono.defer(() -> awaitChange(new PendingRequest(parameters, query, options, hash), changesBefore))
                : Mono.just(content.response(indexes.index(parameters, content, options.index()), large.body(content)));
    }

    private SerializedResponse read(ResponseQuery query) {
        try (LookupMemory.Lease catalog = memory.lease()) {
            return SerializedResponse.of(query.execute(catalog));
        }
    }

    private Mono<ApiResponse> awaitChange(PendingRequest request, long changesBefore) {
        synchronized (this) {
            if (stopped) {
                return Mono.just(unavailable("The node is shutting down"));
            }
            if (waiting.size() >= MAX_WAITING) {
                return Mono.just(unavailable("Too many blocking queries; at most " + MAX_WAITING + " may wait"));
            }
            waiting.add(request);
        }
        changeNotifier.subscribe();
        if (changes.get() != changesBefore) {
            scheduleEvaluation();
        }
        Mono<ApiResponse> timedOut =
                Mono.fromCallable(() -> respond(request, read(request.query))).subscribeOn(scheduler);
        return request.response
                .asMono()
                .timeout(request.options.maxWait(), timedOut)
                .doFinally(signal -> remove(request));
    }

    private synchronized void remove(PendingRequest request) {
        waiting.remove(request);
    }

    synchronized int waiting() {
        return waiting.size();
    }

    private ApiResponse respond(PendingRequest request, SerializedResponse content) {
        long before = request.options.index();
        boolean same = content.hash().equals(request.hash) && before != 0;
        return content.response(
                same ? before : indexes.index(request.parameters, content, before), large.body(content));
    }

    private void changed() {
        changes.incrementAndGet();
        scheduleEvaluation();
    }

    private synchronized void scheduleEvaluation() {
        if (!evaluationScheduled && !waiting.isEmpty()) {
            evaluationScheduled = true;
            long pause = Math.max(MIN_DELAY.toNanos(), pausedUntil - System.nanoTime());
            scheduler.schedule(this::evaluate, pause, TimeUnit.NANOSECONDS);
        }
    }

    private void evaluate() {
        long startNanos = System.nanoTime();
        long changesBefore = changes.get();
        Map<ReadParameters, List<PendingRequest>> requestsByParameters;
        synchronized (this) {
            requestsByParameters = waiting.stream().collect(Collectors.groupingBy(request -> request.parameters));
        }
        requestsByParameters.values().stream()
                .collect(Collectors.groupingBy(
                        requests -> requests.get(0).parameters.namespace()))
                .forEach(this::evaluateNamespace);
        synchronized (this) {
            long endNanos = System.nanoTime();
            pausedUntil = endNanos + PAUSE_FACTOR * (endNanos - startNanos);
            evaluationScheduled = false;
        }
        if (changes.get() != changesBefore) {
            scheduleEvaluation();
        }
        if (!requestsByParameters.isEmpty()) {
            changeNotifier.subscribe();
        }
    }

    private void evaluateNamespace(String namespace, List<List<PendingRequest>> groups) {
        try (LookupMemory.Lease catalog = memory.lease()) {
            CatalogSource snapshot = new CatalogSnapshot(catalog);
            Function<ResponseQuery, SerializedResponse> reader =
                    groups.size() > MAX_SEPARATE_READS && memory.fits(namespace)
                            ? query -> SerializedResponse.of(query.execute(snapshot))
                            : this::read;
            groups.forEach(requests -> respondIfChanged(requests, reader));
        } catch (RuntimeException e) {
            groups.stream().flatMap(List::stream).forEach(request -> request.response.tryEmitError(e));
        }
    }

    private void respondIfChanged(List<PendingRequest> requests, Function<ResponseQuery, SerializedResponse> reader) {
        try {
            SerializedResponse content = reader.apply(requests.get(0).query);
            requests.stream()
                    .filter(request -> !content.hash().equals(request.hash))
                    .forEach(request -> request.response.tryEmitValue(respond(request, content)));
        } catch (RuntimeException e) {
            requests.forEach(request -> request.response.tryEmitError(e));
        }
    }

    void start() {
        changeNotifier.start();
        synchronized (this) {
            stopped = false;
        }
    }

    /** Completes all waiting requests, since the server would wait for them during its shutdown. */
    void stop() {
        Set<PendingRequest> released;
        synchronized (this) {
            stopped = true;
            released = Set.copyOf(waiting);
        }
        changeNotifier.stop();
        released.forEach(request -> request.response.tryEmitValue(unavailable("The node is shutting down")));
    }

    private static ApiResponse unavailable(String reason) {
        ApiResponse.Body body = new ApiResponse.Content(
                SerializedResponse.of(Map.of("error", reason)).json());
        return new ApiResponse(503, Map.of("content-type", "application/json", "retry-after", "1"), body);
    }
}
