package dev.corrosion.membership;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.MembershipOptions;
import dev.corrosion.membership.SwimEffect.MemberChanged;
import dev.corrosion.protocol.SwimCodec;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.membership.PushPull;
import dev.corrosion.protocol.membership.Rumor;
import dev.corrosion.protocol.membership.SwimPacket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;

/**
 * Simulates a large cluster of SWIM state machines in virtual time, fast enough for long runs: it passes packets as
 * objects and only checks their sizes. Equal seeds give equal runs.
 *
 * <p>Datagrams are lost with the given probability. Streams lose nothing, but each loss delays them by a
 * retransmission. A starved node handles nothing for a while, then first its timers and some milliseconds later the
 * packets received meanwhile, like a process without CPU time.
 */
final class SwimFleet {

    static final int MAX_PACKET_BYTES = 1100;

    private static final long RETRANSMISSION = 150_000_000;
    private static final long MAX_BACKLOG = 50_000_000;

    /**
     * Latency of the simulated network, in nanoseconds.
     *
     * @param min shortest time for one direction
     * @param max longest time for one direction
     * @param roundTrip round-trip time that the transport reports
     */
    record Latency(long min, long max, long roundTrip) {

        static final Latency LAN = new Latency(200_000, 1_000_000, 2_000_000);
    }

    /** Receives each membership change that a live node sees. */
    interface Observer {
        void changed(int observer, int member, MemberChanged change, long now);
    }

    private final SplittableRandom random;
    private final EventQueue queue = new EventQueue();
    private final Swim[] nodes;
    private final boolean[] crashed;
    private final long[] starvedUntil;
    private final long[] disconnectedUntil;
    private final long[] timerDelays;
    private final int[] recordBytes;
    private final Latency latency;
    private final double loss;
    private Observer observer = (node, member, change, time) -> {};
    private long now;
    private long events;
    private long packets;
    private int largestPacket;

    SwimFleet(int size, Lifeguard lifeguard, double loss, long seed) {
        this(size, lifeguard, MembershipOptions.DEFAULT, Latency.LAN, loss, seed);
    }

    SwimFleet(int size, Lifeguard lifeguard, MembershipOptions options, Latency latency, double loss, long seed) {
        random = new SplittableRandom(seed);
        nodes = new Swim[size];
        crashed = new boolean[size];
        starvedUntil = new long[size];
        disconnectedUntil = new long[size];
        timerDelays = new long[size];
        recordBytes = new int[size];
        this.latency = latency;
        this.loss = loss;
        SwimConfig config = new SwimConfig(options, MAX_PACKET_BYTES);
        List<MemberRecord> records = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            ActorId id = new ActorId(new UUID(random.nextLong(), random.nextLong()));
            records.add(new MemberRecord(id, "n-" + i, "dc1", address(i), 1, 1, Member.State.ALIVE));
            recordBytes[i] = SwimCodec.size(records.get(i));
            nodes[i] = new Swim(config, lifeguard, records.get(i), to -> latency.roundTrip(), random.split());
        }
        PushPull allMembers = new PushPull(records.get(0), 0, records);
        for (int i = 0; i < size; i++) {
            carryOut(i, -1, nodes[i].on(new SwimEvent.Start(List.of()), now));
            queue.add(random.nextLong(1_000_000_000L), i, -1, new SwimEvent.ViewReceived(allMembers));
        }
        run(Duration.ofSeconds(60));
    }

    int size() {
        return nodes.length;
    }

    long now() {
        return now;
    }

    /** Returns the number of events that the nodes have handled. */
    long events() {
        return events;
    }

    long packets() {
        return packets;
    }

    int largestPacket() {
        return largestPacket;
    }

    boolean isCrashed(int node) {
        return crashed[node];
    }

    void observe(Observer observer) {
        this.observer = observer;
    }

    ActorId id(int node) {
        return nodes[node].self().id();
    }

    /** Lets the timers of a node fire late, although it answers at once. */
    void delayTimers(int node, Duration delay) {
        timerDelays[node] = delay.toNanos();
    }

    void crash(int node) {
        crashed[node] = true;
    }

    /** Stops the node from handling events for this time. */
    void starve(int node, long nanos) {
        starvedUntil[node] = now + nanos;
    }

    /** Drops the datagrams from and to a node for a time, and delays its streams until then. */
    void disconnect(int node, Duration duration) {
        disconnectedUntil[node] = now + duration.toNanos();
    }

    void run(Duration duration) {
        long end = now + duration.toNanos();
        while (!queue.isEmpty() && queue.firstTime() <= end) {
            EventQueue.Entry entry = queue.take();
            now = entry.at;
            handle(entry.node, entry.requester, Objects.requireNonNull(entry.event));
        }
        now = end;
    }

    /** Counts the ordered pairs of live nodes of which the first does not see the second as ALIVE. */
    int disagreements() {
        Set<ActorId> live = new HashSet<>();
        for (int i = 0; i < nodes.length; i++) {
            if (!crashed[i]) {
                live.add(nodes[i].self().id());
            }
        }
        int wrong = 0;
        for (int i = 0; i < nodes.length; i++) {
            if (!crashed[i]) {
                long right = nodes[i].members().stream()
                        .filter(member -> member.state() == Member.State.ALIVE && live.contains(member.id()))
                        .count();
                wrong += live.size() - 1 - (int) right;
            }
        }
        return wrong;
    }

    private void handle(int node, int requester, SwimEvent event) {
        if (crashed[node]) {
            return;
        }
        if (now < starvedUntil[node]) {
            long backlog = event instanceof SwimEvent.TimerFired ? 0 : 1 + random.nextLong(MAX_BACKLOG);
            queue.add(starvedUntil[node] + backlog, node, requester, event);
            return;
        }
        events++;
        carryOut(node, requester, nodes[node].on(event, now));
    }

    private void carryOut(int node, int requester, List<SwimEffect> effects) {
        for (SwimEffect effect : effects) {
            if (effect instanceof SwimEffect.StartTimer timer) {
                queue.add(
                        now + timer.delay().toNanos() + timerDelays[node],
                        node,
                        -1,
                        new SwimEvent.TimerFired(timer.timer()));
            } else if (effect instanceof SwimEffect.Send send) {
                datagram(node, send);
            } else if (effect instanceof SwimEffect.StreamPing ping) {
                queue.add(
                        streamArrival(node, index(ping.to())),
                        index(ping.to()),
                        node,
                        new SwimEvent.StreamPinged(ping.packet()));
            } else if (effect instanceof SwimEffect.Exchange exchange) {
                queue.add(
                        streamArrival(node, index(exchange.with())),
                        index(exchange.with()),
                        node,
                        new SwimEvent.ViewRequested(exchange.view()));
            } else if (effect instanceof SwimEffect.Answer answer) {
                queue.add(
                        streamArrival(node, requester),
                        requester,
                        -1,
                        answer.message() instanceof PushPull view
                                ? new SwimEvent.ViewReceived(view)
                                : new SwimEvent.PacketReceived((SwimPacket) answer.message()));
            } else if (effect instanceof MemberChanged change) {
                observer.changed(node, index(change.after().address()), change, now);
            }
        }
    }

    private void datagram(int from, SwimEffect.Send send) {
        packets++;
        checkSize(send.packet());
        if ((loss == 0 || random.nextDouble() >= loss) && connectedAt(from, index(send.to())) <= now) {
            queue.add(now + latency(), index(send.to()), -1, new SwimEvent.PacketReceived(send.packet()));
        }
    }

    private void checkSize(SwimPacket packet) {
        if (packet.gossip().isEmpty()) {
            return;
        }
        int bytes = SwimCodec.MAX_PACKET_OVERHEAD + bytes(packet.from());
        for (Rumor rumor : packet.gossip()) {
            bytes += bytes(rumor.member()) + (rumor.accuser() == null ? 0 : ActorId.BYTES);
        }
        largestPacket = Math.max(largestPacket, bytes);
        if (bytes > MAX_PACKET_BYTES) {
            throw new AssertionError("a packet of " + bytes + " bytes");
        }
    }

    /** Returns the encoded size; an incarnation above 127 takes more than the one byte of the first. */
    private int bytes(MemberRecord member) {
        return recordBytes[index(member.address())] + (63 - Long.numberOfLeadingZeros(member.incarnation() | 1)) / 7;
    }

    private long latency() {
        return latency.min() + random.nextLong(latency.max() - latency.min());
    }

    /** Returns when a message arrives that is sent on a stream now. */
    private long streamArrival(int from, int to) {
        long at = Math.max(now, connectedAt(from, to)) + latency();
        for (long wait = RETRANSMISSION; loss > 0 && random.nextDouble() < loss; wait *= 2) {
            at += wait;
        }
        return at;
    }

    private long connectedAt(int from, int to) {
        return Math.max(disconnectedUntil[from], disconnectedUntil[to]);
    }

    private static int index(InetSocketAddress address) {
        byte[] bytes = address.getAddress().getAddress();
        return ((bytes[1] & 0xff) << 16) | ((bytes[2] & 0xff) << 8) | (bytes[3] & 0xff);
    }

    private static InetSocketAddress address(int index) {
        try {
            byte[] bytes = {10, (byte) (index >> 16), (byte) (index >> 8), (byte) index};
            return new InetSocketAddress(InetAddress.getByAddress(bytes), 8787);
        } catch (UnknownHostException e) {
            throw new AssertionError(e);
        }
    }
}
