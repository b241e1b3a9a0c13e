package dev.corrosion.broadcast;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.MembershipOptions;
import dev.corrosion.broadcast.BroadcastEffect.Send;
import dev.corrosion.crdt.Change;
import dev.corrosion.protocol.broadcast.Announcement;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.protocol.broadcast.VersionHead;
import dev.corrosion.protocol.broadcast.VersionId;
import dev.corrosion.protocol.broadcast.VersionPart;
import dev.corrosion.protocol.broadcast.Want;
import dev.corrosion.protocol.message.Message;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How often the first member of a cluster announces the versions of another. */
class AnnouncementsTest {

    /** Stands for the one peer that is told at once, in place of its number. */
    private static final int LEAF = -1;

    private static final long TICK = Duration.ofMillis(20).toNanos();

    /** What the member receives from one neighbour before the versions. */
    enum First {
        NOTHING,
        WANT,
        VERSION_AROUND_THE_TREE,
        VERSION_ALONG_THE_TREE
    }

    @Test
    void collectsSteadyWritesExceptForALeaf() {
        Map<Integer, List<Announcement>> told = announcements(40, 100, Duration.ofMillis(100));

        assertThat(told.remove(LEAF)).hasSize(100);
        assertThat(told.values()).isNotEmpty().allSatisfy(some -> {
            assertThat(some).hasSizeBetween(10, 12);
            assertThat(some).flatMap(Announcement::versions).hasSize(100);
        });
    }

    @ParameterizedTest
    @CsvSource({"WANT, 55, 57", "VERSION_AROUND_THE_TREE, 56, 58", "VERSION_ALONG_THE_TREE, 10, 12"})
    void tellsAllPeersOfEachVersionForFiveSecondsAfterATreeHasFailed(First first, int least, int most) {
        Map<Integer, List<Announcement>> told = announcements(40, 100, Duration.ofMillis(100), first);

        told.remove(LEAF);
        assertThat(told.values()).hasSizeGreaterThan(1).allSatisfy(some -> assertThat(some)
                .hasSizeBetween(least, most));
    }

    @Test
    void sendsCollectedAnnouncementsAsSoonAsATreeHasFailed() {
        List<BroadcastPeer> members =
                IntStream.range(0, 40).mapToObj(AnnouncementsTest::member).toList();
        ActorId self = members.get(0).id();
        Routes routes = Topology.empty(BroadcastOptions.DEFAULT).of(members).routesOf(self);
        BroadcastPeer origin = members.get(1);
        Broadcast broadcast = new Broadcast(self, BroadcastOptions.DEFAULT, (actor, version) -> true);
        broadcast.on(new BroadcastEvent.ViewChanged(routes), 0);
        List<Integer> receivers = new ArrayList<>();

        for (Message message : List.of(
                new VersionHead(origin.id(), 1),
                new VersionHead(origin.id(), 2),
                new VersionHead(origin.id(), 3),
                message(First.WANT, origin.id()))) {
            long now = 2 * TICK * receivers.size();
            broadcast.on(new BroadcastEvent.Received(origin.id(), origin.address(), message), now);
            broadcast.on(new BroadcastEvent.Tick(), now + TICK);
            broadcast.on(new BroadcastEvent.Tick(), now + 2 * TICK);
            receivers.add(broadcast.on(new BroadcastEvent.Flush(), now + 2 * TICK).stream()
                    .mapToInt(effect -> effect instanceof Send send && send.message() instanceof Announcement
                            ? send.to().size()
                            : 0)
                    .sum());
        }

        // A period ends after the first version, so the third is the first that is collected.
        assertThat(receivers.get(3)).isPositive().isEqualTo(receivers.get(0) - receivers.get(2));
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

    private static Map<Integer, List<Announcement>> announcements(int size, int versions, Duration interval) {
        return announcements(size, versions, interval, First.NOTHING);
    }

    /** Returns the announcements by the number of their receiver. The origin is one in whose tree this member announces to one leaf. */
    private static Map<Integer, List<Announcement>> announcements(
            int size, int versions, Duration interval, First first) {
        List<BroadcastPeer> members =
                IntStream.range(0, size).mapToObj(AnnouncementsTest::member).toList();
        ActorId self = members.get(0).id();
        Routes routes = Topology.empty(BroadcastOptions.DEFAULT).of(members).routesOf(self);
        BroadcastPeer origin = members.stream()
                .skip(1)
                .filter(one -> size < MembershipOptions.SMALL
                        || toldAtOnce(routes, one).size() == 1)
                .findFirst()
                .orElseThrow();
        InetSocketAddress leaf = toldAtOnce(routes, origin).get(0).address();
        Broadcast broadcast = new Broadcast(self, BroadcastOptions.DEFAULT, (actor, version) -> version <= versions);
        broadcast.on(new BroadcastEvent.ViewChanged(routes), 0);
        List<BroadcastPeer> tree = routes.targets(origin.id());
        BroadcastPeer sender = routes.announced().stream()
                .filter(peer -> tree.contains(peer) == (first == First.VERSION_ALONG_THE_TREE))
                .findFirst()
                .orElseThrow();
        if (first != First.NOTHING) {
            broadcast.on(new BroadcastEvent.Received(sender.id(), sender.address(), message(first, origin.id())), 0);
        }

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
                    send.to().forEach(to -> told.computeIfAbsent(
                                    to.equals(leaf) ? LEAF : to.getPort(), any -> new ArrayList<>())
                            .add(announcement));
                }
            }
        }
        return told;
    }

    private static Message message(First first, ActorId origin) {
        long version = 1000;
        Change change = new Change("note", new byte[] {1, 1}, "text", "x", 1, version, origin, 1, 0, "0");
        return first == First.WANT
                ? new Want(List.of(new VersionId(origin, version)))
                : new Changes(List.of(new VersionPart(origin, version, 0, 0, true, List.of(change))));
    }

    private static List<BroadcastPeer> toldAtOnce(Routes routes, BroadcastPeer origin) {
        return routes.announced().stream()
                .filter(peer -> !peer.equals(origin) && routes.isToldAtOnce(peer.id(), origin.id()))
                .toList();
    }

    private static BroadcastPeer member(int number) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), number);
        return new BroadcastPeer(new ActorId(new UUID(1, number)), address, "");
    }
}
