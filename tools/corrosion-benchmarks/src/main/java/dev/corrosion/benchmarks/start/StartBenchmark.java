package dev.corrosion.benchmarks.start;

import dev.corrosion.benchmarks.support.Benchmark;
import dev.corrosion.benchmarks.support.BenchmarkException;
import dev.corrosion.benchmarks.support.Program;
import dev.corrosion.benchmarks.support.Programs;
import dev.corrosion.benchmarks.support.Report;
import dev.corrosion.benchmarks.support.TemporaryDirectory;
import dev.corrosion.benchmarks.support.Usage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Starts the application of {@code src/application}, built with each starter, by turns beside a service that already runs. */
@Command(name = "start", description = """
        Measures an application that joins a running fleet on an empty directory, with each starter for discovery.
        """, footer = """
        serves, cpu: medians of the rounds; cpu is the CPU time until the application's first call.
        found, idle, resident: of one further start; found is the time until the other application lists it.
        Further builds with a node, named node-*.jar, take their turns too.
        """)
public final class StartBenchmark extends Benchmark {

    private static final String STATIC = "static";
    private static final String NODE = "node";
    private static final String EUREKA = "eureka";
    private static final int PATIENCE_MINUTES = 3;
    private static final int SETTLE_SECONDS = 3;

    private interface Starter {
        /** Starts the server that the starter needs, if any. */
        Settings prepare(Programs programs, int stockPort) throws IOException, InterruptedException;
    }

    private interface Settings {
        /** Returns the properties of one more application. */
        List<String> next() throws IOException;
    }

    /** An application with the command that starts it, and the running service that it calls. */
    private record Variant(String name, List<String> command, Programs programs, Settings settings, Program stock) {}

    /** The seconds of each round. */
    private record Timing(Variant variant, List<Double> serves, List<Double> cpu) {}

    @Option(
            names = "--jars",
            required = true,
            description = "builds of src/application, of which static.jar and node.jar need no server")
    private Path jars = Path.of("");

    @Option(names = "--corrosion", description = "bin/corrosion of an unpacked distribution, to measure client.jar")
    private Optional<Path> corrosion = Optional.empty();

    @Option(names = "--eureka", description = "jar of a Eureka server, to measure eureka.jar")
    private Optional<Path> eureka = Optional.empty();

    @Option(names = "--consul", description = "Consul's program, to measure consul.jar")
    private Optional<Path> consul = Optional.empty();

    @Option(
            names = "--only",
            description = "some of: static node client eureka consul (default: all that have their server)")
    private @Nullable String only;

    @Option(names = "--rounds", paramLabel = "1..1000", description = "starts of each application, by turns")
    private int rounds = 10;

    @Option(
            names = "--cache",
            description =
                    "bin/java of Java 25 or later, to measure node.jar and eureka.jar with its ahead-of-time cache too")
    private Optional<Path> cachingJava = Optional.empty();

    @Option(
            names = "--idle",
            paramLabel = "1..3600",
            description = "seconds of the idle measurement, and of the pause before it")
    private int idleSeconds = 10;

    @Option(names = "--jvm", description = "JVM options of the processes, separated by spaces")
    private String jvm = "-Xmx256m -XX:+UseSerialGC";

    private Map<String, Starter> starters() {
        Map<String, Starter> starters = new LinkedHashMap<>();
        starters.put(STATIC, (programs, stockPort) -> staticList(stockPort));
        starters.put(NODE, (programs, stockPort) -> programs::memberProperties);
        corrosion.ifPresent(path -> starters.put("client", (programs, stockPort) -> agent(programs, path)));
        eureka.ifPresent(path -> starters.put(EUREKA, (programs, stockPort) -> eureka(programs, path)));
        consul.ifPresent(path -> starters.put("consul", (programs, stockPort) -> consul(programs, path)));
        if (only != null) {
            starters.keySet()
                    .retainAll(choices("--only", only, starters.keySet().toArray()));
        }
        for (String name : starters.keySet()) {
            require(Files.exists(jar(name)), jar(name) + " does not exist: build src/application with -P" + name);
        }
        return starters;
    }

    @Override
    public void run() throws IOException, InterruptedException {
        Map<String, Starter> starters = starters();
        report.environmentAndLoad();
        List<Programs> fleets = new ArrayList<>();
        try (TemporaryDirectory images = TemporaryDirectory.create("corrosion-images")) {
            List<Variant> variants = new ArrayList<>();
            for (Map.Entry<String, Starter> starter : starters.entrySet()) {
                Programs programs = new Programs();
                fleets.add(programs);
                variants.addAll(prepare(starter.getKey(), starter.getValue(), programs, images.path()));
            }
            TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
            measureByTurns(variants);
            for (Variant variant : variants) {
                measureRunning(variant);
            }
        } finally {
            fleets.forEach(Programs::close);
        }
    }

    /** Starts the fleet of a starter, and returns the applications that join it. */
    private List<Variant> prepare(String name, Starter starter, Programs programs, Path images)
            throws IOException, InterruptedException {
        int stockPort = programs.freePort();
        Settings settings = starter.prepare(programs, stockPort);
        Program stock = start(programs, command(jar(name)), "stock", stockPort, settings.next());
        stock.await("/instances/stock", "1"::equals);
        stock.await("/order");

        Map<String, List<String>> commands = new LinkedHashMap<>(Map.of(name, command(jar(name))));
        try (Stream<Path> files = Files.list(jars)) {
            files.map(file -> file.getFileName().toString())
                    .filter(file -> name.equals(NODE) && file.startsWith(NODE + "-") && file.endsWith(".jar"))
                    .sorted()
                    .forEach(file -> commands.put(file.replace(".jar", ""), command(jars.resolve(file))));
        }
        if (cachingJava.isPresent() && List.of(NODE, EUREKA).contains(name)) {
            Path image = images.resolve(name);
            commands.put(name + ".cached", cache(cachingJava.get().toString(), name, image, programs, settings));
        }
        return commands.entrySet().stream()
                .map(command -> new Variant(command.getKey(), command.getValue(), programs, settings, stock))
                .toList();
    }

    /** Unpacks an application and trains its cache, as the build of an image does. Returns the command that uses the cache. */
    private List<String> cache(String java, String name, Path image, Programs programs, Settings settings)
            throws IOException, InterruptedException {
        String output = Programs.output(
                java, "-Djarmode=tools", "-jar", jar(name).toString(), "extract", "--destination", image.toString());
        Path unpacked = image.resolve(jar(name).getFileName());
        if (!Files.exists(unpacked)) {
            throw new BenchmarkException("cannot unpack " + jar(name) + ": " + output);
        }
        Path cache = image.resolve("classes");
        List<String> train = command(java, unpacked, "-XX:AOTCacheOutput=" + cache, "-Dspring.context.exit=onRefresh");
        Program training = start(programs, train, "training", programs.freePort(), settings.next());
        if (!training.process().waitFor(PATIENCE_MINUTES, TimeUnit.MINUTES) || !Files.exists(cache)) {
            throw training.failure("has written no cache; --cache needs Java 25 or later");
        }
        return command(java, unpacked, "-XX:AOTCache=" + cache, "-XX:AOTMode=on");
    }

    private void measureByTurns(List<Variant> variants) throws IOException, InterruptedException {
        List<Timing> timings = variants.stream()
                .map(variant -> new Timing(variant, new ArrayList<>(), new ArrayList<>()))
                .toList();
        List<Timing> order = new ArrayList<>(timings);
        for (int round = 0; round < rounds; round++) {
            for (Timing timing : order) {
                long begun = System.nanoTime();
                Program orders = start(timing.variant(), "orders");
                orders.await("/level");
                timing.serves().add((System.nanoTime() - begun) / 1e9);
                orders.await("/order");
                timing.cpu().add(orders.usage().cpuNanos() / 1e9);
                stop(orders);
            }
            Collections.rotate(order, 1); // so that no application always begins a round
        }
        Map<String, Double> medians = new LinkedHashMap<>();
        for (Timing timing : timings) {
            String name = timing.variant().name();
            List<Double> sorted = timing.serves().stream().sorted().toList();
            medians.put(name, Report.median(sorted));
            report.line(name + ".serves", "%.1f s", Report.median(sorted));
            report.line(
                    name + ".serves.quartiles", "%.2f to %.2f s", sorted.get(rounds / 4), sorted.get(3 * rounds / 4));
            report.line(name + ".cpu", "%.1f s", Report.median(timing.cpu()));
        }
        for (String kind : List.of("", ".cached")) {
            Double node = medians.get(NODE + kind);
            Double eureka = medians.get(EUREKA + kind);
            if (node != null && eureka != null) {
                report.line(NODE + kind + ".ratio to eureka", "%.2f", node / eureka);
            }
        }
    }

    private void measureRunning(Variant variant) throws IOException, InterruptedException {
        String name = variant.name();
        String service = "found-" + name.replace('.', '-'); // no cache of a registry has this name yet
        long begun = System.nanoTime();
        Program orders = start(variant, service);
        orders.await("/order");
        if (!name.equals(STATIC)) {
            variant.stock().await("/instances/" + service, "1"::equals);
            report.elapsed(name + ".found", begun);
        }

        TimeUnit.SECONDS.sleep(idleSeconds);
        Usage before = orders.usage();
        TimeUnit.SECONDS.sleep(idleSeconds);
        Usage after = orders.usage();
        report.line(name + ".idle", "%.1f %%", after.cpuPercentSince(before));
        report.line(name + ".resident", "%d MiB", after.residentBytes() >> 20);
        stop(orders);
    }

    /** A killed node would stay in the fleet as a member that is down. */
    private static void stop(Program application) throws InterruptedException {
        application.process().destroy();
        if (!application.process().waitFor(PATIENCE_MINUTES, TimeUnit.MINUTES)) {
            throw application.failure("does not stop");
        }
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
        start(programs, command(server), EUREKA, port, properties).await("/eureka/apps");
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

    private List<String> command(Path jar) {
        return command(Programs.JAVA, jar);
    }

    private List<String> command(String java, Path jar, String... options) {
        // A killed application leaves its temporary files, so they go into its own directory.
        List<String> command = new ArrayList<>(List.of(java, "-Djava.io.tmpdir=."));
        command.addAll(words(jvm));
        command.addAll(List.of(options));
        command.addAll(List.of("-jar", jar.toString()));
        return command;
    }

    private static Program start(Variant variant, String service) throws IOException {
        Programs programs = variant.programs();
        return start(
                programs,
                variant.command(),
                service,
                programs.freePort(),
                variant.settings().next());
    }

    private static Program start(
            Programs programs, List<String> java, String service, int port, List<String> properties)
            throws IOException {
        List<String> command = new ArrayList<>(java);
        command.add("--spring.application.name=" + service);
        command.addAll(List.of("--server.address=127.0.0.1", "--server.port=" + port));
        command.addAll(properties);
        return programs.start(port, command);
    }

    private Path jar(String starter) {
        return jars.resolve(starter + ".jar");
    }
}
