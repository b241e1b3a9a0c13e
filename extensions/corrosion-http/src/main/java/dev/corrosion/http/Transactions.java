package dev.corrosion.http;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.OverloadedException;
import dev.corrosion.Statement;
import dev.corrosion.WriteException;
import dev.corrosion.WriteResult;
import dev.corrosion.internal.CallOrigin;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.access.ApplicationWrites;
import dev.corrosion.internal.access.Caller;
import dev.corrosion.internal.access.RefusedException;
import dev.corrosion.internal.access.Scope;
import dev.corrosion.internal.access.WriteAccess;
import dev.corrosion.memory.HeapFullException;
import dev.corrosion.sql.SqliteMessages;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** {@code POST /v1/transactions}: runs statements as one atomic transaction. */
final class Transactions {

    /** Primary result code of SQLite for statements that cannot be compiled or evaluated. */
    private static final int SQLITE_ERROR = 1;

    /** Size of the largest transaction that is submitted, and answered, by an event loop. */
    private static final int MAX_DIRECT_BYTES = 16 << 10;

    /** Limits the transactions that event loops have submitted: unlike those that wait for a worker, they outlive their requests. */
    private final Semaphore direct = new Semaphore(Workers.THREADS);

    private final Corrosion corrosion;
    private final Workers workers;
    private final HttpApiLimits limits;

    Transactions(Corrosion corrosion, Workers workers, HttpApiLimits limits) {
        this.corrosion = corrosion;
        this.workers = workers;
        this.limits = limits;
    }

    Mono<ApiResponse> handle(ApiRequest request, Caller caller) {
        caller.require(Scope.WRITE);
        Parameters.requireJson(request);
        Duration timeout = Parameters.timeout(request);
        return request.body(limits.bodyBytes()).flatMap(body -> {
            List<Statement> statements = StatementReader.many(body, limits.statements());
            statements.forEach(statement -> WriteAccess.require(caller, statement));
            Mono<ApiResponse> response = write(request, ApplicationWrites.mark(caller, statements), body.length)
                    .onErrorResume(CorrosionException.class, e -> failed(e, statements));
            return timeout == null || timeout.isZero() ? response : withTimeout(timeout, response);
        });
    }

    /** A small transaction of a request that has an event loop needs no worker, which saves two hand-overs. */
    private Mono<ApiResponse> write(ApiRequest request, List<Statement> statements, int bytes) {
        return Mono.defer(() -> {
            long start = System.nanoTime();
            Executor loop = request.eventLoop();
            if (loop != null && bytes <= MAX_DIRECT_BYTES && direct.tryAcquire()) {
                CompletableFuture<WriteResult> written = submit(statements);
                if (written != null) {
                    return resultOn(loop, written).map(result -> response(result, start));
                }
            }
            return workers.call(() -> writeAndWait(statements));
        });
    }

    /** Returns null if the transaction has to be written by a worker. Releases the caller's permit of {@link #direct}. */
    private @Nullable CompletableFuture<WriteResult> submit(List<Statement> statements) {
        CompletableFuture<WriteResult> written = null;
        try {
            written = NodeInternals.of(corrosion).submit(CallOrigin.APPLICATION, statements);
        } finally {
            if (written == null) {
                direct.release();
            }
        }
        return written == null ? null : written.whenComplete((result, failure) -> direct.release());
    }

    /** Cancelling the mono does not cancel the write. */
    @SuppressWarnings("FutureReturnValueIgnored") // fails only if the event loop has ended, and the connection with it
    private static Mono<WriteResult> resultOn(Executor loop, CompletableFuture<WriteResult> written) {
        return Mono.create(sink -> written.whenComplete((result, failure) -> loop.execute(() -> {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            if (failure == null) {
                sink.success(result);
            } else {
                sink.error(
                        cause instanceof CorrosionException known
                                ? known
                                : new CorrosionException(String.valueOf(cause), cause));
            }
        })));
    }

    private ApiResponse writeAndWait(List<Statement> statements) {
        long start = System.nanoTime();
        return response(corrosion.write(statements.toArray(Statement[]::new)), start);
    }

    private static ApiResponse response(WriteResult result, long start) {
        double seconds = JsonLines.seconds(Duration.ofNanos(System.nanoTime() - start));
        return Responses.json(200, json -> {
            json.writeArrayPropertyStart("results");
            for (long rows : result.rowsAffectedBy()) {
                json.writeStartObject();
                json.writeNumberProperty("rows_affected", rows);
                json.writeNumberProperty("time", seconds);
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeNumberProperty("time", seconds);
            if (result.version() == 0) {
                json.writeNullProperty("version");
            } else {
                json.writeNumberProperty("version", result.version());
            }
            json.writeStringProperty("actor_id", result.actorId().toString());
        });
    }

    /**
     * Limits the time that the client waits. The write itself continues; only the limit of the node, {@code
     * CorrosionOptions.writeTimeout}, rolls it back.
     */
    private Mono<ApiResponse> withTimeout(Duration timeout, Mono<ApiResponse> response) {
        return response.timeout(timeout)
                .onErrorResume(
                        TimeoutException.class,
                        e -> Mono.just(errorResponse(
                                ApiException.FAILED,
                                "no result within the timeout of " + timeout.toSeconds()
                                        + " s; the transaction may still be committed: check before sending it"
                                        + " again")));
    }

    private Mono<ApiResponse> failed(CorrosionException e, List<Statement> statements) {
        if (e instanceof OverloadedException
                || (e.getCause() instanceof HeapFullException full && full.isTemporary())) {
            return Mono.error(ApiException.overloaded(String.valueOf(e.getMessage())));
        }
        if (e.getCause() instanceof RefusedException) {
            return Mono.error(ApiException.forbidden(String.valueOf(e.getMessage())));
        }
        boolean bad = SqliteMessages.isTooBig(e) || (e instanceof WriteException && isClientError(e.getCause()));
        return Mono.just(errorResponse(bad ? ApiException.BAD_REQUEST : ApiException.FAILED, message(e, statements)));
    }

    /** Causes other than an SQL exception mean that the statement is not permitted or its parameters do not match. */
    private static boolean isClientError(@Nullable Throwable cause) {
        return cause instanceof SQLException sql
                ? (sql.getErrorCode() & 0xff) == SQLITE_ERROR
                : cause instanceof CorrosionException || cause instanceof IllegalArgumentException;
    }

    private static String message(CorrosionException e, List<Statement> statements) {
        String message = String.valueOf(e.getMessage());
        if (!(e instanceof WriteException write)
                || write.statementIndex() < 0
                || !(write.getCause() instanceof SQLException sql)) {
            return message;
        }
        String place = SqlPlace.before(statements.get(write.statementIndex()).sql(), String.valueOf(sql.getMessage()));
        int start = SqliteMessages.statementPrefix(write.statementIndex(), statements.size())
                .length();
        return message.substring(0, start) + place + message.substring(start);
    }

    private ApiResponse errorResponse(int status, String message) {
        return Responses.json(status, json -> {
            json.writeArrayPropertyStart("results");
            json.writeStartObject();
            json.writeStringProperty("error", message);
            json.writeEndObject();
            json.writeEndArray();
            json.writeNumberProperty("time", 0.0);
            json.writeNullProperty("version");
            json.writeStringProperty("actor_id", corrosion.actorId().toString());
        });
    }
}
