package dev.corrosion.benchmarks.calls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.benchmarks.Benchmarks;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("benchmark")
class CallsBenchmarkTest {

    @Test
    void countsEachFailedCallAndNoRepeatedPost() throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        List<String> arguments =
                List.of("calls", "--clients", "rest", "--scenarios", "reset all-fail", "--seconds", "1");

        int status = Benchmarks.run(arguments, new PrintStream(out, true, StandardCharsets.UTF_8), System.err);

        assertThat(status).isZero();
        assertThat(out.toString(StandardCharsets.UTF_8).lines())
                .contains("rest.reset.repeated: 0", "rest.all-fail.failed: 100 of 100");
    }
}
