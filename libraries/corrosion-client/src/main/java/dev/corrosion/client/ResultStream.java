package dev.corrosion.client;

import dev.corrosion.client.protocol.Operation;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;

/**
 * Results of an operation on one connection. The agent sends only as many as the subscriber has requested. Fails with {@link
 * DisconnectedException} if the connection ends first.
 *
 * @param <T> type of the results
 */
final class ResultStream<T> implements RunningCall.Results {

    private final FluxSink<T> sink;
    private final Class<T> type;

    /** Guarded by this object's monitor. */
    private @Nullable RunningCall call;

    private ResultStream(FluxSink<T> sink, Class<T> type) {
        this.sink = sink;
        this.type = type;
    }

    static <T> Flux<T> of(AgentConnection connection, Operation operation, Class<T> type) {
        return Flux.create(sink -> {
            ResultStream<T> stream = new ResultStream<>(sink, type);
            sink.onCancel(stream::cancel);
            sink.onRequest(count -> stream.request(connection, operation, count));
        });
    }

    private synchronized void request(AgentConnection connection, Operation operation, long count) {
        if (sink.isCancelled()) {
            return;
        }
        if (call == null) {
            call = connection.call(operation, count, this);
        } else {
            call.request(count);
        }
    }

    private synchronized void cancel() {
        if (call != null) {
            call.cancel();
        }
    }

    @Override
    public void next(Object result) {
        sink.next(type.cast(result));
    }

    @Override
    public void end() {
        sink.complete();
    }

    @Override
    public void failed(RuntimeException error) {
        sink.error(error);
    }
}
