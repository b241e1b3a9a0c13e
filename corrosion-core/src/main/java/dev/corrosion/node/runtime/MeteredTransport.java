package dev.corrosion.node.runtime;

import dev.corrosion.ActorId;
import dev.corrosion.NodeStatus;
import dev.corrosion.feature.Payload;
import dev.corrosion.protocol.Purpose;
import dev.corrosion.protocol.Wire;
import dev.corrosion.transport.Contact;
import dev.corrosion.transport.ExchangeHandler;
import dev.corrosion.transport.ExchangeResponder;
import dev.corrosion.transport.Peer;
import dev.corrosion.transport.Transport;
import dev.corrosion.transport.TransportLinks;
import dev.corrosion.transport.TransportListener;
import dev.corrosion.transport.identity.NodeIdentity;
import dev.corrosion.transport.identity.Revocations;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Counts the bytes that pass through a transport. A response is counted under the purpose of its request. Messages of unknown
 * types come from later releases; they are counted and dropped.
 */
public final class MeteredTransport implements Transport {

    private final Transport transport;
    private final NodeCounters counters;
    private final TrafficCounters traffic;

    public MeteredTransport(Transport transport, NodeCounters counters) {
        this.transport = transport;
        this.counters = counters;
        this.traffic = counters.traffic;
    }

    /** Whether a message is of an unknown type; counts that, and fields that are unknown. */
    private boolean isUnknown(byte[] message) {
        int fields = Wire.unknownFields(message);
        if (fields > 0) {
            counters.unknownFields.add(fields);
        }
        boolean unknown = Wire.isUnknown(message);
        if (unknown) {
            counters.unknownMessages.increment();
        }
        return unknown;
    }

    private static CompletionStage<?> ignored() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public InetSocketAddress address() {
        return transport.address();
    }

    @Override
    public void moveTo(InetAddress address) {
        transport.moveTo(address);
    }

    @Override
    public void start(TransportListener listener) {
        transport.start(new Listener(listener));
    }

    @Override
    public void sendDatagram(InetSocketAddress to, Payload payload) {
        traffic.sent(Purpose.SWIM, payload.complete());
        transport.sendDatagram(to, payload);
    }

    @Override
    public void sendFrame(InetSocketAddress to, Payload frame) {
        traffic.sent(Purpose.BROADCAST, frame.complete());
        transport.sendFrame(to, frame);
    }

    @Override
    public void exchange(InetSocketAddress to, Payload request, ExchangeHandler handler) {
        Purpose purpose = Purpose.of(request.complete());
        traffic.sent(purpose, request.complete());
        transport.exchange(to, request, new ExchangeHandler() {
            @Override
            public void onPeer(Peer peer) {
                handler.onPeer(peer);
            }

            @Override
            public CompletionStage<?> onFrame(byte[] frame) {
                traffic.received(purpose, frame);
                return isUnknown(frame) ? ignored() : handler.onFrame(frame);
            }

            @Override
            public void onEnd() {
                handler.onEnd();
            }

            @Override
            public void onFailure(Throwable cause) {
                handler.onFailure(cause);
            }
        });
    }

    @Override
    public boolean hasLink(InetSocketAddress to) {
        return transport.hasLink(to);
    }

    @Override
    public Optional<Duration> roundTrip(InetSocketAddress to) {
        return transport.roundTrip(to);
    }

    @Override
    public CompletableFuture<Contact> probe(InetSocketAddress address, Duration patience) {
        return transport.probe(address, patience);
    }

    @Override
    public void checkLink(InetSocketAddress to) {
        transport.checkLink(to);
    }

    @Override
    public Optional<NodeIdentity> identity() {
        return transport.identity();
    }

    @Override
    public void renew(NodeIdentity identity) {
        transport.renew(identity);
    }

    @Override
    public void revoke(Revocations revocations) {
        transport.revoke(revocations);
    }

    @Override
    public Map<ActorId, NodeStatus.Certificate> peerCertificates() {
        return transport.peerCertificates();
    }

    @Override
    public TransportLinks links() {
        return transport.links();
    }

    @Override
    public void close() {
        transport.close();
    }

    private final class Listener implements TransportListener {

        private final TransportListener listener;

        Listener(TransportListener listener) {
            this.listener = listener;
        }

        @Override
        public void onDatagram(Peer from, byte[] payload) {
            traffic.received(Purpose.SWIM, payload);
            if (!isUnknown(payload)) {
                listener.onDatagram(from, payload);
            }
        }

        @Override
        public CompletionStage<?> onFrame(Peer from, byte[] frame) {
            traffic.received(Purpose.BROADCAST, frame);
            return isUnknown(frame) ? ignored() : listener.onFrame(from, frame);
        }

        @Override
        public void onExchange(Peer from, byte[] request, ExchangeResponder responder) {
            Purpose purpose = Purpose.of(request);
            traffic.received(purpose, request);
            if (isUnknown(request)) {
                responder.fail();
                return;
            }
            listener.onExchange(from, request, new ExchangeResponder() {
                @Override
                public CompletionStage<Void> send(byte[] frame) {
                    traffic.sent(purpose, frame);
                    return responder.send(frame);
                }

                @Override
                public void end() {
                    responder.end();
                }

                @Override
                public void fail() {
                    responder.fail();
                }
            });
        }

        @Override
        public boolean accepts(InetSocketAddress address, ActorId node) {
            return listener.accepts(address, node);
        }

        @Override
        public boolean hasData() {
            return listener.hasData();
        }

        @Override
        public void onGreetedWithData(Peer peer) {
            listener.onGreetedWithData(peer);
        }

        @Override
        public void onShed(InetSocketAddress to) {
            listener.onShed(to);
        }

        @Override
        public void onRefused(InetSocketAddress address, String reason) {
            listener.onRefused(address, reason);
        }

        @Override
        public void onLinked(Peer peer, InetSocketAddress at) {
            listener.onLinked(peer, at);
        }

        @Override
        public void onLinkSilent(Peer peer) {
            listener.onLinkSilent(peer);
        }

        @Override
        public void onLinkReplaced(Peer peer) {
            listener.onLinkReplaced(peer);
        }

        @Override
        public void onMoved(InetSocketAddress address) {
            listener.onMoved(address);
        }
    }
}
