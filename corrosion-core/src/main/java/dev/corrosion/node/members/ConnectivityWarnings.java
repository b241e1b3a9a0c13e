package dev.corrosion.node.members;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.membership.SwimEvent;
import dev.corrosion.node.runtime.ActiveWarnings;
import dev.corrosion.node.runtime.EventLoop;
import dev.corrosion.node.runtime.RateLimitedLog;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.membership.SwimPacket;
import dev.corrosion.transport.Peer;
import dev.corrosion.transport.Transport;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Warnings about nodes that cannot reach each other: addresses that do not answer, and nodes that refuse each other. To
 * membership an unreachable node looks like one that is down, so an operator has to be told.
 */
public final class ConnectivityWarnings {

    private static final QueuedLog log = new QueuedLog(ConnectivityWarnings.class);

    private static final long INTERVAL = Duration.ofSeconds(1).toNanos();

    /** How long a refusal is shown. A refused node tries again and is reported again. */
    private static final long REFUSAL = Duration.ofMinutes(3).toNanos();

    /** Members known to membership, without this node. */
    public interface Members {

        @Nullable MemberRecord find(ActorId id);

        List<MemberRecord> all();

        /** Returns the factor by which this node extends its timeouts while it is short of processor time, at least 1. */
        double lag();

        /** Completes when the member has answered a ping on a stream. */
        CompletableFuture<?> ping(MemberRecord member);
    }

    private record Refusal(InetSocketAddress at) {}

    private final EventLoop loop;
    private final SeedResolver seeds;
    private final Members members;
    private final ActiveWarnings warnings;
    private final AddressCheck addresses;
    private final BootstrapCheck bootstrap;
    private final ClockCheck clocks;
    private final Map<Refusal, Long> refusals = new HashMap<>();
    private long lastCheck;

    public ConnectivityWarnings(EventLoop loop, Clock clock, Transport transport, SeedResolver seeds, Members members) {
        this.loop = loop;
        this.seeds = seeds;
        this.members = members;
        this.warnings = new ActiveWarnings(new RateLimitedLog(log, RateLimitedLog.MAX_WARNINGS, loop::now));
        this.addresses = new AddressCheck(loop, transport, warnings, members);
        this.bootstrap = new BootstrapCheck(loop, transport, seeds, warnings, members);
        this.clocks = new ClockCheck(clock, warnings);
        this.lastCheck = loop.now();
    }

    /**
     * Records what an event says about its sender, and runs the periodic checks. On the event loop.
     *
     * @param mayProbe whether the network has room for probes of members' addresses
     */
    public void notice(SwimEvent event, boolean mayProbe) {
        if (event instanceof SwimEvent.Start) {
            bootstrap.start();
        } else if (event instanceof SwimEvent.PacketReceived received) {
            heard(received.packet());
        } else if (event instanceof SwimEvent.StreamPinged pinged) {
            heard(pinged.packet());
        } else if (event instanceof SwimEvent.ViewRequested requested) {
            addresses.heard(requested.view().from());
        } else if (event instanceof SwimEvent.ViewReceived received) {
            addresses.heard(received.view().from());
        }
        long now = loop.now();
        if (now - lastCheck >= INTERVAL) {
            lastCheck = now;
            check(now, mayProbe);
        }
    }

    private void heard(SwimPacket packet) {
        addresses.heard(packet.from());
        if (packet.body() instanceof SwimPacket.Ack ack
                && !ack.subject().equals(packet.from().id())) {
            MemberRecord subject = members.find(ack.subject());
            if (subject != null) {
                addresses.reachedByOthers(subject);
            }
        }
    }

    private void check(long now, boolean mayProbe) {
        for (Map.Entry<Refusal, Long> refusal : List.copyOf(refusals.entrySet())) {
            if (now - refusal.getValue() > REFUSAL) {
                accepted(refusal.getKey());
            }
        }
        addresses.check(mayProbe);
        clocks.check(members.all());
        bootstrap.check(members.all().stream().noneMatch(member -> member.state() == Member.State.ALIVE));
    }

    /** Records an established link; see {@link dev.corrosion.transport.TransportListener#onLinked}. Any thread. */
    public void linked(Peer peer, InetSocketAddress at) {
        loop.execute(() -> {
            addresses.reached(peer.actorId(), at);
            accepted(new Refusal(at));
            accepted(new Refusal(peer.address()));
        });
    }

    private void accepted(Refusal refusal) {
        if (refusals.remove(refusal) != null) {
            warnings.end(refusal);
        }
    }

    /** Records that this node and another one refuse each other, which has been logged. Any thread. */
    public void refused(InetSocketAddress address, String reason) {
        loop.execute(() -> {
            // Anybody can connect and be refused: only refusals by addresses that this node wants to reach count.
            boolean wanted = seeds.found().addresses().contains(address)
                    || seeds.found().ready().contains(address)
                    || members.all().stream()
                            .anyMatch(member -> member.address().equals(address));
            if (wanted) {
                refusals.put(new Refusal(address), loop.now());
                warnings.put(new Refusal(address), reason);
            }
        });
    }

    boolean isRefusedBy(InetSocketAddress address) {
        return refusals.containsKey(new Refusal(address));
    }

    ActiveWarnings active() {
        return warnings;
    }

    /** Returns whether this node and a seed node or member refuse each other. On the event loop. */
    public boolean isRefused() {
        return !refusals.isEmpty();
    }

    boolean seedMayRun() {
        return bootstrap.mayRun();
    }

    boolean hasOtherSeeds() {
        return bootstrap.hasOtherSeeds();
    }

    /** Returns the current warnings for the status. Any thread. */
    public List<String> warnings() {
        return warnings.all();
    }
}
