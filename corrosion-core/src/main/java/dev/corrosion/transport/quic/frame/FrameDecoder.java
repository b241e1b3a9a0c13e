package dev.corrosion.transport.quic.frame;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;

/**
 * Splits a stream of bytes into frames, which consist of a length (u32, big-endian) and that number of bytes. Two
 * invalid lengths are markers: {@link #END_MARKER} for the regular end and {@link #ABORT_MARKER} for an aborted stream.
 * They are needed because the end of a QUIC stream is not always reported.
 *
 * <p>Memory is allocated for received bytes, not for the announced length. Not thread-safe.
 */
public final class FrameDecoder {

    static final int HEADER_BYTES = Integer.BYTES;
    public static final int END_MARKER = -1;
    public static final int ABORT_MARKER = -2;

    private static final int FIRST_ALLOCATION = 64 << 10;
    private static final byte[] NOTHING = new byte[0];

    /** Result of {@link #decode}. */
    enum Item {
        /** The input is consumed; more is needed. */
        NEED_MORE,
        /** A frame is complete and returned by {@link #frame()}. */
        FRAME,
        END,
        ABORT,
        /** The announced frame is larger than allowed. */
        TOO_LARGE,
        /** The budget for incomplete frames is exhausted. */
        OVER_BUDGET
    }

    private final ByteBudget budget;
    private int maxFrameBytes;
    private int header;
    private int headerFilled;
    private byte[] frame = NOTHING;
    private int filled;

    /** @param budget budget for incomplete frames, shared with other decoders */
    FrameDecoder(int maxFrameBytes, ByteBudget budget) {
        this.maxFrameBytes = maxFrameBytes;
        this.budget = budget;
    }

    /** Sets the maximum size, beginning with the next frame. */
    void maxFrameBytes(int bytes) {
        maxFrameBytes = bytes;
    }

    /** Reads at most one item from the input. */
    Item decode(ByteBuf input) {
        while (headerFilled < HEADER_BYTES) {
            if (!input.isReadable()) {
                return Item.NEED_MORE;
            }
            header = header << Byte.SIZE | input.readUnsignedByte();
            headerFilled++;
            if (headerFilled == HEADER_BYTES && header < 0) {
                return marker();
            }
        }
        if (header > maxFrameBytes) {
            return Item.TOO_LARGE;
        }
        return fill(input);
    }

    /** Returns the last announced length. */
    long announced() {
        return Integer.toUnsignedLong(header);
    }

    /** Returns the complete frame and removes it from the decoder. */
    byte[] frame() {
        byte[] complete = frame;
        release();
        filled = 0;
        headerFilled = 0;
        return complete;
    }

    /** Discards an incomplete frame. */
    void release() {
        budget.release(frame.length);
        frame = NOTHING;
    }

    private Item marker() {
        headerFilled = 0;
        return switch (header) {
            case END_MARKER -> Item.END;
            case ABORT_MARKER -> Item.ABORT;
            default -> Item.TOO_LARGE;
        };
    }

    private Item fill(ByteBuf input) {
        int count = Math.min(header - filled, input.readableBytes());
        if (filled + count > frame.length) {
            int doubled = (int) Math.min(header, Math.max(FIRST_ALLOCATION, 2L * frame.length));
            int length = Math.max(doubled, filled + count);
            if (!budget.reserve(length - frame.length)) {
                return Item.OVER_BUDGET;
            }
            frame = Arrays.copyOf(frame, length);
        }
        input.readBytes(frame, filled, count);
        filled += count;
        return filled == header ? Item.FRAME : Item.NEED_MORE;
    }
}
