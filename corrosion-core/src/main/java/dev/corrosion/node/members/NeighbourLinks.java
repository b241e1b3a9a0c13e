package dev.corrosion.node.members;

import dev.corrosion.ActorId;
import dev.corrosion.broadcast.BroadcastOptions;
import dev.corrosion.broadcast.BroadcastPeer;
import dev.corrosion.broadcast.Routes;
import dev.corrosion.broadcast.Topology;
import dev.corrosion.node.runtime.EventLoop;
import dev.corrosion.node.runtime.Neighbourhood;
import dev.corrosion.protocol.membership.MemberRecord;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Computes the {@link Neighbourhood} from the members, and keeps its links open. Event loop only, except for {@link #current}. */
final class NeighbourLinks {

    /** A link closes after 30 s without a packet. */
    private static final Duration KEEP_ALIVE = Duration.ofSeconds(20);

    private final EventLoop loop;
    private final Consumer<InetSocketAddress> keepAlive;
    private final List<Consumer<Neighbourhood>> listeners = new ArrayList<>();
    private Topology topology = Topology.empty(BroadcastOptions.DEFAULT);

    private List<InetSocketAddress> kept = List.of();
    private Set<ActorId> deferredByMembership = Set.of();
    private boolean ticking;
    private volatile Neighbourhood current;

    /** @param keepAlive sends any packet to an address */
    NeighbourLinks(ActorId self, EventLoop loop, Consumer<InetSocketAddress> keepAlive) {
        this.loop = loop;
        this.keepAlive = keepAlive;
        this.current = new Neighbourhood(Set.of(), Set.of(), topology.routesOf(self), null);
    }

    Neighbourhood current() {
        return current;
    }

    /** Returns whether the last update had these deferred members. */
    boolean defers(Set<ActorId> members) {
        return deferredByMembership.equals(members);
    }

    void addListener(Consumer<Neighbourhood> listener) {
        listeners.add(listener);
    }

    /** Returns whether a change of a member may change the neighbourhood, which a suspicion or its refutation does not. */
    static boolean isAffectedBy(@Nullable MemberRecord before, MemberRecord after) {
        return before == null
                || before.isPresent() != after.isPresent()
                || !before.region().equals(after.region())
                || !before.address().equals(after.address());
    }

    /**
     * @param ofMembership the members with which this node exchanges probes and rumors
     * @param toDefer the members to which membership has not reconnected yet
     */
    void update(MemberRecord self, List<MemberRecord> members, List<MemberRecord> ofMembership, Set<ActorId> toDefer) {
        List<BroadcastPeer> now = Stream.concat(members.stream().filter(MemberRecord::isPresent), Stream.of(self))
                .map(member -> new BroadcastPeer(member.id(), member.address(), member.region()))
                .toList();

        topology = topology.of(now);
        Routes routes = topology.routesOf(self.id());
        TreeMap<ActorId, InetSocketAddress> neighbours = new TreeMap<>();
        ofMembership.forEach(member -> neighbours.put(member.id(), member.address()));
        routes.peers().forEach(peer -> neighbours.put(peer.id(), peer.address()));
        ActorId coordinator = ofMembership.size() < now.size() - 1
                ? Collections.min(now, Comparator.comparing(BroadcastPeer::id)).id()
                : null;
        deferredByMembership = Set.copyOf(toDefer);
        Set<ActorId> deferred = new HashSet<>(toDefer);
        routes.essential().forEach(peer -> deferred.remove(peer.id()));
        routes.leaveOut(deferred);
        current = new Neighbourhood(
                Collections.unmodifiableSet(new TreeSet<>(neighbours.keySet())), deferred, routes, coordinator);
        neighbours.keySet().removeAll(deferred);
        // Being neighbours is mutual, so one end of each link suffices.
        kept = List.copyOf(neighbours.tailMap(self.id()).values());
        scheduleKeepAlive();
        listeners.forEach(listener -> listener.accept(current));
    }

    private void scheduleKeepAlive() {
        if (!ticking && !kept.isEmpty()) {
            ticking = true;
            loop.schedule(KEEP_ALIVE, () -> {
                ticking = false;
                kept.forEach(keepAlive);
                scheduleKeepAlive();
            });
        }
    }
}
