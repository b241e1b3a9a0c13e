package dev.corrosion.broadcast;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.broadcast.BroadcastEffect.Send;
import dev.corrosion.protocol.broadcast.Announcement;
import dev.corrosion.protocol.broadcast.VersionHead;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How often the first member of a cluster announces the versions of another. */
class AnnouncementsTest {

    private static final int SUCCESSOR = 1;
    private static final long TICK = Duration.ofMillis(20).toNanos();

    @Test
    void collectsSteadyWritesExceptForTheSuccessor() {
        Map<Integer, List<Announcement>> told = announcements(40, 100, Duration.ofMillis(100));

        assertThat(told.remove(SUCCESSOR)).hasSize(100);
        assertThat(told.values()).isNotEmpty().allSatisfy(some -> {
            assertThat(some).hasSizeBetween(10, 12);
            assertThat(some).flatMap(Announcement::versions).hasSize(100);
        });
    }

    @Test
    void announcesRareWritesOneByOne() {
        assertThat(announcements(40, 10, Duration.ofSeconds(1)).values())
                .hasSizeGreaterThan(1)
                .allSatisfy(some -> assertThat(some).hasSize(10));
    }

    @Test
    void announcesFullBatchBeforeThePeriodEnds() {
        assertThat(announcements(40, 200, Duration.ofMillis(40)).values())
                .flatMap(some -> some)
                .extracting(one -> one.versions().size())
                .contains(12)
                .allMatch(size -> size <= 12);
    }

    @Test
    void collectsNothingInASmallCluster() {
        assertThat(announcements(5, 20, Duration.ofMillis(200)).values())
                .hasSizeGreaterThan(1)
                .allSatisfy(some -> assertThat(some).hasSize(20));
    }

    /** Returns the announcements by the number of their receiver. The origin is one in whose tree the successor is no target. */
    private static Map<Integer, List<Announcement>> announcements(int size, int versions, Duration interval) {
        List<BroadcastPeer> members =
                IntStream.range(0, size).mapToObj(AnnouncementsTest::member).toList();
        ActorId self = members.get(0).id();
        Routes routes = Topology.empty(BroadcastOptions.DEFAULT).of(members).routesOf(self);
        BroadcastPeer origin = members.stream()
                .skip(SUCCESSOR + 1)
                .filter(one -> !routes.targets(one.id(), true).contains(members.get(SUCCESSOR)))
                .findFirst()
                .orElseThrow();
        Broadcast broadcast = new Broadcast(self, BroadcastOptions.DEFAULT, (actor, version) -> true);
        broadcast.on(new BroadcastEvent.ViewChanged(routes), 0);

        Map<Integer, List<Announcement>> told = new HashMap<>();
        for (long now = 0; now < 2L * versions * interval.toNanos(); now += TICK) {
            long version = 1 + now / interval.toNanos();
            if (now % interval.toNanos() == 0 && version <= versions) {
                VersionHead head = new VersionHead(origin.id(), version);
                broadcast.on(new BroadcastEvent.Received(origin.id(), origin.address(), head), now);
            }
            broadcast.on(new BroadcastEvent.Tick(), now);
            for (BroadcastEffect effect : broadcast.on(new BroadcastEvent.Flush(), now)) {
                if (effect instanceof Send send && send.message() instanceof Announcement announcement) {
                    send.to().forEach(to -> told.computeIfAbsent(to.getPort(), any -> new ArrayList<>())
                            .add(announcement));
                }
            }
        }
        return told;
    }

    private static BroadcastPeer member(int number) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), number);
        return new BroadcastPeer(new ActorId(new UUID(1, number)), address, "");
    }
}
