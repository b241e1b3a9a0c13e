package dev.corrosion.subscription;

import dev.corrosion.ActorId;
import dev.corrosion.Row;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.FluxSink;

/** Receives the complete result whenever it has changed; while it is busy, only the latest one is kept for it. */
final class LiveSubscriber implements Subscriber {

    private final FluxSink<List<Row>> sink;
    private @Nullable List<Row> last;
    private volatile boolean stale;
    private @Nullable State state;

    LiveSubscriber(FluxSink<List<Row>> sink) {
        this.sink = sink;
    }

    @Override
    public void joined(State state, Map<ActorId, Long> versions) {
        this.state = state;
        stepped(state);
    }

    @Override
    public void stepped(State state) {
        stale = true;
        deliver(state);
    }

    /** Returns whether a result waits for demand. Any thread. */
    boolean isStale() {
        return stale;
    }

    /** Handles new demand. In a turn of the query. */
    void wanted() {
        State known = state;
        if (known != null && stale) {
            deliver(known);
        }
    }

    private void deliver(State state) {
        if (sink.isCancelled() || sink.requestedFromDownstream() == 0) {
            return;
        }
        stale = false;
        List<Row> rows = state.result().get();
        if (!rows.equals(last)) {
            last = rows;
            sink.next(rows);
        }
    }

    @Override
    public void failed(Throwable reason) {
        sink.error(reason);
    }

    @Override
    public void completed() {
        sink.complete();
    }

    @Override
    public boolean isLive() {
        return true;
    }

    @Override
    public boolean isFresh() {
        return true;
    }

    @Override
    public boolean isGone() {
        return sink.isCancelled();
    }
}
