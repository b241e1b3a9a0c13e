package dev.corrosion.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.feature.Feature;
import dev.corrosion.feature.Payload;
import dev.corrosion.feature.Software;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.membership.PushPull;
import dev.corrosion.protocol.membership.Rumor;
import dev.corrosion.protocol.membership.SwimPacket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class AddedFieldsTest {

    private static final MemberRecord A = member(1);
    private static final MemberRecord B = member(2);
    private static final PushPull PLAIN = new PushPull(A, 7, List.of(A, B));
    private static final PushPull VIEW = new PushPull(A, 7, List.of(A, B), Map.of(B.id(), "1.2.0"));

    private static MemberRecord member(long number) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        return new MemberRecord(new ActorId(new UUID(0, number)), "n", "", address, 1, 1, Member.State.ALIVE);
    }

    @Test
    void decodesAddedField() {
        assertThat(Wire.decode(Wire.encode(VIEW, Software.current()))).isEqualTo(VIEW);
    }

    @Test
    void omitsFieldForPeerWithoutFeature() {
        Software other = new Software("9", Set.of(new Feature(9)));
        assertThat(Wire.encode(VIEW, other)).isEqualTo(Wire.encode(PLAIN));
        assertThat(Wire.encode(VIEW)).isEqualTo(Wire.encode(PLAIN));
        assertThat(Wire.encode(PLAIN, Software.current())).isEqualTo(Wire.encode(PLAIN));
    }

    @Test
    void ignoresAndCountsUnknownField() {
        byte[] bytes = NewerMessages.withField(PLAIN, "news").complete();
        assertThat(Wire.decode(bytes)).isEqualTo(PLAIN);
        assertThat(Wire.unknownFields(bytes)).isEqualTo(1);
        assertThat(Wire.isUnknown(bytes)).isFalse();
        assertThat(Purpose.of(bytes)).isEqualTo(Purpose.SWIM);
        assertThat(Wire.unknownFields(Wire.encode(VIEW, Software.current()))).isZero();
    }

    @Test
    void recognizesUnknownMessageType() {
        assertThat(Wire.isUnknown(NewerMessages.message("news").complete())).isTrue();
        assertThat(Wire.isUnknown(Wire.encode(PLAIN))).isFalse();
        assertThat(Wire.isUnknown(new byte[] {2, 100})).as("another format").isFalse();
        assertThat(Wire.isUnknown(new byte[] {1})).isFalse();
    }

    @Test
    void sendsOnlyFieldsThatPeerUnderstands() {
        Feature one = new Feature(1001);
        Feature two = new Feature(1002);
        Payload payload =
                new EncodedMessage(null, Wire.encode(PLAIN), Map.of(one, new byte[] {1}, two, new byte[] {2, 2}));

        byte[] second = Objects.requireNonNull(payload.encodedFor(new Software("9", Set.of(two))));

        ByteReader in = new ByteReader(second);
        in.u8();
        in.u8();
        ByteReader fields = in.withFields();
        assertThat(fields.features()).containsExactly(two);
        assertThat(fields.field(one)).isNull();
        assertThat(payload.encodedFor(new Software("9", Set.of(one, two)))).isSameAs(payload.complete());
        assertThat(payload.encodedFor(Software.OLDEST)).isEqualTo(Wire.encode(PLAIN));
    }

    @Test
    void rejectsTruncatedMessage() {
        byte[] bytes = Wire.encode(VIEW, Software.current());
        int fieldBytes = 2 + 1 + 6;
        for (int length = 0; length < bytes.length; length++) {
            byte[] cut = Arrays.copyOf(bytes, length);
            if (length == bytes.length - fieldBytes) {
                assertThat(Wire.decode(cut)).as("without the whole field").isEqualTo(PLAIN);
            } else {
                assertThatExceptionOfType(ProtocolException.class).isThrownBy(() -> Wire.decode(cut));
            }
        }
    }

    @Test
    void rejectsDuplicateField() {
        ByteWriter out = new ByteWriter(64);
        out.raw(NewerMessages.withField(PLAIN, "").complete());
        out.varint(NewerMessages.NEW_FEATURE.number());
        out.blob(new byte[0]);
        assertThatExceptionOfType(ProtocolException.class)
                .isThrownBy(() -> Wire.decode(out.toBytes()))
                .withMessageContaining("two fields");
    }

    @Test
    void marksUnwritableMembers() {
        PushPull view = new PushPull(A.writable(false), 7, List.of(A, B.writable(false)));
        assertThat(Wire.decode(Wire.encode(view, Software.current()))).isEqualTo(view);
    }

    @Test
    void reservesRoomForMarkOfUnwritableMember() {
        List<Rumor> rumors = new ArrayList<>(Collections.nCopies(30, new Rumor(A)));
        rumors.add(new Rumor(B.with(Member.State.SUSPECT).writable(false), A.id()));
        SwimPacket packet = new SwimPacket(A, new SwimPacket.Gossip(), rumors);
        byte[] bytes = Wire.encode(packet, Software.current());
        assertThat(Wire.decode(bytes)).isEqualTo(packet);
        assertThat(bytes.length - Wire.encode(packet).length)
                .isLessThanOrEqualTo(SwimCodec.size(B.writable(false)) - SwimCodec.size(B));
    }

    @Test
    void rejectsMarkOfMemberThatMessageLacks() {
        byte[] bytes = new EncodedMessage(
                        null, Wire.encode(PLAIN), Map.of(Feature.UNWRITABLE_MEMBERS, new byte[] {1, 3}))
                .complete();
        assertThatExceptionOfType(ProtocolException.class)
                .isThrownBy(() -> Wire.decode(bytes))
                .withMessageContaining("member 3 of 2");
    }
}
