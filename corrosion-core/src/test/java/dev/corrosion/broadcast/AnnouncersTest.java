package dev.corrosion.broadcast;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AnnouncersTest {

    @ParameterizedTest
    @ValueSource(ints = {4, 5, 6, 8})
    void eachMemberOfASmallClusterHasMoreThanTwoAnnouncers(int size) {
        Random random = new Random(size);
        for (int cluster = 0; cluster < 100; cluster++) {
            List<BroadcastPeer> peers = peers(size, random);
            Topology topology = Topology.empty(BroadcastOptions.DEFAULT).of(peers);
            List<BroadcastPeer> told = peers.stream()
                    .flatMap(peer -> topology.routesOf(peer.id()).announced().stream())
                    .toList();

            assertThat(peers).allMatch(peer -> Collections.frequency(told, peer) > 2);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {17, 30, 100})
    void oneDeadMemberSeldomLeavesAnotherWaitingForCollectedAnnouncements(int size) {
        Random random = new Random(size);
        int delayed = 0;
        for (int cluster = 0; cluster < 10; cluster++) {
            List<BroadcastPeer> peers = peers(size, random);
            Topology topology = Topology.empty(BroadcastOptions.DEFAULT).of(peers);
            Map<BroadcastPeer, Routes> routes = new HashMap<>();
            peers.forEach(peer -> routes.put(peer, topology.routesOf(peer.id())));
            for (int write = 0; write < 100; write++) {
                Collections.shuffle(peers, random);
                delayed += reachedAtOnce(routes, peers.get(0), peers.get(1)) < size - 1 ? 1 : 0;
            }
        }
        assertThat(delayed).as("writes of 1000").isLessThanOrEqualTo(3);
    }

    private static int reachedAtOnce(Map<BroadcastPeer, Routes> routes, BroadcastPeer origin, BroadcastPeer dead) {
        List<BroadcastPeer> reached = new ArrayList<>(List.of(origin));
        for (int i = 0; i < reached.size(); i++) {
            Routes own = Objects.requireNonNull(routes.get(reached.get(i)));
            List<BroadcastPeer> targets = own.targets(origin.id());
            own.announced().stream()
                    .filter(peer -> targets.contains(peer) || own.isToldAtOnce(peer.id(), origin.id()))
                    .filter(peer -> !peer.equals(dead) && !reached.contains(peer))
                    .forEach(reached::add);
        }
        return reached.size();
    }

    private static List<BroadcastPeer> peers(int size, Random random) {
        return IntStream.rangeClosed(1, size)
                .mapToObj(port -> new BroadcastPeer(
                        new ActorId(new UUID(random.nextLong(), random.nextLong())),
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                        ""))
                .collect(Collectors.toCollection(ArrayList::new));
    }
}
