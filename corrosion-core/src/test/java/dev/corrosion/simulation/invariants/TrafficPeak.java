package dev.corrosion.simulation.invariants;

import dev.corrosion.simulation.simulator.Delivery;
import dev.corrosion.simulation.simulator.Invariant;

/** Bytes sent by all machines, and by the busiest one in any second, over all kinds of messages. */
public final class TrafficPeak implements Invariant {

    private final Traffic traffic = new Traffic();
    private long maxBytesInSecond;
    private long all;

    @Override
    public void sent(Delivery delivery) {
        maxBytesInSecond = Math.max(maxBytesInSecond, traffic.count(delivery));
        all += delivery.payload().length;
    }

    public void reset() {
        maxBytesInSecond = 0;
        all = 0;
    }

    public long maxBytesInSecond() {
        return maxBytesInSecond;
    }

    public long all() {
        return all;
    }
}
