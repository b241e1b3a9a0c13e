package dev.corrosion.transport.quic.frame;

import java.io.IOException;

/** Signals that a peer has announced a frame that is larger than allowed. */
public final class FrameTooLargeException extends IOException {

    FrameTooLargeException(long bytes) {
        super("it announced a frame of " + bytes + " bytes, which is more than allowed");
    }
}
