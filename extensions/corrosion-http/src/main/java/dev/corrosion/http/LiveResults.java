package dev.corrosion.http;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent.Columns;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.internal.access.BoundQuery;
import dev.corrosion.internal.access.Caller;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Streams the result of a query for a page, and again after each change. The events of a subscription would not do, since they do not
 * tell the order of the rows. After the line {@code columns}, each result has its first rows, and a line {@code eoq} with the number of
 * all its rows.
 */
record LiveResults(Corrosion corrosion, DataSource database, Workers workers, Gate streams, HttpApiLimits limits) {

    /** Status for a query that can be run, but not followed. */
    private static final int NOT_LIVE = 422;

    /** The node keeps the whole result in memory while it follows a query, so one careless query of a large table could stop it. */
    private static final int MAX_ROWS = 5000;

    /** SQL state of statements that are refused because they write. */
    private static final String READ_ONLY = "25006";

    private static final int MAX_SENT = 500;
    private static final int SHOWN_CHARACTERS = 500;
    private static final int SHOWN_BYTES = 32;
    private static final int MAX_SECONDS = 5;

    /** Least time between two results. The changes meanwhile become one result. */
    private static final Duration PAUSE = Duration.ofMillis(100);

    private static final String TOO_LARGE =
            "the result has more than " + MAX_ROWS + " rows, too many to follow without a condition or LIMIT";

    /** End of a refusal that tells a programmer what to do. A colon after a digit ends the position in the query. */
    private static final Pattern ADVICE = Pattern.compile("(?<!\\d)[:;] [^:;]*$");

    Mono<ApiResponse> handle(ApiRequest request, Caller caller) {
        new CallerPermissions(caller).requireRead("*");
        Parameters.requireJson(request);
        return request.body(limits.bodyBytes())
                .map(StatementReader::one)
                .flatMap(query -> workers.call(() -> open(query, runs(query))))
                .flatMap(response -> response); // on the worker thread, since subscribing reads the database
    }

    /**
     * Returns whether the query can be run.
     *
     * @throws ApiException if it writes, takes too long, or has too large a result
     */
    private boolean runs(Statement query) {
        try (Connection connection = database.getConnection()) {
            connection.setReadOnly(true);
            try (PreparedStatement statement = BoundQuery.of(query).prepare(connection, "")) {
                long start = System.nanoTime();
                statement.setQueryTimeout(MAX_SECONDS);
                try (ResultSet rows = statement.executeQuery()) {
                    for (int count = 1; rows.next(); count++) {
                        if (count > MAX_ROWS) {
                            throw new ApiException(NOT_LIVE, TOO_LARGE);
                        }
                        // The timeout of a statement begins anew with each row.
                        long left = MAX_SECONDS - TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start);
                        if (left <= 0) {
                            throw new SQLTimeoutException();
                        }
                        statement.setQueryTimeout((int) left);
                    }
                }
            }
            return true;
        } catch (SQLTimeoutException e) {
            throw new ApiException(NOT_LIVE, "the query takes more than " + MAX_SECONDS + " s, too long to follow", e);
        } catch (SQLException e) {
            if (READ_ONLY.equals(e.getSQLState())) {
                throw ApiException.badRequest("the statement is not a query, since it would change data");
            }
            return false; // the subscription reports it, with its place in the query
        }
    }

    /** An empty result has no names of columns, so they come from a subscription, which shares the evaluation of the query. */
    private Mono<ApiResponse> open(Statement query, boolean runs) {
        return Mono.defer(() -> {
            Gate.Place permit = streams.enter();
            return Flux.defer(() -> corrosion.subscribe(query, SubscriptionOptions.DEFAULT))
                    .ofType(Columns.class)
                    .next()
                    .switchIfEmpty(Mono.error(() -> ApiException.overloaded("the node is shutting down")))
                    .onErrorMap(Subscriptions::isRefusal, e -> refusal(e, runs))
                    .map(columns ->
                            Responses.eventsForPage(lines(query, columns).doFinally(signal -> permit.close())))
                    .doOnError(e -> permit.close())
                    .doOnCancel(permit::close);
        });
    }

    private static ApiException refusal(Throwable e, boolean runs) {
        String message = String.valueOf(e.getMessage());
        if (!runs) {
            return new ApiException(ApiException.BAD_REQUEST, message, e);
        }
        // To a subscription, EXPLAIN and PRAGMA are no queries.
        String reason = ADVICE.matcher(message).replaceFirst("").replace("is not a query", "cannot be followed");
        return new ApiException(NOT_LIVE, reason, e);
    }

    private Flux<byte[]> lines(Statement query, Columns columns) {
        return Flux.defer(() -> corrosion.live(query))
                .subscribeOn(workers.scheduler(), false)
                .concatMapDelayError(LiveResults::lines, false, 0)
                .startWith(JsonLines.columns(columns.names()));
    }

    private static Flux<byte[]> lines(List<Row> rows) {
        if (rows.size() > MAX_ROWS) {
            return Flux.error(new CorrosionException(TOO_LARGE));
        }
        return Flux.range(0, Math.min(rows.size(), MAX_SENT))
                .concatMapIterable(i -> RowPieces.of(shown(rows.get(i)), cells -> JsonLines.row(i + 1, cells)))
                .concatWithValues(JsonLines.endOfResult(rows.size()))
                .concatWith(Mono.delay(PAUSE).then(Mono.empty()));
    }

    /** Each change sends all rows again, so they have no more of a value than a page shows. */
    private static List<@Nullable Object> shown(Row row) {
        List<@Nullable Object> cells = new ArrayList<>(row.values());
        for (int i = 0; i < cells.size(); i++) {
            if (cells.get(i) instanceof String text && text.length() > SHOWN_CHARACTERS) {
                cells.set(i, text.substring(0, text.offsetByCodePoints(SHOWN_CHARACTERS + 1, -1)) + "…");
            } else if (cells.get(i) instanceof byte[] bytes && bytes.length > SHOWN_BYTES) {
                cells.set(i, Arrays.copyOf(bytes, SHOWN_BYTES + 1)); // the last byte tells that there are more
            }
        }
        return cells;
    }
}
