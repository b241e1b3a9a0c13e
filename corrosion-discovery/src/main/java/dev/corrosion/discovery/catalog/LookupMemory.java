package dev.corrosion.discovery.catalog;

import dev.corrosion.CorrosionException;
import dev.corrosion.OverloadedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.json.JsonWriter;

/** Limits the memory of the lookups that run at one time: the size of an answer, and the number of large ones. Thread-safe. */
public final class LookupMemory {

    /** The limit of this process. Each of two answers is copied once, which makes 40 % of the heap. */
    public static final LookupMemory SHARED =
            new LookupMemory(Runtime.getRuntime().maxMemory() / 10, 2);

    /** Bytes from which an answer is large. */
    private static final int LARGE = 256 << 10;

    private static final int PIECE = 8 << 10;
    private static final int WAIT_SECONDS = 10;
    private static final JsonWriter<Object> JSON = JsonWriter.standard();

    private final long maxBytes;
    private final Semaphore permits;

    LookupMemory(long maxBytes, int largeLookups) {
        this.maxBytes = Math.min(maxBytes, Integer.MAX_VALUE / 2);
        this.permits = new Semaphore(largeLookups, true);
    }

    /** Returns a JSON array for one use, whose elements are created while it is encoded, and not kept. */
    public static <T> Iterable<T> array(Stream<T> elements) {
        return new Iterable<>() {
            @Override
            public Iterator<T> iterator() {
                return elements.iterator();
            }

            @Override
            public void forEach(Consumer<? super T> action) {
                elements.forEachOrdered(action);
            }
        };
    }

    /** Begins one lookup, on one thread. */
    public Lease lease() {
        return new Lease();
    }

    /** Holds a permit from the moment that its lookup is known to be large until it is closed. */
    public final class Lease implements AutoCloseable {

        private boolean large;

        /**
         * Waits until few other large lookups run.
         *
         * @throws OverloadedException if that takes 10 s
         */
        public void reserveLarge() {
            try {
                if (!large && !permits.tryAcquire(WAIT_SECONDS, TimeUnit.SECONDS)) {
                    throw new OverloadedException("Too many large lookups are running; try again");
                }
                large = true;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CorrosionException("The lookup was cancelled", e);
            }
        }

        /**
         * Returns an answer as JSON.
         *
         * @throws CorrosionException if it is too large
         */
        public byte[] encode(@Nullable Object answer) {
            Text text = new Text();
            try {
                if (answer == null) {
                    text.append("null");
                } else {
                    JSON.write(answer, text);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            text.flush();
            ByteBuffer whole = ByteBuffer.allocate(text.size);
            text.pieces.forEach(whole::put);
            return whole.array();
        }

        @Override
        public void close() {
            if (large) {
                large = false;
                permits.release();
            }
        }

        /** Collects characters as UTF-8. */
        private final class Text implements Appendable {

            private final List<byte[]> pieces = new ArrayList<>();
            private final StringBuilder pending = new StringBuilder();
            private int size;

            @Override
            public Text append(@Nullable CharSequence text) {
                pending.append(text);
                return flushIfFull();
            }

            @Override
            public Text append(@Nullable CharSequence text, int start, int end) {
                pending.append(text, start, end);
                return flushIfFull();
            }

            @Override
            public Text append(char c) {
                pending.append(c);
                return flushIfFull();
            }

            private Text flushIfFull() {
                if (pending.length() >= PIECE && !Character.isHighSurrogate(pending.charAt(pending.length() - 1))) {
                    flush();
                }
                return this;
            }

            private void flush() {
                byte[] piece = pending.toString().getBytes(StandardCharsets.UTF_8);
                pending.setLength(0);
                size += piece.length;
                if (size > maxBytes) {
                    throw new CorrosionException("The answer has more than " + (maxBytes >> 20)
                            + " MiB, a tenth of the heap; ask for one service, or give the node a larger heap (-Xmx)");
                }
                if (size > LARGE) {
                    reserveLarge();
                }
                pieces.add(piece);
            }
        }
    }
}
