package dev.corrosion.benchmarks.interfaces;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.benchmarks.Benchmarks;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class InterfacesBenchmarkTest {

    @Test
    void timesEachOperationThroughEachInterface() throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        List<String> arguments = List.of(
                "interfaces", "--tables", "1 4", "--rows", "200", "--rounds", "1", "--warm-up", "1", "--millis", "1");

        int status = Benchmarks.run(arguments, new PrintStream(out, true, StandardCharsets.UTF_8), System.err);

        assertThat(status).isZero();
        String printed = out.toString(StandardCharsets.UTF_8);
        for (String operation : List.of("read", "page", "write", "batch", "update", "subscribe")) {
            for (String way : List.of("sqlite", "core", "template", "jdbc", "jpa", "client", "http", "postgres")) {
                assertThat(printed).contains(operation + ", " + way + ", 4 tables, 200 rows: ");
            }
        }
        assertThat(printed).contains("most tables to fewest, worst ratio: ");
    }
}
