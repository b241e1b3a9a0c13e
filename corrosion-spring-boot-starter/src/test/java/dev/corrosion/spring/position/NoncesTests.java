package dev.corrosion.spring.position;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class NoncesTests {

    private static List<String> ofRestoredCopy(long firstUse) {
        Nonces nonces = new Nonces(new byte[Nonces.BYTES]);
        return LongStream.of(firstUse, 100, 100, 101)
                .mapToObj(nanos -> HexFormat.of().formatHex(nonces.next(nanos)))
                .toList();
    }

    @Test
    void copiesOfOneCheckpointShareNoNonceOnceTheirTimesHaveDiffered() {
        assertThat(ofRestoredCopy(1)).doesNotHaveDuplicates().doesNotContainAnyElementsOf(ofRestoredCopy(2));
    }
}
