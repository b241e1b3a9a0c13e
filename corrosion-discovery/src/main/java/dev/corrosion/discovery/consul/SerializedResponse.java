package dev.corrosion.discovery.consul;

import dev.corrosion.discovery.catalog.LookupMemory;
import dev.corrosion.http.ApiResponse;
import dev.corrosion.internal.Sha256;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Serialized content of a response.
 *
 * @param hash hash of the content, by which clients detect changes
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record SerializedResponse(byte[] json, String hash) {

    /** Field with the hash of the object that contains it; present in some responses. */
    private static final String CONTENT_HASH = "ContentHash";

    private static final int HASH_BYTES = 16;

    static SerializedResponse of(@Nullable Object answer) {
        try (LookupMemory.Lease memory = LookupMemory.SHARED.lease()) {
            return of(answer, memory);
        }
    }

    static SerializedResponse of(@Nullable Object answer, LookupMemory.Lease memory) {
        byte[] json = memory.encode(answer);
        return new SerializedResponse(
                json,
                answer instanceof Map<?, ?> map && map.get(CONTENT_HASH) instanceof String own ? own : hash(json));
    }

    /** Returns the object with its hash added as a field, where some clients look for it. */
    static Map<String, Object> hashed(Map<String, Object> object) {
        Map<String, Object> hashed = new LinkedHashMap<>(object);
        hashed.put(CONTENT_HASH, of(object).hash());
        return hashed;
    }

    /** Returns a response with the headers that Consul's clients read. */
    ApiResponse response(long index, ApiResponse.Body body) {
        return new ApiResponse(
                200,
                Map.of(
                        "content-type", "application/json",
                        "cache-control", "no-store",
                        "x-consul-index", Long.toString(index),
                        "x-consul-contenthash", hash,
                        "x-consul-knownleader", "true",
                        "x-consul-lastcontact", "0"),
                body);
    }

    private static String hash(byte[] json) {
        byte[] digest = Sha256.newDigest().digest(json);
        return HexFormat.of().formatHex(digest, 0, HASH_BYTES);
    }
}
