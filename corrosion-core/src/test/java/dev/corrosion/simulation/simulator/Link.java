package dev.corrosion.simulation.simulator;

import java.time.Duration;

/**
 * Properties of the link from one machine to another.
 *
 * @param delay minimum latency of a message
 * @param jitter maximum additional latency, by which datagrams may overtake each other
 * @param loss probability that a datagram is lost; streams retransmit lost packets, which takes time
 * @param duplicates probability that a datagram arrives twice
 * @param cut whether nothing arrives
 */
public record Link(Duration delay, Duration jitter, double loss, double duplicates, boolean cut) {

    public Link lossy(double probability) {
        return new Link(delay, jitter, probability, duplicates, cut);
    }

    Link duplicating(double probability) {
        return new Link(delay, jitter, loss, probability, cut);
    }

    Link jittery(Duration upTo) {
        return new Link(delay, upTo, loss, duplicates, cut);
    }

    public Link broken() {
        return new Link(delay, jitter, loss, duplicates, true);
    }

    /** Returns the link with latencies multiplied by this factor. */
    public Link clogged(int times) {
        return new Link(delay.multipliedBy(times), jitter.multipliedBy(times), loss, duplicates, cut);
    }
}
