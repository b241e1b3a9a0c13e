package dev.corrosion.http;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.OverloadedException;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionEvent.Columns;
import dev.corrosion.SubscriptionEvent.EndOfQuery;
import dev.corrosion.SubscriptionEvent.RowChange;
import dev.corrosion.SubscriptionEvent.RowSnapshot;
import dev.corrosion.SubscriptionLostException;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.internal.DeliveryScheduler;
import dev.corrosion.internal.access.Caller;
import dev.corrosion.internal.access.ReadAccess;
import dev.corrosion.internal.access.Scope;
import dev.corrosion.memory.HeapFullException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** {@code POST /v1/subscriptions} and {@code GET /v1/subscriptions/{id}}: streams the rows of a query and their changes. */
final class Subscriptions {

    private final Corrosion corrosion;
    private final ReadAccess authorizer;
    private final Workers workers;
    private final Gate streams;
    private final HttpApiOptions options;

    Subscriptions(Corrosion corrosion, ReadAccess authorizer, Workers workers, Gate streams, HttpApiOptions options) {
        this.corrosion = corrosion;
        this.authorizer = authorizer;
        this.workers = workers;
        this.streams = streams;
        this.options = options;
    }

    /**
     * Position from which the client wants to receive events.
     *
     * @param change ID of the last change that the client has received; 0 to begin with the current rows
     * @param skipRows whether to omit the current rows
     * @param loop event loop of the connection, if there is one
     */
    private record Start(
            long change, boolean skipRows, @Nullable Executor loop) {

        static Start of(ApiRequest request) {
            Long from = Parameters.number(request, "from");
            return new Start(from == null ? 0 : from, Parameters.flag(request, "skip_rows"), request.eventLoop());
        }

        /** Has the events delivered on the thread that writes them, which saves a hand-over. */
        Flux<SubscriptionEvent> onLoop(Flux<SubscriptionEvent> events) {
            return loop == null
                    ? events
                    : events.contextWrite(DeliveryScheduler.context(Schedulers.fromExecutor(loop)));
        }
    }

    Mono<ApiResponse> subscribe(ApiRequest request, Caller caller) {
        caller.require(Scope.READ);
        Parameters.requireJson(request);
        Start start = Start.of(request);
        return request.body(options.limits().bodyBytes())
                .map(StatementReader::one)
                .flatMap(query -> begin(caller, query, start));
    }

    /** @param id the last segment of the path */
    Mono<ApiResponse> resume(ApiRequest request, Caller caller, String id) {
        caller.require(Scope.READ);
        Start start = Start.of(request);
        UUID subscription = uuid(id);
        return workers.call(() -> corrosion
                        .subscription(subscription)
                        .orElseThrow(() -> new ApiException(
                                ApiException.NOT_FOUND, "could not find subscription with id " + subscription)))
                .flatMap(query -> begin(caller, query, start, subscription));
    }

    private static UUID uuid(String text) {
        try {
            return UUID.fromString(text);
        } catch (IllegalArgumentException e) {
            throw new ApiException(ApiException.BAD_REQUEST, "invalid subscription id: " + text, e);
        }
    }

    private Mono<ApiResponse> begin(Caller caller, Statement query, Start start) {
        if (start.change() == 0) {
            return open(caller, query, fresh(), start);
        }
        // Subscribing is the only way to find the ID of a query. The query is kept for a while after its last
        // subscriber has left.
        return first(caller, query, fresh(), start)
                .flatMap(found -> {
                    found.stop().run();
                    return open(caller, query, fresh().from(id(found), start.change()), start);
                })
                .onErrorMap(
                        SubscriptionLostException.class, // on status 400, clients subscribe again without the parameter
                        e -> new ApiException(ApiException.BAD_REQUEST, String.valueOf(e.getMessage()), e));
    }

    private Mono<ApiResponse> begin(Caller caller, Statement query, Start start, UUID id) {
        SubscriptionOptions subscriptionOptions = start.change() == 0 ? fresh() : fresh().from(id, start.change());
        return open(caller, query, subscriptionOptions, start)
                .onErrorResume(SubscriptionLostException.class, e -> Mono.just(lost(query, id, e)));
    }

    private SubscriptionOptions fresh() {
        return options.durable() ? SubscriptionOptions.DEFAULT.durable() : SubscriptionOptions.DEFAULT;
    }

    /** Returns a stream with an error event, which clients expect if the ID is known but the requested changes are not kept. */
    private static ApiResponse lost(Statement query, UUID id, SubscriptionLostException e) {
        return Responses.lines(headers(query, id), Flux.just(JsonLines.error(String.valueOf(e.getMessage()))));
    }

    private Mono<ApiResponse> open(
            Caller caller, Statement query, SubscriptionOptions subscriptionOptions, Start start) {
        return Mono.defer(() -> {
            Gate.Place permit = streams.enter();
            long startNanos = System.nanoTime();
            return first(caller, query, subscriptionOptions, start)
                    .map(started -> Responses.events(
                            headers(query, id(started)),
                            lines(started, start, startNanos)
                                    .doOnCancel(started.stop())
                                    .doFinally(signal -> permit.close())))
                    .doOnError(e -> permit.close())
                    .doOnCancel(permit::close);
        });
    }

    /** Waits for the columns, since errors in the query are known by then. */
    private Mono<FirstEvent.Begun<SubscriptionEvent>> first(
            Caller caller, Statement query, SubscriptionOptions subscriptionOptions, Start start) {
        return workers.call(() -> {
                    authorizer.require(caller, query);
                    return FirstEvent.of(start.onLoop(corrosion.subscribe(query, subscriptionOptions)));
                })
                .flatMap(started -> started) // on the worker thread, since subscribing reads the database
                .switchIfEmpty(Mono.error(() -> ApiException.overloaded("the node is shutting down")))
                .onErrorMap(
                        Subscriptions::isRefusal,
                        e -> new ApiException(ApiException.BAD_REQUEST, String.valueOf(e.getMessage()), e));
    }

    /** Returns whether a subscription has failed because of its query. */
    static boolean isRefusal(Throwable e) {
        return e instanceof CorrosionException
                && !(e instanceof SubscriptionLostException)
                && !(e instanceof OverloadedException)
                && !(e instanceof HeapFullException);
    }

    private static UUID id(FirstEvent.Begun<SubscriptionEvent> started) {
        if (started.first() instanceof Columns columns) {
            return columns.subscription();
        }
        throw new IllegalStateException("the first event of a subscription must be its columns");
    }

    private static Map<String, String> headers(Statement query, UUID id) {
        return Map.of("corro-query-id", id.toString(), "corro-query-hash", QueryHash.of(query));
    }

    private static Flux<byte[]> lines(FirstEvent.Begun<SubscriptionEvent> started, Start start, long startNanos) {
        boolean changesOnly = start.skipRows() || start.change() > 0;
        Flux<byte[]> events = started.rest()
                .filter(event -> !changesOnly || event instanceof RowChange)

                // An error waits for the end of the line.
                .concatMapDelayError(event -> Flux.fromIterable(line(event, startNanos)), true, 0);
        return changesOnly ? events : events.startWith(JsonLines.columns(((Columns) started.first()).names()));
    }

    private static Iterable<byte[]> line(SubscriptionEvent event, long startNanos) {
        if (event instanceof RowChange change) {
            return RowPieces.of(change.row().values(), cells -> JsonLines.change(change, cells));
        }
        if (event instanceof RowSnapshot row) {
            return RowPieces.of(row.row().values(), cells -> JsonLines.row(row.rowId(), cells));
        }
        if (event instanceof EndOfQuery end) {
            return List.of(JsonLines.endOfQuery(Duration.ofNanos(System.nanoTime() - startNanos), end.changeId()));
        }
        throw new IllegalStateException("unexpected event: " + event);
    }
}
