package dev.corrosion.benchmarks.users;

import dev.corrosion.benchmarks.support.Arguments;
import dev.corrosion.benchmarks.support.ProcessGroup;
import dev.corrosion.benchmarks.support.Report;
import java.io.IOException;
import java.util.List;

/** Measures the heap that a stream to a browser takes on each web stack, and how long it stays after its client has left. */
public final class StreamHeapBenchmark {

    public static final String HELP = """
            stream-heap: measures the application of "webflux" with ServerSentEvents, on WebFlux with Netty and on Web MVC with Tomcat.
            Each client has its own connection and its own query.

              --clients N      number of clients; both processes need as many file descriptors (default 2000)
              --only NAMES     webflux, webmvc
              --jvm OPTIONS    options of the processes (default: as for "users")

            base: heap of the application before the clients connect.
            heap: its growth for each open stream, with the query.
            freed: time from the closing of all connections until the application has ended their subscriptions.
            """;

    private static final int CLIENTS = 0;
    private static final int APPLICATION = 1;

    private final int clients;
    private final List<String> stacks;
    private final List<String> jvm;
    private final Report report;

    public StreamHeapBenchmark(Arguments given, Report report) {
        this.clients = given.number("--clients", 2000, 1, 8000);
        this.stacks = given.choices("--only", List.of("webflux", "webmvc"));
        this.jvm = given.words("--jvm", UsersBenchmark.JVM);
        this.report = report;
    }

    public void run() throws IOException {
        report.environment();
        report.load();
        for (String stack : stacks) {
            try (ProcessGroup group = new ProcessGroup("stream-heap", jvm, UsersBenchmark.PATIENCE)) {
                measure(group, stack);
            }
        }
    }

    private void measure(ProcessGroup group, String stack) throws IOException {
        group.join(WebFluxClients.COMMAND);
        group.ask(CLIENTS, "fill " + clients);
        String port = group.join(
                        stack.equals("webflux") ? WebFluxApplication.COMMAND : WebFluxApplication.WEB_MVC_COMMAND)[1];
        group.ask(APPLICATION, "copy " + clients);
        group.ask(CLIENTS, "connect " + port + " 1 1 /events/"); // loads the classes
        long base = Long.parseLong(group.ask(APPLICATION, "heap"));
        report.line(stack + ".base", "%.0f MB", base / 1e6);

        group.ask(CLIENTS, "connect " + port + " " + clients + " " + clients + " /events/");
        long grown = Long.parseLong(group.ask(APPLICATION, "heap")) - base;
        report.line(stack + ".heap", "%.1f kB for each stream", grown / 1e3 / clients);

        long start = System.nanoTime();
        group.ask(CLIENTS, "disconnect");
        group.ask(APPLICATION, "idle");
        report.elapsed(stack + ".freed", start);
    }
}
