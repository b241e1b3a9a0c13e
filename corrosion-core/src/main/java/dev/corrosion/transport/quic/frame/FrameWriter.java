package dev.corrosion.transport.quic.frame;

import dev.corrosion.internal.NettyLoops;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.quic.DefaultQuicStreamFrame;
import io.netty.handler.codec.quic.QuicStreamChannel;
import java.io.EOFException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Writes frames to a stream in order. Queued frames are not copied, so one array may be queued for many peers. Small
 * frames that are queued together are sent in one write.
 *
 * <p>Event loop only.
 */
public final class FrameWriter {

    /**
     * Maximum size of a single write. The next one begins when the stream has accepted the last, since what waits for a slow
     * peer takes direct memory.
     */
    private static final int CHUNK_BYTES = 16 << 10;

    private static final byte[] NOTHING = new byte[0];

    /** A frame, or a marker if the header is negative. */
    @SuppressWarnings("ArrayRecordComponent") // never compared; avoids copying
    private record Entry(int header, byte[] frame, @Nullable CompletableFuture<Void> written) {

        int bytes() {
            return FrameDecoder.HEADER_BYTES + frame.length;
        }
    }

    private final QuicStreamChannel stream;
    private final int maxQueuedBytes;
    private final Runnable onProgress;
    private final ArrayDeque<Entry> queue = new ArrayDeque<>();

    /** Number of bytes of the first entry that were passed to the stream. */
    private int offset;

    private int queuedBytes;

    /** Number of bytes that were passed to the stream, which has not accepted them yet. */
    private int inFlight;

    private boolean scheduled;
    private boolean ended;
    private boolean closed;

    public FrameWriter(QuicStreamChannel stream, int maxQueuedBytes, Runnable onProgress) {
        this.stream = stream;
        this.maxQueuedBytes = maxQueuedBytes;
        this.onProgress = onProgress;
        stream.closeFuture().addListener(closing -> close(new EOFException("the link was closed")));
    }

    /**
     * Queues a frame.
     *
     * @param written completes when the stream has accepted the frame, or fails if it never will; null if not needed
     * @return false if the frame was not queued because too much is waiting or the stream has ended
     */
    public boolean offer(byte[] frame, @Nullable CompletableFuture<Void> written) {
        Entry entry = new Entry(frame.length, frame, written);
        if (closed || ended || (queuedBytes > 0 && queuedBytes + entry.bytes() > maxQueuedBytes)) {
            return false;
        }
        add(entry);
        return true;
    }

    /** Marks the regular end and ends the stream. */
    public void end() {
        mark(FrameDecoder.END_MARKER);
    }

    /** Marks the stream as aborted and ends it. */
    public void abort() {
        mark(FrameDecoder.ABORT_MARKER);
    }

    /** Returns whether {@link #end} or {@link #abort} was called. */
    public boolean hasEnded() {
        return ended;
    }

    private void mark(int mark) {
        if (!closed && !ended) {
            add(new Entry(mark, NOTHING, null));
            ended = true;
        }
    }

    private void add(Entry entry) {
        queue.add(entry);
        queuedBytes += entry.bytes();
        if (!scheduled) {
            // Delayed, so that frames queued in the same run of the event loop are sent together.
            scheduled = true;
            stream.eventLoop().execute(this::pump);
        }
    }

    private void pump() {
        scheduled = false;
        while (!closed && !queue.isEmpty() && inFlight == 0) {
            int size = Math.min(queuedBytes, CHUNK_BYTES);
            ByteBuf chunk = NettyLoops.ALLOCATOR.directBuffer(size, size);
            List<Entry> complete = new ArrayList<>();
            fill(chunk, complete);
            int bytes = chunk.readableBytes();
            inFlight += bytes;
            boolean last = ended && queue.isEmpty();
            ChannelFuture write = stream.write(last ? new DefaultQuicStreamFrame(chunk, true) : chunk);
            write.addListener((ChannelFutureListener) done -> written(done, bytes, complete));
        }
    }

    private void fill(ByteBuf chunk, List<Entry> complete) {
        while (!queue.isEmpty()) {
            Entry entry = queue.element();
            if (offset == 0) {
                if (chunk.writableBytes() < FrameDecoder.HEADER_BYTES) {
                    return;
                }
                chunk.writeInt(entry.header());
                offset = FrameDecoder.HEADER_BYTES;
            }
            int count = Math.min(entry.bytes() - offset, chunk.writableBytes());
            chunk.writeBytes(entry.frame(), offset - FrameDecoder.HEADER_BYTES, count);
            offset += count;
            if (offset < entry.bytes()) {
                return;
            }
            complete.add(queue.remove());
            offset = 0;
        }
    }

    private void written(ChannelFuture done, int bytes, List<Entry> complete) {
        inFlight -= bytes;
        queuedBytes -= bytes;
        Throwable failure = done.cause();
        for (Entry entry : complete) {
            settle(entry, failure);
        }
        if (failure != null) {
            close(failure);
            return;
        }
        onProgress.run();
        if (!scheduled && !closed && !queue.isEmpty()) {
            scheduled = true;
            stream.eventLoop().execute(this::pump);
        }
    }

    private void close(Throwable cause) {
        if (closed) {
            return;
        }
        closed = true;
        List<Entry> waiting = new ArrayList<>(queue);
        queue.clear();
        waiting.forEach(entry -> settle(entry, cause));
    }

    private static void settle(Entry entry, @Nullable Throwable failure) {
        CompletableFuture<Void> written = entry.written();
        if (written == null) {
            return;
        }
        if (failure == null) {
            written.complete(null);
        } else {
            written.completeExceptionally(failure);
        }
    }
}
