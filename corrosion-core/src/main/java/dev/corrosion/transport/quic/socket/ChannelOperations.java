package dev.corrosion.transport.quic.socket;

import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.Future;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asynchronous operations on channels whose result is only logged. */
public final class ChannelOperations {

    private static final Logger log = LoggerFactory.getLogger(ChannelOperations.class);

    private static final AttributeKey<Boolean> RESET = AttributeKey.valueOf(ChannelOperations.class, "reset");

    private ChannelOperations() {}

    public static void logFailure(String what, Future<?> operation) {
        operation.addListener(done -> {
            if (!done.isSuccess()) {
                log.debug("Error while {}: {}", what, String.valueOf(done.cause()));
            }
        });
    }

    /** Aborts a stream in both directions. */
    public static void reset(QuicStreamChannel stream, ErrorCode code) {
        if (stream.isOpen()) {
            stream.attr(RESET).set(true);
            logFailure("resetting a stream", stream.shutdown(code.code()));
            logFailure("closing a stream", stream.close());
        }
    }

    public static boolean wasReset(QuicStreamChannel stream) {
        return stream.hasAttr(RESET);
    }
}
