package dev.corrosion.benchmarks.figures;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.benchmarks.support.BenchmarkException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class FigureTableTest {

    private final FigureTable table = FigureTable.parse(
                    "$ calls --only a b --consul --haproxy\n| {own.time} | {consul.failed} |\n")
            .get(0);

    @Test
    void passesOnOnlyTheProgramsThatArePresent() {
        assertThat(table.arguments(Map.of("consul", Path.of("my consul"))))
                .containsExactly("calls", "--only", "a b", "--consul", "my consul");
    }

    @Test
    void takesTheRoundedNumberAndItsUnit() {
        assertThat(table.fill("own.time: 3412.77 ms, worst node\nconsul.failed: 20 of 1000\n", Set.of("consul")))
                .isEqualTo("| 3410 ms | 20 |");
    }

    @Test
    void onlyAnAbsentProductMayLackAResult() {
        assertThat(table.fill("own.time: 2.0 s\n", Set.of())).isEqualTo("| 2 s | - |");
        assertThatThrownBy(() -> table.fill("own.time: 2.0 s\n", Set.of("consul")))
                .isInstanceOf(BenchmarkException.class)
                .hasMessageContaining("consul.failed");
    }

    @Test
    void theManualHasEachTable() throws IOException {
        String page = Files.readString(Path.of("../../docs/reference/performance.md"));

        assertThat(FiguresBenchmark.tables()).isNotEmpty().allSatisfy(printed -> assertThat(page)
                .containsPattern(Arrays.stream(printed.rows().split("\\{[^}]+}", -1))
                        .map(Pattern::quote)
                        .collect(Collectors.joining("[-\\d][^|]*"))));
    }
}
