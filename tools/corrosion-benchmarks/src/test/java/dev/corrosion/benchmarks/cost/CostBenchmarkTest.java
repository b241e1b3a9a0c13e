package dev.corrosion.benchmarks.cost;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.benchmarks.Benchmarks;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("benchmark")
class CostBenchmarkTest {

    @Test
    void printsAllFigures() throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        List<String> arguments = List.of("cost", "--rounds", "1", "--seconds", "2", "--rows", "2000", "--rates", "20");

        int status = Benchmarks.run(arguments, new PrintStream(out, true, StandardCharsets.UTF_8), System.err);

        assertThat(status).isZero();
        assertThat(out.toString(StandardCharsets.UTF_8))
                .contains(
                        "idle %: ",
                        "20/s receiver ms: ", "20/s writer ms: ", "rows arrived s: ", "join from listener s: ");
    }
}
