package dev.corrosion.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.feature.Software;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.protocol.broadcast.VersionPart;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CompressedChangesTest {

    private static final ActorId ACTOR = new ActorId(new UUID(1, 2));

    private final Random random = new Random(1);

    @Test
    void bothFormsGiveTheSameChanges() {
        for (int round = 0; round < 100; round++) {
            Changes changes =
                    new Changes(List.of(part(1, 100), part(2, random.nextInt(3)), part(3, random.nextInt(900))));
            byte[] compressed = Wire.encode(changes, Software.current());
            byte[] plain = Wire.uncompressed(changes).complete();

            assertThat(MessageType.of(plain[1])).isEqualTo(MessageType.CHANGES);
            assertThat(compressed.length).isLessThan(plain.length * 2 / 3);
            assertThat(Wire.decode(compressed)).isEqualTo(changes).isEqualTo(Wire.decode(plain));
        }
    }

    @Test
    void smallRandomAndHugeChangesStayAsTheyAre() {
        byte[] noise = new byte[50_000];
        random.nextBytes(noise);
        for (Object value : List.of("x".repeat(1000), noise, new byte[CompressedChanges.MAX_INFLATED_BYTES])) {
            Changes changes = new Changes(List.of(new VersionPart(ACTOR, 1, 0, 0, true, List.of(change(1, 0, value)))));

            assertThat(Wire.encode(changes, Software.current()))
                    .isEqualTo(Wire.uncompressed(changes).complete());
        }
    }

    @ParameterizedTest
    @CsvSource({"4194305, 4194305, at most 4194304", "100, 4194305, declared size", "100, 99, declared size"})
    void refusesToInflateBeyondTheLimitOrToAnotherSize(int declared, int real, String reason) {
        assertThatThrownBy(() -> Wire.decode(message(declared, new byte[real])))
                .isInstanceOf(ProtocolException.class)
                .hasMessageContaining(reason);
    }

    /** The checksum keeps random changes of a message from reaching the sections. */
    @Test
    void damagedSectionsAreReadOrRefused() {
        ByteWriter sections = new ByteWriter(1024);
        Arrays.stream(ChangeCodec.writeSections(List.of(part(1, 10), part(2, 3))))
                .forEach(sections::raw);
        int refused = 0;
        for (int round = 0; round < 2000; round++) {
            byte[] damaged = sections.toBytes();
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
            try {
                assertThat(Wire.decode(message(damaged.length, damaged))).isInstanceOf(Changes.class);
            } catch (ProtocolException e) {
                refused++;
            }
        }
        assertThat(refused).isBetween(100, 1900);
    }

    private static byte[] message(int declared, byte[] content) {
        ByteWriter out = new ByteWriter(64);
        out.u8(Wire.VERSION);
        out.type(MessageType.COMPRESSED_CHANGES);
        out.varint(declared);
        out.blob(Zlib.deflate(content));
        return out.toBytes();
    }

    private VersionPart part(long version, int size) {
        List<Change> changes = new ArrayList<>();
        long seq = 5;
        for (int i = 0; i < size; i++) {
            seq += random.nextInt(3);
            Object value =
                    switch (random.nextInt(5)) {
                        case 0 -> random.nextLong();
                        case 1 -> Double.valueOf(random.nextDouble());
                        case 2 -> "größe " + i;
                        case 3 -> new byte[random.nextInt(40)];
                        default -> null;
                    };
            changes.add(change(version, seq, value));
        }
        return new VersionPart(
                ACTOR, version, 5, seq, random.nextBoolean(), changes, random.nextBoolean(), random.nextBoolean());
    }

    private static Change change(long version, long seq, @Nullable Object value) {
        return new Change(
                "note", new byte[] {1, 9, (byte) (seq / 4)}, "c" + seq % 4, value, 1, version, ACTOR, 1, seq, "0");
    }
}
