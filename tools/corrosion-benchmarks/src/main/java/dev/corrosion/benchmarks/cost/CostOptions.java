package dev.corrosion.benchmarks.cost;

import dev.corrosion.benchmarks.support.Arguments;
import java.util.List;

/**
 * Options of the benchmark of costs.
 *
 * @param baseline jar of another build of the core, which is measured by turns; empty for none
 * @param rounds number of clusters of each build
 * @param seconds duration of each measurement
 * @param warmUp seconds with 1000 writes each, after which CPU times are measured again; 0 for none
 * @param rows number of rows that are written at once
 * @param rates writes per second
 * @param jvm options of the JVMs
 */
public record CostOptions(
        String baseline, int rounds, int seconds, int warmUp, int rows, List<String> rates, List<String> jvm) {

    public static final String HELP = """
            cost: measures what the nodes of a small cluster cost.

              --baseline JAR   corrosion-core of another build, which is measured by turns
              --rounds N       clusters of each build (default 3)
              --seconds N      duration of each measurement (default 30)
              --warm-up N      seconds with 1000 writes each, after which idle, writer and receiver are measured again
                               (default 30; 0: only in young processes)
              --rows N         rows that are written at once, 1000 in a transaction (default 100000)
              --rates "N ..."  writes per second (default "20 200")
              --jvm "..."      options of the JVMs (default "-Xmx256m")

            idle: CPU time of a node without writes, in percent of a core.
            writer, receiver: CPU time for each write, without that of an idle node.
            """;

    public static CostOptions parse(List<String> arguments) {
        return Arguments.parse(
                arguments,
                given -> new CostOptions(
                        given.value("--baseline", "", text -> text),
                        given.number("--rounds", 3, 1, 100),
                        given.number("--seconds", 30, 1, 3600),
                        given.number("--warm-up", 30, 0, 3600),
                        given.number("--rows", 100_000, 0, 10_000_000),
                        given.words("--rates", List.of("20", "200")),
                        given.words("--jvm", List.of("-Xmx256m"))));
    }
}
