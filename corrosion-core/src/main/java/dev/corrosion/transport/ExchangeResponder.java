package dev.corrosion.transport;

import java.util.concurrent.CompletionStage;

/** Sends the response of an exchange. Thread-safe; frames are sent in the order of the calls. */
public interface ExchangeResponder {

    /**
     * Sends a frame of the response.
     *
     * @return completes when the next frame may be sent. Fails if the requester no longer waits or too many frames are
     *     queued; no later frame arrives then
     * @throws IllegalArgumentException if the frame is larger than {@link Transport#MAX_FRAME_BYTES}
     */
    CompletionStage<Void> send(byte[] frame);

    /** Sends a frame and completes the response without waiting in between, so that both travel in one packet. */
    default void sendLast(byte[] frame) {
        send(frame);
        end();
    }

    /** Completes the response. */
    void end();

    /** Aborts the response, which the requester sees as a failure. */
    void fail();
}
