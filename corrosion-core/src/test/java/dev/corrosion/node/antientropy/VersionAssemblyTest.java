package dev.corrosion.node.antientropy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.protocol.broadcast.VersionPart;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class VersionAssemblyTest {

    private static final ActorId AUTHOR = new ActorId(new UUID(0, 1));

    private final VersionAssembly assembly = new VersionAssembly();

    @Test
    void joinsThePartsOfAVersionAcrossFrames() {
        VersionPart whole = part(2, 0, true, 10);

        assertThat(assembly.add(List.of(part(1, 0, false, 10)))).isEmpty();
        List<VersionPart> ready = assembly.add(List.of(part(1, 1, false, 10), part(1, 2, true, 10), whole));

        assertThat(ready).hasSize(2).endsWith(whole).allMatch(VersionPart::isWhole);
        assertThat(ready.get(0).changes()).extracting(Change::seq).containsExactly(0L, 1L, 2L);
    }

    @Test
    void doesNotJoinPartsAroundAMissingOne() {
        List<VersionPart> parts = List.of(part(1, 0, false, 10), part(1, 2, true, 10));

        assertThat(assembly.add(parts)).isEqualTo(parts);
    }

    @Test
    void passesOnThePartsOfAVersionThatExceedsItsMemory() {
        int half = (int) VersionAssembly.MAX_BYTES / 2;
        List<VersionPart> parts = List.of(part(1, 0, false, half), part(1, 1, false, half), part(1, 2, false, 10));

        assertThat(assembly.add(parts)).isEqualTo(parts);
    }

    private static VersionPart part(long version, long seq, boolean last, int bytes) {
        Change change = new Change("t", new byte[] {1, 1}, "c", new byte[bytes], 1, version, AUTHOR, 1, seq, "0");
        return new VersionPart(AUTHOR, version, seq, seq, last, List.of(change));
    }
}
