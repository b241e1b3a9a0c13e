package dev.corrosion.simulation.simulator;

import dev.corrosion.simulation.VirtualTime;
import java.time.Duration;
import java.util.ArrayDeque;

/**
 * The side of a node's event loop that reads the socket. The loop reads only a few packets between its other tasks, so the
 * timers of an overloaded node overtake the answers that wait in the socket.
 */
final class NetworkThread {

    private static final int PACKETS_PER_TURN = 16;

    private record Packet(long arrivedAt, Duration cost, Runnable handler) {}

    private final VirtualTime time;
    private final NodeRun.WorkerThread loop;
    private final ArrayDeque<Packet> socket = new ArrayDeque<>();
    private int reading;
    private long lagNanos;

    NetworkThread(VirtualTime time, NodeRun.WorkerThread loop) {
        this.time = time;
        this.loop = loop;
    }

    /** Runs the handler after the earlier packets, and after the loop has spent this CPU time. */
    void receive(Duration cost, Runnable handler) {
        socket.add(new Packet(time.now(), cost, handler));
        read();
    }

    private void read() {
        if (reading < PACKETS_PER_TURN && !socket.isEmpty()) {
            Packet packet = socket.remove();
            reading++;
            execute(packet.cost(), () -> {
                lagNanos = time.now() - packet.arrivedAt();
                packet.handler().run();
                reading--;
                read();
            });
        }
    }

    /** Runs a task after the loop has spent this CPU time. */
    void execute(Duration cost, Runnable task) {
        loop.execute(cost.toNanos(), task);
    }

    /** Delays the next task of the loop by this CPU time. */
    void charge(Duration cost) {
        loop.charge(cost.toNanos());
    }

    void schedule(Duration delay, Runnable task) {
        time.in(delay, () -> loop.execute(task));
    }

    /** Returns the time from the arrival of the last packet to its handling. */
    long lagNanos() {
        return lagNanos;
    }
}
