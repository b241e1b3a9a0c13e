package dev.corrosion.client.protocol;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Message from a client to an agent. */
public sealed interface ClientMessage {

    /**
     * First message.
     *
     * @param client identifies the client, also on its next connection
     * @param name name of the application, for logs
     * @param decimals whether the client reads the decimals of rows, which earlier ones would take for further values
     */
    record Hello(UUID client, String name, boolean decimals) implements ClientMessage {
        public Hello(UUID client, String name) {
            this(client, name, true);
        }
    }

    /**
     * Starts an operation.
     *
     * @param id number that is not in use on this connection
     * @param demand number of results that the client can take; see {@link Demand}
     * @param operation null if it belongs to a later release
     */
    record Call(long id, long demand, @Nullable Operation operation) implements ClientMessage {}

    /** Permits the agent to send further results. */
    record Demand(long id, long results) implements ClientMessage {}

    /** Ends an operation. */
    record Cancel(long id) implements ClientMessage {}

    /** Asks for a sign of life. The agent closes connections that are silent for long. */
    record Ping() implements ClientMessage {}
}
