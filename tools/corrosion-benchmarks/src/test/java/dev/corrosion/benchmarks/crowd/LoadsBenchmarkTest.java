package dev.corrosion.benchmarks.crowd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.benchmarks.Benchmarks;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("benchmark")
class LoadsBenchmarkTest {

    @Test
    void noWriteArrivesSoonerThanItsPackets() throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        List<String> arguments = List.of("loads", "--only", "document", "--seconds", "2", "--round-trip", "200");

        int status = Benchmarks.run(arguments, new PrintStream(out, true, StandardCharsets.UTF_8), System.err);

        assertThat(status).isZero();
        assertThat(out.toString(StandardCharsets.UTF_8))
                .contains("document.transactions: 10")
                .containsPattern("document\\.p50: \\d{3,}\\.");
    }
}
