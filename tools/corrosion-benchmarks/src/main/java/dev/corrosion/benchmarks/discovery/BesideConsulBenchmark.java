package dev.corrosion.benchmarks.discovery;

import static dev.corrosion.benchmarks.discovery.ConsulApiLoad.ASKED;
import static dev.corrosion.benchmarks.discovery.ConsulApiLoad.INSTANCES_OF_SERVICE;
import static dev.corrosion.benchmarks.discovery.ConsulApiLoad.NODES;

import dev.corrosion.benchmarks.support.Benchmark;
import dev.corrosion.benchmarks.support.BenchmarkException;
import dev.corrosion.benchmarks.support.HttpConnection;
import dev.corrosion.benchmarks.support.Program;
import dev.corrosion.benchmarks.support.Programs;
import dev.corrosion.benchmarks.support.Rates;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.springframework.util.StringUtils;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Sends the same requests to three agents of a distribution, and then to three servers of Consul. */
@Command(name = "beside-consul", description = """
        Measures three agents by Consul's API and DNS. Needs wrk and dnsperf.
        """, footer = """
        register.cpu: CPU time of all three nodes for each registration. idle: averages of the nodes, in four times --seconds.
        watch: from a registration to the answer of a blocking query at another node, which for Consul is a follower.
        """)
public final class BesideConsulBenchmark extends Benchmark {

    /** Index for Consul's leader, so that the election does not decide whether the leader is asked or killed. */
    private static final int LEADER = 1;

    private static final String SERVICE_PATH = ConsulApiLoad.healthPath("s0");

    private interface Product {
        Program start(Programs programs, int dnsPort) throws IOException;
    }

    @Option(names = "--corrosion", required = true, description = "bin/corrosion of an unpacked distribution")
    private Path corrosion = Path.of("");

    @Option(names = "--consul", description = "Consul's program, of which three servers then get the same requests")
    private Optional<Path> consul = Optional.empty();

    @Option(
            names = "--registrations",
            paramLabel = INSTANCES_OF_SERVICE + "..2700",
            description = "instances that are registered at once, beside 200 that are watched")
    private int registrations = 2400;

    @Option(names = "--seconds", paramLabel = "1..3600", description = "duration of each measurement of lookups")
    private int seconds = 5;

    @Override
    public void run() throws IOException, InterruptedException {
        List<String> agent = List.of(corrosion.toString(), "agent");
        report.environmentAndLoad();
        measure(
                "agent",
                (programs, dnsPort) ->
                        programs.node(agent, "--corrosion.dns.port=" + dnsPort, "--corrosion.dns.domain=consul"));
        if (consul.isPresent()) {
            Path program = consul.get();
            report.line("consul.version", "%s", Programs.version(program.toString()));
            measure("consul", (programs, dnsPort) -> programs.consul(program, NODES, dnsPort));
        }
    }

    private void measure(String name, Product product) throws IOException, InterruptedException {
        try (Programs programs = new Programs()) {
            Map<Program, Integer> dnsPorts = new HashMap<>();
            List<Program> nodes = new ArrayList<>();
            for (int i = 0; i < NODES; i++) {
                int dnsPort = programs.freePort();
                nodes.add(product.start(programs, dnsPort));
                dnsPorts.put(nodes.get(i), dnsPort);
            }
            for (Program node : nodes) {
                node.await("/v1/catalog/nodes", body -> StringUtils.countOccurrencesOf(body, "\"Node\":") == NODES);
            }
            boolean hasLeader = name.equals("consul");
            if (hasLeader) {
                Collections.swap(nodes, leaderOf(nodes), LEADER);
            }
            idle(name + ".idle-empty", nodes);
            register(name, nodes);
            idle(name + ".idle", nodes);

            Program asked = nodes.get(ASKED);
            lookUp(name + ".lookup.service", asked, SERVICE_PATH);
            lookUp(name + ".lookup.services", asked, "/v1/catalog/services?stale");
            String questions = programs.file("questions", "s0.service.consul A\n");
            reportRate(
                    name + ".lookup.dns",
                    "dnsperf",
                    "-d" + questions,
                    "-s127.0.0.1",
                    "-p" + dnsPorts.get(asked),
                    "-l" + seconds,
                    "-q16");

            if (hasLeader) {
                List<Integer> leaderLast = List.of(
                        nodes.get(0).port(), asked.port(), nodes.get(LEADER).port());
                new ConsulApiLoad(leaderLast).watch("leader").print(name + ".watch-at-leader", report);
            }

            long killed = System.nanoTime();
            nodes.get(0).kill();
            asked.await(SERVICE_PATH, body -> ConsulApiLoad.instancesIn(body) < INSTANCES_OF_SERVICE);
            report.elapsed(name + ".kill-to-gone", killed);
        }
    }

    private static int leaderOf(List<Program> servers) throws IOException {
        for (Program server : servers) {
            if (HttpConnection.fetch(server.port(), "/v1/agent/self").contains("\"leader\":\"true\"")) {
                return servers.indexOf(server);
            }
        }
        throw new BenchmarkException("Consul has lost its leader");
    }

    private void register(String name, List<Program> nodes) throws IOException, InterruptedException {
        ConsulApiLoad load = new ConsulApiLoad(nodes.stream().map(Program::port).toList());
        load.watch("empty").print(name + ".watch-empty", report);
        long cpu = Program.cpuNanos(nodes);
        long begun = System.nanoTime();
        load.registerAll(registrations);
        report.elapsed(name + ".register.time", begun);
        report.line(name + ".register.cpu", "%.1f ms", (Program.cpuNanos(nodes) - cpu) / 1e6 / registrations);
        load.watch("full").print(name + ".watch", report);
    }

    private void idle(String name, List<Program> nodes) throws InterruptedException {
        TimeUnit.SECONDS.sleep(seconds);
        long cpu = Program.cpuNanos(nodes);
        long nanos = TimeUnit.SECONDS.toNanos(3L * seconds);
        TimeUnit.NANOSECONDS.sleep(nanos);
        long resident =
                nodes.stream().mapToLong(node -> node.usage().residentBytes()).sum();
        long threads = nodes.stream().mapToLong(Program::threads).sum();
        report.line(name + ".cpu", "%.1f %%", 100.0 * (Program.cpuNanos(nodes) - cpu) / nanos / NODES);
        report.line(name + ".resident", "%d MiB", (resident / NODES) >> 20);
        report.line(name + ".threads", "%d", threads / NODES);
    }

    private void lookUp(String name, Program node, String path) throws IOException {
        reportRate(name, "wrk", "-t1", "-c8", "-d" + seconds, "http://127.0.0.1:" + node.port() + path);
    }

    private void reportRate(String name, String... command) throws IOException {
        report.line(name, "%d/s", Rates.measure(command));
    }
}
