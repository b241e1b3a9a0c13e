package dev.corrosion;

import java.net.InetSocketAddress;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Node of the cluster as seen by this node.
 *
 * @param id identity of its database
 * @param name display name; not unique
 * @param region region of at most {@link #MAX_REGION_BYTES} in UTF-8: configured, or determined by round-trip times in
 *     clusters with more than 16 members; empty if unknown
 * @param address address at which it listens for peers
 * @param state state in the SWIM protocol
 * @param incarnation number that the member increases to refute a suspicion or to rejoin
 * @param startedAt time at which its process opened the database, which changes with a restart
 * @param software version of Corrosion; null if unknown
 */
public record Member(
        ActorId id,
        String name,
        String region,
        InetSocketAddress address,
        State state,
        long incarnation,
        Instant startedAt,
        @Nullable String software) {

    /** Maximum length of a region in UTF-8. */
    public static final int MAX_REGION_BYTES = 32;

    /** Prefix of regions that members have determined themselves. */
    public static final String FOUND_REGION = "~";

    /** State of a member in the SWIM protocol. */
    public enum State {
        /** It answers probes. */
        ALIVE,
        /** It did not answer a probe and can still refute the suspicion. Counts as present. */
        SUSPECT,
        /** It did not refute the suspicion in time. */
        DOWN,
        /** It left the cluster in order. */
        LEFT
    }

    /** Returns whether the member is alive or suspect. */
    public boolean isPresent() {
        return state == State.ALIVE || state == State.SUSPECT;
    }
}
