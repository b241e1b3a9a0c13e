package dev.corrosion.simulation.simulator;

import java.net.InetSocketAddress;

/**
 * Message that leaves or reaches a machine.
 *
 * @param at virtual nanoseconds
 */
@SuppressWarnings("ArrayRecordComponent") // read, never compared
public record Delivery(long at, InetSocketAddress from, InetSocketAddress to, Kind kind, byte[] payload) {

    public enum Kind {
        DATAGRAM,
        FRAME,
        QUESTION,
        ANSWER
    }
}
