package dev.corrosion.benchmarks.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.benchmarks.Benchmarks;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class BackupBenchmarkTest {

    @Test
    void printsAllFigures() throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        List<String> arguments = List.of("backup", "--megabytes", "2", "--rounds", "1");

        int status = Benchmarks.run(arguments, new PrintStream(out, true, StandardCharsets.UTF_8), System.err);

        assertThat(status).isZero();
        assertThat(out.toString(StandardCharsets.UTF_8))
                .contains("write without backup.p99: ", "write during backup.p99: ", "ratio: ");
    }
}
