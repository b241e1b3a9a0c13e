package dev.corrosion.client.protocol;

import dev.corrosion.ActorId;
import java.time.Instant;

/** Message from an agent to a client, except for results, whose type depends on the operation. */
public sealed interface AgentMessage {

    /**
     * First message.
     *
     * @param actorId identity of the agent's node
     * @param startedAt time at which the node was opened
     * @param software version of Corrosion that the agent runs
     */
    record Welcome(ActorId actorId, Instant startedAt, String software) implements AgentMessage {}

    /** An operation is complete. */
    record End(long id) implements AgentMessage {}

    /** An operation has failed. */
    record Failed(long id, Failure failure) implements AgentMessage {}

    /**
     * The agent wants to stop. The client begins no further operations on this connection and closes it when those that are not
     * endless are complete.
     */
    record Stopping() implements AgentMessage {}

    /** Answer to {@link ClientMessage.Ping}. */
    record Pong() implements AgentMessage {}
}
