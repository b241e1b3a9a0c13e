package dev.corrosion.simulation.simulator;

import dev.corrosion.feature.Payload;
import dev.corrosion.transport.Contact;
import dev.corrosion.transport.ExchangeHandler;
import dev.corrosion.transport.Peer;
import dev.corrosion.transport.Transport;
import dev.corrosion.transport.TransportLinks;
import dev.corrosion.transport.TransportListener;
import dev.corrosion.transport.quic.QuicOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lets messages onto the {@link SimulatedNetwork} only over an open link, by the rules of {@code LinkTable}, {@code Route} and
 * {@code DeadLinks} of the QUIC transport. Each node has its own end of a link, so a crash leaves the ends of the peers open for a while.
 */
public final class LinkedTransport implements Transport {

    private static final Duration CONNECT_TIMEOUT = QuicOptions.DEFAULT_CONNECT_TIMEOUT;
    private static final Duration IDLE_TIMEOUT = QuicOptions.DEFAULT_IDLE_TIMEOUT;
    private static final Duration SILENCE_TIMEOUT = CONNECT_TIMEOUT.multipliedBy(2);

    /** The transport reads its counters once a second, and needs two readings without an answer. */
    private static final Duration SILENCE_NOTICED = Duration.ofSeconds(2);

    private static final Duration RETRANSMISSION = Duration.ofSeconds(1);
    private static final Duration FIRST_RETRY = Duration.ofMillis(250);
    private static final Duration LAST_RETRY = Duration.ofSeconds(5);
    private static final Duration CHECK_PAUSE = Duration.ofMillis(50);
    private static final int CHECK_PROBES = 3;
    private static final Duration OLDER_LINK_PATIENCE = Duration.ofSeconds(1);
    private static final int MAX_WAITING = 1024;
    private static final int FLIGHT_BYTES = 1500;
    private static final int PROBE_BYTES = 1200;

    /** A sample moves the smoothed round trip by an eighth (RFC 9002, section 5.3). */
    private static final int SMOOTHING = 8;

    private record Message(Consumer<End> send, Runnable drop) {}

    /** State of an address. */
    private static final class Route {
        private final List<Message> waiting = new ArrayList<>();
        private @Nullable End link;
        private boolean dialling;
        private int failures;
        private long retryAt;
        private long roundTripNanos;

        List<Message> takeWaiting() {
            List<Message> taken = List.copyOf(waiting);
            waiting.clear();
            return taken;
        }
    }

    private final World world;
    private final Peer self;
    private final LinkCosts costs;
    private final NetworkThread thread;
    private final Transport port;
    private final Map<InetSocketAddress, Route> routes = new HashMap<>();
    private final Set<End> ends = new LinkedHashSet<>();
    private @Nullable TransportListener listener;
    private @Nullable End beingReplaced;
    private long dialled;
    private long opened;
    private long failed;

    LinkedTransport(World world, Peer self, LinkCosts costs, NetworkThread thread) {
        this.world = world;
        this.self = self;
        this.costs = costs;
        this.thread = thread;
        this.port = world.network.open(
                self.actorId(), self.address(), self.software(), task -> thread.receive(costs.message(), task));
    }

    @Override
    public InetSocketAddress address() {
        return self.address();
    }

    @Override
    public void start(TransportListener started) {
        listener = started;
        world.listening.put(address(), this);
        port.start(started);
    }

    @Override
    public void sendDatagram(InetSocketAddress to, Payload payload) {
        send(to, link -> link.carry(() -> port.sendDatagram(to, payload)), () -> {});
    }

    @Override
    public void sendFrame(InetSocketAddress to, Payload frame) {
        send(to, link -> link.carry(() -> port.sendFrame(to, frame)), () -> tell(node -> node.onShed(to)));
    }

    @Override
    public void exchange(InetSocketAddress to, Payload request, ExchangeHandler handler) {
        send(
                to,
                link -> link.exchange(request, handler),
                () -> tell(node -> handler.onFailure(new IOException(to + " is unreachable"))));
    }

    private void send(InetSocketAddress to, Consumer<End> send, Runnable drop) {
        Route route = route(to);
        if (listener == null || to.equals(address())) {
            drop.run();
        } else if (route.link != null) {
            send.accept(route.link);
        } else if (route.dialling ? route.waiting.size() >= MAX_WAITING : world.time.now() < route.retryAt) {
            drop.run();
        } else {
            route.waiting.add(new Message(send, drop));
            if (!route.dialling) {
                dial(to);
            }
        }
    }

    private void dial(InetSocketAddress to) {
        route(to).dialling = true;
        dialled++;
        begin(to, null).dial();
    }

    @Override
    public void checkLink(InetSocketAddress to) {
        Route route = route(to);
        End link = route.link;
        if (link != null && !route.dialling) {
            check(link, 1);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a probe does not fail
    private void check(End link, int number) {
        probe(link.to).thenAccept(contact -> {
            if (contact != Contact.ANSWERED || route(link.to).link != link || link.works()) {
                return;
            }
            if (number == CHECK_PROBES) {
                replace(link);
            } else {
                thread.schedule(CHECK_PAUSE, () -> check(link, number + 1));
            }
        });
    }

    private void replace(End link) {
        Route route = route(link.to);
        if (route.link != link || link.works() || route.dialling) {
            return;
        }
        if (beingReplaced != null && route(beingReplaced.to).dialling) {
            thread.schedule(CHECK_PAUSE, () -> replace(link));
        } else if (world.time.now() >= route.retryAt) {
            beingReplaced = link;
            dial(link.to);
        }
    }

    /** Lets the present links of this node lose all packets, as a NAT does that forgets its flows. New links work. */
    public void loseFlows() {
        ends.forEach(end -> end.lost = true);
    }

    private Route route(InetSocketAddress to) {
        return routes.computeIfAbsent(to, unknown -> new Route());
    }

    /** @param dialler the other end if that has begun the handshake */
    private End begin(InetSocketAddress to, @Nullable End dialler) {
        End end = new End(to, dialler);
        ends.add(end);
        thread.schedule(CONNECT_TIMEOUT, () -> {
            if (!end.ready) {
                end.closeBothEnds();
            }
        });
        return end;
    }

    private void tell(Consumer<TransportListener> call) {
        thread.execute(Duration.ZERO, () -> {
            if (listener != null) {
                call.accept(listener);
            }
        });
    }

    /** Sends a packet that needs no link, and returns whether it is going to reach a node. */
    private boolean sendPacket(InetSocketAddress to, Duration cost, Consumer<LinkedTransport> arrival) {
        Link path = world.links.apply(address(), to);
        LinkedTransport receiver = world.listening.get(to);
        if (receiver == null || path.cut() || world.random.nextDouble() < path.loss()) {
            return false;
        }
        world.time.in(path.delay(), () -> receiver.thread.receive(cost, () -> arrival.accept(receiver)));
        return true;
    }

    @Override
    public CompletableFuture<Contact> probe(InetSocketAddress to, Duration patience) {
        if (to.equals(address())) {
            return CompletableFuture.completedFuture(Contact.SELF);
        }
        CompletableFuture<Contact> answer = new CompletableFuture<>();
        world.onPacket.sent(address(), to, PROBE_BYTES);
        Runnable answered = () -> answer.complete(Contact.ANSWERED);
        sendPacket(to, costs.message(), peer -> peer.sendPacket(address(), costs.message(), asker -> answered.run()));
        thread.schedule(patience, () -> answer.complete(Contact.SILENT));
        return answer;
    }

    @Override
    public boolean hasLink(InetSocketAddress to) {
        return route(to).link != null;
    }

    @Override
    public Optional<Duration> roundTrip(InetSocketAddress to) {
        long nanos = route(to).roundTripNanos;
        return nanos == 0 ? Optional.empty() : Optional.of(Duration.ofNanos(nanos));
    }

    @Override
    public TransportLinks links() {
        return new TransportLinks((int) ends.stream().filter(end -> end.ready).count(), opened, failed);
    }

    private String clusterId() {
        return Objects.requireNonNull(world.machineAt(address())).clusterId;
    }

    public boolean hasLinkTo(InetSocketAddress to) {
        return route(to).link != null;
    }

    /** Returns the number of handshakes that this node has begun, whatever became of them. */
    long dialled() {
        return dialled;
    }

    @Override
    public void close() {
        List.copyOf(ends).forEach(End::closeBothEnds);
        unplug();
        port.close();
    }

    /** Drops all links without a word to the peers. */
    void unplug() {
        world.listening.remove(address(), this);
        listener = null;
        ends.clear();
        routes.clear();
    }

    /** This node's end of a link. The handshake takes two round trips: one for TLS, and one for the greetings. */
    private final class End {

        private final InetSocketAddress to;
        private final boolean outgoing;
        private final long begunAt = world.time.now();
        private final Duration halfHandshake = costs.handshake().dividedBy(2);
        private final Set<Answers> exchanges = new LinkedHashSet<>();
        private @Nullable End other;
        private boolean ready;
        private boolean lost;
        private long readyAt;
        private long heardAt;
        private long silentSince = -1;

        End(InetSocketAddress to, @Nullable End dialler) {
            this.to = to;
            this.outgoing = dialler == null;
            this.other = dialler;
        }

        private LinkedTransport owner() {
            return LinkedTransport.this;
        }

        private End other() {
            return Objects.requireNonNull(other);
        }

        private LinkedTransport peer() {
            return other().owner();
        }

        private boolean isOpen() {
            return ends.contains(this);
        }

        private void dial() {
            world.log.note(address().getPort() + " dials " + to.getPort());
            thread.execute(
                    halfHandshake,
                    () -> sendFlight(halfHandshake, RETRANSMISSION, acceptor -> {
                        other = acceptor.begin(address(), this);
                        other().answer(halfHandshake, this::authenticate);
                    }));
        }

        private void authenticate() {
            if (!clusterId().equals(peer().clusterId())) {
                tell(node -> node.onRefused(to, "another cluster ID"));
                closeBothEnds();
                return;
            }
            answer(halfHandshake, () -> {
                other().answer(costs.message(), this::becomeReady);
                other().becomeReady();
            });
        }

        /** Sends the next flight of the handshake, which the other end handles unless it has given up. */
        private void answer(Duration cost, Runnable arrival) {
            sendFlight(cost, RETRANSMISSION, receiver -> {
                if (other().isOpen()) {
                    arrival.run();
                }
            });
        }

        private void sendFlight(Duration cost, Duration patience, Consumer<LinkedTransport> arrival) {
            if (!isOpen()) {
                return;
            }
            // QUIC repeats a flight twice over if its acknowledgement is late.
            boolean isLate =
                    world.links.apply(address(), to).delay().multipliedBy(2).compareTo(patience) > 0;
            world.onPacket.sent(address(), to, FLIGHT_BYTES * (isLate ? 3 : 1));
            if (!sendPacket(to, cost, arrival)) {
                thread.schedule(patience, () -> sendFlight(cost, patience.multipliedBy(2), arrival));
            }
        }

        private void becomeReady() {
            ready = true;
            readyAt = world.time.now();
            heardAt = readyAt;
            opened++;
            Objects.requireNonNull(listener).onLinked(peer().self, to);
            Route route = route(to);
            End chosen = route.link == null ? this : choose(route.link);
            route.link = chosen;
            route.dialling &= !outgoing;
            route.failures = 0;
            route.retryAt = 0;
            route.roundTripNanos = (readyAt - begunAt) / (outgoing ? 2 : 1);
            route.takeWaiting().forEach(message -> message.send().accept(chosen));
            closeWhenIdle();
        }

        /** Nodes that dial each other at once both use the link of the smaller actor ID. */
        private End choose(End current) {
            if (current.peer() != peer()) {
                current.closeThisEnd();
                return this;
            }
            if (current == beingReplaced && !current.works()) {
                current.abandonFor(this);
                return this;
            }
            boolean isLater = begunAt > current.readyAt;
            if (isLater && !current.works()) {
                thread.schedule(OLDER_LINK_PATIENCE, () -> current.abandonFor(this));
            }
            if (isLater && outgoing == current.outgoing) {
                return this;
            }
            boolean isSmaller = self.actorId().compareTo(peer().self.actorId()) < 0;
            return outgoing == isSmaller || readyAt - current.readyAt > CONNECT_TIMEOUT.toNanos() ? this : current;
        }

        private void abandonFor(End newer) {
            if (isOpen() && newer.isOpen() && !works()) {
                if (route(to).link == this) {
                    route(to).link = newer;
                }
                closeThisEnd();
                tell(node -> node.onLinkReplaced(peer().self));
            }
        }

        private boolean isLost() {
            return lost || other().lost;
        }

        private boolean works() {
            return !isLost()
                    && other().isOpen()
                    && !world.links.apply(address(), to).cut()
                    && !world.links.apply(to, address()).cut();
        }

        private void closeWhenIdle() {
            Duration left = IDLE_TIMEOUT.minusNanos(world.time.now() - heardAt);
            if (left.isNegative() || left.isZero()) {
                closeThisEnd();
            } else if (isOpen()) {
                thread.schedule(left, this::closeWhenIdle);
            }
        }

        /** Sends a message. A process that has taken over the address of the peer cannot read it. */
        private void carry(Runnable send) {
            thread.charge(costs.message());
            if (!acknowledge()) {
                long before = heardAt;
                thread.schedule(SILENCE_NOTICED, () -> {
                    if (isOpen() && heardAt == before && silentSince != before && !works()) {
                        silentSince = before;
                        tell(node -> node.onLinkSilent(peer().self));
                    }
                });
                thread.schedule(SILENCE_TIMEOUT, () -> {
                    if (isOpen() && heardAt == before && !acknowledge()) {
                        closeBothEnds();
                    }
                });
            }
            if (other().isOpen() && !isLost()) {
                send.run();
            }
        }

        /** Stands for a packet and its acknowledgement, and returns whether both get through. */
        private boolean acknowledge() {
            Link there = world.links.apply(address(), to);
            Link back = world.links.apply(to, address());
            if (!works()) {
                return false;
            }
            heardAt = world.time.now();
            other().heardAt = heardAt;
            long sample = there.delay().plus(back.delay()).toNanos()
                    + thread.lagNanos()
                    + peer().thread.lagNanos();
            Route route = route(to);
            route.roundTripNanos += (sample - route.roundTripNanos) / SMOOTHING;
            return true;
        }

        private void exchange(Payload request, ExchangeHandler handler) {
            Answers answers = new Answers(handler);
            exchanges.add(answers);
            carry(() -> port.exchange(to, request, answers));
        }

        private void closeBothEnds() {
            if (isOpen() && other != null && !isLost()) {
                sendPacket(to, costs.message(), receiver -> other().closeThisEnd());
            }
            closeThisEnd();
        }

        private void closeThisEnd() {
            if (!ends.remove(this)) {
                return;
            }
            Route route = route(to);
            if (route.link == this) {
                route.link = null;
            }
            exchanges.forEach(answers -> tell(node -> answers.onFailure(new IOException("the link is closed"))));
            failed += ready ? 0 : 1;
            if (outgoing && !ready) {
                long delay = FIRST_RETRY.toNanos() << Math.min(route.failures++, Byte.SIZE);
                route.retryAt = world.time.now() + Math.min(LAST_RETRY.toNanos(), delay);
                route.dialling = false;
                route.takeWaiting().forEach(message -> message.drop().run());
            }
        }

        /** Answers of an exchange, which keep the link open and end with it. */
        private final class Answers implements ExchangeHandler {

            private final ExchangeHandler handler;

            Answers(ExchangeHandler handler) {
                this.handler = handler;
            }

            @Override
            public void onPeer(Peer peer) {
                if (exchanges.contains(this)) {
                    handler.onPeer(peer);
                }
            }

            @Override
            public CompletionStage<?> onFrame(byte[] frame) {
                if (!exchanges.contains(this)) {
                    return CompletableFuture.failedFuture(new IOException("the link is closed"));
                }
                peer().thread.charge(costs.message());
                acknowledge();
                return handler.onFrame(frame);
            }

            @Override
            public void onEnd() {
                if (exchanges.remove(this)) {
                    handler.onEnd();
                }
            }

            @Override
            public void onFailure(Throwable cause) {
                if (exchanges.remove(this)) {
                    handler.onFailure(cause);
                }
            }
        }
    }
}
