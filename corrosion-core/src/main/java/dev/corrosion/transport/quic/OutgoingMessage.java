package dev.corrosion.transport.quic;

import dev.corrosion.feature.Payload;
import dev.corrosion.transport.ExchangeHandler;
import java.io.IOException;
import java.net.InetSocketAddress;

/** A message that waits until there is a link to its recipient. */
sealed interface OutgoingMessage {

    /** Added to the size of the payload, so that empty messages are limited, too. */
    int OVERHEAD_BYTES = 64;

    InetSocketAddress to();

    Payload payload();

    /** Sends the parts of the message that the peer understands. */
    default void sendOn(QuicLink link, LocalNode node) {
        byte[] understood = payload().encodedFor(link.peer().software());
        if (!node.listener().accepts(to(), link.peer().actorId())) {
            withhold(node, "the node at this address is no member");
        } else if (understood == null) {
            withhold(node, "the version of the peer does not understand the request");
        } else {
            send(understood, link, node);
        }
    }

    void send(byte[] bytes, QuicLink link, LocalNode node);

    /** Called if the message is not for this peer, so that sending it again is pointless. */
    default void withhold(LocalNode node, String reason) {}

    /** Called if the message will not be sent. */
    void drop(LocalNode node, String reason);

    default int size() {
        return OVERHEAD_BYTES + payload().complete().length;
    }

    record Frame(InetSocketAddress to, Payload payload) implements OutgoingMessage {

        @Override
        public void send(byte[] bytes, QuicLink link, LocalNode node) {
            if (!link.sendFrame(bytes)) {
                drop(node, "too many messages are queued for the peer");
            }
        }

        @Override
        public void drop(LocalNode node, String reason) {
            node.counters().shed.increment();
            node.listener().onShed(to);
        }
    }

    record Datagram(InetSocketAddress to, Payload payload) implements OutgoingMessage {

        @Override
        public void send(byte[] bytes, QuicLink link, LocalNode node) {
            link.sendDatagram(bytes);
        }

        @Override
        public void drop(LocalNode node, String reason) {
            // Datagrams may be lost without notice.
        }
    }

    record Exchange(InetSocketAddress to, Payload payload, ExchangeHandler handler) implements OutgoingMessage {

        @Override
        public void send(byte[] bytes, QuicLink link, LocalNode node) {
            link.exchange(bytes, handler);
        }

        @Override
        public void withhold(LocalNode node, String reason) {
            drop(node, reason);
        }

        @Override
        public void drop(LocalNode node, String reason) {
            new OutgoingExchange(node, handler).fail(new IOException("exchange with " + to + " failed: " + reason));
        }
    }
}
