package dev.corrosion.transport.quic.handshake;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Signals that a link is refused. The message contains the cause and the remedy for operators. */
public final class RefusedException extends IOException {

    public RefusedException(String message) {
        super(message);
    }

    RefusedException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
