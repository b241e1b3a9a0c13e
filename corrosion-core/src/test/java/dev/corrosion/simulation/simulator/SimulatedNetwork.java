package dev.corrosion.simulation.simulator;

import dev.corrosion.ActorId;
import dev.corrosion.feature.Payload;
import dev.corrosion.feature.Software;
import dev.corrosion.simulation.VirtualTime;
import dev.corrosion.transport.Contact;
import dev.corrosion.transport.Credentials;
import dev.corrosion.transport.ExchangeHandler;
import dev.corrosion.transport.ExchangeResponder;
import dev.corrosion.transport.Peer;
import dev.corrosion.transport.Transport;
import dev.corrosion.transport.TransportListener;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Carries messages between nodes, with the delays and losses of their links. */
final class SimulatedNetwork {

    /** Time without progress after which a stream fails. */
    private static final Duration STREAM_TIMEOUT = Duration.ofSeconds(10);

    /** Time after which a peer that does not answer counts as unreachable. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

    /** Maximum number of bytes that may wait for one peer. */
    private static final long MAX_WAITING_BYTES = 8 << 20;

    /** Additional time that a lost packet of a stream takes. */
    private static final Duration RETRANSMISSION = Duration.ofMillis(150);

    /** Bytes of an answer that may be on their way in a {@link #pipelined} network, like the window of a QUIC stream. */
    private static final int WINDOW_BYTES = 2 << 20;

    /**
     * Whether a stream sends a frame while earlier ones are on their way, as QUIC does. Otherwise it carries one frame at a
     * time, which makes queues grow with few messages, but is too slow for a steady load on a long link.
     */
    boolean pipelined;

    private final VirtualTime time;
    private final RandomGenerator random;
    private final BiFunction<InetSocketAddress, InetSocketAddress, Link> links;
    private final PlantedBug plantedBug;
    private final Consumer<Delivery> sending;
    private final Consumer<Delivery> observer;
    private final Map<InetSocketAddress, Port> ports = new HashMap<>();

    /** Addresses whose unanswered probes take their time. Those of others fail at once. */
    final Set<InetSocketAddress> waitsForSilence = new HashSet<>();

    SimulatedNetwork(
            VirtualTime time,
            RandomGenerator random,
            BiFunction<InetSocketAddress, InetSocketAddress, Link> links,
            PlantedBug plantedBug,
            Consumer<Delivery> sending,
            Consumer<Delivery> observer) {
        this.sending = sending;
        this.plantedBug = plantedBug;
        this.time = time;
        this.random = random;
        this.links = links;
        this.observer = observer;
    }

    /**
     * @param software software that the node announces
     * @param thread executor on which the listener is called
     */
    Transport open(ActorId actor, InetSocketAddress address, Software software, Executor thread) {
        return new Port(actor, address, software, thread);
    }

    /**
     * Returns the software that the node at an address announces. A node that is not running counts as one of the
     * oldest release.
     */
    private Software softwareAt(InetSocketAddress address) {
        Port port = ports.get(address);
        return port == null ? Software.OLDEST : port.software;
    }

    /** Disconnects a host without a notification. */
    void unplug(InetSocketAddress address) {
        Port port = ports.remove(address);
        if (port != null) {
            port.listener = null;
        }
    }

    private void leave(InetSocketAddress from, InetSocketAddress to, Delivery.Kind kind, byte[] payload) {
        sending.accept(new Delivery(time.now(), from, to, kind, payload));
    }

    private void arrive(
            InetSocketAddress from,
            InetSocketAddress to,
            Delivery.Kind kind,
            byte[] payload,
            Consumer<byte[]> arrival) {
        Delivery sent = new Delivery(time.now(), from, to, kind, payload);
        Delivery delivery = new Delivery(time.now(), from, to, kind, plantedBug.payload(sent));
        for (int copies = plantedBug.copies(delivery); copies > 0; copies--) {
            observer.accept(delivery);
            arrival.accept(delivery.payload());
        }
    }

    private long delay(Link link, boolean reliable) {
        long jitter = link.jitter().toNanos();
        long delay = link.delay().toNanos() + (jitter == 0 ? 0 : random.nextLong(jitter));
        while (reliable && random.nextDouble() < link.loss()) {
            delay += RETRANSMISSION.toNanos();
        }
        return delay;
    }

    private final class Port implements Transport {

        private final ActorId actor;
        private final InetSocketAddress address;
        private final Software software;
        private final Executor thread;
        private final Map<InetSocketAddress, Stream> streams = new HashMap<>();
        private @Nullable TransportListener listener;
        private @Nullable TransportListener owner;

        Port(ActorId actor, InetSocketAddress address, Software software, Executor thread) {
            this.software = software;
            this.actor = actor;
            this.address = address;
            this.thread = thread;
        }

        /** Calls the listener, if it still exists by then. */
        private void tell(Consumer<TransportListener> call) {
            thread.execute(() -> {
                TransportListener known = listener;
                if (known != null) {
                    call.accept(known);
                }
            });
        }

        @Override
        public CompletableFuture<Contact> probe(InetSocketAddress to, Duration patience) {
            boolean answers = ports.containsKey(to)
                    && !links.apply(address, to).cut()
                    && !links.apply(to, address).cut();
            if (!answers && waitsForSilence.contains(address)) {
                CompletableFuture<Contact> silence = new CompletableFuture<>();
                time.in(patience, () -> thread.execute(() -> silence.complete(Contact.SILENT)));
                return silence;
            }
            return CompletableFuture.completedFuture(
                    to.equals(address) ? Contact.SELF : answers ? Contact.ANSWERED : Contact.SILENT);
        }

        @Override
        public InetSocketAddress address() {
            return address;
        }

        @Override
        public void start(TransportListener listener) {
            this.listener = listener;
            owner = listener;
            ports.put(address, this);
        }

        /** A message that is on its way when its sender stops is still judged by that sender. */
        private boolean accepts(Port receiver) {
            TransportListener sender = Objects.requireNonNull(owner);
            boolean accepted = sender.accepts(receiver.address, receiver.actor);
            // This network has no links, and a greeting only matters if nothing follows it.
            if (!accepted && sender.hasData()) {
                receiver.tell(listener -> listener.onGreetedWithData(peer()));
            }
            return accepted;
        }

        private Peer peer() {
            return new Peer(actor, address, Credentials.of(actor), software);
        }

        private boolean isOpen() {
            return ports.get(address) == this;
        }

        @Override
        public boolean hasLink(InetSocketAddress to) {
            return ports.containsKey(to);
        }

        @Override
        public void sendDatagram(InetSocketAddress to, Payload message) {
            byte[] payload = message.encodedFor(softwareAt(to));
            if (payload == null) {
                return;
            }
            if (payload.length > MAX_DATAGRAM_BYTES) {
                throw new IllegalArgumentException("a datagram of " + payload.length + " bytes");
            }
            leave(address, to, Delivery.Kind.DATAGRAM, payload);
            Link link = links.apply(address, to);
            int copies = random.nextDouble() < link.duplicates() ? 2 : 1;
            for (int i = 0; i < copies; i++) {
                if (isOpen() && !link.cut() && random.nextDouble() >= link.loss()) {
                    time.in(Duration.ofNanos(delay(link, false)), () -> deliverDatagram(to, payload));
                }
            }
        }

        private void deliverDatagram(InetSocketAddress to, byte[] payload) {
            Port port = ports.get(to);
            if (port != null && accepts(port)) {
                arrive(
                        address,
                        to,
                        Delivery.Kind.DATAGRAM,
                        payload,
                        arrived -> port.tell(listener -> listener.onDatagram(peer(), arrived)));
            }
        }

        @Override
        public void sendFrame(InetSocketAddress to, Payload message) {
            byte[] frame = message.encodedFor(softwareAt(to));
            if (frame == null) {
                return;
            }
            if (frame.length > MAX_FRAME_BYTES) {
                throw new IllegalArgumentException("a frame of " + frame.length + " bytes");
            }
            if (isOpen()) {
                leave(address, to, Delivery.Kind.FRAME, frame);
                streams.computeIfAbsent(to, peer -> new Stream(this, peer)).send(frame);
            }
        }

        @Override
        public void exchange(InetSocketAddress to, Payload message, ExchangeHandler handler) {
            if (to.equals(address)) { // as with QUIC; the address may be that of a member which this node has replaced
                tell(listener -> handler.onFailure(new IOException("a node does not connect to itself")));
                return;
            }
            byte[] request = message.encodedFor(softwareAt(to));
            if (request == null) {
                tell(listener -> handler.onFailure(new IOException("the peer does not understand the request")));
                return;
            }
            leave(address, to, Delivery.Kind.QUESTION, request);
            new Exchange(this, to, handler).begin(request);
        }

        @Override
        public void close() {
            if (isOpen()) {
                ports.remove(address);
            }
            listener = null;
        }
    }

    /** Frames to one peer, in order. Each is delivered when the previous one has been processed. */
    private final class Stream {

        private final Port from;
        private final InetSocketAddress to;
        private final ArrayDeque<byte[]> waiting = new ArrayDeque<>();

        /** In a pipelined network, the times at which the waiting frames arrive. */
        private final ArrayDeque<Long> arrivals = new ArrayDeque<>();

        private long bytes;
        private boolean busy;

        Stream(Port from, InetSocketAddress to) {
            this.from = from;
            this.to = to;
        }

        void send(byte[] frame) {
            if (bytes + frame.length > MAX_WAITING_BYTES) {
                from.tell(listener -> listener.onShed(to));
                return;
            }
            bytes += frame.length;
            waiting.add(frame);
            arrivals.add(pipelined ? time.now() + delay(links.apply(from.address, to), true) : 0);
            next();
        }

        private void next() {
            byte[] frame = busy ? null : waiting.poll();
            if (frame == null) {
                return;
            }
            bytes -= frame.length;
            long arrival = arrivals.remove();
            Link link = links.apply(from.address, to);
            busy = true;
            if (link.cut() || !ports.containsKey(to)) {
                time.in(CONNECT_TIMEOUT, this::broken);
            } else {
                long delay = pipelined ? Math.max(0, arrival - time.now()) : delay(link, true);
                time.in(Duration.ofNanos(delay), () -> deliver(frame));
            }
        }

        private void broken() {
            busy = false;
            waiting.clear();
            arrivals.clear();
            bytes = 0;
            from.tell(listener -> listener.onShed(to));
        }

        private void deliver(byte[] frame) {
            Port port = ports.get(to);
            if (port == null || links.apply(from.address, to).cut()) {
                time.in(CONNECT_TIMEOUT, this::broken);
                return;
            }
            if (!from.accepts(port)) {
                taken();
                return;
            }
            boolean[] answered = {false};
            arrive(
                    from.address,
                    to,
                    Delivery.Kind.FRAME,
                    frame,
                    arrived -> port.tell(listener -> {
                        answered[0] = true;
                        listener.onFrame(from.peer(), arrived).whenComplete((taken, failure) -> taken());
                    }));
            // A receiver that crashes with the frame never confirms it.
            time.in(STREAM_TIMEOUT, () -> {
                if (!answered[0]) {
                    broken();
                }
            });
        }

        private void taken() {
            busy = false;
            next();
        }
    }

    /** Request with its answers. Each is delivered when the previous one has been processed. */
    private final class Exchange implements ExchangeResponder {

        private final Port asker;
        private final InetSocketAddress to;
        private final ExchangeHandler handler;
        private final ArrayDeque<Answer> arrived = new ArrayDeque<>();
        private boolean taking;
        private long lastArrival;
        private long unconfirmed;
        private long activity;
        private boolean over;

        /** Frame of an answer, or null for its end. */
        @SuppressWarnings("ArrayRecordComponent") // passed on, never compared
        private record Answer(byte @Nullable [] frame, CompletableFuture<Void> sent) {}

        Exchange(Port asker, InetSocketAddress to, ExchangeHandler handler) {
            this.asker = asker;
            this.to = to;
            this.handler = handler;
        }

        void begin(byte[] request) {
            activity = time.now();
            time.in(STREAM_TIMEOUT, this::check);
            carry(asker.address, to, () -> {
                Port port = ports.get(to);
                if (port == null || !asker.accepts(port)) {
                    breakOff("no member listens at " + to);
                    return;
                }
                Peer answering = port.peer();
                asker.tell(listener -> handler.onPeer(answering));
                arrive(
                        asker.address,
                        to,
                        Delivery.Kind.QUESTION,
                        request,
                        arrived -> port.tell(listener -> listener.onExchange(asker.peer(), arrived, this)));
            });
        }

        /** Delivers in order, like a stream. The timeout detects what is lost with the link. */
        private void carry(InetSocketAddress from, InetSocketAddress to, Runnable arrival) {
            Link link = links.apply(from, to);
            if (link.cut()) {
                return;
            }
            long at = Math.max(lastArrival, time.now() + delay(link, true));
            lastArrival = at;
            time.in(Duration.ofNanos(at - time.now()), () -> {
                if (!over && !links.apply(from, to).cut()) {
                    activity = time.now();
                    arrival.run();
                }
            });
        }

        private void check() {
            if (over) {
                return;
            }
            long left = activity + STREAM_TIMEOUT.toNanos() - time.now();
            if (left > 0) {
                time.in(Duration.ofNanos(left), this::check);
            } else if (taking) {
                time.in(STREAM_TIMEOUT, this::check); // the asker is still processing an answer
            } else {
                breakOff("nothing was heard from " + to);
            }
        }

        private void breakOff(String why) {
            if (!over) {
                over = true;
                arrived.forEach(answer -> answer.sent().completeExceptionally(new IOException(why)));
                asker.tell(listener -> handler.onFailure(new IOException(why)));
            }
        }

        @Override
        public CompletionStage<Void> send(byte[] frame) {
            leave(to, asker.address, Delivery.Kind.ANSWER, frame);
            Answer answer = new Answer(frame, new CompletableFuture<>());
            if (over) {
                answer.sent().completeExceptionally(new IOException("the asker is gone"));
            } else {
                carry(to, asker.address, () -> arrived(answer));
                unconfirmed += frame.length;
                if (pipelined && unconfirmed <= WINDOW_BYTES) {
                    answer.sent().complete(null);
                }
            }
            return answer.sent();
        }

        @Override
        public void end() {
            carry(to, asker.address, () -> arrived(new Answer(null, new CompletableFuture<>())));
        }

        @Override
        public void fail() {
            carry(to, asker.address, () -> breakOff("the peer broke off"));
        }

        private void arrived(Answer answer) {
            if (!asker.isOpen()) {
                breakOff("the asker is gone");
                answer.sent().completeExceptionally(new IOException("the asker is gone"));
                return;
            }
            arrived.add(answer);
            takeNext();
        }

        private void takeNext() {
            Answer answer = taking || over ? null : arrived.poll();
            if (answer == null) {
                return;
            }
            byte[] frame = answer.frame();
            if (frame == null) {
                over = true;
                asker.tell(listener -> handler.onEnd());
                return;
            }
            taking = true;
            unconfirmed -= frame.length;
            arrive(
                    to,
                    asker.address,
                    Delivery.Kind.ANSWER,
                    frame,
                    arrived -> asker.tell(listener ->
                            handler.onFrame(arrived).whenComplete((done, failure) -> taken(answer, failure))));
        }

        private void taken(Answer answer, @Nullable Throwable failure) {
            taking = false;
            if (failure == null) {
                answer.sent().complete(null);
                takeNext();
            } else {
                answer.sent().completeExceptionally(failure);
                breakOff(failure.toString());
            }
        }
    }
}
