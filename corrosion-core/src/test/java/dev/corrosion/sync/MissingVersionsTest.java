package dev.corrosion.sync;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.protocol.broadcast.VersionId;
import dev.corrosion.protocol.broadcast.VersionPart;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** When the scheduler asks for versions that broadcast may still bring. The test runs its timers. */
class MissingVersionsTest {

    private static final ActorId AUTHOR = actor(9);
    private static final VersionId VERSION = new VersionId(AUTHOR, 9);

    /** Peers from this number on are in another region. */
    private static final int FAR = 10;

    private final Set<VersionId> arrived = new HashSet<>();
    private final SyncScheduler scheduler =
            new SyncScheduler(actor(0), Duration.ofSeconds(5), new Random(1), arrived::contains, peer -> true);
    private final PriorityQueue<Long> timers = new PriorityQueue<>();
    private final List<String> asked = new ArrayList<>();
    private Map<ActorId, RangeSet> offered = Map.of();
    private long now;

    MissingVersionsTest() {
        on(new SyncEvent.RegionsChanged(peer -> number(peer) >= FAR));
    }

    @Test
    void asksEachAnnouncerOnceWithGrowingPauses() {
        List.of(1, 2, 1, 3, 4).forEach(this::announce);
        run(10_000);

        assertThat(asked).containsExactly("want 1 at 10", "want 2 at 30", "want 3 at 50", "want 4 at 90");
        assertThat(timers).isEmpty();
    }

    @Test
    void asksANearAnnouncerWithoutWaitingForAFarOne() {
        announce(FAR);
        run(30);
        announce(1);
        run(10);

        assertThat(asked).containsExactly("want 10 at 30", "want 1 at 40");
    }

    @Test
    void asksEachLateAnnouncerOnce() {
        for (int announcer : List.of(FAR, FAR + 1, 1, 2)) {
            announce(announcer);
            run(3000);
        }

        assertThat(asked).containsExactly("want 10 at 30", "want 11 at 3500", "want 1 at 6010", "want 2 at 9020");
    }

    @Test
    void asksForNoVersionThatArrivesInTime() {
        announce(1);
        arrived.add(VERSION);
        run(1000);

        assertThat(asked).isEmpty();
    }

    @Test
    void asksForNothingThatIsQueuedBehindArrivingVersions() {
        announce(1);
        offered = Map.of(AUTHOR, RangeSet.EMPTY.plus(4, 9));
        for (int version = 1; version <= 3; version++) {
            Change change = new Change("t", new byte[] {1, 1}, "c", "x".repeat(50_000), 1, version, AUTHOR, 1, 0, "0");
            on(new SyncEvent.Pushed(AUTHOR, List.of(new VersionPart(AUTHOR, version, 0, 0, true, List.of(change)))));
            run(1000);
        }
        up(2);
        assertThat(asked).containsExactly("compare 2 at 3000");

        run(1000);
        on(new SyncEvent.LackNoticed(actor(2)));

        assertThat(asked).endsWith("want 1 at 3510", "compare 2 at 4000", "fetch 2 at 4000");
    }

    @Test
    void asksTheSenderOfHeldVersionsWheneverTheWaitHasDoubledAndLaterTheAuthor() {
        up(1);
        up(number(AUTHOR));
        asked.clear();

        on(new SyncEvent.Held(Map.of(), List.of(new SyncEvent.Awaited(actor(1), AUTHOR, 0))));
        run(3000);
        on(new SyncEvent.Held(Map.of(), List.of()));
        run(10_000);

        assertThat(asked)
                .containsExactlyInAnyOrder(
                        "compare 1 at 150",
                        "compare 1 at 300",
                        "compare 1 at 600",
                        "compare 1 at 1200",
                        "compare 1 at 2400",
                        "compare 9 at 2400");
    }

    @Test
    void comparesWithAFarPeerThatAnswersARequestWithAHead() {
        up(FAR);
        announce(FAR);
        run(100);

        on(new SyncEvent.Offered(actor(FAR), AUTHOR, VERSION.version()));

        assertThat(asked).endsWith("want 10 at 30", "compare 10 at 100");
    }

    private void announce(int peer) {
        on(new SyncEvent.Announced(actor(peer), address(peer), List.of(VERSION), peer < FAR));
    }

    private void up(int peer) {
        on(new SyncEvent.PeerUp(actor(peer), address(peer)));
    }

    private void run(long millis) {
        long end = now + Duration.ofMillis(millis).toNanos();
        while (!timers.isEmpty() && timers.element() <= end) {
            now = timers.remove();
            on(new SyncEvent.Due());
        }
        now = end;
    }

    private void on(SyncEvent event) {
        String at = " at " + Duration.ofNanos(now).toMillis();
        for (SyncEffect effect : scheduler.on(event, now)) {
            if (effect instanceof SyncEffect.Request request) {
                assertThat(request.versions().versions()).containsExactly(VERSION);
                asked.add("want " + request.address().getPort() + at);
            } else if (effect instanceof SyncEffect.Compare compare) {
                asked.add("compare " + number(compare.peer()) + at);
                on(new SyncEvent.Compared(compare.task(), compare.peer(), offered));
            } else if (effect instanceof SyncEffect.Fetch fetch) {
                asked.add("fetch " + number(fetch.peer()) + at);
            } else if (effect instanceof SyncEffect.StartTimer timer && timer.event() instanceof SyncEvent.Due) {
                timers.add(now + timer.delay().toNanos());
            }
        }
    }

    private static InetSocketAddress address(int peer) {
        return InetSocketAddress.createUnresolved("peer", peer);
    }

    private static ActorId actor(int number) {
        return new ActorId(new UUID(0, number));
    }

    private static int number(ActorId actor) {
        return (int) actor.value().getLeastSignificantBits();
    }
}
