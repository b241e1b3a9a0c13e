package dev.corrosion.broadcast;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AnnouncersTest {

    @ParameterizedTest
    @ValueSource(ints = {4, 5, 6, 8})
    void eachMemberOfASmallClusterHasMoreThanTwoAnnouncers(int size) {
        Random random = new Random(size);
        for (int cluster = 0; cluster < 100; cluster++) {
            List<BroadcastPeer> peers = IntStream.rangeClosed(1, size)
                    .mapToObj(port -> new BroadcastPeer(
                            new ActorId(new UUID(random.nextLong(), random.nextLong())),
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                            ""))
                    .toList();
            Topology topology = Topology.empty(BroadcastOptions.DEFAULT).of(peers);
            List<BroadcastPeer> told = peers.stream()
                    .flatMap(peer -> topology.routesOf(peer.id()).announced().stream())
                    .toList();

            assertThat(peers).allMatch(peer -> Collections.frequency(told, peer) > 2);
        }
    }
}
