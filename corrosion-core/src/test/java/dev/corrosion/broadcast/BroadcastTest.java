package dev.corrosion.broadcast;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.broadcast.BroadcastEffect.Deliver;
import dev.corrosion.broadcast.BroadcastEffect.FlushSoon;
import dev.corrosion.broadcast.BroadcastEffect.Report;
import dev.corrosion.broadcast.BroadcastEffect.Send;
import dev.corrosion.broadcast.BroadcastEffect.StartTimer;
import dev.corrosion.broadcast.BroadcastEvent.Committed;
import dev.corrosion.broadcast.BroadcastEvent.CommittedLarge;
import dev.corrosion.broadcast.BroadcastEvent.Flush;
import dev.corrosion.broadcast.BroadcastEvent.Received;
import dev.corrosion.broadcast.BroadcastEvent.Shed;
import dev.corrosion.broadcast.BroadcastEvent.Tick;
import dev.corrosion.broadcast.BroadcastEvent.ViewChanged;
import dev.corrosion.crdt.Change;
import dev.corrosion.protocol.broadcast.Announcement;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.protocol.broadcast.VersionHead;
import dev.corrosion.protocol.broadcast.VersionId;
import dev.corrosion.protocol.broadcast.VersionPart;
import dev.corrosion.protocol.broadcast.Want;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.sync.SyncEvent;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BroadcastTest {

    private static final int SELF = 0;
    private static final int SMALL = 5;
    private static final int LARGE = 40;

    private final Set<VersionId> applied = new HashSet<>();
    private BroadcastOptions options = BroadcastOptions.DEFAULT;
    private Broadcast broadcast = machine();
    private long now = 1_000_000;

    private Broadcast machine() {
        return new Broadcast(actor(SELF), options, (actor, version) -> applied.contains(new VersionId(actor, version)));
    }

    @Test
    void sendsToAllWithoutRelaysInSmallCluster() {
        view(SMALL);
        assertThat(sends(new Committed(part(SELF, 1, 10)))).singleElement().satisfies(send -> {
            assertThat(send.message()).isEqualTo(new Changes(List.of(part(SELF, 1, 10))));
            assertThat(send.to()).containsExactlyInAnyOrderElementsOf(addresses(1, SMALL));
        });
        assertThat(broadcast.on(received(1, new Changes(List.of(part(1, 1, 10)))), now))
                .filteredOn(effect -> !(effect instanceof BroadcastEffect.StartTimer))
                .containsExactly(
                        new Deliver(actor(1), new Changes(List.of(part(1, 1, 10)))),
                        new Report(new SyncEvent.Pushed(actor(1), List.of(part(1, 1, 10)))));
    }

    @Test
    void reportsOnlyThoseAnnouncedVersionsThatAreUnknown() {
        view(SMALL);
        VersionId unknown = new VersionId(actor(1), 2);
        sends(received(1, new Changes(List.of(part(1, 1, 10)))));
        List<VersionId> all = List.of(new VersionId(actor(1), 1), unknown, new VersionId(actor(SELF), 1));

        assertThat(broadcast.on(received(2, new Announcement(all)), now))
                .contains(new Report(new SyncEvent.Announced(actor(2), address(2), List.of(unknown), false)));
    }

    @Test
    void sendsNoChangesFromBeforeSnapshot() {
        view(SMALL);
        broadcast.on(new Committed(part(SELF, 1, 10)), now);

        broadcast.on(new BroadcastEvent.ContentReplaced(), now);
        broadcast.on(received(1, new Want(List.of(new VersionId(actor(SELF), 1)))), now);

        assertThat(sends(new Flush())).isEmpty();
        assertThat(broadcast.queuedBytes()).isZero();
    }

    @Test
    void repeatsNoChangesFromBeforeCollection() {
        view(SMALL);
        assertThat(sends(new Committed(part(SELF, 1, 10)))).hasSize(1);

        broadcast.on(new BroadcastEvent.HorizonMoved(), now);

        assertThat(sends(received(1, new Want(List.of(new VersionId(actor(SELF), 1))))))
                .isEmpty();
    }

    @Test
    void batchesWaitingCommitsUpToFrameLimit() {
        view(SMALL);
        List<VersionPart> parts = IntStream.rangeClosed(1, 10)
                .mapToObj(v -> part(SELF, v, 20_000))
                .toList();
        parts.forEach(part -> broadcast.on(new Committed(part), now));
        List<VersionPart> sent = new ArrayList<>();
        for (Send send : sends(new Flush())) {
            List<VersionPart> frame = ((Changes) send.message()).parts();
            assertThat(frame.stream().mapToInt(VersionPart::estimatedBytes).sum())
                    .isLessThanOrEqualTo(Broadcast.MAX_FRAME_BYTES);
            sent.addAll(frame);
        }
        assertThat(sent).isEqualTo(parts);
        assertThat(sends(new Flush())).isEmpty();
    }

    @Test
    void relaysOnceAndNotBackToSender() {
        view(LARGE);
        int origin = originRelayedBySelf();
        Changes changes = new Changes(List.of(part(origin, 1, 10)));
        List<BroadcastPeer> targets = routes(LARGE).targets(actor(origin));
        BroadcastPeer sender = targets.get(0);

        assertThat(sends(new Received(sender.id(), sender.address(), changes)))
                .containsExactly(new Send(
                        changes,
                        targets.stream().skip(1).map(BroadcastPeer::address).toList()));
        assertThat(broadcast.on(received(origin, changes), now)).hasOnlyElementsOfType(Report.class);
        assertThat(broadcast.duplicates()).isEqualTo(1);
    }

    @Test
    void forwardsVersionThatAntiEntropyHasBroughtFirst() {
        view(LARGE);
        int origin = originRelayedBySelf();
        applied.add(new VersionId(actor(origin), 1));
        Changes changes = new Changes(List.of(part(origin, 1, 10)));

        assertThat(broadcast.on(received(origin, changes), now)).noneMatch(Deliver.class::isInstance);
        assertThat(sends(new Flush())).extracting(Send::message).containsExactly(changes);
        assertThat(broadcast.on(received(origin, changes), now)).hasOnlyElementsOfType(Report.class);
    }

    @Test
    void treatsVersionsInLedgerAsDuplicates() {
        view(LARGE);
        applied.add(new VersionId(actor(7), 1));
        applied.add(new VersionId(actor(7), 2));
        assertThat(broadcast.on(received(7, new Changes(List.of(part(7, 1, 10)))), now))
                .hasOnlyElementsOfType(Report.class);
        assertThat(broadcast.duplicates()).isEqualTo(1);
    }

    @Test
    void rejectsOwnVersionsFromPeers() {
        view(SMALL);
        assertThat(broadcast.on(received(1, new Changes(List.of(part(SELF, 9, 10), part(2, 1, 10)))), now))
                .filteredOn(Deliver.class::isInstance)
                .containsExactly(new Deliver(actor(1), new Changes(List.of(part(2, 1, 10)))));
        assertThat(broadcast.on(received(1, new VersionHead(actor(SELF), 9)), now))
                .isEmpty();
        assertThat(broadcast.refused()).isEqualTo(2);
    }

    @Test
    void announcesNothingToPeersThatHaveAnnouncedTheVersionFirst() {
        view(LARGE);
        sends(received(1, new Changes(List.of(part(1, 1, 10)))));
        Announcement announcement = new Announcement(List.of(new VersionId(actor(1), 1)));
        routes(LARGE).announced().forEach(peer -> sends(new Received(peer.id(), peer.address(), announcement)));

        now += Duration.ofSeconds(1).toNanos();

        assertThat(sends(new Tick())).isEmpty();
    }

    @Test
    void deathOfAZoneSeldomLeavesAMemberWithoutAnnouncers() {
        Random random = new Random(1);
        int isolated = 0;
        for (int cluster = 0; cluster < 200; cluster++) {
            List<BroadcastPeer> all = IntStream.range(0, 48)
                    .mapToObj(i -> new BroadcastPeer(new ActorId(new UUID(random.nextLong(), i)), address(i), ""))
                    .toList();
            Topology topology = Topology.empty(options).of(all);
            List<BroadcastPeer> survivors = all.subList(0, 32);
            Set<BroadcastPeer> reached = new HashSet<>();
            survivors.forEach(one -> reached.addAll(topology.routesOf(one.id()).announced()));
            isolated += reached.containsAll(survivors) ? 0 : 1;
        }
        assertThat(isolated).as("clusters of 200").isLessThanOrEqualTo(3);
    }

    @Test
    void announcesVersionOnce() {
        view(LARGE);
        broadcast.on(received(1, new Changes(List.of(part(1, 1, 10)))), now);
        sends(new Flush());
        List<Send> announced = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            now += Duration.ofMillis(20).toNanos();
            announced.addAll(sends(new Tick()));
        }
        assertThat(announced).isNotEmpty().allSatisfy(send -> assertThat(send.message())
                .isEqualTo(new Announcement(List.of(new VersionId(actor(1), 1)))));
        List<BroadcastPeer> expected = new ArrayList<>(routes(LARGE).announced());
        expected.removeAll(routes(LARGE).targets(actor(1)));
        expected.removeIf(peer -> peer.id().equals(actor(1)));
        assertThat(announced.stream().flatMap(send -> send.to().stream()))
                .containsExactlyElementsOf(
                        expected.stream().map(BroadcastPeer::address).toList());
        now += Duration.ofSeconds(10).toNanos();
        assertThat(broadcast.on(new Tick(), now)).isEmpty();
    }

    @Test
    void sendsLargeVersionToOneMemberOfAnotherRegionInSmallCluster() {
        view(SMALL);

        assertThat(sends(new Committed(part(SELF, 1, Routes.LARGE_BYTES))))
                .flatMap(Send::to)
                .hasSize(3)
                .contains(address(2), address(4));
    }

    @Test
    void announcesNothingToMembersThatAreGone() {
        view(SMALL);
        sends(new Committed(part(SELF, 1, 10)));
        sends(new BroadcastEvent.Shed(address(3)));
        view(3);
        sends(new BroadcastEvent.Shed(address(4)));

        now += SendQueues.REST_NANOS;

        assertThat(sends(new Tick())).isEmpty();
    }

    @Test
    void answersRequestsWithRecentVersions() {
        view(LARGE);
        Changes changes = new Changes(List.of(part(1, 1, 10)));
        broadcast.on(received(1, changes), now);
        sends(new Flush());
        Want want = new Want(List.of(new VersionId(actor(1), 1), new VersionId(actor(1), 2)));
        assertThat(sends(received(2, want))).containsExactly(new Send(changes, List.of(address(2))));
    }

    @Test
    void dropsChangesThatNobodyRequestsAnyMore() {
        view(SMALL);
        Changes newer = new Changes(List.of(part(1, 2, 10)));
        broadcast.on(received(1, new Changes(List.of(part(1, 1, 10)))), now);
        now += Duration.ofSeconds(6).toNanos();
        broadcast.on(received(1, newer), now);

        Want both = new Want(List.of(new VersionId(actor(1), 1), new VersionId(actor(1), 2)));
        assertThat(sends(received(2, both))).containsExactly(new Send(newer, List.of(address(2))));
    }

    @Test
    void announcesInASmallClusterToOthersThanTheOrigin() {
        view(3);
        broadcast.on(received(1, new Changes(List.of(part(1, 1, 10)))), now);
        now += Duration.ofSeconds(1).toNanos();

        assertThat(sends(new Tick()))
                .containsExactly(new Send(new Announcement(List.of(new VersionId(actor(1), 1))), List.of(address(2))));
    }

    @Test
    void forwardsHeadWhenVersionIsApplied() {
        view(LARGE);
        int origin = originRelayedBySelf();
        VersionHead head = new VersionHead(actor(origin), 3);
        List<BroadcastEffect> effects = broadcast.on(received(origin, head), now);
        assertThat(effects).contains(new Deliver(actor(origin), head)).noneMatch(FlushSoon.class::isInstance);
        now += Duration.ofMillis(20).toNanos();
        assertThat(sends(new Tick())).isEmpty();
        applied.add(new VersionId(actor(origin), 3));
        now += Duration.ofMillis(20).toNanos();
        assertThat(sends(new Tick())).anyMatch(send -> send.message().equals(head));
    }

    @Test
    void forwardsHeadOfVersionThatCameWithAnEarlierFetch() {
        view(LARGE);
        int origin = originRelayedBySelf();
        VersionHead head = new VersionHead(actor(origin), 3);
        applied.add(new VersionId(actor(origin), 3));
        assertThat(broadcast.on(received(origin, head), now)).noneMatch(Deliver.class::isInstance);
        now += Duration.ofMillis(20).toNanos();
        assertThat(sends(new Tick())).anyMatch(send -> send.message().equals(head));
    }

    @Test
    void sendsOnlyHeadOfLargeVersion() {
        view(SMALL);
        assertThat(sends(new CommittedLarge(7))).singleElement().satisfies(send -> {
            assertThat(send.message()).isEqualTo(new VersionHead(actor(SELF), 7));
            // The other members of the far region fetch the version from the one that gets the head.
            assertThat(send.to()).containsExactlyInAnyOrder(address(1), address(2), address(4));
        });
    }

    @Test
    void sendsOwnVersionsFirstWithinRate() {
        options = slow(1000, 1000, 1, 100_000);
        broadcast = machine();
        view(LARGE);
        int origin = originRelayedBySelf();
        for (int version = 1; version <= 5; version++) {
            broadcast.on(received(origin, new Changes(List.of(part(origin, version, 2000)))), now);
        }
        broadcast.on(new Committed(part(SELF, 1, 10)), now);
        List<ActorId> first = sends(new Flush()).stream()
                .filter(send -> send.message() instanceof Changes)
                .map(send -> ((Changes) send.message()).parts().get(0).actor())
                .toList();
        assertThat(first).isNotEmpty().containsOnly(actor(SELF));
        List<Message> later = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            now += Duration.ofMinutes(1).toNanos();
            sends(new Tick()).forEach(send -> later.add(send.message()));
        }
        assertThat(later)
                .anyMatch(message -> message instanceof Changes changes
                        && changes.parts().get(0).actor().equals(actor(origin)));
    }

    @Test
    void announcesVersionsDroppedFromFullQueue() {
        options = slow(64 << 20, 100_000, 1000, 5000);
        broadcast = machine();
        view(2);
        for (int version = 1; version <= 10; version++) {
            broadcast.on(new Committed(part(SELF, version, 2000)), now);
        }
        assertThat(broadcast.dropped()).isEqualTo(8);
        List<Send> all = new ArrayList<>(sends(new Flush()));
        for (int i = 0; i < 20; i++) {
            now += Duration.ofSeconds(1).toNanos();
            all.addAll(sends(new Tick()));
        }
        assertThat(all.get(all.size() - 1).message())
                .isEqualTo(new Announcement(IntStream.rangeClosed(3, 10)
                        .mapToObj(version -> new VersionId(actor(SELF), version))
                        .toList()));
    }

    @Test
    void neverExceedsRateAndBurstInAnySecond() {
        options = BroadcastOptions.DEFAULT.withRate(900_000, 100_000);
        broadcast = machine();
        view(4);
        NavigableMap<Long, Long> sent = new TreeMap<>();
        for (int step = 1; step <= 500; step++) {
            now += Duration.ofMillis(10).toNanos();
            List<Send> sends = new ArrayList<>(sends(new Tick()));
            if (step % 200 < 100) {
                sends.addAll(sends(new Committed(part(SELF, step, 1 + step * 7919 % 60_000))));
            }
            for (Send send : sends) {
                sent.merge(now, send.to().size() * bytes(send), Long::sum);
            }
        }
        assertThat(sent.keySet()).allSatisfy(from -> assertThat(sum(sent, from)).isLessThanOrEqualTo(1_000_000));
        assertThat(sent.keySet()).anySatisfy(from -> assertThat(sum(sent, from)).isGreaterThan(900_000));
    }

    private static long sum(NavigableMap<Long, Long> sent, long from) {
        return sent.subMap(from, from + Duration.ofSeconds(1).toNanos()).values().stream()
                .mapToLong(Long::longValue)
                .sum();
    }

    private static long bytes(Send send) {
        return send.message() instanceof Changes changes
                ? changes.parts().stream()
                        .mapToLong(VersionPart::estimatedBytes)
                        .sum()
                : 0;
    }

    @Test
    void servesOtherPeersDuringLargeRequest() {
        options = BroadcastOptions.DEFAULT.withRate(1_000_000, 100_000);
        broadcast = machine();
        List<VersionId> wanted = new ArrayList<>();
        for (int version = 1; version <= 16; version++) {
            broadcast.on(new Committed(part(SELF, version, 60_000)), now);
            wanted.add(new VersionId(actor(SELF), version));
        }
        view(3);
        sends(received(1, new Want(wanted)));
        sends(new Committed(part(SELF, 17, 60_000)));

        List<InetSocketAddress> served = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            now += Duration.ofMillis(10).toNanos();
            sends(new Tick()).forEach(send -> served.addAll(send.to()));
        }
        assertThat(served).contains(address(1), address(2));
    }

    @Test
    void announcesFramesDroppedByTransportAfterPause() {
        view(2);
        assertThat(sends(new Committed(part(SELF, 1, 10)))).hasSize(1);
        broadcast.on(new Shed(address(1)), now);
        assertThat(sends(new Committed(part(SELF, 2, 10)))).isEmpty();
        now += SendQueues.REST_NANOS;
        assertThat(sends(new Tick()))
                .containsExactly(new Send(
                        new Announcement(List.of(new VersionId(actor(SELF), 1), new VersionId(actor(SELF), 2))),
                        List.of(address(1))));
    }

    /** Returns the messages that an event causes, including those of the flush that it requests. */
    private List<Send> sends(BroadcastEvent event) {
        List<Send> sends = new ArrayList<>();
        for (BroadcastEffect effect : broadcast.on(event, now)) {
            if (effect instanceof Send send) {
                sends.add(send);
            } else if (effect instanceof FlushSoon) {
                sends.addAll(sends(new Flush()));
            } else {
                assertThat(effect).isInstanceOfAny(StartTimer.class, Deliver.class, Report.class);
            }
        }
        return sends;
    }

    private void view(int members) {
        broadcast.on(new ViewChanged(routes(members)), now);
    }

    private Routes routes(int members) {
        return Topology.empty(options)
                .of(IntStream.range(0, members)
                        .mapToObj(i -> new BroadcastPeer(actor(i), address(i), region(i)))
                        .toList())
                .routesOf(actor(SELF));
    }

    private int originRelayedBySelf() {
        return IntStream.range(1, LARGE)
                .filter(this::isRelayedBySelf)
                .findFirst()
                .orElseThrow();
    }

    private boolean isRelayedBySelf(int origin) {
        List<BroadcastPeer> targets = routes(LARGE).targets(actor(origin));
        return targets.size() > 1
                && targets.stream().noneMatch(peer -> peer.id().equals(actor(origin)));
    }

    private static BroadcastOptions slow(
            long bytesPerSecond, long peerBytesPerSecond, long burstBytes, long queuedBytes) {
        BroadcastOptions defaults = BroadcastOptions.DEFAULT;
        return new BroadcastOptions(
                defaults.directMembers(),
                defaults.bridges(),
                defaults.announcementDelay(),
                bytesPerSecond,
                peerBytesPerSecond,
                burstBytes,
                queuedBytes,
                defaults.recentVersions(),
                defaults.recentBytes());
    }

    private static Received received(int from, Message message) {
        return new Received(actor(from), address(from), message);
    }

    private static VersionPart part(int origin, long version, int bytes) {
        Change change =
                new Change("t", new byte[] {1, 1}, "c", "x".repeat(bytes), 1, version, actor(origin), 1, 0, "0");
        return new VersionPart(actor(origin), version, 0, 0, true, List.of(change));
    }

    private static String region(int number) {
        return number % 2 == 0 ? "even" : "odd";
    }

    private static List<InetSocketAddress> addresses(int from, int to) {
        return IntStream.range(from, to).mapToObj(BroadcastTest::address).toList();
    }

    private static InetSocketAddress address(int number) {
        return InetSocketAddress.createUnresolved("node", 1000 + number);
    }

    private static ActorId actor(int number) {
        return new ActorId(new UUID(0, number));
    }
}
