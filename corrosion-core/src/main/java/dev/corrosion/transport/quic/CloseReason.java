package dev.corrosion.transport.quic;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;

/** The text with which a node tells its peer why it closes a link. */
final class CloseReason {

    /** Maximum length of the reason with which a link is closed. */
    private static final int MAX_REASON_BYTES = 512;

    private CloseReason() {}

    static ByteBuf encode(String reason) {
        byte[] text = reason.getBytes(StandardCharsets.UTF_8);
        return Unpooled.copiedBuffer(text, 0, Math.min(text.length, MAX_REASON_BYTES));
    }

    /** Replaces control characters, since the text is logged. */
    static String printable(byte[] reason) {
        String text = new String(reason, 0, Math.min(reason.length, MAX_REASON_BYTES), StandardCharsets.UTF_8);
        return text.replaceAll("\\p{C}", "?");
    }
}
