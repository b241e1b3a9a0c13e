package dev.corrosion.node.members;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.feature.Payload;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.membership.PushPull;
import dev.corrosion.protocol.membership.Rumor;
import dev.corrosion.protocol.membership.SwimPacket;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.transport.Transport;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The other members with the versions of their software, which the state machine does not know. Event loop only, except for {@link #find}. */
final class MemberList {

    private record Entry(MemberRecord record, Member member) {}

    private final Map<ActorId, Entry> entries = new ConcurrentHashMap<>();

    /** The entries in the order of their IDs. Each change publishes all members, and arrays are the quickest to copy. */
    private final List<MemberRecord> records = new ArrayList<>();

    private final List<Member> members = new ArrayList<>();

    @Nullable MemberRecord find(ActorId id) {
        Entry known = entries.get(id);
        return known == null ? null : known.record();
    }

    void put(MemberRecord member, @Nullable String software) {
        Entry entry = new Entry(member, member.toMember(software));
        entries.put(member.id(), entry);
        int index = indexOf(member);
        if (index < 0) {
            records.add(-index - 1, member);
            members.add(-index - 1, entry.member());
        } else {
            records.set(index, member);
            members.set(index, entry.member());
        }
    }

    void remove(ActorId id) {
        Entry removed = entries.remove(id);
        if (removed != null) {
            int index = indexOf(removed.record());
            records.remove(index);
            members.remove(index);
        }
    }

    private int indexOf(MemberRecord member) {
        return Collections.binarySearch(records, member, Comparator.comparing(MemberRecord::id));
    }

    List<MemberRecord> records() {
        return List.copyOf(records);
    }

    List<Member> members() {
        return List.copyOf(members);
    }

    boolean isPresentAt(InetSocketAddress address) {
        return records.stream()
                .anyMatch(member -> member.isPresent() && member.address().equals(address));
    }

    /** Returns the version of the software in that run of a member; null if it is not known. */
    @Nullable String software(MemberRecord member) {
        Entry known = entries.get(member.id());
        return known != null && known.record().startedAt() == member.startedAt()
                ? known.member().software()
                : null;
    }

    /** Adds the software of the members to a view, and leaves other messages as they are. */
    Message withSoftware(Message message) {
        return message instanceof PushPull view
                ? new PushPull(view.from(), view.digest(), view.members(), softwareOf(view.members().stream()))
                : message;
    }

    /** Encodes a packet with the software of the members in its rumors, if that fits into a datagram. */
    Payload encodeWithSoftware(SwimPacket packet) {
        if (packet.gossip().isEmpty()) {
            return Wire.payload(packet);
        }
        Map<ActorId, String> software = softwareOf(packet.gossip().stream().map(Rumor::member));
        Payload payload = Wire.payload(new SwimPacket(packet.from(), packet.body(), packet.gossip(), software));
        return payload.complete().length <= Transport.MAX_DATAGRAM_BYTES ? payload : Wire.payload(packet);
    }

    private Map<ActorId, String> softwareOf(Stream<MemberRecord> members) {
        Map<ActorId, String> software = new HashMap<>();
        members.forEach(member -> software.compute(member.id(), (id, before) -> software(member)));
        return software;
    }
}
