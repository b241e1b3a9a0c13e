package dev.corrosion.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TicksTest {

    @ParameterizedTest
    @CsvSource({"0, 1000", "1, 999", "2999, 1", "-1, 1", "-1000, 1000"})
    void waitsUntilTheNextMultipleOfThePeriod(long now, long delay) {
        assertThat(Ticks.untilNext(1000, now)).isEqualTo(delay);
    }
}
