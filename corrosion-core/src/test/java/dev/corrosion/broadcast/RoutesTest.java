package dev.corrosion.broadcast;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoutesTest {

    @ParameterizedTest
    @CsvSource({"17, 1, 0", "48, 1, 0", "800, 1, 0", "48, 3, 8", "20, 20, 0", "800, 40, 156"})
    void reachesEachMemberWithCopiesOnlyWhereBridgesMeet(int size, int regions, int maxCopies) {
        Map<ActorId, Routes> routes = routes(members(size, regions));
        for (ActorId origin : routes.keySet().stream().limit(20).toList()) {
            Map<ActorId, ActorId> senders = new HashMap<>(Map.of(origin, origin));
            int copies = 0;
            for (Deque<ActorId> next = new ArrayDeque<>(List.of(origin)); !next.isEmpty(); ) {
                ActorId node = next.remove();
                for (BroadcastPeer peer :
                        Objects.requireNonNull(routes.get(node)).targets(origin)) {
                    if (senders.putIfAbsent(peer.id(), node) == null) {
                        next.add(peer.id());
                    } else if (!peer.id().equals(senders.get(node))) {
                        copies++;
                    }
                }
            }
            assertThat(senders).hasSize(size);
            assertThat(copies).isLessThanOrEqualTo(maxCopies);
        }
    }

    @ParameterizedTest
    @CsvSource({"48, 1, 8", "800, 1, 8", "800, 3, 9", "800, 40, 21"})
    void usesTheSameFewLinksForAllOrigins(int size, int regions, int maxLinks) {
        Map<ActorId, Routes> routes = routes(members(size, regions));
        for (Routes own : routes.values()) {
            Set<BroadcastPeer> used = new HashSet<>(own.announced());
            routes.keySet().stream().limit(100).map(own::targets).forEach(used::addAll);
            assertThat(own.peers()).containsAll(used).hasSizeLessThanOrEqualTo(maxLinks);
        }
    }

    @Test
    void keepsItsLinksWhileMembersFindTheirRegion() {
        List<BroadcastPeer> members = members(48, 1);
        Map<ActorId, Routes> found = routes(members);
        members.subList(0, 30).replaceAll(member -> new BroadcastPeer(member.id(), member.address(), ""));

        routes(members).forEach((id, looking) -> assertThat(ids(looking))
                .isEqualTo(ids(Objects.requireNonNull(found.get(id)))));
    }

    private static List<ActorId> ids(Routes routes) {
        return routes.peers().stream().map(BroadcastPeer::id).toList();
    }

    private static Map<ActorId, Routes> routes(List<BroadcastPeer> members) {
        Topology topology = Topology.empty(BroadcastOptions.DEFAULT).of(members);
        Map<ActorId, Routes> routes = new TreeMap<>();
        members.forEach(member -> routes.put(member.id(), topology.routesOf(member.id())));
        return routes;
    }

    private static List<BroadcastPeer> members(int size, int regions) {
        Random random = new Random(size);
        return IntStream.range(0, size)
                .mapToObj(i -> new BroadcastPeer(
                        new ActorId(new UUID(random.nextLong(), random.nextLong())),
                        InetSocketAddress.createUnresolved("node", 1 + i),
                        "region" + i % regions))
                .collect(Collectors.toCollection(ArrayList::new));
    }
}
