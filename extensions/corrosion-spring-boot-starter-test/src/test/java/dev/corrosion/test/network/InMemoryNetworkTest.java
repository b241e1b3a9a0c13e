package dev.corrosion.test.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.ActorId;
import dev.corrosion.feature.Feature;
import dev.corrosion.feature.Payload;
import dev.corrosion.feature.Software;
import dev.corrosion.transport.ExchangeHandler;
import dev.corrosion.transport.ExchangeResponder;
import dev.corrosion.transport.Peer;
import dev.corrosion.transport.Transport;
import dev.corrosion.transport.TransportListener;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class InMemoryNetworkTest {

    private static final InetSocketAddress A = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    private static final InetSocketAddress B = new InetSocketAddress(InetAddress.getLoopbackAddress(), 2);
    private static final InetSocketAddress C = new InetSocketAddress(InetAddress.getLoopbackAddress(), 3);
    private static final Way A_TO_B = new Way(A, B);

    private static class RecordingListener implements TransportListener {

        final List<Byte> received = new CopyOnWriteArrayList<>();
        final List<InetSocketAddress> shed = new CopyOnWriteArrayList<>();
        volatile CompletableFuture<Void> taken = CompletableFuture.completedFuture(null);

        @Override
        public void onDatagram(Peer from, byte[] payload) {
            received.add(payload[0]);
        }

        @Override
        public CompletionStage<?> onFrame(Peer from, byte[] frame) {
            received.add(frame[0]);
            return taken;
        }

        /** Does not respond. */
        @Override
        public void onExchange(Peer from, byte[] request, ExchangeResponder responder) {
            received.add(request[0]);
        }

        @Override
        public void onShed(InetSocketAddress to) {
            shed.add(to);
        }

        @Override
        public void onRefused(InetSocketAddress address, String reason) {}
    }

    private static Transport open(InMemoryNetwork network, InetSocketAddress address, TransportListener listener) {
        Transport transport = network.open(new ActorId(UUID.randomUUID()), address, () -> {});
        transport.start(listener);
        return transport;
    }

    /** Returns those of 100 datagrams that arrive. */
    private static List<Byte> survivors(long seed) {
        try (InMemoryNetwork network = new InMemoryNetwork(seed)) {
            RecordingListener listener = new RecordingListener();
            Transport a = open(network, A, new RecordingListener());
            open(network, B, listener);
            network.change(faults -> faults.losing(0.5));
            for (byte i = 0; i < 100; i++) {
                a.sendDatagram(B, raw(new byte[] {i}));
            }
            a.sendFrame(B, raw(new byte[] {100})); // delivered after the datagrams, on the same thread
            await().until(() -> listener.received.contains((byte) 100));
            return List.copyOf(listener.received);
        }
    }

    @Test
    void sameSeedLosesTheSameDatagrams() {
        List<Byte> first = survivors(7);
        assertThat(first).hasSizeBetween(25, 76).isEqualTo(survivors(7)).isNotEqualTo(survivors(8));
    }

    @Test
    void sendsMessageOnlyToNodesThatUnderstandIt() {
        Feature feature = new Feature(60_000);
        Payload message = new Payload() {
            @Override
            public byte[] complete() {
                return new byte[] {1};
            }

            @Override
            public byte @Nullable [] encodedFor(Software peer) {
                return peer.understands(feature) ? complete() : null;
            }
        };
        try (InMemoryNetwork network = new InMemoryNetwork(1)) {
            RecordingListener newer = new RecordingListener();
            RecordingListener oldest = new RecordingListener();
            Transport a = open(network, A, new RecordingListener());
            network.open(new ActorId(UUID.randomUUID()), B, new Software("9", Set.of(feature)), () -> {})
                    .start(newer);
            network.open(new ActorId(UUID.randomUUID()), C, Software.OLDEST, () -> {})
                    .start(oldest);
            for (InetSocketAddress to : List.of(B, C)) {
                a.sendDatagram(to, message);
                a.sendFrame(to, message);
                a.sendFrame(to, raw(new byte[] {2}));
            }
            await().until(() -> newer.received.contains((byte) 2) && oldest.received.contains((byte) 2));
            assertThat(newer.received).containsExactly((byte) 1, (byte) 1, (byte) 2);
            assertThat(oldest.received).containsExactly((byte) 2);
            assertThat(a.hasLink(B)).isTrue();

            AtomicReference<Throwable> failure = new AtomicReference<>();
            a.exchange(C, message, new ExchangeHandler() {
                @Override
                public CompletionStage<?> onFrame(byte[] frame) {
                    return CompletableFuture.completedFuture(null);
                }

                @Override
                public void onEnd() {}

                @Override
                public void onFailure(Throwable cause) {
                    failure.set(cause);
                }
            });
            await().until(() -> failure.get() != null);
            assertThat(failure.get()).hasMessageContaining("does not understand");
        }
    }

    @Test
    void framesWaitForTheReceiverInOrder() {
        try (InMemoryNetwork network = new InMemoryNetwork(1)) {
            RecordingListener listener = new RecordingListener();
            listener.taken = new CompletableFuture<>();
            CompletableFuture<Void> first = listener.taken;
            Transport a = open(network, A, new RecordingListener());
            open(network, B, listener);
            network.change(faults -> faults.losing(0.3));
            for (byte i = 0; i < 20; i++) {
                a.sendFrame(B, raw(new byte[] {i}));
            }
            await().until(() -> !listener.received.isEmpty());
            await().during(Duration.ofMillis(100)).until(() -> listener.received.size() == 1);
            listener.taken = CompletableFuture.completedFuture(null);
            first.complete(null);
            await().until(() -> listener.received.size() == 20);
            assertThat(listener.received).isSorted();
        }
    }

    @Test
    void framesAreDroppedWhileTheConnectionIsCut() {
        try (InMemoryNetwork network = new InMemoryNetwork(1)) {
            RecordingListener sender = new RecordingListener();
            RecordingListener listener = new RecordingListener();
            Transport a = open(network, A, sender);
            Transport b = open(network, B, listener);
            network.change(faults -> faults.cutting(Set.of(A_TO_B)));
            a.sendFrame(B, raw(new byte[] {1}));
            b.sendFrame(A, raw(new byte[] {2}));
            await().until(() -> sender.shed.equals(List.of(B)) && sender.received.equals(List.of((byte) 2)));
            network.change(faults -> Faults.NONE);
            a.sendFrame(B, raw(new byte[] {3}));
            await().until(() -> listener.received.equals(List.of((byte) 3)));
        }
    }

    @Test
    void requestFailsIfTheConnectionIsCutBeforeTheResponse() {
        try (InMemoryNetwork network = new InMemoryNetwork(1)) {
            RecordingListener listener = new RecordingListener();
            Transport a = open(network, A, new RecordingListener());
            open(network, B, listener);
            CompletableFuture<Throwable> failed = new CompletableFuture<>();
            a.exchange(B, raw(new byte[] {1}), new ExchangeHandler() {
                @Override
                public CompletionStage<?> onFrame(byte[] frame) {
                    return CompletableFuture.completedFuture(null);
                }

                @Override
                public void onEnd() {}

                @Override
                public void onFailure(Throwable cause) {
                    failed.complete(cause);
                }
            });
            await().until(() -> listener.received.size() == 1);
            assertThat(failed).isNotDone();
            network.unplug(B);
            await().until(failed::isDone);
            assertThat(failed.join()).hasMessageContaining("Failed to reach");
        }
    }

    private static Payload raw(byte[] message) {
        return new Payload() {
            @Override
            public byte[] complete() {
                return message;
            }

            @Override
            public byte[] encodedFor(Software peer) {
                return message;
            }
        };
    }
}
