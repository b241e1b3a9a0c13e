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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The other members with the versions of their software, which the state machine does not know. Event loop only, except for {@link #find}. */
final class MemberList {

    private record Entry(MemberRecord record, Member member) {}

    private final Map<ActorId, Entry> entries = new ConcurrentSkipListMap<>();

    @Nullable MemberRecord find(ActorId id) {
        Entry known = entries.get(id);
        return known == null ? null : known.record();
    }

    void put(MemberRecord member, @Nullable String software) {
        entries.put(member.id(), new Entry(member, member.toMember(software)));
    }

    void remove(ActorId id) {
        entries.remove(id);
    }

    List<MemberRecord> records() {
        return entries.values().stream().map(Entry::record).toList();
    }

    List<Member> members() {
        return entries.values().stream().map(Entry::member).toList();
    }

    boolean isPresentAt(InetSocketAddress address) {
        return records().stream()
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
