package dev.corrosion.protocol.membership;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A member as described by itself or by others.
 *
 * @param id identity of its database
 * @param name display name, at most {@link #MAX_NAME_BYTES} in UTF-8
 * @param region region in which it runs, at most {@link Member#MAX_REGION_BYTES} in UTF-8; empty if unknown. Without a
 *     configured region, a member may change it
 * @param address address at which it listens
 * @param startedAt time at which its process opened the database, in milliseconds since 1970
 * @param incarnation starts at {@code startedAt}, or above that of the last run; only the member itself increases it
 * @param state state that the sender of the record attributes to it
 * @param canWrite false if it has announced that it cannot write its database. Each change begins an incarnation
 */
public record MemberRecord(
        ActorId id,
        String name,
        String region,
        InetSocketAddress address,
        long startedAt,
        long incarnation,
        Member.State state,
        boolean canWrite) {

    /** Maximum length of a name, so that a datagram has room for several records. */
    public static final int MAX_NAME_BYTES = 64;

    /** Creates the record of a member that can write. */
    public MemberRecord(
            ActorId id,
            String name,
            String region,
            InetSocketAddress address,
            long startedAt,
            long incarnation,
            Member.State state) {
        this(id, name, region, address, startedAt, incarnation, state, true);
    }

    public MemberRecord writable(boolean canWrite) {
        return new MemberRecord(id, name, region, address, startedAt, incarnation, state, canWrite);
    }

    public MemberRecord with(Member.State state) {
        return with(state, incarnation);
    }

    public MemberRecord with(Member.State state, long incarnation) {
        return new MemberRecord(id, name, region, address, startedAt, incarnation, state, canWrite);
    }

    /** Returns this record with another region. Only the member itself may change its region. */
    public MemberRecord in(String region, long incarnation) {
        return new MemberRecord(id, name, region, address, startedAt, incarnation, state, canWrite);
    }

    /** Returns this record with another address. Only the member itself may change its address. */
    public MemberRecord at(InetSocketAddress address, long incarnation) {
        return new MemberRecord(id, name, region, address, startedAt, incarnation, state, canWrite);
    }

    public boolean isPresent() {
        return state == Member.State.ALIVE || state == Member.State.SUSPECT;
    }

    /** Excludes the members that a node remembers from its last run: they are suspects with incarnation 0 until it hears of them. */
    public boolean isPresentInThisRun() {
        return isPresent() && incarnation > 0;
    }

    /**
     * Returns whether this record replaces another one of the same member: it has a higher incarnation, or the same one
     * and a worse state (SWIM, section 4.2).
     */
    public boolean supersedes(MemberRecord other) {
        return incarnation != other.incarnation ? incarnation > other.incarnation : state.compareTo(other.state) > 0;
    }

    /**
     * Returns the member as applications see it.
     *
     * @param software version of Corrosion that it runs; null if unknown
     */
    public Member toMember(@Nullable String software) {
        return new Member(id, name, region, address, state, incarnation, Instant.ofEpochMilli(startedAt), software);
    }

    /** Returns a name, cut to the maximum length if necessary. */
    public static String shortened(String name) {
        String shortened = name;
        while (shortened.getBytes(StandardCharsets.UTF_8).length > MAX_NAME_BYTES) {
            shortened = shortened.substring(0, shortened.offsetByCodePoints(shortened.length(), -1));
        }
        return shortened;
    }
}
