package dev.corrosion.benchmarks.growth;

import dev.corrosion.Statement;
import dev.corrosion.benchmarks.support.Program;
import dev.corrosion.client.ClientOptions;
import dev.corrosion.client.CorrosionClient;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/** The process of an agent, and a client of it. */
record Agent(Program program, CorrosionClient client) {

    static final Duration PATIENCE = Duration.ofMinutes(30);

    private static final int POLL_MILLIS = 100;

    static Agent connect(Program program) throws InterruptedException {
        program.await("/v1/ready", body -> true, PATIENCE);
        return new Agent(program, newClient(program));
    }

    static CorrosionClient newClient(Program program) {
        return CorrosionClient.connect(ClientOptions.of(List.of("127.0.0.1:" + program.port()))
                .withTimeouts(Duration.ofMinutes(1), Duration.ofMinutes(5)));
    }

    /** Waits until an SQL condition holds. */
    void await(String condition) throws InterruptedException {
        await(condition, () -> !client.query(Statement.of("SELECT 1 WHERE " + condition))
                .isEmpty());
    }

    void await(String what, BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.getAsBoolean()) {
            if (!program.process().isAlive() || System.nanoTime() - deadline > 0) {
                throw program.failure("has not reached " + what);
            }
            Thread.sleep(POLL_MILLIS);
        }
    }
}
