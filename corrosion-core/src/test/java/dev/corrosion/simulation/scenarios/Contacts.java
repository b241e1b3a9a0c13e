package dev.corrosion.simulation.scenarios;

import dev.corrosion.Member;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.membership.SwimPacket;
import dev.corrosion.simulation.simulator.Delivery;
import dev.corrosion.simulation.simulator.Invariant;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.World;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What each node can know of the others, judged by the messages that have reached it and not by what it says. */
final class Contacts implements Invariant {

    /** Time for which a node may rely on what it has learned from another. */
    static final long RECENT = Duration.ofSeconds(12).toNanos();

    private static final class Port {
        /** When its node has started, or last got a message. */
        long lastContact;

        /** Time for which earlier runs on its volume were open after the last message. */
        long earlierSilence;

        /** Nodes that have sent it a message in this run, and those of them that have not left in order. */
        boolean hasHadPeers;

        final Set<InetSocketAddress> peers = new HashSet<>();

        /** Whether its volume is restored or has been in a cluster, so that others may have later writes. */
        boolean isShared;
    }

    private final World world;
    private final Map<InetSocketAddress, Port> ports = new HashMap<>();

    /** When a node has last started or the network has last changed. */
    private long lastChange;

    Contacts(World world) {
        this.world = world;
    }

    private static InetSocketAddress address(Machine machine, boolean named) {
        return named ? machine.namedAddress : machine.address;
    }

    private Port port(Machine machine, boolean named) {
        return ports.computeIfAbsent(address(machine, named), none -> new Port());
    }

    void volumeChanged(Machine machine, boolean named, boolean restored) {
        port(machine, named).isShared = restored;
        port(machine, named).earlierSilence = 0;
    }

    void networkChanged() {
        lastChange = world.time.now();
    }

    @Override
    public void started(NodeRun process) {
        Port port = port(process.machine(), process.isNamed());
        port.lastContact = world.time.now();
        port.hasHadPeers = false;
        port.peers.clear();
        lastChange = world.time.now();
    }

    @Override
    public void stopping(NodeRun process) {
        InetSocketAddress address = address(process.machine(), process.isNamed());
        Port own = port(process.machine(), process.isNamed());
        own.earlierSilence = silence(own);
        if (process.machine().isLeaving()) {
            ports.forEach((other, port) -> port.peers.removeIf(peer ->
                    peer.equals(address) && !world.links.apply(address, other).cut()));
        }
    }

    @Override
    public void delivered(Delivery delivery) {
        Port port = ports.get(delivery.to());
        if (port != null && !delivery.from().equals(delivery.to())) {
            port.lastContact = world.time.now();
            port.earlierSilence = 0;
            port.hasHadPeers = true;
            port.isShared = true;
            Machine sender = world.machineAt(delivery.from());
            if (!port.peers.contains(delivery.from())
                    && sender != null
                    && sender.running() != null
                    && !sender.isLeaving()
                    && !announcesLeaving(delivery)) {
                port.peers.add(delivery.from());
            }
        }
    }

    /** The last message of a run may arrive when the next run has already started on that machine. */
    private static boolean announcesLeaving(Delivery delivery) {
        return delivery.kind() == Delivery.Kind.DATAGRAM
                && Wire.decode(delivery.payload()) instanceof SwimPacket packet
                && packet.from().state() == Member.State.LEFT;
    }

    /** Returns whether a node has never been in a cluster, or has heard of none for as long as members are remembered. */
    boolean isClusterOfOne(NodeRun process) {
        Port port = port(process.machine(), process.isNamed());
        return !port.isShared || silence(port) >= world.membership.retention().toNanos() - RECENT;
    }

    private long silence(Port port) {
        return port.earlierSilence + world.time.now() - port.lastContact;
    }

    /** Returns whether a node is part of a cluster, or the last of one, that does not reach any of these machines. */
    boolean isInClusterWithout(NodeRun process, List<Machine> others) {
        Machine machine = process.machine();
        if (hasCluster(port(machine, process.isNamed()))) {
            return others.stream().noneMatch(other -> reaches(machine, other, process.isNamed()));
        }
        // The global database tells a sole holder that there is no other.
        return process.isNamed()
                && hasCluster(port(machine, false))
                && others.stream().noneMatch(other -> reaches(machine, other, false));
    }

    private boolean hasCluster(Port port) {
        return port.hasHadPeers && (port.peers.isEmpty() || world.time.now() - port.lastContact < RECENT);
    }

    private boolean reaches(Machine from, Machine to, boolean named) {
        return to.running() != null
                && !world.links.apply(address(from, named), address(to, named)).cut()
                && world.time.now() - lastChange >= RECENT;
    }
}
