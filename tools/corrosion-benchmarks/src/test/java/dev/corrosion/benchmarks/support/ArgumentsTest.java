package dev.corrosion.benchmarks.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.corrosion.benchmarks.discovery.DiscoveryBenchmarkOptions;
import dev.corrosion.benchmarks.propagation.PropagationOptions;
import dev.corrosion.benchmarks.rolling.RollingOptions;
import dev.corrosion.benchmarks.simulation.SimulateOptions;
import dev.corrosion.benchmarks.store.StoreOptions;
import dev.corrosion.benchmarks.subscription.SubscriptionOptions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ArgumentsTest {

    @Test
    void usesDefaults() {
        assertThat(DiscoveryBenchmarkOptions.parse(List.of())).isEqualTo(DiscoveryBenchmarkOptions.DEFAULTS);
        assertThat(PropagationOptions.parse(List.of())).isEqualTo(PropagationOptions.DEFAULTS);
        assertThat(RollingOptions.parse(List.of())).isEqualTo(RollingOptions.DEFAULTS);
        assertThat(SimulateOptions.parse(List.of("--nodes", "7")).changes()).isEqualTo(7);
    }

    @Test
    void readsOptionsInAnyOrder() {
        DiscoveryBenchmarkOptions options =
                DiscoveryBenchmarkOptions.parse(List.of("--jvm", " -Xmx1g  -Da=b ", "--nodes", "3"));
        assertThat(options.nodes()).isEqualTo(3);
        assertThat(options.jvm()).containsExactly("-Xmx1g", "-Da=b");
        assertThat(SubscriptionOptions.parse(List.of("--counts", "5,6")).counts())
                .containsExactly(5, 6);
        assertThat(StoreOptions.parse(List.of("--only", "heap")).only()).containsExactly("heap");
    }

    @Test
    void acceptsOnlyKnownChoices() {
        List<Integer> all = List.of(1, 2, 3);
        List<Integer> chosen = Arguments.parse(List.of("--only", "3 1"), given -> given.choices("--only", all));
        assertThat(chosen).containsExactly(1, 3);
        assertThatExceptionOfType(UsageException.class)
                .isThrownBy(() -> Arguments.parse(List.of("--only", "4"), given -> given.choices("--only", all)))
                .withMessage("--only must be one or more of 1 2 3");
    }

    @Test
    void rejectsMissingProgram() {
        assertThatExceptionOfType(UsageException.class)
                .isThrownBy(() -> Arguments.parse(List.of("--consul", "absent"), given -> given.path("--consul")))
                .withMessageEndingWith("absent does not exist");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--nodes 1 | --nodes must be from 2 to 50",
                "--nodes x | --nodes must be a number, not x",
                "--nodes | --nodes requires a value",
                "--speed 9 | unknown option --speed",
            })
    void rejectsInvalidOptions(String line, String message) {
        assertThatExceptionOfType(UsageException.class)
                .isThrownBy(() -> DiscoveryBenchmarkOptions.parse(List.of(line.split(" ", -1))))
                .withMessage(message);
    }
}
