package dev.corrosion.simulation.simulator;

import java.time.Duration;

/**
 * CPU time that the event loop of a node spends on its links.
 *
 * @param handshake time of a handshake, at each end
 * @param message time to send a message, and again to receive and handle it
 */
record LinkCosts(Duration handshake, Duration message) {

    /** Fitted to real nodes on a slow virtual machine; {@code CrowdCalibration} prints the figures to compare. */
    static final LinkCosts SLOW_MACHINE = new LinkCosts(Duration.ofMillis(5), Duration.ofNanos(400_000));
}
