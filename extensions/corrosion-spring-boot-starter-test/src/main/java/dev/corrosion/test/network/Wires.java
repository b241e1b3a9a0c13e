package dev.corrosion.test.network;

import dev.corrosion.internal.Threads;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * State of an in-memory network: its thread, its faults and its connected transports. All other classes of the network
 * run on this thread.
 */
final class Wires implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(Wires.class);

    /** Time after which an unreachable peer is reported. Much shorter than with QUIC, so that tests do not wait. */
    static final Duration UNREACHABLE_AFTER = Duration.ofMillis(100);

    /** Additional delay for each retransmission of a stream packet. */
    private static final Duration RETRANSMISSION = Duration.ofMillis(30);

    /** Maximum number of retransmissions of a stream packet. */
    private static final int MAX_RETRANSMISSIONS = 20;

    private static final int CLOSE_SECONDS = 5;

    private final ScheduledThreadPoolExecutor thread;
    private final long seed;
    private final Map<InetSocketAddress, Port> ports = new ConcurrentHashMap<>();

    /**
     * Random generators by direction. Loss and retransmission have separate ones, so that they do not influence each
     * other.
     */
    private final Map<Way, Random> losses = new HashMap<>();

    private final Map<Way, Random> retransmissions = new HashMap<>();
    private volatile Faults faults = Faults.NONE;

    Wires(long seed) {
        this.seed = seed;
        this.thread = new ScheduledThreadPoolExecutor(1, Threads.named("corrosion-test-network"));
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        thread.setRemoveOnCancelPolicy(true);
    }

    Faults faults() {
        return faults;
    }

    void faults(Faults now) {
        faults = now;
    }

    /** Runs a task on the thread of the network. Thread-safe. */
    void run(Runnable task) {
        in(0, task);
    }

    /** Runs a task on the thread of the network after a delay. Thread-safe. */
    @SuppressWarnings("FutureReturnValueIgnored") // tasks log their exceptions
    void in(long nanos, Runnable task) {
        try {
            thread.schedule(() -> guarded(task), nanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            log.debug("Dropping a message because the network is closed");
        }
    }

    private static void guarded(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            log.error("Failed to handle a message", e);
        }
    }

    void plug(Port port) {
        if (ports.putIfAbsent(port.address(), port) != null) {
            throw new IllegalStateException("Address " + port.address() + " is already in use by another node");
        }
    }

    void unplug(Port port) {
        ports.remove(port.address(), port);
    }

    @Nullable Port at(InetSocketAddress address) {
        return ports.get(address);
    }

    /** Returns whether messages in this direction can be delivered. The sender does not need to be connected. */
    boolean isOpen(Way way) {
        return ports.containsKey(way.to()) && !faults.isCut(way);
    }

    /** Returns whether the next datagram in this direction is lost. */
    boolean loses(Way way) {
        // Draws a number even without packet loss, so that the same datagrams are lost regardless of when the fault
        // begins.
        double drawn = losses.computeIfAbsent(way, key -> random(key, 1)).nextDouble();
        return drawn < faults.loss();
    }

    long datagramDelay(Way way) {
        return faults.delay(way).toNanos();
    }

    /** Returns the delay of a stream message, including retransmissions. */
    long streamDelay(Way way) {
        Faults now = faults;
        long delay = now.delay(way).toNanos();
        if (now.loss() > 0) {
            Random random = retransmissions.computeIfAbsent(way, key -> random(key, 2));
            for (int i = 0; i < MAX_RETRANSMISSIONS && random.nextDouble() < now.loss(); i++) {
                delay += RETRANSMISSION.toNanos();
            }
        }
        return delay;
    }

    private Random random(Way way, int purpose) {
        return new Random(
                seed * 1_000_003 + way.from().getPort() * 65_537L + way.to().getPort() * 31L + purpose);
    }

    @Override
    public void close() {
        Threads.stop(
                thread,
                CLOSE_SECONDS,
                () -> log.warn("The thread of the in-memory network did not stop within {} s", CLOSE_SECONDS));
    }
}
