package dev.corrosion.benchmarks.crowd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.benchmarks.Benchmarks;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@Tag("benchmark")
class CrowdBenchmarkTest {

    @Test
    @EnabledOnOs(OS.LINUX)
    void countsOnlyReachableNodesOnSlowClocks() throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        List<String> arguments = new ArrayList<>(List.of("crowd", "--phases", "load outage crash region"));
        arguments.addAll(List.of("--nodes", "20", "--regions", "4", "--slow", "2", "--writes", "1", "--idle", "1"));

        int status = Benchmarks.run(arguments, new PrintStream(out, true, StandardCharsets.UTF_8), System.err);

        assertThat(status).isZero();
        assertThat(out.toString(StandardCharsets.UTF_8))
                .contains("load.events: 80", "outage.views whole: ", "crash.down: ", "region.healthy members DOWN: 0");
    }

    @Test
    void countsOneEventForEachWriteAndNode() throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        List<String> arguments = List.of("crowd", "--nodes", "20", "--regions", "4", "--writes", "3", "--idle", "1");

        int status = Benchmarks.run(arguments, new PrintStream(out, true, StandardCharsets.UTF_8), System.err);

        assertThat(status).isZero();
        assertThat(out.toString(StandardCharsets.UTF_8).lines())
                .contains(
                        "writes.events: 60",
                        "writes at the death.events: 45",
                        "writes after the replacement.events: 60");
    }
}
