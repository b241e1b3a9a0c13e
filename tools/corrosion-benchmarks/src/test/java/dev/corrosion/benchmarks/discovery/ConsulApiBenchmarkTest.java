package dev.corrosion.benchmarks.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.benchmarks.Benchmarks;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("benchmark")
class ConsulApiBenchmarkTest {

    @Test
    void printsAllFigures() throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        List<String> arguments = List.of(
                "consul-api", "--instances", "300", "--registrations", "30", "--watches", "5", "--seconds", "1");

        int status = Benchmarks.run(arguments, new PrintStream(out, true, StandardCharsets.UTF_8), System.err);

        assertThat(status).isZero();
        assertThat(out.toString(StandardCharsets.UTF_8))
                .contains("register.cpu: ", "watch.p50: ", "lookup.service: ", "lookup.services: ", "heap: ");
    }
}
