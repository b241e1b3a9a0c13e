package dev.corrosion.discovery.consul;

import dev.corrosion.OverloadedException;
import dev.corrosion.http.ApiResponse;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import reactor.core.publisher.Flux;

/**
 * Limits the memory of answers that clients have not read yet. Large ones are sent in chunks as the client takes them, and
 * equal ones share their bytes. Thread-safe.
 */
final class LargeResponses {

    private static final int CHUNK = 32 << 10;

    private final long maxBytes;

    /** Bodies that are being sent, by hash. */
    private final Map<String, Shared> sending = new HashMap<>();

    private long bytes;

    private static final class Shared {

        private final byte[] body;
        private int readers;

        Shared(byte[] body) {
            this.body = body;
        }
    }

    LargeResponses(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** @throws OverloadedException if too much is being sent */
    synchronized ApiResponse.Body body(SerializedResponse content) {
        if (content.json().length <= CHUNK) {
            return new ApiResponse.Content(content.json());
        }
        String hash = content.hash();
        Shared known = sending.get(hash);
        if (known == null && bytes >= maxBytes) {
            throw new OverloadedException("Too many large answers wait for their clients to read them; try again");
        }
        byte[] body = known == null ? content.json() : known.body;
        return new ApiResponse.Stream(
                Flux.using(() -> open(hash, body), shared -> chunks(shared.body), shared -> close(hash, shared)),
                false);
    }

    private static Flux<byte[]> chunks(byte[] body) {
        return Flux.range(0, (body.length + CHUNK - 1) / CHUNK)
                .map(i -> Arrays.copyOfRange(body, i * CHUNK, Math.min(body.length, (i + 1) * CHUNK)));
    }

    private synchronized Shared open(String hash, byte[] body) {
        Shared shared = sending.computeIfAbsent(hash, any -> new Shared(body));
        if (shared.readers++ == 0) {
            bytes += body.length;
        }
        return shared;
    }

    private synchronized void close(String hash, Shared shared) {
        if (--shared.readers == 0) {
            sending.remove(hash);
            bytes -= shared.body.length;
        }
    }
}
