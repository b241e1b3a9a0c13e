package dev.corrosion.membership;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.membership.StableHash;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Table of the other members. */
final class MemberTable {

    /** Members examined when one is chosen at random. */
    private static final int MAX_MISSES = 32;

    private final RandomGenerator random;
    private final Map<ActorId, MemberEntry> byId = new HashMap<>();
    private final Map<InetSocketAddress, ActorId> presentAt = new HashMap<>();
    private final MemberEntryList present = new MemberEntryList();
    private final List<ActorId> presentIds = new ArrayList<>();
    private final MemberEntryList gone = new MemberEntryList();
    private final TreeSet<MemberEntry> goneByAge = new TreeSet<>(Comparator.comparingLong(MemberEntry::since)
            .thenComparing(known -> known.member().id()));
    private int alive;
    private long digest;
    private long revision;

    MemberTable(RandomGenerator random) {
        this.random = random;
    }

    @Nullable MemberRecord get(ActorId id) {
        MemberEntry known = byId.get(id);
        return known == null ? null : known.member();
    }

    /** Adds or replaces a member. */
    void put(MemberRecord member, long since) {
        MemberEntry known = byId.get(member.id());
        if (known != null && known.member().isPresent() && member.isPresent()) {
            forgetDetails(known);
            known.update(member, since);
            keepDetails(known);
            return;
        }
        if (known != null) {
            remove(known);
        }
        add(new MemberEntry(member, since));
    }

    void remove(ActorId id) {
        MemberEntry known = byId.get(id);
        if (known != null) {
            remove(known);
        }
    }

    Collection<MemberRecord> all() {
        return byId.values().stream().map(MemberEntry::member).toList();
    }

    List<MemberRecord> present() {
        List<MemberRecord> members = new ArrayList<>(present.size());
        present.forEach(known -> members.add(known.member()));
        return members;
    }

    /** Returns the present members and those gone since the given time. */
    List<MemberRecord> presentOrGoneSince(long time) {
        List<MemberRecord> members = present();
        for (MemberEntry known : goneByAge.descendingSet()) {
            if (known.since() < time) {
                break;
            }
            members.add(known.member());
        }
        return members;
    }

    /** Returns the number of present and gone members. */
    int size() {
        return byId.size();
    }

    /** Returns the member that has been gone longest, or null. */
    @Nullable MemberRecord longestGone() {
        return goneByAge.isEmpty() ? null : goneByAge.first().member();
    }

    /** Returns the number of present members including this node. */
    int clusterSize() {
        return 1 + present.size();
    }

    /** Returns a number that changes whenever the set of present members does. */
    long revision() {
        return revision;
    }

    /** Returns the present members in ascending order. */
    List<ActorId> presentIds() {
        return Collections.unmodifiableList(presentIds);
    }

    boolean hasAlive() {
        return alive > 0;
    }

    boolean isPresentAt(InetSocketAddress address) {
        return presentAt.containsKey(address);
    }

    /** Returns a digest of the present members with their incarnations and states, independent of their order. */
    long digest() {
        return digest;
    }

    /** Returns the contribution of one member to the digest. */
    static long digest(MemberRecord member) {
        long hash = member.id().value().getMostSignificantBits();
        hash = StableHash.mix(hash ^ member.id().value().getLeastSignificantBits() * 0x9E3779B97F4A7C15L);
        hash = member.canWrite() ? hash : ~hash; // peers compute the same
        return StableHash.mix(hash + 2 * member.incarnation() + (member.state() == Member.State.ALIVE ? 1 : 0));
    }

    /** Returns a member that is down; null if there is none, or if none was found among many that have left. */
    @Nullable MemberRecord chooseDown() {
        int size = gone.size();
        int start = size == 0 ? 0 : random.nextInt(size);
        for (int i = 0; i < Math.min(size, MAX_MISSES); i++) {
            MemberRecord member = gone.get((start + i) % size).member();
            if (member.state() == Member.State.DOWN) {
                return member;
            }
        }
        return null;
    }

    /** Removes members that have been gone since before the deadline, and returns them. */
    List<MemberRecord> forgetGoneBefore(long deadline) {
        List<MemberRecord> forgotten = new ArrayList<>();
        while (!goneByAge.isEmpty() && goneByAge.first().since() < deadline) {
            MemberEntry oldest = goneByAge.first();
            remove(oldest);
            forgotten.add(oldest.member());
        }
        return forgotten;
    }

    private void add(MemberEntry known) {
        byId.put(known.member().id(), known);
        if (known.member().isPresent()) {
            present.add(known);
            presentIds.add(
                    -Collections.binarySearch(presentIds, known.member().id()) - 1,
                    known.member().id());
            revision++;
            keepDetails(known);
        } else {
            gone.add(known);
            goneByAge.add(known);
        }
    }

    private void remove(MemberEntry known) {
        byId.remove(known.member().id());
        if (known.member().isPresent()) {
            present.remove(known);
            presentIds.remove(
                    Collections.binarySearch(presentIds, known.member().id()));
            revision++;
            forgetDetails(known);
        } else {
            gone.remove(known);
            goneByAge.remove(known);
        }
    }

    private void keepDetails(MemberEntry known) {
        MemberRecord member = known.member();
        alive += member.state() == Member.State.ALIVE ? 1 : 0;
        digest += digest(member);
        presentAt.put(member.address(), member.id());
    }

    private void forgetDetails(MemberEntry known) {
        MemberRecord member = known.member();
        alive -= member.state() == Member.State.ALIVE ? 1 : 0;
        digest -= digest(member);
        presentAt.remove(member.address(), member.id());
    }
}
