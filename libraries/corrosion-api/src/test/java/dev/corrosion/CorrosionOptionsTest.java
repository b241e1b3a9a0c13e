package dev.corrosion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class CorrosionOptionsTest {

    private final CorrosionOptions.Builder builder = CorrosionOptions.builder().database(Path.of("data.db"));

    @Test
    void rejectsTooLowMaxBytesPerSecond() {
        assertThat(builder.build().maxBytesPerSecond()).isEqualTo(128 << 20);
        assertThat(builder.maxBytesPerSecond(1 << 20).build().maxBytesPerSecond())
                .isEqualTo(1 << 20);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> builder.maxBytesPerSecond(64 << 10).build())
                .withMessageContaining("65536")
                .withMessageContaining("1 MiB");
    }

    @Test
    void rejectsDurationsOutsideRange() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> builder.syncInterval(Duration.ofMillis(5)).build())
                .withMessage(
                        "corrosion.cluster.sync-interval must be from 10ms to 10000d, not 5ms; a number without a unit"
                                + " is milliseconds: 5s is seconds");
        builder.syncInterval(Duration.ofSeconds(5));
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        builder.queryTimeout(Duration.ofSeconds(Long.MAX_VALUE)).build())
                .withMessageContaining("corrosion.store.query-timeout must be from 10ms to 10000d");
        builder.queryTimeout(Duration.ofDays(10_000));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> builder.verifyInterval(Duration.ofMillis(9)).build())
                .withMessageContaining("(0 for none)");
        assertThat(builder.verifyInterval(Duration.ZERO).build().verifyInterval())
                .isZero();
    }
}
