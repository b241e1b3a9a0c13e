package dev.corrosion.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.benchmarks.support.Benchmark;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BenchmarksTest {

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @Test
    void readsOptionsInAnyOrderAndUsesDefaultsForTheOthers() {
        assertThat(parse("discovery", "--nodes", "4", "--kills", "0", "--nodes", "50"))
                .extracting("nodes", "kills", "rounds")
                .containsExactly(50, 0, 200);
        assertThat(parse("subscriptions", "--counts", "5,6")).hasFieldOrPropertyWithValue("counts", List.of(5, 6));
        assertThat(parse("figures", "--only", "start", "--jars", "", "--corrosion", "."))
                .extracting("only", "jars")
                .containsExactly("start", Path.of("").toAbsolutePath());
    }

    @ParameterizedTest
    @ValueSource(strings = {"-Xmx256m -XX:+UseSerialGC", "--enable-preview", "-Da=b", "", "@pom.xml"})
    void takesValueAsItIs(String value) {
        assertThat(parse("discovery", "--jvm", value, "--nodes", "3")).hasFieldOrPropertyWithValue("jvm", value);
    }

    @Test
    void splitsValuesIntoWords() {
        assertThat(Benchmark.words(" -Xmx1g  -Da=b ")).containsExactly("-Xmx1g", "-Da=b");
        assertThat(Benchmark.words("")).isEmpty();
        assertThat(Benchmark.choices("--only", "3 1", 1, 2, 3)).containsExactly(1, 3);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "discovery --nodes 1 | --nodes must be from 2 to 50",
                "discovery --nodes 51 | --nodes must be from 2 to 50",
                "discovery --nodes x | is not an int",
                "discovery --nodes | Missing required parameter",
                "discovery --speed 9 | Unknown option",
                "store --rows 0 | --rows must be from 1 to",
                "simulate --loss 2 | --loss must be",
                "crowd --consul absent | absent does not exist",
                "growth | Missing required option",
                "stream-heap --only jetty | --only must be one or more of webflux webmvc",
                "interfaces --rows many | --rows must be numbers",
                "market | market",
            })
    void rejectsInvalidOptions(String line, String message) throws Exception {
        assertThat(run(line.split(" ", -1))).isEqualTo(2);

        assertThat(err.toString(StandardCharsets.UTF_8)).contains(message, "see --help");
        assertThat(out.size()).isZero();
    }

    @Test
    void helpListsTheOptionsOfEachBenchmark() throws Exception {
        assertThat(run("--help")).isZero();

        assertThat(out.toString(StandardCharsets.UTF_8))
                .contains("bench figures", "--nodes 2..50", "Default: -Xmx256m -XX:+UseSerialGC", "whole at 99.9 %.");
    }

    private int run(String... arguments) throws Exception {
        return Benchmarks.run(
                List.of(arguments),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8));
    }

    private static Benchmark parse(String... arguments) {
        return Commands.parse(List.of(arguments), System.err);
    }
}
