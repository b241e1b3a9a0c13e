package dev.corrosion.sync;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.protocol.sync.FetchNotice;
import dev.corrosion.sync.SyncEffect.Cancel;
import dev.corrosion.sync.SyncEffect.Compare;
import dev.corrosion.sync.SyncEffect.Fetch;
import dev.corrosion.sync.SyncEffect.StartTimer;
import dev.corrosion.sync.SyncEvent.CheckProgress;
import dev.corrosion.sync.SyncEvent.Compared;
import dev.corrosion.sync.SyncEvent.CopyBegun;
import dev.corrosion.sync.SyncEvent.Failed;
import dev.corrosion.sync.SyncEvent.Fetched;
import dev.corrosion.sync.SyncEvent.LackNoticed;
import dev.corrosion.sync.SyncEvent.PeerGone;
import dev.corrosion.sync.SyncEvent.PeerUp;
import dev.corrosion.sync.SyncEvent.Progressed;
import dev.corrosion.sync.SyncEvent.Start;
import dev.corrosion.sync.SyncEvent.Tick;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class SyncSchedulerTest {

    private static final Duration INTERVAL = Duration.ofSeconds(5);
    private static final ActorId X = actor(100);
    private static final ActorId Y = actor(101);

    private final SyncScheduler scheduler =
            new SyncScheduler(actor(50), INTERVAL, new Random(1), id -> false, peer -> true);
    private final Map<ActorId, Long> tasks = new HashMap<>();
    private long now = 1000;

    @Test
    void comparesWithAPeerAsSoonAsItAppears() {
        assertThat(compared(up(1))).containsExactly(actor(1));
    }

    @Test
    void comparesWithARandomPeerAtEachTick() {
        up(1);
        equal(1);
        List<SyncEffect> effects = on(new Tick());
        assertThat(compared(effects)).containsExactly(actor(1));
        assertThat(effects).anyMatch(effect -> effect instanceof StartTimer timer && timer.event() instanceof Tick);
    }

    @Test
    void comparesAgainIfVersionsAppearDuringComparison() {
        up(1);
        assertThat(on(new LackNoticed(actor(1)))).isEmpty();
        assertThat(equal(1)).anyMatch(effect -> effect instanceof Compare compare && compare.lacking());
        assertThat(compared(equal(1))).isEmpty();
    }

    @Test
    void fetchesOldestMissingVersionsFirst() {
        up(1);
        Fetch first = only(offer(1, Map.of(X, range(1, 100_000), Y, range(50, 60))));
        long half = ChunkSize.FIRST / 2;
        assertThat(first.wanted()).containsEntry(X, range(1, half)).containsEntry(Y, range(50, 60));
        Fetch second = only(received(1));
        assertThat(second.wanted()
                        .getOrDefault(X, RangeSet.EMPTY)
                        .ranges()
                        .get(0)
                        .first())
                .isEqualTo(half + 1);
    }

    @Test
    void newLinkEndsTheRestUnlessRequestsKeepFailing() {
        List<SyncEffect> effects = up(1);
        for (int failures = 0; failures < 4; failures++) {
            assertThat(on(new SyncEvent.Failed(((Compare) effects.get(0)).task(), actor(1))))
                    .isEmpty();
            effects = on(new SyncEvent.Linked(actor(1)));
        }
        assertThat(effects).isEmpty();
    }

    @Test
    void splitsMissingVersionsAmongPeers() {
        up(1);
        up(2);
        up(3);
        List<Fetch> fetches = new ArrayList<>();
        fetches.addAll(fetches(offer(1, Map.of(X, range(1, 5000)))));
        fetches.addAll(fetches(offer(2, Map.of(X, range(1, 5000)))));
        fetches.addAll(fetches(offer(3, Map.of(X, range(2000, 5000)))));
        assertThat(fetches).extracting(Fetch::peer).containsExactly(actor(1), actor(2), actor(3));
        long sum = fetches.stream()
                .mapToLong(
                        fetch -> fetch.wanted().getOrDefault(X, RangeSet.EMPTY).size())
                .sum();
        RangeSet union = fetches.stream()
                .map(fetch -> fetch.wanted().getOrDefault(X, RangeSet.EMPTY))
                .reduce(RangeSet.EMPTY, RangeSet::plus);
        assertThat(union.size()).isEqualTo(sum);
    }

    @Test
    void fetchesReceivedVersionsFromNoOtherPeer() {
        up(1);
        up(2);
        offer(1, Map.of(X, range(1, 10)));
        assertThat(offer(2, Map.of(X, range(1, 10)))).isEmpty();
        assertThat(fetches(received(1))).isEmpty();
        assertThat(fetches(on(new Tick()))).isEmpty();
    }

    @Test
    void stopsFetchingDuringSnapshot() {
        up(1);
        up(2);
        Fetch first = only(offer(1, Map.of(X, range(1, 100_000))));
        offer(2, Map.of(X, range(1, 100_000)));

        List<SyncEffect> effects = on(new CopyBegun());

        assertThat(effects).contains(new Cancel(first.task())).hasSize(2).allMatch(Cancel.class::isInstance);
        assertThat(fetches(on(new Tick()))).isEmpty();
        assertThat(compared(on(new LackNoticed(actor(1))))).containsAnyOf(actor(1), actor(2));
    }

    @Test
    void involvesOtherPeersIfMuchIsMissing() {
        up(1);
        up(2);
        up(3);
        equal(2);
        equal(3);
        List<SyncEffect> effects = offer(1, Map.of(X, range(1, 10 * ChunkSize.FIRST)));
        assertThat(compared(effects)).containsExactlyInAnyOrder(actor(2), actor(3));
    }

    @Test
    void fetchesFromAnotherPeerAfterFailure() {
        up(1);
        up(2);
        Fetch lost = only(offer(1, Map.of(X, range(1, 10))));
        assertThat(fetches(offer(2, Map.of(X, range(1, 10))))).isEmpty();
        Fetch takenOver = only(failed(1));
        assertThat(takenOver.peer()).isEqualTo(actor(2));
        assertThat(takenOver.wanted()).isEqualTo(lost.wanted());
    }

    @Test
    void comparesWithAnotherPeerAfterFailure() {
        up(1);
        up(2);
        equal(2);
        assertThat(compared(failed(1))).containsExactly(actor(2));
    }

    @Test
    void cancelsStalledFetchAndIgnoresLateResponse() {
        up(1);
        up(2);
        Fetch stalled = only(offer(1, Map.of(X, range(1, 10))));
        offer(2, Map.of(X, range(1, 10)));
        now += SyncScheduler.STALLED.toNanos() / 2;
        on(new Progressed(stalled.task(), actor(1)));
        now += SyncScheduler.STALLED.toNanos() / 2;
        assertThat(on(new CheckProgress(stalled.task(), actor(1)))).hasOnlyElementsOfType(StartTimer.class);
        now += SyncScheduler.STALLED.toNanos();
        List<SyncEffect> effects = on(new CheckProgress(stalled.task(), actor(1)));
        assertThat(effects).contains(new Cancel(stalled.task()));
        assertThat(only(effects).peer()).isEqualTo(actor(2));
        assertThat(on(new Fetched(stalled.task(), actor(1), Map.of(), true))).isEmpty();
    }

    @Test
    void fetchesRestAfterPartialResponse() {
        up(1);
        offer(1, Map.of(X, range(1, 10)));
        Fetch rest = only(fetched(1, Map.of(X, range(1, 4))));
        assertThat(rest.wanted()).containsExactly(Map.entry(X, range(1, 4)));
    }

    @Test
    void doesNotRepeatFetchWithoutResult() {
        up(1);
        offer(1, Map.of(X, range(1, 10)));
        assertThat(fetches(fetched(1, Map.of(X, range(1, 10))))).isEmpty();
    }

    @Test
    void adaptsChunkSizeToDuration() {
        up(1);
        offer(1, Map.of(X, range(1, 1_000_000)));
        Fetch quick = only(received(1));
        assertThat(quick.wanted().getOrDefault(X, RangeSet.EMPTY).size()).isEqualTo(2 * ChunkSize.FIRST);
        now += 3 * ChunkSize.TARGET.toNanos();
        Fetch slow = only(received(1));
        assertThat(slow.wanted().getOrDefault(X, RangeSet.EMPTY).size()).isEqualTo(ChunkSize.FIRST);
    }

    @Test
    void backsOffLongerAfterEachFailure() {
        up(1);
        for (int intervals : new int[] {1, 2, 4, 8, 8}) {
            assertThat(compared(failed(1))).isEmpty();
            now += INTERVAL.toNanos() * intervals - 1000;
            assertThat(compared(on(new Tick()))).isEmpty();
            now += 2000;
            assertThat(compared(on(new Tick()))).containsExactly(actor(1));
        }
    }

    @Test
    void limitsTasksAndPrefersPeersThatWaitLongest() {
        for (int i = 1; i <= SyncScheduler.MAX_CONCURRENT; i++) {
            up(i);
        }
        assertThat(compared(up(9))).isEmpty();
        on(new LackNoticed(actor(1)));
        on(new LackNoticed(actor(2)));
        assertThat(compared(equal(1))).containsExactly(actor(9));
    }

    @Test
    void cancelsTaskAndComparesWhenPeerRestarts() {
        up(1);
        long before = task(1);
        List<SyncEffect> effects = up(1);
        assertThat(effects).contains(new Cancel(before));
        assertThat(compared(effects)).containsExactly(actor(1));
    }

    @Test
    void fetchesFromAnotherPeerIfOneDisappears() {
        up(1);
        up(2);
        offer(1, Map.of(X, range(1, 10)));
        offer(2, Map.of(X, range(1, 10)));
        assertThat(only(on(new PeerGone(actor(1)))).peer()).isEqualTo(actor(2));
        assertThat(failed(1)).isEmpty();
        assertThat(on(new LackNoticed(actor(1)))).isEmpty();
    }

    @Test
    void variesTickDelayAroundInterval() {
        for (int i = 0; i < 100; i++) {
            StartTimer timer = (StartTimer) on(new Start()).get(0);
            assertThat(timer.delay())
                    .isBetween(INTERVAL.dividedBy(2), INTERVAL.multipliedBy(3).dividedBy(2));
        }
    }

    @Test
    void waitsForANearbyMemberThatIsFetchingTheSameVersions() {
        on(new SyncEvent.RegionsChanged(actor(1)::equals));
        up(1);
        Fetch begun = only(offer(1, Map.of(X, range(1, 10))));

        List<SyncEffect> effects = on(new SyncEvent.FetchedNearby(actor(2), Map.of(X, range(1, 9))));

        assertThat(effects).contains(new SyncEffect.Cancel(begun.task()));
        assertThat(only(effects).wanted()).isEqualTo(Map.of(X, range(10, 10)));
        assertThat(fetches(received(1))).isEmpty();
        now += Duration.ofSeconds(5).toNanos();
        assertThat(only(on(new SyncEvent.Due())).wanted()).isEqualTo(Map.of(X, range(1, 9)));
    }

    @Test
    void notifiesItsNeighboursOfALargeFetchUntilItIsApplied() {
        Map<ActorId, RangeSet> versions = Map.of(X, range(1, 10));
        SyncEffect notice = new SyncEffect.Notify(new FetchNotice(versions));
        on(new SyncEvent.RegionsChanged(actor(1)::equals));
        up(1);
        offer(1, versions);

        assertThat(on(new SyncEvent.ProvedLarge(actor(1)))).contains(notice);
        assertThat(on(new SyncEvent.Held(versions, List.of()))).isEmpty();
        assertThat(received(1)).isEmpty();
        now += Duration.ofSeconds(1).toNanos();
        assertThat(on(new SyncEvent.Due())).contains(notice);
        assertThat(on(new SyncEvent.Held(Map.of(), List.of())))
                .containsExactly(new SyncEffect.Notify(new FetchNotice(Map.of())));
    }

    @Test
    void ofTwoNeighboursWithLargeFetchesTheSmallerIdGoesOn() {
        Map<ActorId, RangeSet> versions = Map.of(X, range(1, 10));
        on(new SyncEvent.RegionsChanged(actor(1)::equals));
        up(1);
        Cancel cancel = new Cancel(only(offer(1, versions)).task());
        on(new SyncEvent.ProvedLarge(actor(1)));

        assertThat(on(new SyncEvent.FetchedNearby(actor(51), versions))).doesNotContain(cancel);
        assertThat(on(new SyncEvent.FetchedNearby(actor(49), versions))).contains(cancel);
    }

    /** Each node that has crashed leaves thousands of empty versions. */
    @Test
    void fetchesEmptyVersionsInFewRoundsOnASlowLink() {
        up(1);
        int rounds = 0;
        for (List<SyncEffect> effects = offer(1, Map.of(X, range(1, 50_000)));
                !fetches(effects).isEmpty();
                rounds++) {
            now += Duration.ofSeconds(2).toNanos();
            effects = on(new Fetched(task(1), actor(1), Map.of(), false));
        }
        assertThat(rounds).isEqualTo(3);
    }

    /** Write rules may allow only the far member to deliver the versions. */
    @Test
    void prefersANearbyMemberOnlyUntilItHasFailedToDeliver() {
        Map<ActorId, RangeSet> versions = Map.of(X, range(1, 10));
        on(new SyncEvent.RegionsChanged(actor(1)::equals));
        up(1);
        up(2);
        offer(1, versions);
        assertThat(only(offer(2, versions)).peer()).isEqualTo(actor(2));
        assertThat(only(fetched(2, versions)).peer()).isEqualTo(actor(1));

        on(new LackNoticed(actor(2)));

        assertThat(offer(2, versions)).isEmpty();
    }

    @Test
    void fetchesAnAnnouncedVersionAndAllLaterOnesWithoutAComparison() {
        up(1);
        equal(1);

        List<SyncEffect> effects = announce(1, X, 7);

        assertThat(compared(effects)).isEmpty();
        assertThat(only(effects).wanted()).isEqualTo(Map.of(X, range(7, 7)));
        assertThat(only(effects).followed()).containsOnlyKeys(X);
    }

    @Test
    void followsAnActorAtOnePeerAtATime() {
        up(1);
        up(2);
        equal(1);
        equal(2);
        announce(1, X, 7);

        assertThat(announce(2, X, 8)).isEmpty();
        on(new SyncEvent.Held(Map.of(), List.of(new SyncEvent.Awaited(actor(2), X, 0))));
        now += Duration.ofSeconds(1).toNanos();
        assertThat(compared(on(new SyncEvent.Due()))).isEmpty();
        assertThat(only(received(1)).peer()).isEqualTo(actor(2));
    }

    @Test
    void followsActorsTogetherWhoseVersionsDependOnEachOther() {
        up(1);
        equal(1);
        announce(1, X, 7);

        on(new SyncEvent.Needed(actor(1), Map.of(Y, range(3, 3)), Set.of(X, Y)));

        assertThat(only(received(1)).followed()).containsOnlyKeys(X, Y);
    }

    @Test
    void comparesAtOnceWithAPeerThatRefusesTheFetchOfAnAnnouncedVersion() {
        up(1);
        equal(1);
        announce(1, X, 7);

        assertThat(compared(failed(1))).containsExactly(actor(1));
    }

    /** Tombstone collection and the majority need comparisons. */
    @Test
    void comparesFromTimeToTimeWithAPeerThatNeverStopsAnnouncing() {
        up(1);
        equal(1);
        announce(1, X, 1);
        List<ActorId> compared = List.of();
        int seconds = 0;
        while (compared.isEmpty() && seconds++ < 100) {
            now += Duration.ofSeconds(1).toNanos();
            announce(1, X, seconds + 1);
            compared = compared(received(1));
        }

        assertThat(seconds).isEqualTo(20);
    }

    private List<SyncEffect> announce(int peer, ActorId author, long version) {
        return on(new SyncEvent.Offered(actor(peer), author, version));
    }

    private List<SyncEffect> up(int peer) {
        return on(new PeerUp(actor(peer), InetSocketAddress.createUnresolved("peer", peer)));
    }

    private List<SyncEffect> equal(int peer) {
        return offer(peer, Map.of());
    }

    private List<SyncEffect> offer(int peer, Map<ActorId, RangeSet> offered) {
        return on(new Compared(task(peer), actor(peer), new TreeMap<>(offered)));
    }

    private List<SyncEffect> received(int peer) {
        return fetched(peer, Map.of());
    }

    private List<SyncEffect> fetched(int peer, Map<ActorId, RangeSet> left) {
        return on(new Fetched(task(peer), actor(peer), left, true));
    }

    private List<SyncEffect> failed(int peer) {
        return on(new Failed(task(peer), actor(peer)));
    }

    private long task(int peer) {
        return tasks.getOrDefault(actor(peer), 0L);
    }

    private List<SyncEffect> on(SyncEvent event) {
        List<SyncEffect> effects = scheduler.on(event, now++);
        for (SyncEffect effect : effects) {
            if (effect instanceof Compare compare) {
                tasks.put(compare.peer(), compare.task());
            } else if (effect instanceof Fetch fetch) {
                tasks.put(fetch.peer(), fetch.task());
            }
        }
        return effects;
    }

    private static List<ActorId> compared(List<SyncEffect> effects) {
        return effects.stream()
                .filter(Compare.class::isInstance)
                .map(effect -> ((Compare) effect).peer())
                .toList();
    }

    private static List<Fetch> fetches(List<SyncEffect> effects) {
        return effects.stream()
                .filter(Fetch.class::isInstance)
                .map(Fetch.class::cast)
                .toList();
    }

    private static Fetch only(List<SyncEffect> effects) {
        assertThat(fetches(effects)).hasSize(1);
        return fetches(effects).get(0);
    }

    private static RangeSet range(long first, long last) {
        return RangeSet.EMPTY.plus(first, last);
    }

    private static ActorId actor(int number) {
        return new ActorId(new UUID(0, number));
    }
}
