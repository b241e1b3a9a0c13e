package dev.corrosion.benchmarks.start;

import dev.corrosion.benchmarks.support.Arguments;
import dev.corrosion.benchmarks.support.Program;
import dev.corrosion.benchmarks.support.Programs;
import dev.corrosion.benchmarks.support.Report;
import dev.corrosion.benchmarks.support.Usage;
import dev.corrosion.benchmarks.support.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Starts the application of {@code src/application}, built with one starter after the other, beside a service that already runs. */
public final class StartBenchmark {

    public static final String HELP = """
            start: measures an application that joins a running fleet on an empty directory, with each starter for discovery.

              --jars DIRECTORY  builds of src/application, of which static.jar and node.jar need no server (required)
              --corrosion PATH  bin/corrosion of an unpacked distribution, to measure client.jar
              --eureka JAR      a Eureka server, to measure eureka.jar
              --consul PATH     Consul's program, to measure consul.jar
              --only "..."      some of: static node client eureka consul (default all that have their server)
              --idle N          seconds of the idle measurement, and of the pause before it (default 10)
              --jvm OPTIONS     options of the JVMs (default -Xmx256m -XX:+UseSerialGC)

            cpu: CPU time until the application's first call. found: time until the other application lists it.
            """;

    private static final String STATIC = "static";
    private static final int SETTLE_SECONDS = 3;

    private interface Starter {
        /** Starts the server that the starter needs, if any. */
        Settings prepare(Programs programs, int stockPort) throws IOException, InterruptedException;
    }

    private interface Settings {
        /** Returns the properties of one more application. */
        List<String> next() throws IOException;
    }

    private final Map<String, Starter> starters = new LinkedHashMap<>();
    private final Path jars;
    private final int idleSeconds;
    private final List<String> jvm;
    private final Report report;

    public StartBenchmark(Arguments given, Report report) {
        this.jars = given.requiredPath("--jars");
        this.idleSeconds = given.number("--idle", 10, 1, 3600);
        this.jvm = given.words("--jvm", List.of("-Xmx256m", "-XX:+UseSerialGC"));
        this.report = report;
        starters.put(STATIC, (programs, stockPort) -> staticList(stockPort));
        starters.put("node", (programs, stockPort) -> programs::memberProperties);
        given.path("--corrosion")
                .ifPresent(path -> starters.put("client", (programs, stockPort) -> agent(programs, path)));
        given.path("--eureka")
                .ifPresent(path -> starters.put("eureka", (programs, stockPort) -> eureka(programs, path)));
        given.path("--consul")
                .ifPresent(path -> starters.put("consul", (programs, stockPort) -> consul(programs, path)));
        starters.keySet().retainAll(given.choices("--only", List.copyOf(starters.keySet())));
        for (String name : starters.keySet()) {
            if (!Files.exists(jar(name))) {
                throw new UsageException(jar(name) + " does not exist: build src/application with -P" + name);
            }
        }
    }

    public void run() throws IOException, InterruptedException {
        report.environment();
        report.load();
        for (Map.Entry<String, Starter> starter : starters.entrySet()) {
            try (Programs programs = new Programs()) {
                measure(starter.getKey(), starter.getValue(), programs);
            }
        }
    }

    private void measure(String name, Starter starter, Programs programs) throws IOException, InterruptedException {
        int stockPort = programs.freePort();
        Settings settings = starter.prepare(programs, stockPort);
        Program stock = start(programs, jar(name), "stock", stockPort, settings.next());
        stock.await("/instances/stock", "1"::equals);
        stock.await("/order");
        TimeUnit.SECONDS.sleep(SETTLE_SECONDS);

        long begun = System.nanoTime();
        Program orders = start(programs, jar(name), "orders", programs.freePort(), settings.next());
        orders.await("/level");
        report.elapsed(name + ".serves", begun);
        orders.await("/order");
        report.line(name + ".cpu", "%.1f s", orders.usage().cpuNanos() / 1e9);
        if (!name.equals(STATIC)) {
            stock.await("/instances/orders", "1"::equals);
            report.elapsed(name + ".found", begun);
        }

        TimeUnit.SECONDS.sleep(idleSeconds);
        Usage before = orders.usage();
        TimeUnit.SECONDS.sleep(idleSeconds);
        Usage after = orders.usage();
        report.line(name + ".idle", "%.1f %%", after.cpuPercentSince(before));
        report.line(name + ".resident", "%d MiB", after.residentBytes() >> 20);
    }

    private static Settings staticList(int stockPort) {
        return () ->
                List.of("--spring.cloud.discovery.client.simple.instances.stock[0].uri=http://127.0.0.1:" + stockPort);
    }

    private static Settings agent(Programs programs, Path corrosion) throws IOException, InterruptedException {
        Program agent = programs.node(List.of(corrosion.toString(), "agent"));
        agent.await("/v1/ready");
        return () -> List.of(
                "--corrosion.agent=http://127.0.0.1:" + agent.port(), "--corrosion.discovery.hostname=127.0.0.1");
    }

    private Settings eureka(Programs programs, Path server) throws IOException, InterruptedException {
        int port = programs.freePort();
        List<String> properties = List.of(
                "--eureka.instance.hostname=127.0.0.1",
                "--eureka.client.service-url.defaultZone=http://127.0.0.1:" + port + "/eureka/");
        start(programs, server, "eureka", port, properties).await("/eureka/apps");
        return () -> properties;
    }

    private static Settings consul(Programs programs, Path consul) throws IOException, InterruptedException {
        Program server = programs.consul(consul, 1, programs.freePort());
        server.await("/v1/catalog/nodes");
        return () -> List.of(
                "--spring.cloud.consul.host=127.0.0.1",
                "--spring.cloud.consul.port=" + server.port(),
                "--spring.cloud.consul.discovery.hostname=127.0.0.1",
                "--spring.cloud.consul.discovery.query-passing=true");
    }

    private Program start(Programs programs, Path jar, String service, int port, List<String> properties)
            throws IOException {
        // A killed application leaves its temporary files, so they go into its own directory.
        List<String> command = new ArrayList<>(List.of(Programs.JAVA, "-Djava.io.tmpdir=."));
        command.addAll(jvm);
        command.addAll(List.of("-jar", jar.toString(), "--spring.application.name=" + service));
        command.addAll(List.of("--server.address=127.0.0.1", "--server.port=" + port));
        command.addAll(properties);
        return programs.start(port, command);
    }

    private Path jar(String starter) {
        return jars.resolve(starter + ".jar");
    }
}
