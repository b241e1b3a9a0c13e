package dev.corrosion.delivery;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.build.TestJvm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** Process with a node that ships orders together with others, and writes down each one. Can be killed. */
final class ShippingProcess {

    static final String SCHEMA = "CREATE TABLE orders (id INTEGER PRIMARY KEY, item TEXT);" + DeliveryTables.SCHEMA;

    private final Process process;

    /** @param log file to which the ID of each shipped order is appended */
    ShippingProcess(Path directory, int port, String seed, Path log) throws IOException {
        process = new ProcessBuilder(TestJvm.command(
                        "-Xmx200m",
                        ShippingProcess.class.getName(),
                        directory.toString(),
                        Integer.toString(port),
                        seed,
                        log.toString()))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    /** Kills the process like {@code kill -9}. */
    void kill() {
        process.destroyForcibly().onExit().join();
    }

    /** Lets the process hand over its work and exit. */
    void stop() throws IOException, InterruptedException {
        process.getOutputStream().close();
        if (!process.waitFor(2, TimeUnit.MINUTES)) {
            throw new IllegalStateException("the process does not stop");
        }
    }

    static CorrosionOptions options(Path directory, int port, String seed) {
        return CorrosionOptions.builder()
                .database(directory.resolve("corrosion.db"))
                .name(String.valueOf(directory.getFileName()))
                .host("127.0.0.1")
                .port(port)
                .bootstrap(List.of(seed))
                .schema("orders", SCHEMA)
                .build();
    }

    /** Entry point of the process, which stops at the end of its input. */
    public static void main(String[] args) throws Exception {
        Path log = Path.of(args[3]);
        Scheduler workers = Schedulers.newBoundedElastic(16, 1000, "workers");
        Scheduler single = Schedulers.newSingle("delivery");
        try (Corrosion corrosion = Corrosion.open(options(Path.of(args[0]), Integer.parseInt(args[1]), args[2]))) {
            DeliveryOptions options = new DeliveryOptions(
                    "shipping",
                    Statement.of("SELECT id, item FROM orders"),
                    List.of("id"),
                    1,
                    10,
                    Duration.ofSeconds(1),
                    Duration.ofMinutes(1),
                    Duration.ofSeconds(30),
                    "",
                    DeliveryOptions.Kind.ALL_ROWS);
            SharedDelivery delivery = SharedDelivery.start(
                    new CorrosionDeliveryNode(corrosion, workers, single),
                    options,
                    List.of("id", "item"),
                    order -> CompletableFuture.runAsync(() -> append(log, order.key() + "\n")));
            while (System.in.read() >= 0) {
                // until the test closes the input
            }
            delivery.stop().toCompletableFuture().get(2, TimeUnit.MINUTES);
        }
        System.exit(0);
    }

    private static void append(Path log, String line) {
        try {
            Files.write(
                    log, line.getBytes(StandardCharsets.UTF_8), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
