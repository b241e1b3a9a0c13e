package dev.corrosion.client;

import dev.corrosion.client.protocol.ClientMessage;
import dev.corrosion.client.protocol.Operation;
import dev.corrosion.client.protocol.RowColumns;
import dev.corrosion.client.protocol.SessionCodec;

/** Operation that an agent executes for this client. */
final class RunningCall {

    private final AgentConnection connection;
    private final long id;
    private final boolean endless;
    private final SessionCodec.ResultReader reader;
    private final Results results;
    private final byte[] message;
    private boolean withdrawn;

    /** Receives results on the thread of the connection, and must not block. */
    interface Results {

        default void next(Object result) {}

        default void end() {}

        void failed(RuntimeException error);
    }

    RunningCall(AgentConnection connection, long id, Operation operation, byte[] message, Results results) {
        this.message = message;
        this.connection = connection;
        this.id = id;
        this.endless = operation.isEndless();
        this.reader = new SessionCodec.ResultReader(operation.resultType(), new RowColumns());
        this.results = results;
    }

    boolean isEndless() {
        return endless;
    }

    SessionCodec.ResultReader reader() {
        return reader;
    }

    Results results() {
        return results;
    }

    /** Permits the agent to send further results. */
    void request(long count) {
        connection.send(new ClientMessage.Demand(id, count));
    }

    /** Ends the operation; no further results are passed on. */
    void cancel() {
        if (connection.finish(id) != null && !withdraw()) {
            connection.send(new ClientMessage.Cancel(id));
        }
    }

    /** Returns true if the agent has not received the call and never will. */
    synchronized boolean withdraw() {
        withdrawn = withdrawn || connection.outbox().withdraw(message);
        return withdrawn;
    }
}
