package dev.corrosion.node.replication;

import dev.corrosion.ActorId;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.protocol.message.Message;
import org.jspecify.annotations.Nullable;

/**
 * Versions received from a peer.
 *
 * @param from the peer
 * @param message changes, empty versions or a head
 * @param horizon horizon of this node when it requested them; null if they arrived without a request
 * @param task number of the fetch that requested them
 */
public record ReceivedVersions(
        ActorId from, Message message, @Nullable Horizon horizon, long task) implements ApplyEvent {

    /** Creates a message that does not belong to a fetch. */
    public ReceivedVersions(ActorId from, Message message, @Nullable Horizon horizon) {
        this(from, message, horizon, 0);
    }

    /** Returns a piece of this message with the same origin. */
    ReceivedVersions with(Message piece) {
        return new ReceivedVersions(from, piece, horizon, task);
    }

    boolean fetched() {
        return horizon != null;
    }

    @Override
    public String toString() {
        return message.getClass().getSimpleName() + " from " + from.shortId();
    }
}
