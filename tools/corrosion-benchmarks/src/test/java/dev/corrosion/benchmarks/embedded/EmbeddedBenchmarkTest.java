package dev.corrosion.benchmarks.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.benchmarks.Benchmarks;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class EmbeddedBenchmarkTest {

    @Test
    void measuresBothProducts() throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);

        int status = Benchmarks.run(List.of("embedded", "--warm-up", "1", "--rounds", "1", "--seconds", "1"), out, out);

        String printed = bytes.toString(StandardCharsets.UTF_8);
        assertThat(status).as(printed).isZero();
        for (String product : List.of("corrosion", "hazelcast")) {
            for (String figure : List.of("heard.p50", "heard.p99", "cpu.writer", "cpu.listener", "rate")) {
                assertThat(printed).containsPattern("(?m)^" + product + "\\." + figure + ": [0-9.]*[1-9]");
            }
        }
    }
}
