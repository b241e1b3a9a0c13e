package dev.corrosion.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Row;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionEvent.RowChange;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RowPiecesTests {

    @ParameterizedTest
    @ValueSource(ints = {0, 8191, 8192, 8193, 16_384, 100_000})
    void smallPiecesMakeUpTheSameLine(int size) {
        byte[] blob = new byte[size];
        new Random(1).nextBytes(blob);
        List<@Nullable Object> cells = Arrays.asList(
                blob, null, "", "x".repeat(size), 1.0, new byte[0], "\"\uD83D\uDE00\né".repeat(size), 7L, blob);
        RowChange change =
                new RowChange(SubscriptionEvent.Type.UPDATE, 3, Row.of(List.of("id"), 1L), null, 4, null, 0, true);
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (byte[] piece : RowPieces.of(cells, some -> JsonLines.change(change, some))) {
            assertThat(piece.length).isLessThan(64 << 10);
            all.writeBytes(piece);
        }
        assertThat(Arrays.mismatch(all.toByteArray(), JsonLines.change(change, cells)))
                .isNegative();
    }
}
