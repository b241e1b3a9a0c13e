package dev.corrosion.transport.quic;

import dev.corrosion.internal.BoundedMap;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Last measured round-trip times. Kept when a link is closed, since they usually stay the same. Thread-safe. */
final class RoundTripTable {

    /** Maximum number of addresses. The one that was measured least recently is removed first. */
    static final int MAX_ADDRESSES = LinkTable.MAX_ROUTES;

    private final Map<InetSocketAddress, Duration> measured = BoundedMap.fifo(MAX_ADDRESSES);

    synchronized void measured(InetSocketAddress address, Duration roundTrip) {
        measured.remove(address);
        measured.put(address, roundTrip);
    }

    synchronized Optional<Duration> to(InetSocketAddress address) {
        return Optional.ofNullable(measured.get(address));
    }
}
