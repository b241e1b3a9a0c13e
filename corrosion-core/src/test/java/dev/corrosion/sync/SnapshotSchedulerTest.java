package dev.corrosion.sync;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.sync.SnapshotEffect.AcceptWrites;
import dev.corrosion.sync.SnapshotEffect.Compare;
import dev.corrosion.sync.SnapshotEffect.Recover;
import dev.corrosion.sync.SnapshotEffect.RefuseWrites;
import dev.corrosion.sync.SnapshotEffect.ReportParted;
import dev.corrosion.sync.SnapshotEvent.Begun;
import dev.corrosion.sync.SnapshotEvent.Behind;
import dev.corrosion.sync.SnapshotEvent.BrokenOff;
import dev.corrosion.sync.SnapshotEvent.Compared;
import dev.corrosion.sync.SnapshotEvent.CompletePeerSeen;
import dev.corrosion.sync.SnapshotEvent.Ended;
import dev.corrosion.sync.SnapshotEvent.Gain;
import dev.corrosion.sync.SnapshotEvent.Parted;
import dev.corrosion.sync.SnapshotEvent.Passed;
import dev.corrosion.sync.SnapshotEvent.RecoveryEnded;
import dev.corrosion.sync.SnapshotEvent.Replaced;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotSchedulerTest {

    private static final ActorId PEER = new ActorId(new UUID(0, 1));
    private static final ActorId NEIGHBOUR = new ActorId(new UUID(0, 2));
    private static final SnapshotEffect VERSIONS = new SnapshotEffect.TakeVersions();
    private static final SnapshotEffect SNAPSHOT = new SnapshotEffect.TakeSnapshot();
    private static final SnapshotEffect RECOVER = new Recover(PEER, true);
    private static final SnapshotEvent BEHIND = new Behind(PEER, true);
    private static final SnapshotEvent FAILED = new RecoveryEnded(false);

    /** Overflows during the tests, as the time of the event loop may. */
    private long now = Long.MAX_VALUE - Duration.ofSeconds(90).toNanos();

    private SnapshotScheduler scheduler = new SnapshotScheduler(Duration.ofDays(1), true, peer -> true, now);

    private List<SnapshotEffect> on(SnapshotEvent event) {
        return scheduler.on(event, now);
    }

    private List<SnapshotEffect> after(long seconds, SnapshotEvent event) {
        now += Duration.ofSeconds(seconds).toNanos();
        return on(event);
    }

    private static Compared compared(Gain gain, long peerBytes) {
        return new Compared(PEER, peerBytes, gain, true, false, List.of(NEIGHBOUR));
    }

    private void transfer(SnapshotEvent end) {
        on(new Begun());
        on(end);
    }

    private void failToRecover() {
        on(BEHIND);
        assertThat(after(60, BEHIND)).containsExactly(RECOVER);
        assertThat(on(FAILED)).containsExactly(new RefuseWrites());
    }

    @Test
    void takesSmallSnapshotOnlyOnceWhileJoining() {
        assertThat(on(compared(Gain.NO, 100))).containsExactly(VERSIONS);
        assertThat(on(compared(Gain.IF_JOINING, 100))).containsExactly(SNAPSHOT);
        assertThat(on(compared(Gain.IF_JOINING, 100))).containsExactly(VERSIONS);
    }

    @Test
    void isNoLongerJoiningOnceItHasHadMostOfPeer() {
        on(new Compared(PEER, 100, Gain.NO, false, false, List.of()));
        assertThat(on(compared(Gain.IF_JOINING, 100))).containsExactly(VERSIONS);
        assertThat(on(compared(Gain.YES, 100))).containsExactly(SNAPSHOT);
    }

    @Test
    void fetchesNothingElseWhileCopying() {
        on(new Begun());
        assertThat(on(compared(Gain.NO, 100))).isEmpty();
        assertThat(after(3600, compared(Gain.YES, 100))).isEmpty();
    }

    @Test
    void asksOwnRegionBeforeFarPeer() {
        Compared far = new Compared(PEER, 100, Gain.YES, true, true, List.of(NEIGHBOUR));
        assertThat(on(far))
                .containsExactly(new Compare(NEIGHBOUR, Duration.ZERO), new Compare(PEER, Duration.ofSeconds(2)));
        assertThat(after(1, far)).isEmpty();
        assertThat(after(1, far)).containsExactly(SNAPSHOT);
        assertThat(on(new Compared(PEER, 100, Gain.YES, true, true, List.of()))).containsExactly(SNAPSHOT);
    }

    @Test
    void coolsDownAfterSnapshotUnlessPeerIsTwiceAsLarge() {
        transfer(new Ended(100));
        assertThat(on(compared(Gain.YES, 200))).containsExactly(SNAPSHOT);
        assertThat(after(599, compared(Gain.YES, 199))).containsExactly(VERSIONS);
        assertThat(after(1, compared(Gain.YES, 199))).containsExactly(SNAPSHOT);
    }

    @Test
    void coolsDownAfterFailedInstallationWhateverTheSize() {
        transfer(new Ended(100));
        transfer(new Ended(0));
        assertThat(on(compared(Gain.YES, 1000))).containsExactly(VERSIONS);
    }

    @Test
    void coolsDownAfterThirdBrokenTransferOrUntrustedPeer() {
        for (SnapshotEffect expected : List.of(SNAPSHOT, SNAPSHOT, VERSIONS, SNAPSHOT)) {
            transfer(new BrokenOff(false));
            assertThat(on(compared(Gain.YES, 100))).containsExactly(expected);
        }
        transfer(new BrokenOff(true));
        assertThat(on(compared(Gain.YES, 100))).containsExactly(VERSIONS);
    }

    @Test
    void recoversOnceAfterGraceTimeEvenWhileCoolingDown() {
        transfer(new Ended(100));
        assertThat(on(BEHIND)).isEmpty();
        assertThat(after(59, BEHIND)).isEmpty();
        assertThat(after(1, BEHIND)).containsExactly(RECOVER);
        assertThat(after(600, BEHIND)).isEmpty();
        on(new Replaced());
        assertThat(on(new RecoveryEnded(true))).isEmpty();
        assertThat(on(BEHIND)).isEmpty();
        assertThat(after(60, BEHIND)).containsExactly(RECOVER);
    }

    @Test
    void beginsGraceTimeAnewAfterPassingPeer() {
        on(BEHIND);
        on(new Passed(PEER));
        assertThat(after(60, BEHIND)).isEmpty();
    }

    @Test
    void limitsGraceTimeToRetention() {
        scheduler = new SnapshotScheduler(Duration.ofSeconds(10), false, peer -> true, now);
        on(BEHIND);
        assertThat(after(10, BEHIND)).containsExactly(RECOVER);
    }

    @Test
    void triesThreeTimesAtOnceWithoutHorizon() {
        Behind early = new Behind(PEER, false);
        for (int i = 0; i < 3; i++) {
            assertThat(on(early)).containsExactly(new Recover(PEER, false));
            assertThat(on(FAILED)).isEmpty();
        }
        assertThat(on(early)).isEmpty();
        assertThat(after(60, early)).containsExactly(RECOVER);
    }

    @Test
    void pausesLongerAfterEachFailureUpToTenMinutes() {
        failToRecover();
        for (int failures = 1; failures <= 12; failures++) {
            assertThat(after(60L * Math.min(failures, 10) - 1, BEHIND)).isEmpty();
            assertThat(after(1, BEHIND)).containsExactly(RECOVER);
            on(FAILED);
        }
    }

    @Test
    void refusesWritesUntilDatabaseIsReplaced() {
        failToRecover();
        on(new Passed(PEER));
        assertThat(scheduler.refusesWrites()).isTrue();
        assertThat(on(new Replaced())).containsExactly(new AcceptWrites());
        assertThat(scheduler.refusesWrites()).isFalse();
        assertThat(on(new Behind(PEER, false))).containsExactly(new Recover(PEER, false));
    }

    @ParameterizedTest
    @CsvSource({"true, true, 60", "true, false, 120", "false, true, 180"})
    void mergesInItsTurnAndKeepsAcceptingWrites(boolean mergesFirst, boolean lowerIsParted, long seconds) {
        Parted parted = new Parted(PEER, mergesFirst, List.of(lowerIsParted ? PEER : NEIGHBOUR));
        assertThat(on(parted)).isEmpty();
        assertThat(scheduler.partedFrom()).isEmpty();
        List<SnapshotEffect> effects = new ArrayList<>(after(seconds - 1, parted));
        assertThat(effects).doesNotContain(RECOVER);
        effects.addAll(after(1, parted));
        assertThat(effects).containsExactly(new ReportParted(PEER), RECOVER);
        assertThat(on(FAILED)).isEmpty();
        assertThat(after(59, parted)).isEmpty();
        assertThat(scheduler.partedFrom()).contains(PEER);
    }

    @Test
    void reportsEachSeparationOnceAlsoIfThePeerBecomesANeighbourLater() {
        List<ActorId> neighbours = new ArrayList<>();
        scheduler = new SnapshotScheduler(Duration.ofDays(1), true, neighbours::contains, now);
        Parted parted = new Parted(PEER, false, List.of(NEIGHBOUR));
        on(parted);
        assertThat(after(60, parted)).isEmpty();

        neighbours.add(PEER);
        assertThat(after(1, parted)).containsExactly(new ReportParted(PEER));
        assertThat(after(1, parted)).isEmpty();

        on(new Passed(PEER));
        assertThat(on(parted)).isEmpty();
        assertThat(after(60, parted)).containsExactly(new ReportParted(PEER));
    }

    @Test
    void lacksCompletePeerAfterFailureAndFiveMinutesWithoutOne() {
        after(300, new Passed(PEER));
        assertThat(scheduler.lacksCompletePeer(now)).isFalse();
        failToRecover();
        on(new CompletePeerSeen());
        after(299, BEHIND);
        assertThat(scheduler.lacksCompletePeer(now)).isFalse();
        after(1, BEHIND);
        assertThat(scheduler.lacksCompletePeer(now)).isTrue();
    }
}
