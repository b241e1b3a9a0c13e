package dev.corrosion.transport.quic.frame;

import java.util.concurrent.CompletionStage;

/** Receives the frames of a {@link FrameReader}. Called on the event loop. */
public interface FrameSink {

    /**
     * Handles a frame.
     *
     * @return completes when the next frame may be delivered
     */
    CompletionStage<?> onFrame(byte[] frame);

    /** Called when the sender has ended the stream. Nothing follows. */
    void onEnd();

    /** Called when the stream was aborted. Nothing follows. */
    void onAborted(Throwable cause);
}
