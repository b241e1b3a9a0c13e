package dev.corrosion.simulation.simulator;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/** Links between all machines, which depend on the distance of their regions and on current faults. */
public final class Links implements BiFunction<InetSocketAddress, InetSocketAddress, Link> {

    private static final Duration NEAR = Duration.ofNanos(250_000);
    private static final Duration FAR = Duration.ofMillis(30);

    private record Route(InetSocketAddress from, InetSocketAddress to) {}

    private final Map<InetSocketAddress, Integer> regions = new HashMap<>();
    private final Map<Route, Link> links = new HashMap<>();
    private final Map<InetSocketAddress, InetSocketAddress> machines = new HashMap<>();
    private final Set<InetSocketAddress> blocked = new HashSet<>();
    private final Map<Integer, UnaryOperator<Link>> uplinks = new HashMap<>();
    private UnaryOperator<Link> everywhere = UnaryOperator.identity();

    public void assignRegion(InetSocketAddress machine, int region) {
        regions.put(machine, region);
    }

    @Override
    public Link apply(InetSocketAddress from, InetSocketAddress to) {
        Route route = new Route(machines.getOrDefault(from, from), machines.getOrDefault(to, to));
        Link link = everywhere.apply(links.computeIfAbsent(route, key -> healthy(key.from(), key.to())));
        if (!uplinks.isEmpty() && regionOf(from) != regionOf(to)) {
            link = Objects.requireNonNull(uplinks.get(regionOf(from))).apply(link);
        }
        return blocked.contains(from) || blocked.contains(to) ? link.broken() : link;
    }

    public int regionOf(InetSocketAddress port) {
        return regions.getOrDefault(machines.getOrDefault(port, port), 0);
    }

    /** Sets what happens to the packets that leave a region. If one region has an uplink, each needs one. */
    void setUplink(int region, UnaryOperator<Link> uplink) {
        uplinks.put(region, uplink);
    }

    /** Lets a second port of a machine use its links. */
    void share(InetSocketAddress port, InetSocketAddress machine) {
        machines.put(port, machine);
    }

    /** Drops all packets from and to one port, as a firewall does. */
    public void block(InetSocketAddress port) {
        blocked.add(port);
    }

    /** Sets the faults of all links. */
    public void everywhere(UnaryOperator<Link> change) {
        everywhere = change;
    }

    /** Changes one link, in one direction. */
    public void change(InetSocketAddress from, InetSocketAddress to, UnaryOperator<Link> change) {
        links.compute(new Route(from, to), (route, link) -> change.apply(link == null ? healthy(from, to) : link));
    }

    public void heal() {
        everywhere = UnaryOperator.identity();
        healLinks();
    }

    public void healLinks() {
        links.clear();
        blocked.clear();
    }

    Link healthy(InetSocketAddress from, InetSocketAddress to) {
        boolean near = regions.getOrDefault(from, 0).equals(regions.getOrDefault(to, 0));
        Duration delay = near ? NEAR : FAR;
        return new Link(delay, delay.dividedBy(4), 0, 0, false);
    }
}
