package dev.corrosion.benchmarks.users;

import dev.corrosion.benchmarks.support.Benchmark;
import dev.corrosion.benchmarks.support.ProcessGroup;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the heap that a stream to a browser takes on each web stack, and how long it stays after its client has left. */
@Command(name = "stream-heap", description = """
        Measures the application of "webflux" with ServerSentEvents, on WebFlux with Netty and on Web MVC with Tomcat.
        Each client has its own connection and its own query. Both processes need a file descriptor for each client.
        """, footer = """
        base: heap of the application before the clients connect.
        heap: its growth for each open stream, with the query.
        freed: time from the closing of all connections until the application has ended their subscriptions.
        """)
public final class StreamHeapBenchmark extends Benchmark {

    private static final int CLIENTS = 0;
    private static final int APPLICATION = 1;

    @Option(names = "--clients", paramLabel = "1..8000", description = "number of clients")
    private int clients = 2000;

    @Option(names = "--only", description = "some of the stacks")
    private String only = "webflux webmvc";

    @Option(names = "--jvm", description = "JVM options of the processes, separated by spaces")
    private String jvm = UsersBenchmark.JVM;

    @Override
    public void run() throws IOException {
        List<String> stacks = choices("--only", only, "webflux", "webmvc");
        report.environmentAndLoad();
        for (String stack : stacks) {
            try (ProcessGroup group = new ProcessGroup("stream-heap", words(jvm), UsersBenchmark.PATIENCE)) {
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
