package dev.corrosion.http;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Statement;
import dev.corrosion.internal.access.BoundQuery;
import dev.corrosion.internal.access.Caller;
import dev.corrosion.internal.access.QueryFailures;
import dev.corrosion.internal.access.ReadAccess;
import dev.corrosion.internal.access.Scope;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import javax.sql.DataSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** {@code POST /v1/queries}: streams the rows of a query. */
final class Queries {

    private final Corrosion corrosion;
    private final DataSource database;
    private final ReadAccess authorizer;
    private final Workers workers;

    /** Open results have threads of their own: the others may all be waiting for the connections of these. */
    private final Workers streaming;

    private final HttpApiLimits limits;
    private final Gate results;

    Queries(
            Corrosion corrosion,
            DataSource database,
            ReadAccess authorizer,
            Workers workers,
            Workers streaming,
            HttpApiLimits limits) {
        this.corrosion = corrosion;
        this.database = database;
        this.authorizer = authorizer;
        this.workers = workers;
        this.streaming = streaming;
        this.limits = limits;
        this.results =
                new Gate(limits.requests(), "limit of " + limits.requests() + " concurrent query results reached");
    }

    Mono<ApiResponse> handle(ApiRequest request, Caller caller) {
        caller.require(Scope.READ);
        Parameters.requireJson(request);
        Duration requested = Parameters.timeout(request);
        Duration timeout = requested == null ? limits.queryTimeout() : requested;
        return request.body(limits.bodyBytes())
                .map(StatementReader::one)
                .flatMap(query -> result(caller, query, timeout));
    }

    /** Holds a permit until the result has been read, since it occupies memory and possibly a read connection until then. */
    private Mono<ApiResponse> result(Caller caller, Statement query, Duration timeout) {
        return Mono.defer(() -> {
            Gate.Place permit = results.enter();
            return workers.call(() -> open(caller, query, timeout))
                    .map(result -> response(result, permit))
                    .doOnDiscard(QueryResult.class, QueryResult::close)
                    .doOnError(e -> permit.close())
                    .doOnCancel(permit::close);
        });
    }

    /** A small result goes out in one write, without the changes of thread that each chunk of a stream takes. */
    private ApiResponse response(QueryResult result, Gate.Place permit) {
        byte[] whole = result.whole();
        if (whole == null) {
            return Responses.lines(Map.of(), lines(result).doFinally(signal -> permit.close()));
        }
        permit.close();
        return Responses.lines(whole);
    }

    private QueryResult open(Caller caller, Statement query, Duration timeout) {
        authorizer.require(caller, query);
        try {
            return QueryResult.open(database, BoundQuery.of(query), timeout, limits.rows());
        } catch (SQLException e) {
            throw QueryFailures.of(e, corrosion, query);
        }
    }

    /** Whether the node was closed. The query itself is then not at fault, and another node, or this one after a restart, can run it. */
    private boolean isClosed() {
        try {
            corrosion.status();
            return false;
        } catch (CorrosionException e) {
            return true;
        }
    }

    private Flux<byte[]> lines(QueryResult result) {
        return Flux.<byte[], QueryResult>generate(
                        () -> result,
                        (state, sink) -> {
                            byte[] chunk = state.next();
                            if (chunk == null && state.hasFailed() && isClosed()) {
                                sink.error(new UnfinishedStreamException());
                            } else if (chunk == null) {
                                sink.complete();
                            } else {
                                sink.next(chunk);
                            }
                            return state;
                        },
                        state -> streaming.release(state::close))
                .doOnCancel(result::cancel)
                .subscribeOn(streaming.scheduler(), true);
    }
}
