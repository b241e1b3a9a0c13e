package dev.corrosion.http;

import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.client.protocol.AgentMessage;
import dev.corrosion.client.protocol.Failure;
import dev.corrosion.client.protocol.Operation;
import dev.corrosion.client.protocol.RowColumns;
import dev.corrosion.client.protocol.SessionCodec;
import dev.corrosion.internal.access.RefusedException;
import dev.corrosion.memory.HeapMeter;
import java.util.List;
import org.reactivestreams.Subscription;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.BaseSubscriber;

/**
 * Sends the results of an operation. Requests further ones only if the client has asked for them and reads fast enough, so that
 * few results of a slow client wait in memory.
 */
final class SessionStream extends BaseSubscriber<Object> {

    private static final Logger log = LoggerFactory.getLogger(SessionStream.class);

    private final ClientSession session;
    private final long id;
    private final Class<?> type;
    private final RowColumns columns;

    /** Results that the client still accepts. This and the following fields are guarded by this object's monitor. */
    private long demand;

    private long requested;
    private boolean subscribed;

    SessionStream(ClientSession session, long id, Class<?> type, boolean decimals) {
        this.columns = new RowColumns(decimals);
        this.session = session;
        this.id = id;
        this.type = type;
    }

    void demand(long results) {
        synchronized (this) {
            demand = results > Long.MAX_VALUE - demand ? Long.MAX_VALUE : demand + Math.max(0, results);
        }
        pull();
    }

    @Override
    protected void hookOnSubscribe(Subscription subscription) {
        synchronized (this) {
            subscribed = true;
        }
        pull();
    }

    /** Requests further results if possible. */
    void pull() {

        synchronized (this) {
            if (!subscribed || requested > 0 || demand == 0 || !session.output().isWritable()) {
                return;
            }
            requested = 1;
            demand -= demand == Long.MAX_VALUE ? 0 : 1;
        }
        request(1); // any result may be large
    }

    @Override
    protected void hookOnNext(Object result) {
        try (HeapMeter meter = new HeapMeter()) {
            meter.reserve(rows(result).stream().mapToLong(HeapMeter::encodingOf).sum());
            session.output().send(SessionCodec.encodeResult(id, result, type, columns));
        }
        synchronized (this) {
            requested--;
        }
        pull();
    }

    @Override
    protected void hookOnComplete() {
        session.ended(id);
        session.send(new AgentMessage.End(id));
    }

    @Override
    protected void hookOnError(Throwable error) {
        session.ended(id);
        if (error instanceof UnfinishedStreamException) {
            session.output().close(); // the node is stopping: the client continues with another agent, or later
            return;
        }
        boolean expected = error instanceof CorrosionException
                || error instanceof ApiException
                || error instanceof RefusedException
                || error instanceof IllegalArgumentException;
        if (!expected) {
            log.error("Failed to execute an operation of a client", error);
        }
        session.send(new AgentMessage.Failed(
                id,
                expected
                        ? Failure.of(error)
                        : Failure.of(Failure.Kind.OTHER, "internal error; see the log of the agent")));
    }

    /** Returns the rows of a result that may still be refused, which those of a committed write may not. */
    private static List<Row> rows(Object result) {
        if (result instanceof SubscriptionEvent.RowChange change) {
            return change.old() == null ? List.of(change.row()) : List.of(change.row(), change.old());
        }
        if (result instanceof SubscriptionEvent.RowSnapshot row) {
            return List.of(row.row());
        }
        return result instanceof Operation.Rows part ? part.rows() : List.of();
    }
}
