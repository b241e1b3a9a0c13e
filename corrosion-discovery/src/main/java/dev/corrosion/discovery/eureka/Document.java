package dev.corrosion.discovery.eureka;

import dev.corrosion.CorrosionException;
import dev.corrosion.OverloadedException;
import dev.corrosion.http.ApiResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.SoftReference;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * An answer with instances. It consists of their encoded forms, which all answers share, so neither a change nor a slow client
 * costs a copy of the registry. It is put together when it is first sent. Thread-safe.
 */
final class Document {

    /** Bytes that are handed to the server at a time. */
    private static final int CHUNK = 256 << 10;

    /** Answers of several chunks that are being sent. The server copies each chunk into the direct memory of the process. */
    private static final AtomicInteger SENDING = new AtomicInteger();

    private static final int MAX_SENDING = 256;

    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 8;

    /** Size up to which the chunks of an answer are kept, and not joined again for each client. */
    private static final long MAX_KEPT_BYTES = MAX_BYTES / 8;

    private final Format format;
    private final Consumer<Parts> content;
    private volatile @Nullable Parts plain;
    private volatile @Nullable Parts compressed;

    private Document(Format format, Consumer<Parts> content) {
        this.format = format;
        this.content = content;
    }

    /** @param entries sorted by application */
    static Document ofList(Format format, long version, String hash, List<Entry> entries) {
        return new Document(format, parts -> {
            parts.add(format.listStart(version, hash));
            applications(format, entries, parts);
            parts.add(format.listEnd);
        });
    }

    static Document ofApplication(Format format, List<Entry> entries) {
        return new Document(format, parts -> {
            parts.add(format.rootStart("application"));
            applications(format, entries, parts);
            parts.add(format.rootEnd());
        });
    }

    static Document ofInstance(Format format, Entry entry) {
        return new Document(format, parts -> {
            parts.add(format.rootStart("instance"));
            parts.add(entry.encoded(format));
            parts.add(format.rootEnd());
        });
    }

    private static void applications(Format format, List<Entry> entries, Parts parts) {
        byte[] separator = format.separator.getBytes(StandardCharsets.UTF_8);
        String open = null;
        for (Entry entry : entries) {
            String app = entry.name().app();
            if (app.equals(open)) {
                parts.add(separator);
            } else {
                parts.add(
                        (open == null ? "" : format.applicationEnd + format.separator) + format.applicationStart(app));
                open = app;
            }
            parts.add(entry.encoded(format));
        }
        parts.add(open == null ? "" : format.applicationEnd);
    }

    /** Returns whether {@link #response} has nothing left to compute. */
    boolean isReady(boolean gzip) {
        return (gzip ? compressed : plain) != null;
    }

    ApiResponse response(boolean gzip) {
        Parts parts = gzip ? compressed : plain;
        Map<String, String> headers =
                new HashMap<>(Map.of("content-type", format.mediaType, "cache-control", "no-store"));
        if (gzip) {
            headers.put("content-encoding", "gzip");
        }
        return new ApiResponse(200, headers, (parts == null ? build(gzip) : parts).body());
    }

    private synchronized Parts build(boolean gzip) {
        Parts parts = plain;
        if (parts == null) {
            parts = new Parts();
            content.accept(parts);
            plain = parts;
        }
        Parts known = gzip ? compressed : parts;
        if (known == null) {
            known = parts.compress();
            compressed = known;
        }
        return known;
    }

    /** Bytes in many arrays, none of which is changed. */
    private static final class Parts {

        private final List<Chunk> chunks = new ArrayList<>(List.of(new Chunk()));
        private long length;

        void add(String text) {
            add(text.getBytes(StandardCharsets.UTF_8));
        }

        void add(byte[] bytes) {
            length += bytes.length;
            if (length > MAX_BYTES) {
                throw new CorrosionException("The answer exceeds " + (MAX_BYTES >> 20)
                        + " MiB, an eighth of the heap; give this node more memory with -Xmx");
            }
            if (chunks.get(chunks.size() - 1).length >= CHUNK) {
                chunks.add(new Chunk());
            }
            chunks.get(chunks.size() - 1).add(bytes);
        }

        ApiResponse.Body body() {
            if (chunks.size() == 1) {
                return new ApiResponse.Content(chunks.get(0).bytes());
            }
            if (SENDING.get() >= MAX_SENDING) {
                throw new OverloadedException("Too many large answers wait for their clients to read them; try again");
            }
            Flux<byte[]> bytes = Flux.fromIterable(chunks).map(length <= MAX_KEPT_BYTES ? Chunk::bytes : Chunk::join);
            return new ApiResponse.Stream(
                    Flux.using(SENDING::incrementAndGet, count -> bytes, count -> SENDING.decrementAndGet()), false);
        }

        Parts compress() {
            Parts result = new Parts();
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            try (GZIPOutputStream gzip = new GZIPOutputStream(out, 4096)) {
                for (Chunk chunk : chunks) {
                    gzip.write(chunk.join());
                    result.add(out.toByteArray());
                    out.reset();
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            result.add(out.toByteArray());
            return result;
        }
    }

    /** Arrays that are sent together. Their copy is kept only while there is memory, since slow clients hold on to old documents. */
    private static final class Chunk {

        private final List<byte[]> arrays = new ArrayList<>();
        private int length;
        private volatile SoftReference<byte[]> joined = new SoftReference<>(null);

        void add(byte[] bytes) {
            arrays.add(bytes);
            length += bytes.length;
        }

        byte[] join() {
            ByteBuffer all = ByteBuffer.allocate(length);
            arrays.forEach(all::put);
            return all.array();
        }

        byte[] bytes() {
            byte[] bytes = joined.get();
            if (bytes == null) {
                bytes = join();
                joined = new SoftReference<>(bytes);
            }
            return bytes;
        }
    }
}
