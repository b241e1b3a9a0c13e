package dev.corrosion.benchmarks.discovery;

import dev.corrosion.benchmarks.support.Arguments;
import java.util.List;

/**
 * Options of the benchmark of Consul's API.
 *
 * @param instances size of the catalogue at the end
 * @param registrations those of the instances that are registered through the API; the others are written by SQL
 * @param watches blocking queries for services that do not change
 * @param seconds duration of each measurement of lookups
 * @param jvm options of the JVMs
 */
public record ConsulApiOptions(int instances, int registrations, int watches, int seconds, List<String> jvm) {

    public static final String HELP = """
            consul-api: registers instances, ten of a service, with three young processes by Consul's API, and looks them up.
              --instances N      size of the catalogue (default 2600)
              --registrations N  how many of them are registered by the API, the others by SQL (default 2400)
              --watches N        blocking queries that wait meanwhile at the node that is asked (default 0)
              --seconds N        duration of each measurement of lookups (default 5)
              --jvm "..."        options of the JVMs (default "-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1")
              register.cpu: CPU time of all three processes for each registration.
              watch: from a registration to the answer of a blocking query at another node.
            """;

    public static ConsulApiOptions parse(List<String> arguments) {
        return Arguments.parse(arguments, given -> {
            int registrations = given.number("--registrations", 2400, 10, 2700);
            return new ConsulApiOptions(
                    given.number("--instances", 2600, registrations, 1_000_000),
                    registrations,
                    given.number("--watches", 0, 0, 999),
                    given.number("--seconds", 5, 1, 3600),
                    given.words("--jvm", List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")));
        });
    }
}
