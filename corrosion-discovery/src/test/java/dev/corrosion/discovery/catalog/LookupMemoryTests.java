package dev.corrosion.discovery.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.json.JsonWriter;

class LookupMemoryTests {

    private final LookupMemory memory = new LookupMemory(1 << 20, 1);

    @Test
    void keepsCharactersWholeAcrossPieces() {
        List<String> answer = List.of("\uD83D\uDE80".repeat(20_000), "ü\"\n", "\uD83D\uDE80x".repeat(20_000));
        try (LookupMemory.Lease lease = memory.lease()) {
            assertThat(new String(lease.encode(LookupMemory.array(answer.stream())), StandardCharsets.UTF_8))
                    .isEqualTo(JsonWriter.standard().writeToString(answer));
        }
    }

    @Test
    void refusesAnswerAtItsLimitWithoutCreatingTheRest() {
        try (LookupMemory.Lease lease = memory.lease()) {
            assertThatThrownBy(() -> lease.encode(LookupMemory.array(Stream.generate(() -> "element"))))
                    .hasMessageContaining("-Xmx");
        }
    }

    @Test
    void onlyLargeAnswersWaitForOthers() throws Exception {
        FutureTask<Integer> second = new FutureTask<>(() -> encodedLength(300_000));
        try (LookupMemory.Lease first = memory.lease()) {
            first.reserveLarge();
            Thread thread = new Thread(second);
            thread.start();
            await().until(() -> thread.getState() == Thread.State.TIMED_WAITING);
            assertThat(encodedLength(100_000)).isEqualTo(100_002);
            assertThat(second).isNotDone();
        }
        assertThat(second.get()).isEqualTo(300_002);
    }

    private int encodedLength(int characters) {
        try (LookupMemory.Lease lease = memory.lease()) {
            return lease.encode("x".repeat(characters)).length;
        }
    }
}
