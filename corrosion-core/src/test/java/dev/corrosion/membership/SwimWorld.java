package dev.corrosion.membership;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.MembershipOptions;
import dev.corrosion.feature.Software;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.membership.PushPull;
import dev.corrosion.protocol.membership.SwimPacket;
import dev.corrosion.protocol.message.Message;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.function.ToLongBiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Simulates nodes that consist only of a SWIM state machine, in virtual time, on a network that the test controls.
 * Equal seeds give equal runs.
 */
final class SwimWorld {

    static final Duration LATENCY = Duration.ofMillis(1);

    private record Scheduled(long at, long order, Runnable task) {}

    private final Random random;
    private final PriorityQueue<Scheduled> queue = new PriorityQueue<>(
            (a, b) -> a.at() != b.at() ? Long.compare(a.at(), b.at()) : Long.compare(a.order(), b.order()));
    private final Map<InetSocketAddress, Node> nodes = new LinkedHashMap<>();
    private ToLongBiFunction<InetSocketAddress, InetSocketAddress> roundTrip = (from, to) -> 2 * LATENCY.toNanos();
    private double loss;
    private double viewLoss;
    private @Nullable Node withoutRumors;
    private BiPredicate<Node, Node> cut = (from, to) -> false;
    private long now;
    private long order;
    private int lastHost;

    SwimWorld(long seed) {
        random = new Random(seed);
    }

    final class Node {
        final Swim swim;
        InetSocketAddress address;
        final List<InetSocketAddress> seeds;
        final List<SwimEffect.IdentityConflict> conflicts = new ArrayList<>();
        private boolean dead;

        private Node(ActorId id, InetSocketAddress address, List<InetSocketAddress> seeds) {
            this.address = address;
            this.seeds = seeds;
            long started = 1_000_000 + now / 1_000_000;
            MemberRecord self =
                    new MemberRecord(id, "n" + address.getPort(), "", address, started, started, Member.State.ALIVE);
            this.swim = new Swim(
                    new SwimConfig(MembershipOptions.DEFAULT, 1100),
                    self,
                    to -> roundTrip.applyAsLong(address, to),
                    random);
        }

        ActorId id() {
            return swim.self().id();
        }

        Member.@Nullable State viewOf(Node other) {
            return swim.members().stream()
                    .filter(member -> member.id().equals(other.id()))
                    .map(MemberRecord::state)
                    .findFirst()
                    .orElse(null);
        }

        void crash() {
            dead = true;
        }

        void ban(Node other) {
            on(new SwimEvent.Banned(Set.of(other.id())));
        }

        /** Gives the node another address. */
        void move() {
            nodes.remove(address);
            address = address(++lastHost);
            nodes.put(address, this);
            on(new SwimEvent.Moved(address));
        }

        void announceWritable(boolean canWrite) {
            on(new SwimEvent.Writable(canWrite));
        }

        /** Returns a message as it arrives. */
        private Message read(Message message) {
            return Wire.decode(Wire.encode(message, Software.current()));
        }

        void leave() {
            on(new SwimEvent.Leave());
            dead = true;
        }

        private void ask(InetSocketAddress address, Message question) {
            deliver(this, address, false, to -> {
                List<SwimEffect> effects = to.swim.on(
                        question instanceof PushPull
                                ? new SwimEvent.ViewRequested((PushPull) to.read(question))
                                : new SwimEvent.StreamPinged((SwimPacket) to.read(question)),
                        now);
                to.carryOut(effects);
                effects.stream()
                        .filter(SwimEffect.Answer.class::isInstance)
                        .map(effect -> ((SwimEffect.Answer) effect).message())
                        .forEach(answer -> answer(to, answer));
            });
        }

        private void answer(Node from, Message answer) {
            Message message = read(answer);
            deliver(
                    from,
                    address,
                    false,
                    me -> me.on(
                            message instanceof PushPull view
                                    ? new SwimEvent.ViewReceived(view)
                                    : new SwimEvent.PacketReceived((SwimPacket) message)));
        }

        void on(SwimEvent event) {
            if (!dead) {
                carryOut(swim.on(event, now));
            }
        }

        private void carryOut(List<SwimEffect> effects) {
            for (SwimEffect effect : effects) {
                if (effect instanceof SwimEffect.Send send) {
                    byte[] bytes = Wire.encode(send.packet(), Software.current());
                    if (bytes.length > 1100) {
                        throw new AssertionError("a datagram of " + bytes.length + " bytes");
                    }
                    deliver(this, send.to(), true, to -> {
                        if (!to.equals(withoutRumors) || !(send.packet().body() instanceof SwimPacket.Gossip)) {
                            to.on(new SwimEvent.PacketReceived((SwimPacket) to.read(send.packet())));
                        }
                    });
                } else if (effect instanceof SwimEffect.StreamPing ping) {
                    ask(ping.to(), ping.packet());
                } else if (effect instanceof SwimEffect.Exchange exchange) {
                    if (viewLoss == 0 || random.nextDouble() >= viewLoss) {
                        ask(exchange.with(), exchange.view());
                    }
                } else if (effect instanceof SwimEffect.StartTimer timer) {
                    at(timer.delay(), () -> on(new SwimEvent.TimerFired(timer.timer())));
                } else if (effect instanceof SwimEffect.Measure measure) {
                    long nanos = roundTrip.applyAsLong(address, measure.address());
                    deliver(this, measure.address(), true, to -> on(new SwimEvent.Measured(to.address, nanos)));
                } else if (effect instanceof SwimEffect.ResolveSeeds) {
                    at(LATENCY, () -> on(new SwimEvent.SeedsResolved(seeds)));
                } else if (effect instanceof SwimEffect.IdentityConflict conflict) {
                    conflicts.add(conflict);
                }
            }
        }
    }

    /** Starts a node with a new identity. */
    Node start(Node... seeds) {
        return start(new ActorId(new UUID(random.nextLong(), random.nextLong())), List.of(), seeds);
    }

    /** Starts a node with this identity and these remembered members, at a new address. */
    Node start(ActorId id, List<MemberRecord> remembered, Node... seeds) {
        Node node = new Node(
                id,
                address(++lastHost),
                List.of(seeds).stream().map(seed -> seed.address).toList());
        nodes.put(node.address, node);
        node.on(new SwimEvent.Start(remembered));
        return node;
    }

    List<Node> cluster(int size) {
        List<Node> started = new ArrayList<>();
        started.add(start());
        while (started.size() < size) {
            started.add(start(started.get(0)));
        }
        run(Duration.ofSeconds(5));
        return started;
    }

    /** Sets the round-trip times that the transport reports, in nanoseconds; the simulated latency does not change. */
    void reportRoundTrips(ToLongBiFunction<InetSocketAddress, InetSocketAddress> nanos) {
        roundTrip = nanos;
    }

    void lose(double probability) {
        loss = probability;
    }

    /** Lets comparisons of views fail, as they do on a link that is being replaced. */
    void loseViews(double probability) {
        viewLoss = probability;
    }

    void dropRumorsTo(Node node) {
        withoutRumors = node;
    }

    void cut(BiPredicate<Node, Node> cut) {
        this.cut = cut;
    }

    void heal() {
        cut = (from, to) -> false;
    }

    void run(Duration duration) {
        long end = now + duration.toNanos();
        while (!queue.isEmpty() && queue.peek().at() <= end) {
            Scheduled next = queue.remove();
            now = next.at();
            next.task().run();
        }
        now = end;
    }

    private void deliver(
            Node from, InetSocketAddress address, boolean mayBeLost, java.util.function.Consumer<Node> receipt) {
        Node to = nodes.get(address);
        boolean lost = mayBeLost && random.nextDouble() < loss;
        if (to != null && !lost && !cut.test(from, to)) {
            at(LATENCY, () -> {
                if (!to.dead) {
                    receipt.accept(to);
                }
            });
        }
    }

    private void at(Duration delay, Runnable task) {
        queue.add(new Scheduled(now + delay.toNanos(), order++, task));
    }

    private static InetSocketAddress address(int host) {
        try {
            byte[] bytes = {10, 0, (byte) (host >> 8), (byte) host};
            return new InetSocketAddress(InetAddress.getByAddress(bytes), 1000 + host);
        } catch (UnknownHostException e) {
            throw new AssertionError(e);
        }
    }
}
