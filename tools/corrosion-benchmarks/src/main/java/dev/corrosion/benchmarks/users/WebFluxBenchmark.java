package dev.corrosion.benchmarks.users;

import dev.corrosion.benchmarks.support.Benchmark;
import dev.corrosion.benchmarks.support.ProcessGroup;
import dev.corrosion.benchmarks.support.Target;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures live queries from a write on one node to the clients of a WebFlux application on another. */
@Command(name = "webflux", description = """
        Measures an application that sends the query "latest" of the benchmark "users" as server-sent events.
        A second process has the clients, each with its own connection, and the node that writes.
        Both processes need a file descriptor for each client.
        shared: all clients watch one room, with one write a second. own: each watches another.
        """, footer = """
        connect: time until all clients, which begin at once, have their first result.
        reconnect: the same when all close their connections and open new ones.
        cpu, heap: of the application.
        p50, p99: time from the call of write() until a client has the event, over all clients that it concerns.
        The benchmark fails if a stream ends, or if a client's last event differs from the data of the writing node.
        """)
public final class WebFluxBenchmark extends Benchmark {

    private static final int CLIENTS = 0;
    private static final int APPLICATION = 1;

    @Option(names = "--clients", paramLabel = "1..20000", description = "number of clients")
    private int clients = 5000;

    @Option(names = "--only", description = "some of the cases")
    private String only = "shared own";

    @Option(names = "--rate", paramLabel = "1..10000", description = "writes a second in the case own")
    private int rate = 50;

    @Option(
            names = "--seconds",
            paramLabel = "1..300",
            description = "duration of each case, after a warm-up of half that time")
    private int seconds = 20;

    @Option(names = "--jvm", description = "JVM options of the processes, separated by spaces")
    private String jvm = UsersBenchmark.JVM;

    @Override
    public void run() throws IOException {
        List<String> cases = choices("--only", only, "shared", "own");
        report.environmentAndLoad();
        try (ProcessGroup group = new ProcessGroup("webflux", words(jvm), UsersBenchmark.PATIENCE)) {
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
        connect(group, name + ".connect", request);
        long grown = Long.parseLong(group.ask(APPLICATION, "heap")) - heap;
        report.line(name + ".heap", "%.1f kB for each client", grown / 1e3 / clients);

        Writes writes = Writes.measure(group, CLIENTS, APPLICATION, shared ? 1 : rate, seconds);
        writes.print(name, report);
        report.result(name + " p99", writes.p99());
        group.ask(CLIENTS, "verify");

        connect(group, name + ".reconnect", request);
        group.ask(CLIENTS, "write " + (shared ? 1 : rate) + " 1");
        report.line(name + ".verified", "%s results", group.ask(CLIENTS, "verify"));
    }

    private void connect(ProcessGroup group, String name, String request) {
        double before = Writes.cpuMillis(group, APPLICATION);
        long start = System.nanoTime();
        group.ask(CLIENTS, request);
        report.elapsed(name, start);
        double cpu = Writes.cpuMillis(group, APPLICATION) - before;
        report.line(name + ".cpu", "%.2f ms for each client", cpu / clients);
    }
}
