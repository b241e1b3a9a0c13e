package dev.corrosion.benchmarks.calls;

import dev.corrosion.benchmarks.discovery.ConsulApiLoad;
import dev.corrosion.benchmarks.discovery.ConsulApiNode;
import dev.corrosion.benchmarks.support.Benchmark;
import dev.corrosion.benchmarks.support.HttpConnection;
import dev.corrosion.benchmarks.support.Nodes;
import dev.corrosion.benchmarks.support.ProcessGroup;
import dev.corrosion.benchmarks.support.Programs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Counts the calls that fail while one of five instances misbehaves and stays registered. */
@Command(name = "calls", description = """
        Calls five instances 100 times a second through a Spring application, while one of them misbehaves.
        """, footer = """
        failed: calls without status 200 within 1 s. repeated: requests beyond the first of a call that reached an instance.
        late-share: the faulty instance's share of the requests in the last quarter; an equal share is 0.20.
        """)
public final class CallsBenchmark extends Benchmark {

    static final int INSTANCES = 5;
    static final Duration DEADLINE = Duration.ofSeconds(1);

    private static final int RATE = 100;
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1) / RATE;
    private static final int FAULT_LEAD_MILLIS = 50;
    private static final int MAX_FIRST_CALLS = 60;
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final List<String> JVM = List.of("-Xmx256m", "-XX:TieredStopAtLevel=1");

    private static final String HAPROXY = """
            listen calls
              mode http
              monitor-uri /ready
              timeout connect 500ms
              timeout client 30s
              timeout server 1s
              balance leastconn
              retries 2
              option redispatch 1
              retry-on conn-failure 503
              default-server check inter 2s observe layer7 error-limit 5 on-error mark-down
            """;

    /** Load balancer under test. */
    private interface Balancer {
        /** Makes the instances of a service known, and returns the port that takes the calls. */
        int serve(String service, List<Instance> instances) throws IOException, InterruptedException;
    }

    @Option(names = "--clients", description = "some of rest (RestClient) and web (WebClient)")
    private String clientNames = "rest web";

    @Option(names = "--scenarios", description = "some of the scenarios")
    private String scenarioNames = all(Scenario.values());

    @Option(names = "--seconds", paramLabel = "1..3600", description = "duration of each scenario")
    private int seconds = 20;

    @Option(names = "--haproxy", description = "HAProxy's program, which then gets the same calls")
    private Optional<Path> haproxy = Optional.empty();

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private List<Scenario> scenarios = List.of();

    @Override
    public void run() throws IOException, InterruptedException {
        List<String> clients = choices("--clients", clientNames, "rest", "web");
        scenarios = choices("--scenarios", scenarioNames, Scenario.values());
        report.environmentAndLoad();
        try {
            for (String client : clients) {
                throughApplication(client);
            }
            if (haproxy.isPresent()) {
                throughHaproxy(haproxy.get().toString());
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private void throughApplication(String client) throws IOException, InterruptedException {
        try (ProcessGroup processes = new ProcessGroup("corrosion-calls", JVM, PATIENCE)) {
            int agent = Integer.parseInt(processes.join(ConsulApiNode.COMMAND)[1]);
            int caller = Integer.parseInt(processes.join(Caller.COMMAND)[1]);
            playScenarios(client, (service, instances) -> {
                try (HttpConnection connection = new HttpConnection(agent)) {
                    for (Instance instance : instances) {
                        ConsulApiLoad.register(connection, service, instance.port(), "127.0.0.1", instance.port());
                    }
                }
                processes.ask(1, "await-service " + service);
                return caller;
            });
        }
    }

    private void throughHaproxy(String program) throws IOException, InterruptedException {
        report.line("haproxy.version", "%s", Programs.version(program));
        try (Programs programs = new Programs()) {
            playScenarios("haproxy", (service, instances) -> {
                int port = programs.freePort();
                String servers = instances.stream()
                        .map(instance -> "  server s" + instance.port() + " 127.0.0.1:" + instance.port() + "\n")
                        .collect(Collectors.joining());
                String file = programs.file(service + ".cfg", HAPROXY + "  bind 127.0.0.1:" + port + "\n" + servers);
                programs.start(port, List.of(program, "-db", "-f", file)).await("/ready");
                return port;
            });
        }
    }

    /** Each scenario has a service of its own, so that the balancer remembers no earlier fault. */
    private void playScenarios(String client, Balancer balancer) throws IOException, InterruptedException {
        for (Scenario scenario : scenarios) {
            List<Instance> instances = new ArrayList<>();
            try {
                while (instances.size() < INSTANCES) {
                    instances.add(new Instance());
                }
                play(client, scenario, balancer.serve(scenario.toString(), instances), instances);
            } finally {
                for (Instance instance : instances) {
                    instance.close();
                }
            }
        }
    }

    private void play(String client, Scenario scenario, int port, List<Instance> instances)
            throws IOException, InterruptedException {
        String path = "/" + client + "/" + scenario;
        // The first calls load many classes and may miss the deadline. Calls at the full rate would pile up.
        for (int attempt = 1; !call(port, "GET", path + "/first"); attempt++) {
            if (attempt == MAX_FIRST_CALLS) {
                throw new IOException("No call of " + path + " succeeded, although all instances are healthy");
            }
        }
        int calls = RATE * seconds;
        int warmUpCalls = scenario == scenarios.get(0) ? calls : calls / 4;
        send(port, scenario.method, path + "/warm-", warmUpCalls).forEach(CompletableFuture::join);
        for (Instance instance : instances.subList(0, scenario.faultyInstances)) {
            instance.become(scenario.fault);
        }
        Thread.sleep(FAULT_LEAD_MILLIS);

        List<CompletableFuture<Boolean>> results = send(port, scenario.method, path + "/measured-early-", calls / 10);
        if (scenario == Scenario.RECOVERS) {
            instances.get(0).become(Instance.Behaviour.HEALTHY);
        }
        results.addAll(send(port, scenario.method, path + "/measured-", calls - results.size()));
        long lastQuarter = System.nanoTime() - calls * INTERVAL_NANOS / 4;

        String name = client + "." + scenario;
        long failed = results.stream().filter(succeeded -> !succeeded.join()).count();
        report.line(name + ".failed", "%d of %d", failed, calls);
        reportRequests(name, instances, lastQuarter);
    }

    private void reportRequests(String name, List<Instance> instances, long lastQuarter) {
        List<Instance.Request> requests = instances.stream()
                .flatMap(Instance::requests)
                .filter(request -> request.path().contains("/measured-"))
                .toList();
        long distinct = requests.stream().map(Instance.Request::path).distinct().count();
        report.line(name + ".requests", "%.2f a call", (double) requests.size() / (RATE * seconds));
        report.line(name + ".repeated", "%d", requests.size() - distinct);
        Predicate<Instance.Request> late = request -> request.nanoTime() - lastQuarter > 0;
        long lateAtFirst = instances.get(0).requests().filter(late).count();
        long lateAtAll = requests.stream().filter(late).count();
        report.line(name + ".late-share", "%.2f", (double) lateAtFirst / Math.max(1, lateAtAll));
    }

    /** Begins calls at a constant rate, whether or not earlier calls have ended. Each result says whether the call succeeded. */
    private List<CompletableFuture<Boolean>> send(int port, String method, String prefix, int count) {
        List<CompletableFuture<Boolean>> results = new ArrayList<>();
        long begun = System.nanoTime();
        for (int i = 1; i <= count; i++) {
            String path = prefix + i;
            results.add(CompletableFuture.supplyAsync(() -> call(port, method, path), threads));
            Nodes.sleepUntil(begun + i * INTERVAL_NANOS);
        }
        return results;
    }

    private static boolean call(int port, String method, String path) {
        long begun = System.nanoTime();
        try (HttpConnection connection = new HttpConnection(port, DEADLINE)) {
            connection.send(method, path, "");
            connection.receive();
            return System.nanoTime() - begun <= DEADLINE.toNanos();
        } catch (IOException e) {
            return false;
        }
    }
}
