package dev.corrosion.transport.quic.frame;

import dev.corrosion.fuzz.Budget;
import dev.corrosion.transport.quic.frame.FrameDecoder.Item;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Reads a stream of frames. The first byte determines the size of the pieces into which the rest is split, which must
 * not affect the result.
 */
public final class FrameFuzz {

    /** Lower than the size of some inputs, so that frames on both sides of the limit occur. */
    public static final int MAX_FRAME_BYTES = 1000;

    private FrameFuzz() {}

    /** Called by Jazzer, which requires this name. */
    public static void fuzzerTestOneInput(byte[] input) {
        if (input.length == 0) {
            return;
        }
        byte[] stream = Arrays.copyOfRange(input, 1, input.length);
        Budget.check(input.length, () -> {
            List<String> whole = items(stream, stream.length + 1, MAX_FRAME_BYTES);
            List<String> pieces = items(stream, 1 + (input[0] & 0xff), MAX_FRAME_BYTES);
            if (!whole.equals(pieces)) {
                throw new AssertionError("whole input gives " + whole + ", pieces give " + pieces);
            }
            items(stream, stream.length + 1, Integer.MAX_VALUE);
        });
    }

    /** Returns the decoded items up to the first one that ends the stream. */
    private static List<String> items(byte[] stream, int pieceBytes, int maxFrameBytes) {
        FrameDecoder decoder = new FrameDecoder(maxFrameBytes, ByteBudget.unlimited());
        List<String> items = new ArrayList<>();
        for (int at = 0; at < stream.length; at += pieceBytes) {
            ByteBuf piece = Unpooled.wrappedBuffer(stream, at, Math.min(pieceBytes, stream.length - at));
            Item item = decoder.decode(piece);
            while (item == Item.FRAME) {
                byte[] frame = decoder.frame();
                if (frame.length > maxFrameBytes) {
                    throw new AssertionError("frame exceeds the limit: " + frame.length + " bytes");
                }
                items.add(frame.length + ":" + Arrays.hashCode(frame));
                item = decoder.decode(piece);
            }
            if (item == Item.NEED_MORE && piece.isReadable()) {
                throw new AssertionError("decoder requests input but has left " + piece.readableBytes() + " bytes");
            }
            if (item != Item.NEED_MORE) {
                items.add(item + " " + decoder.announced());
                return items;
            }
        }
        return items;
    }
}
