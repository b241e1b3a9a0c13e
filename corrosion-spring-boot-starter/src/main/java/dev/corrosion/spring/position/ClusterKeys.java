package dev.corrosion.spring.position;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;
import org.springframework.util.function.SingletonSupplier;

/**
 * The keys that encrypt positions, for one list of members. Nodes with certificates share no secret, so each key is derived from the
 * actor ID of a member, which the clients of an application do not know. Thread-safe.
 */
final class ClusterKeys {

    static final ClusterKeys NONE = new ClusterKeys(null, Map::of);

    /** A key, and the public number by which a receiver finds it. */
    record Key(int number, SecretKey secret) {

        static Key of(ActorId actor) {
            try {
                byte[] digest = MessageDigest.getInstance("SHA-256").digest(actor.bytes());
                return new Key(ByteBuffer.wrap(digest).getInt(), new SecretKeySpec(digest, 16, 16, "AES"));
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException("each JDK has SHA-256", e);
            }
        }
    }

    private final @Nullable Key forSending;
    private final Supplier<Map<Integer, Key>> all;

    private ClusterKeys(@Nullable Key forSending, Supplier<Map<Integer, Key>> all) {
        this.forSending = forSending;
        this.all = all;
    }

    /** Sends with the key of the member that has run longest, since a receiver may not have heard of a new one yet. */
    static ClusterKeys of(ActorId self, Instant startedAt, List<Member> members) {
        Key forSending = members.stream()
                .filter(Member::isPresent)
                .min(Comparator.comparing(Member::startedAt))
                .map(oldest -> Key.of(oldest.startedAt().isBefore(startedAt) ? oldest.id() : self))
                .orElse(null);
        // Most lists of members are never asked for a key.
        SingletonSupplier<Map<Integer, Key>> all = SingletonSupplier.of(() -> {
            Map<Integer, Key> keys = new HashMap<>();
            members.forEach(member -> put(keys, Key.of(member.id())));
            put(keys, Key.of(self));
            return keys;
        });
        return new ClusterKeys(forSending, all::obtain);
    }

    private static void put(Map<Integer, Key> keys, Key key) {
        keys.put(key.number(), key);
    }

    /** Returns null if the node has no peers, and so nobody could wait for a position. */
    @Nullable Key forSending() {
        return forSending;
    }

    @Nullable Key find(int number) {
        return all.get().get(number);
    }
}
