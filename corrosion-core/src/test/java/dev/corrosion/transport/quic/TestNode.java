package dev.corrosion.transport.quic;

import dev.corrosion.ActorId;
import dev.corrosion.transport.identity.ClusterAuthority;
import dev.corrosion.transport.quic.handshake.HelloFrame;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.function.UnaryOperator;

/** A started transport on a loopback port, with a listener that records its messages. */
record TestNode(ActorId actorId, QuicTransport transport, RecordingListener listener) implements AutoCloseable {

    static final ClusterAuthority DEVELOPMENT = ClusterAuthority.development("any key");

    /** Longer than any test waits, so that a link which closes has another reason. */
    static final Duration NEVER_IDLE = Duration.ofHours(1);

    /** For timeouts that a test does not mean to reach, even on a busy machine. */
    static final Duration PATIENCE = Duration.ofMinutes(2);

    static TestNode open() {
        return open(UnaryOperator.identity());
    }

    static TestNode open(UnaryOperator<TestOptions> change) {
        return open(DEVELOPMENT, change);
    }

    static TestNode open(ClusterAuthority authority, UnaryOperator<TestOptions> change) {
        return open(new ActorId(UUID.randomUUID()), authority, change, UnaryOperator.identity());
    }

    static TestNode open(
            ActorId actorId,
            ClusterAuthority authority,
            UnaryOperator<TestOptions> change,
            UnaryOperator<HelloFrame> greeting) {
        TestOptions options = new TestOptions(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                authority.issue(actorId, Instant.now(), List.of()));
        options = options.withTimeouts(NEVER_IDLE, PATIENCE);
        QuicTransport transport = QuicTransport.open(change.apply(options).build(), Clock.systemUTC(), greeting);
        RecordingListener listener = new RecordingListener();
        transport.start(listener);
        return new TestNode(actorId, transport, listener);
    }

    InetSocketAddress address() {
        return transport.address();
    }

    TransportStats stats() {
        return transport.stats();
    }

    @Override
    public void close() {
        transport.close();
    }
}
