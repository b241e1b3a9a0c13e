package dev.corrosion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class MembershipOptionsTest {

    @Test
    void usesDefaultsForUnsetOptions() {
        MembershipOptions changed = MembershipOptions.builder()
                .probeInterval(Duration.ofMillis(200))
                .indirectProbes(5)
                .build();
        assertThat(changed.probeInterval()).hasMillis(200);
        assertThat(changed.indirectProbes()).isEqualTo(5);
        assertThat(changed.minSuspicion()).isEqualTo(MembershipOptions.DEFAULT.minSuspicion());
    }

    @Test
    void rejectsValuesOutsideRange() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> MembershipOptions.builder()
                        .probeInterval(Duration.ofSeconds(2))
                        .build())
                .withMessage("corrosion.cluster.membership.probe-interval must not be longer than"
                        + " corrosion.cluster.membership.max-probe-interval (PT1S)");
        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> MembershipOptions.builder().suspicionStretch(0).build())
                .withMessage("corrosion.cluster.membership.suspicion-stretch must be at least 1, not 0");
    }
}
