package dev.corrosion.discovery.eureka;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.OverloadedException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeasesTests {

    @ParameterizedTest
    @CsvSource({"0, 10000", "1000000, 8"})
    void refusesOnlyNewInstancesAtItsLimits(int metadata, int fitting) {
        Leases leases = new Leases(InstantSource.system());
        for (int i = 0; i < fitting; i++) {
            leases.requireRoom(instance(i, metadata));
            leases.begin(instance(i, metadata), Duration.ofDays(1), true);
        }

        assertThatThrownBy(() -> leases.requireRoom(instance(fitting, metadata)))
                .isInstanceOf(OverloadedException.class)
                .hasMessageContaining("10000 instances or 8 MiB");
        assertThatCode(() -> leases.requireRoom(instance(0, metadata))).doesNotThrowAnyException();
        leases.end(instance(0, metadata).name());
        assertThatCode(() -> leases.requireRoom(instance(fitting, metadata))).doesNotThrowAnyException();
    }

    private static Instance instance(int number, int metadata) {
        return InstanceFields.read(
                TestEurekaNode.instance("orders", "i" + number, Map.of("metadata", Map.of("k", "v".repeat(metadata)))),
                0);
    }
}
