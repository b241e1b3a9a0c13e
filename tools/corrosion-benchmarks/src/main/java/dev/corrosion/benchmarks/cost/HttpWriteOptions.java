package dev.corrosion.benchmarks.cost;

import dev.corrosion.benchmarks.support.Arguments;
import java.util.List;

/**
 * Options of the benchmark of writes by HTTP.
 *
 * @param seconds duration of each measurement
 * @param rates writes per second
 * @param jvm options of the JVMs
 */
public record HttpWriteOptions(int seconds, List<String> rates, List<String> jvm) {

    public static final String HELP = """
            http-write: writes rows by HTTP to one of three young processes; each of the others has a durable subscriber.
              --seconds N      duration of each measurement (default 20)
              --rates "N ..."  writes per second (default "20 200")
              --jvm "..."      options of the JVMs (default "-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1")
              cpu: CPU time of all three processes for each write, with what they would use without writes.
              write: from the request to its response. event: from the request to the line at a subscriber.
            """;

    public static HttpWriteOptions parse(List<String> arguments) {
        return Arguments.parse(
                arguments,
                given -> new HttpWriteOptions(
                        given.number("--seconds", 20, 1, 3600),
                        given.words("--rates", List.of("20", "200")),
                        given.words("--jvm", List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"))));
    }
}
