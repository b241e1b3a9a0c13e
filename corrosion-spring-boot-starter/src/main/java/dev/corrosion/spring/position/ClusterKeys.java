package dev.corrosion.spring.position;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.internal.Sha256;
import java.nio.ByteBuffer;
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
    record ClusterKey(int number, SecretKey secret) {

        static ClusterKey of(ActorId actor) {
            byte[] digest = Sha256.newDigest().digest(actor.bytes());
            return new ClusterKey(ByteBuffer.wrap(digest).getInt(), new SecretKeySpec(digest, 16, 16, "AES"));
        }
    }

    private final @Nullable ClusterKey forSending;
    private final Supplier<Map<Integer, ClusterKey>> all;

    private ClusterKeys(@Nullable ClusterKey forSending, Supplier<Map<Integer, ClusterKey>> all) {
        this.forSending = forSending;
        this.all = all;
    }

    /** Sends with the key of the member that has run longest, since a receiver may not have heard of a new one yet. */
    static ClusterKeys of(ActorId self, Instant startedAt, List<Member> members) {
        ClusterKey forSending = members.stream()
                .filter(Member::isPresent)
                .min(Comparator.comparing(Member::startedAt))
                .map(oldest -> ClusterKey.of(oldest.startedAt().isBefore(startedAt) ? oldest.id() : self))
                .orElse(null);
        // Most lists of members are never asked for a key.
        SingletonSupplier<Map<Integer, ClusterKey>> all = SingletonSupplier.of(() -> {
            Map<Integer, ClusterKey> keys = new HashMap<>();
            members.forEach(member -> put(keys, ClusterKey.of(member.id())));
            put(keys, ClusterKey.of(self));
            return keys;
        });
        return new ClusterKeys(forSending, all::obtain);
    }

    private static void put(Map<Integer, ClusterKey> keys, ClusterKey key) {
        keys.put(key.number(), key);
    }

    /** Returns null if the node has no peers, and so nobody could wait for a position. */
    @Nullable ClusterKey forSending() {
        return forSending;
    }

    @Nullable ClusterKey find(int number) {
        return all.get().get(number);
    }
}
