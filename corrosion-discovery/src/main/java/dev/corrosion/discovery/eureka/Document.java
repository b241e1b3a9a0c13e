package dev.corrosion.discovery.eureka;

import dev.corrosion.CorrosionException;
import dev.corrosion.http.ApiResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * An answer with instances. It consists of their encoded forms, which all answers share, so neither a change nor a slow client
 * costs a copy of the registry. It is put together when it is first sent. Thread-safe.
 */
final class Document {

    /** Bytes that are handed to the server at a time. */
    private static final int CHUNK = 64 << 10;

    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 8;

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

        private final List<byte[]> arrays = new ArrayList<>();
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
            arrays.add(bytes);
        }

        ApiResponse.Body body() {
            if (arrays.size() == 1 || length <= CHUNK) {
                return new ApiResponse.Content(new Cursor().next());
            }
            return new ApiResponse.Stream(
                    Flux.<byte[], Cursor>generate(Cursor::new, (cursor, sink) -> {
                        sink.next(cursor.next());
                        if (!cursor.hasNext()) {
                            sink.complete();
                        }
                        return cursor;
                    }),
                    false);
        }

        Parts compress() {
            Parts result = new Parts();
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            try (GZIPOutputStream gzip = new FastGzip(out)) {
                for (Cursor cursor = new Cursor(); cursor.hasNext(); ) {
                    gzip.write(cursor.next());
                    if (out.size() >= CHUNK) {
                        result.add(out.toByteArray());
                        out.reset();
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            result.add(out.toByteArray());
            return result;
        }

        /** Joins the arrays to chunks. */
        private final class Cursor {

            private int position;

            boolean hasNext() {
                return position < arrays.size();
            }

            byte[] next() {
                int first = position;
                int size = 0;
                while (hasNext() && size <= CHUNK) {
                    size += arrays.get(position++).length;
                }
                if (position == first + 1) {
                    return arrays.get(first);
                }
                byte[] chunk = new byte[size];
                int offset = 0;
                for (byte[] array : arrays.subList(first, position)) {
                    System.arraycopy(array, 0, chunk, offset, array.length);
                    offset += array.length;
                }
                return chunk;
            }
        }
    }

    /** A list is compressed again after each change, and the fastest level already shrinks it to a twentieth. */
    private static final class FastGzip extends GZIPOutputStream {

        FastGzip(ByteArrayOutputStream out) throws IOException {
            super(out, 4096);
            def.setLevel(Deflater.BEST_SPEED);
        }
    }
}
