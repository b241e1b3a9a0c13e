package dev.corrosion.transport.quic.frame;

import dev.corrosion.fuzz.Budget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Passes a stream of frames to a {@link FrameReader}. The first byte determines the size of the pieces into which the
 * rest is split, the second which frames the sink accepts immediately. Neither may affect the result. Frames must be
 * delivered one at a time, and all buffers must be released.
 */
public final class FrameReaderFuzz {

    /** Lower than the size of some inputs, so that frames on both sides of the limit occur. */
    public static final int MAX_FRAME_BYTES = 1000;

    private FrameReaderFuzz() {}

    /** Called by Jazzer, which requires this name. */
    public static void fuzzerTestOneInput(byte[] input) {
        if (input.length < 2) {
            return;
        }
        byte[] stream = Arrays.copyOfRange(input, 2, input.length);
        Budget.check(input.length, () -> {
            List<String> expected = expected(stream);
            require(expected, read(stream, stream.length + 1, 0));
            require(expected, read(stream, 16 + (input[0] & 0xff), input[1]));
        });
    }

    private static void require(List<String> expected, List<String> read) {
        if (!expected.equals(read)) {
            throw new AssertionError("expected " + expected + ", got " + read);
        }
    }

    /** Returns what the decoder reads. A stream without an end counts as aborted. */
    private static List<String> expected(byte[] stream) {
        FrameDecoder decoder = new FrameDecoder(MAX_FRAME_BYTES, ByteBudget.unlimited());
        ByteBuf bytes = Unpooled.wrappedBuffer(stream);
        List<String> items = new ArrayList<>();
        FrameDecoder.Item item = decoder.decode(bytes);
        while (item == FrameDecoder.Item.FRAME) {
            items.add(Sink.describe(decoder.frame()));
            item = decoder.decode(bytes);
        }
        items.add(item == FrameDecoder.Item.END ? Sink.END : Sink.ABORTED);
        return items;
    }

    private static List<String> read(byte[] stream, int pieceBytes, int delayed) {
        Sink sink = new Sink(delayed);
        ByteBudget budget = new ByteBudget(1 << 20);
        EmbeddedChannel channel = new EmbeddedChannel(new FrameReader(sink, MAX_FRAME_BYTES, budget));
        List<ByteBuf> pieces = new ArrayList<>();
        for (int at = 0; at < stream.length; at += pieceBytes) {
            ByteBuf piece = Unpooled.copiedBuffer(stream, at, Math.min(pieceBytes, stream.length - at));
            pieces.add(piece);
            channel.writeInbound(piece);
            sink.release(channel);
        }
        channel.finishAndReleaseAll();
        if (pieces.stream().anyMatch(piece -> piece.refCnt() != 0)) {
            throw new AssertionError("a buffer was not released");
        }
        if (!budget.reserve(1 << 20)) {
            throw new AssertionError("the budget was not released");
        }
        return sink.items;
    }

    private static final class Sink implements FrameSink {

        static final String END = "end";
        static final String ABORTED = "aborted";

        final List<String> items = new ArrayList<>();
        private final int delayed;
        private @Nullable CompletableFuture<Void> busy;
        private boolean ended;

        Sink(int delayed) {
            this.delayed = delayed;
        }

        static String describe(byte[] frame) {
            return frame.length + ":" + Arrays.hashCode(frame);
        }

        @Override
        public CompletionStage<?> onFrame(byte[] frame) {
            if (busy != null || ended) {
                throw new IllegalStateException("unexpected frame");
            }
            if (frame.length > MAX_FRAME_BYTES) {
                throw new IllegalStateException("frame exceeds the limit: " + frame.length + " bytes");
            }
            items.add(describe(frame));
            if ((delayed >> (items.size() % Byte.SIZE) & 1) == 0) {
                return CompletableFuture.completedFuture(null);
            }
            busy = new CompletableFuture<>();
            return busy;
        }

        /** Accepts the pending frame and those delivered as a result. */
        void release(EmbeddedChannel channel) {
            CompletableFuture<Void> held = busy;
            while (held != null) {
                busy = null;
                held.complete(null);
                channel.runPendingTasks();
                held = busy;
            }
        }

        @Override
        public void onEnd() {
            end(END);
        }

        @Override
        public void onAborted(Throwable cause) {
            end(ABORTED);
        }

        private void end(String how) {
            if (ended) {
                throw new IllegalStateException("stream ended twice");
            }
            ended = true;
            items.add(how);
        }
    }
}
