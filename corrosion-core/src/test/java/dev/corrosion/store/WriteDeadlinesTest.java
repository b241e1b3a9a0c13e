package dev.corrosion.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class WriteDeadlinesTest {

    private final WriteDeadlines deadlines = new WriteDeadlines();

    @Test
    void aWriteOutlastsTheIdleTimeoutAndThenHasItsWholeTime() {
        deadlines.idleSince("holder", 5, 30);
        deadlines.ended("waiting");
        assertThat(deadlines.left(0, 30, 34)).isPositive();

        deadlines.suspended(35, 30);

        assertThat(deadlines.left(0, 30, 40)).isEqualTo(25);
        assertThat(deadlines.left(0, 30, 65)).isZero();
        assertThat(deadlines.left(50, 30, 65)).isEqualTo(15);
    }

    @Test
    void aWriteTimesOutIfTheTransactionGoesOnOrEnds() {
        deadlines.idleSince("holder", 31, 30);
        assertThat(deadlines.left(0, 30, 32)).isZero();

        deadlines.ended("holder");
        assertThat(deadlines.left(10, 30, 40)).isZero();
    }

    @Test
    void aShorterTimeoutIsNotExtended() {
        deadlines.idleSince("holder", 0, 30);
        assertThat(deadlines.left(1, 10, 11)).isZero();

        deadlines.suspended(30, 30);
        assertThat(deadlines.left(25, 10, 35)).isZero();
    }
}
