package dev.corrosion.transport.quic;

import dev.corrosion.ActorId;
import dev.corrosion.transport.TransportListener;
import dev.corrosion.transport.quic.handshake.HelloFrame;
import dev.corrosion.transport.quic.handshake.QuicContexts;
import dev.corrosion.transport.quic.handshake.RefusalLog;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * State shared by the parts of a transport.
 *
 * @param greeting supplies the current greeting of this node
 * @param options options of the transport
 * @param contexts current identity and revocations
 * @param seen last certificates of peers
 * @param listener receives messages and events; does not throw exceptions
 * @param counters counters of the transport
 * @param refusals reports refused links
 * @param roundTrips measured round-trip times
 * @param nanoTime monotonic clock
 */
record LocalNode(
        Supplier<HelloFrame> greeting,
        QuicOptions options,
        QuicContexts contexts,
        SeenCertificates seen,
        TransportListener listener,
        Counters counters,
        RefusalLog refusals,
        RoundTripTable roundTrips,
        LongSupplier nanoTime) {

    HelloFrame hello() {
        return greeting.get();
    }

    ActorId actorId() {
        return hello().actorId();
    }

    QuicOptions.Limits limits() {
        return options.limits();
    }
}
