package dev.corrosion.client;

import dev.corrosion.CorrosionException;

/** The connection to the agent was lost before an operation was complete. */
final class DisconnectedException extends CorrosionException {

    private final boolean sent;

    DisconnectedException(String message, boolean sent) {
        super(message);
        this.sent = sent;
    }

    /** Returns whether the agent may have received the operation. */
    boolean wasSent() {
        return sent;
    }
}
