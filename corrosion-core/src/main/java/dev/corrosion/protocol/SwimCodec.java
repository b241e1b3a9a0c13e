package dev.corrosion.protocol;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.feature.Feature;
import dev.corrosion.feature.Software;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.membership.PushPull;
import dev.corrosion.protocol.membership.Rumor;
import dev.corrosion.protocol.membership.SwimPacket;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes membership messages, without the two bytes that {@link Wire} puts before each message. */
public final class SwimCodec {

    /**
     * Maximum size of a packet without the sender's record and the rumors: version and type, kind, a ping request with
     * an IPv6 address, and the number of rumors.
     */
    public static final int MAX_PACKET_OVERHEAD = 2 + 1 + 10 + ActorId.BYTES + 20 + 5;

    /** Room for the software of the members in a packet, which suffices for three usual versions. */
    public static final int SOFTWARE_BYTES = 96;

    private static final int GOSSIP = 0;
    private static final int PING = 1;
    private static final int ACK = 2;
    private static final int PING_REQUEST = 3;
    private static final int NACK = 4;

    /** Minimum size of an encoded {@link MemberRecord}: ID, two texts, an IPv4 address with port, three numbers. */
    private static final int MIN_MEMBER_BYTES = ActorId.BYTES + 2 + 6 + 3;

    /** The most that a member which cannot write adds to a datagram: its position, and the framing of that field. */
    private static final int UNWRITABLE_BYTES = 8;

    /** Bit set in the state of a suspect if the accuser follows. */
    private static final int ACCUSED = 0x80;

    /** States in the order of their numbers on the wire. */
    private static final List<Member.State> STATES =
            List.of(Member.State.ALIVE, Member.State.SUSPECT, Member.State.DOWN, Member.State.LEFT);

    private SwimCodec() {}

    /** Returns the size of a record in a packet. */
    public static int size(MemberRecord member) {
        ByteWriter out = new ByteWriter(128);
        writeMember(out, member, 0);
        return out.size() + (member.canWrite() ? 0 : UNWRITABLE_BYTES);
    }

    /** Returns the size of a rumor in a packet. */
    public static int size(Rumor rumor) {
        return size(rumor.member()) + (rumor.accuser() == null ? 0 : ActorId.BYTES);
    }

    static void write(ByteWriter out, SwimPacket packet) {
        writeMember(out, packet.from(), 0);
        writeBody(out, packet.body());
        out.list(packet.gossip(), rumor -> {
            ActorId accuser = rumor.accuser();
            writeMember(out, rumor.member(), accuser == null ? 0 : ACCUSED);
            if (accuser != null) {
                out.actor(accuser);
            }
        });
        if (!packet.software().isEmpty()) {
            out.field(Feature.NEIGHBOURS, field -> writeSoftware(field, packet));
        }
        writeUnwritable(out, packet.from(), packet.gossip(), Rumor::member);
    }

    /** Writes the positions of the members that cannot write, if there are any. The sender has position 0. */
    private static <T> void writeUnwritable(
            ByteWriter out, MemberRecord from, List<T> others, Function<T, MemberRecord> member) {
        List<Long> positions = new ArrayList<>();
        for (int position = 0; position <= others.size(); position++) {
            if (!(position == 0 ? from : member.apply(others.get(position - 1))).canWrite()) {
                positions.add((long) position);
            }
        }
        if (!positions.isEmpty()) {
            out.field(Feature.UNWRITABLE_MEMBERS, field -> field.list(positions, field::varint));
        }
    }

    /** Marks those of the others that cannot write, and returns whether the sender can. */
    private static <T> boolean readUnwritable(ByteReader in, List<T> others, UnaryOperator<T> mark) {
        ByteReader field = in.field(Feature.UNWRITABLE_MEMBERS);
        if (field == null) {
            return true;
        }
        List<Long> positions = field.list(1, field::number);
        field.end();
        for (long position : positions) {
            if (position > others.size()) {
                throw new ProtocolException("a message names member " + position + " of " + others.size());
            }
            if (position > 0) {
                others.set((int) position - 1, mark.apply(others.get((int) position - 1)));
            }
        }
        return !positions.contains(0L);
    }

    /** Writes the distinct versions, and then the index of its version for each rumor. An empty version means unknown. */
    private static void writeSoftware(ByteWriter out, SwimPacket packet) {
        List<String> versions = packet.gossip().stream()
                .map(rumor -> packet.software().getOrDefault(rumor.member().id(), ""))
                .toList();
        List<String> distinct = versions.stream().distinct().toList();
        out.list(distinct, out::text);
        versions.forEach(version -> out.varint(distinct.indexOf(version)));
    }

    private static Map<ActorId, String> readRumoredSoftware(ByteReader in, List<Rumor> gossip) {
        List<String> distinct = in.list(1, () -> Software.printable(in.text()));
        Map<ActorId, String> software = new HashMap<>();
        for (Rumor rumor : gossip) {
            long index = in.number();
            if (index >= distinct.size()) {
                throw new ProtocolException("a rumor names software " + index + " of " + distinct.size());
            }
            software.put(rumor.member().id(), distinct.get((int) index));
        }
        in.end();
        software.values().removeIf(String::isEmpty);
        return software;
    }

    static SwimPacket readPacket(ByteReader in) {
        MemberRecord from = readMember(in);
        SwimPacket.Body body = readBody(in);
        List<Rumor> gossip = new ArrayList<>(in.list(MIN_MEMBER_BYTES, () -> readRumor(in)));
        boolean canWrite =
                readUnwritable(in, gossip, rumor -> new Rumor(rumor.member().writable(false), rumor.accuser()));
        ByteReader software = in.field(Feature.NEIGHBOURS);
        return new SwimPacket(
                from.writable(canWrite),
                body,
                gossip,
                software == null ? Map.of() : readRumoredSoftware(software, gossip));
    }

    static void write(ByteWriter out, PushPull view) {
        writeMember(out, view.from(), 0);
        out.fixed64(view.digest());
        out.list(view.members(), member -> writeMember(out, member, 0));
        if (!view.software().isEmpty()) {
            out.field(Feature.MEMBER_SOFTWARE, field -> view.members()
                    .forEach(member -> field.text(view.software().getOrDefault(member.id(), ""))));
        }
        writeUnwritable(out, view.from(), view.members(), Function.identity());
    }

    static PushPull readView(ByteReader in) {
        MemberRecord from = readMember(in);
        long digest = in.fixed64();
        List<MemberRecord> members = new ArrayList<>(in.list(MIN_MEMBER_BYTES, () -> readMember(in)));
        boolean canWrite = readUnwritable(in, members, member -> member.writable(false));
        return new PushPull(
                from.writable(canWrite), digest, members, readSoftware(in.field(Feature.MEMBER_SOFTWARE), members));
    }

    /** Reads a version for each member; an empty one means unknown. */
    private static Map<ActorId, String> readSoftware(@Nullable ByteReader field, List<MemberRecord> members) {
        Map<ActorId, String> software = new HashMap<>();
        if (field != null) {
            for (MemberRecord member : members) {
                String version = Software.printable(field.text());
                if (!version.isEmpty()) {
                    software.put(member.id(), version);
                }
            }
            field.end();
        }
        return software;
    }

    private static void writeBody(ByteWriter out, SwimPacket.Body body) {
        if (body instanceof SwimPacket.Ping ping) {
            writeProbe(out, PING, ping.probe(), ping.target());
        } else if (body instanceof SwimPacket.Ack ack) {
            writeProbe(out, ACK, ack.probe(), ack.subject());
        } else if (body instanceof SwimPacket.Nack nack) {
            writeProbe(out, NACK, nack.probe(), nack.subject());
        } else if (body instanceof SwimPacket.PingRequest request) {
            writeProbe(out, PING_REQUEST, request.probe(), request.target());
            out.address(request.address());
        } else {
            out.u8(GOSSIP);
        }
    }

    private static void writeProbe(ByteWriter out, int kind, long probe, ActorId subject) {
        out.u8(kind);
        out.varint(probe);
        out.actor(subject);
    }

    private static SwimPacket.Body readBody(ByteReader in) {
        int kind = in.u8();
        return switch (kind) {
            case GOSSIP -> new SwimPacket.Gossip();
            case PING -> new SwimPacket.Ping(in.varint(), in.actor());
            case ACK -> new SwimPacket.Ack(in.varint(), in.actor());
            case NACK -> new SwimPacket.Nack(in.varint(), in.actor());
            case PING_REQUEST -> new SwimPacket.PingRequest(in.varint(), in.actor(), in.address());
            default -> throw new ProtocolException("unknown kind of membership packet: " + kind);
        };
    }

    private static void writeMember(ByteWriter out, MemberRecord member, int flags) {
        out.actor(member.id());
        out.text(member.name());
        out.text(member.region());
        out.address(member.address());
        out.varint(member.startedAt());
        out.varint(member.incarnation());
        out.u8(STATES.indexOf(member.state()) | flags);
    }

    private static MemberRecord readMember(ByteReader in) {
        Rumor rumor = readRumor(in);
        if (rumor.accuser() != null) {
            throw new ProtocolException("unexpected accuser of a member");
        }
        return rumor.member();
    }

    private static Rumor readRumor(ByteReader in) {
        ActorId id = in.actor();
        String name = text(in, MemberRecord.MAX_NAME_BYTES, "name");
        String region = text(in, Member.MAX_REGION_BYTES, "region");
        InetSocketAddress address = in.address();
        long startedAt = in.number();
        long incarnation = in.number();
        int state = in.u8();
        if ((state & ~ACCUSED) >= STATES.size()) {
            throw new ProtocolException("unknown member state " + state);
        }
        MemberRecord member =
                new MemberRecord(id, name, region, address, startedAt, incarnation, STATES.get(state & ~ACCUSED));
        return new Rumor(member, (state & ACCUSED) == 0 ? null : in.actor());
    }

    private static String text(ByteReader in, int maxBytes, String what) {
        String text = in.text();
        if (text.getBytes(StandardCharsets.UTF_8).length > maxBytes) {
            throw new ProtocolException("the " + what + " of a member is longer than " + maxBytes + " bytes");
        }
        return text;
    }
}
