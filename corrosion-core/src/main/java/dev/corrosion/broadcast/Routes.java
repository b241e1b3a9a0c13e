package dev.corrosion.broadcast;

import dev.corrosion.ActorId;
import dev.corrosion.protocol.membership.Rings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The peers to which one member sends versions and announcements. These are its neighbours on the rings of its region, and the far
 * ends of its bridges. A bridge is a link between two regions. In a small cluster, an origin reaches all members itself. Not thread-safe.
 */
public final class Routes {

    /** Average number of bridges of a member above which two regions make do with fewer bridges. */
    private static final int BRIDGES_PER_MEMBER = 6;

    /** Announcers that a region should have. With a third of all members dead, fewer than one survivor in a hundred then lacks one. */
    private static final int ANNOUNCERS_OF_REGION = 10;

    /** Estimated size from which a version is worth a second hop in a small cluster, to cross to each region only once. */
    static final int LARGE_BYTES = 8 << 10;

    /** Places on the ring of all members that get announcements. The smaller the receiver's region is, the more of them are used. */
    private static final List<Integer> DISTANCES = List.of(1, -1, 2, -2);

    private final ActorId self;
    private final boolean direct;
    private final Collection<Region> regions;
    private final Region region;
    private final int index;
    private final int[] adjacent;

    /** The far ends of the bridges; all other members if the cluster is small. */
    private final List<BroadcastPeer> remote = new ArrayList<>();

    private final List<BroadcastPeer> announced = new ArrayList<>();

    /** Those of the announced members whose regions are small. */
    private final Set<ActorId> inSmallRegions = new HashSet<>();

    private Set<ActorId> leftOut = Set.of();

    Routes(ActorId self, Collection<Region> regions, boolean direct, int maxBridges) {
        this.self = self;
        this.regions = regions;
        this.region = regions.stream()
                .filter(one -> one.contains(self))
                .findFirst()
                .orElseGet(() -> new Region("", List.of()));
        this.index = region.rings().indexOf(self);
        this.direct = direct || index < 0;
        if (this.direct) {
            remote.addAll(others(regions.stream().flatMap(one -> one.members().stream())));
        }
        if (index < 0) {
            adjacent = new int[0];

            return;
        }
        adjacent = Arrays.stream(region.rings().adjacent(index))
                .filter(other -> other != index)
                .distinct()
                .toArray();
        for (Region other : regions) {
            if (!direct && !other.equals(region)) {
                int smaller = Math.min(region.members().size(), other.members().size());
                int affordable = Math.max(1, smaller * BRIDGES_PER_MEMBER / (regions.size() - 1));
                addBridge(other, Math.min(Math.min(maxBridges, smaller), affordable));
            }
        }

        announced.addAll(
                others(Stream.concat(Arrays.stream(adjacent).mapToObj(region.members()::get), nextByActorId(regions))));
        for (Region other : regions) {
            if (other.members().size() < ANNOUNCERS_OF_REGION) {
                announced.stream()
                        .map(BroadcastPeer::id)
                        .filter(other::contains)
                        .forEach(inSmallRegions::add);
            }
        }
    }

    private void addBridge(Region other, int count) {
        int rank = region.gateways(other, count).indexOf(region.members().get(index));
        if (rank >= 0) {
            remote.add(other.gateways(region, count).get(rank));
        }
    }

    /**
     * Returns the members next to this one by actor ID that are in its region, or whose regions need its announcements if their bridges fail.
     * Membership keeps links to these anyway. The successor is always among them, since the successors form one cycle through all regions.
     */
    private Stream<BroadcastPeer> nextByActorId(Collection<Region> regions) {
        SortedMap<BroadcastPeer, Integer> regionSizes = new TreeMap<>(Comparator.comparing(BroadcastPeer::id));
        for (Region one : regions) {
            int found = one.rings().indexOf(self);
            int place = found < 0 ? -found - 1 : found;
            int size = one.members().size();
            for (int near = place - 2; near <= place + 2; near++) {
                regionSizes.put(one.members().get(Math.floorMod(near, size)), size);
            }
        }
        List<BroadcastPeer> ring = List.copyOf(regionSizes.keySet());
        int own = ring.indexOf(region.members().get(index));
        return IntStream.range(0, DISTANCES.size()).boxed().flatMap(rank -> Stream.of(
                        ring.get(Math.floorMod(own + DISTANCES.get(rank), ring.size())))
                .filter(peer -> isNear(peer.id())
                        || hasFewAdjacent(peer.id())
                        || rank * regionSizes.getOrDefault(peer, 0) < ANNOUNCERS_OF_REGION));
    }

    /** In a small region, all rings may put a member between the same two others. If these paths break, it would hear of no version. */
    private boolean hasFewAdjacent(ActorId member) {
        int place = region.rings().indexOf(member);
        return place >= 0
                && Arrays.stream(region.rings().adjacent(place)).distinct().count() <= 2;
    }

    private List<BroadcastPeer> others(Stream<BroadcastPeer> peers) {
        return peers.filter(peer -> !peer.id().equals(self)).distinct().toList();
    }

    /** Returns all peers to which this member may send without being asked. */
    public List<BroadcastPeer> peers() {
        return others(Stream.concat(announced.stream(), remote.stream()));
    }

    /** Returns the few peers without which versions may not reach all regions: the ends of the bridges, or the successor in a small cluster. */
    public List<BroadcastPeer> essential() {
        Comparator<BroadcastPeer> ring = Comparator.comparing(BroadcastPeer::id, Rings.after(self));
        return direct ? remote.stream().min(ring).stream().toList() : List.copyOf(remote);
    }

    /** Sends nothing to these members. They get versions as they do around a broken path. */
    public void leaveOut(Set<ActorId> members) {
        leftOut = members;
        remote.removeIf(peer -> members.contains(peer.id()));
        announced.removeIf(peer -> members.contains(peer.id()));
    }

    /** Returns whether a member is in another region. */
    public boolean isFar(ActorId member) {
        return !region.contains(member);
    }

    /** Returns whether a member shares trees with this one. Only trees need quick announcements, since a dead member cuts off a whole branch. */
    boolean isNear(ActorId member) {
        return !direct && region.contains(member);
    }

    /**
     * Returns whether a member must hear of a version at once. That holds for the leaves of the origin's tree: a branch that a dead member
     * has cut off has a leaf, from which the version spreads through the branch. The origin may be cut off itself, and small
     * regions have too few paths to spare any.
     */
    boolean isToldAtOnce(ActorId member, ActorId origin) {
        if (direct
                || origin.equals(self)
                || region.members().size() < ANNOUNCERS_OF_REGION
                || inSmallRegions.contains(member)) {
            return true;
        }
        int place = region.rings().indexOf(member);
        return place >= 0
                && region.treeOf(origin).announcerOf(place, region.rings().adjacent(place)) == index;
    }

    /** Returns the peers that get a version from this member. */
    List<BroadcastPeer> targets(ActorId origin, boolean large) {
        Region home = direct && large
                ? regions.stream()
                        .filter(one -> one.contains(origin))
                        .findFirst()
                        .orElse(null)
                : null;
        if (home == null || index < 0) {
            return targets(origin);
        }
        if (!origin.equals(self)) {
            boolean isGateway =
                    isFar(origin) && region.gateways(home, 1).get(0).id().equals(self);
            return isGateway ? remote.stream().filter(peer -> !isFar(peer.id())).toList() : List.of();
        }
        List<BroadcastPeer> targets = new ArrayList<>(remote);
        for (Region other : regions) {
            BroadcastPeer gateway = other.gateways(home, 1).get(0);
            if (!other.equals(home) && remote.contains(gateway)) {
                targets.removeIf(peer -> other.contains(peer.id()) && !peer.equals(gateway));
            }
        }
        return targets;
    }

    /** Returns the peers that get the versions of an origin from this member. Only the origin's region uses its bridges. */
    List<BroadcastPeer> targets(ActorId origin) {
        if (direct) {
            return origin.equals(self) ? remote : List.of();
        }
        List<BroadcastPeer> targets = new ArrayList<>(isNear(origin) ? remote : List.of());
        RegionTree tree = region.treeOf(origin);
        for (int other : adjacent) {
            if (tree.connects(index, other)
                    && !leftOut.contains(region.members().get(other).id())) {
                targets.add(region.members().get(other));
            }
        }
        return targets;
    }

    /** Returns the peers that are told of each new version, unless they are its targets. */
    List<BroadcastPeer> announced() {
        return announced;
    }
}
