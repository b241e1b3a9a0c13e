package dev.corrosion.benchmarks.users;

import dev.corrosion.benchmarks.support.Arguments;
import dev.corrosion.benchmarks.support.ProcessGroup;
import dev.corrosion.benchmarks.support.Report;
import dev.corrosion.benchmarks.support.Target;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Measures live queries from a write on one node to the clients of a WebFlux application on another. */
public final class WebFluxBenchmark {

    public static final String HELP = """
            webflux: measures an application that sends the query "latest" of the benchmark "users" as server-sent events.
            A second process has the clients, each with its own connection, and the node that writes.

              --clients N      number of clients; both processes need as many file descriptors (default 5000)
              --only NAMES     shared: all clients watch one room, with one write a second; own: each watches another
              --rate N         writes a second for "own" (default 50)
              --seconds N      duration of each case, after a warm-up of half that time (default 20)
              --jvm OPTIONS    options of the processes (default: as for "users")

            connect: time until all clients, which begin at once, have their first result.
            reconnect: the same when all close their connections and open new ones; the median of three.
            cpu, heap: of the application.
            p50, p99: time from the call of write() until a client has the event, over all clients that it concerns.
            The benchmark fails if a stream ends, or if a client's last event differs from the data of the writing node.
            """;

    private static final int CLIENTS = 0;
    private static final int APPLICATION = 1;
    private static final int RECONNECTS = 3;

    private final int clients;
    private final List<String> cases;
    private final int rate;
    private final int seconds;
    private final List<String> jvm;
    private final Report report;

    public WebFluxBenchmark(Arguments given, Report report) {
        this.clients = given.number("--clients", 5000, 1, 20_000);
        this.cases = given.choices("--only", List.of("shared", "own"));
        this.rate = given.number("--rate", 50, 1, 10_000);
        this.seconds = given.number("--seconds", 20, 1, 300);
        this.jvm = given.words("--jvm", UsersBenchmark.JVM);
        this.report = report;
    }

    public void run() throws IOException {
        report.environment();
        report.load();
        try (ProcessGroup group = new ProcessGroup("webflux", jvm, UsersBenchmark.PATIENCE)) {
            group.join(WebFluxClients.COMMAND);
            group.ask(CLIENTS, "fill " + clients);
            String port = group.join(WebFluxApplication.COMMAND)[1];
            group.ask(APPLICATION, "copy " + clients);
            group.ask(CLIENTS, "connect " + port + " 1 1"); // loads the classes
            for (String name : cases) {
                group.ask(CLIENTS, "disconnect");
                group.ask(APPLICATION, "idle");
                measure(group, name, port);
            }
        }
        report.targets(List.of(Target.atMost("own p99", 50, "%.1f ms")));
    }

    private void measure(ProcessGroup group, String name, String port) {
        boolean shared = name.equals("shared");
        String request = "connect " + port + " " + clients + " " + (shared ? 1 : clients);
        long heap = Long.parseLong(group.ask(APPLICATION, "heap"));
        connect(group, name + ".connect", request, 1);
        long grown = Long.parseLong(group.ask(APPLICATION, "heap")) - heap;
        report.line(name + ".heap", "%.1f kB for each client", grown / 1e3 / clients);

        Writes writes = Writes.measure(group, CLIENTS, APPLICATION, shared ? 1 : rate, seconds);
        writes.print(name, report);
        report.result(name + " p99", writes.p99());
        group.ask(CLIENTS, "verify");

        connect(group, name + ".reconnect", request, RECONNECTS);
        group.ask(CLIENTS, "write " + (shared ? 1 : rate) + " 1");
        report.line(name + ".verified", "%s results", group.ask(CLIENTS, "verify"));
    }

    private void connect(ProcessGroup group, String name, String request, int rounds) {
        List<Double> times = new ArrayList<>();
        List<Double> cpu = new ArrayList<>();
        for (int i = 0; i < rounds; i++) {
            double before = Writes.cpuMillis(group, APPLICATION);
            long start = System.nanoTime();
            group.ask(CLIENTS, request);
            times.add((System.nanoTime() - start) / 1e9);
            cpu.add((Writes.cpuMillis(group, APPLICATION) - before) / clients);
        }
        report.line(name, "%.2f s", Report.median(times));
        report.line(name + ".cpu", "%.2f ms for each client", Report.median(cpu));
    }
}
