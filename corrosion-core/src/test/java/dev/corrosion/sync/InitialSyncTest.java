package dev.corrosion.sync;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.protocol.sync.SyncPhase;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Cases that the simulation does not have: nodes that refuse each other, and sources that lag. */
class InitialSyncTest {

    private static final long HOUR = Duration.ofHours(1).toNanos();
    private static final InitialSync.Facts REFUSED = new InitialSync.Facts(
            Set.of(), false, true, false, false, ReadyNodes.NOT_CONFIGURED, false, false, SeedAnswers.UNKNOWN);

    @Test
    void onlyFormerMemberAnswersWhileItIsRefused() {
        assertThat(isAvailableWhenRefused(InitialSync.Start.JOINING, null)).isFalse();
        assertThat(isAvailableWhenRefused(InitialSync.Start.ALONE, Duration.ofSeconds(5)))
                .isFalse();
        assertThat(isAvailableWhenRefused(InitialSync.Start.MEMBER, Duration.ofSeconds(5)))
                .isTrue();
    }

    private static boolean isAvailableWhenRefused(InitialSync.Start start, @Nullable Duration timeout) {
        InitialSync sync = new InitialSync(start, timeout, 0);
        sync.update(REFUSED, HOUR);
        return sync.isAvailable();
    }

    @Test
    void refusalAfterTheSearchCountsUnlessTheNodeHasServedForLong() {
        assertThat(isRefusedAfterGivingUp(Duration.ofSeconds(7).toNanos())).isTrue();
        assertThat(isRefusedAfterGivingUp(HOUR)).isFalse();
    }

    private static boolean isRefusedAfterGivingUp(long refusedAt) {
        InitialSync sync = new InitialSync(InitialSync.Start.JOINING, null, 0);
        sync.update(
                new InitialSync.Facts(
                        Set.of(),
                        false,
                        false,
                        false,
                        false,
                        ReadyNodes.NOT_CONFIGURED,
                        false,
                        false,
                        SeedAnswers.UNKNOWN),
                InitialSync.SEARCH_TIMEOUT.toNanos());
        assertThat(sync.isAvailable()).isTrue();
        sync.update(REFUSED, refusedAt);
        sync.update(REFUSED, refusedAt + HOUR);
        return sync.isRefused();
    }

    /** As in a rollout that starts several instances with a wrong secret at once. */
    @Test
    void newNodesThatAreRefusedDoNotBeginAClusterOfTheirOwn() {
        ActorId peer = new ActorId(new UUID(1, 1));
        InitialSync.Facts facts = new InitialSync.Facts(
                Set.of(peer), false, true, false, false, ReadyNodes.NOT_CONFIGURED, false, false, SeedAnswers.UNKNOWN);
        InitialSync sync = new InitialSync(InitialSync.Start.JOINING, null, 0);
        sync.compared(peer, SyncPhase.SEARCHING, false, Map.of());
        sync.update(facts, HOUR);
        assertThat(sync.isAvailable()).isFalse();

        sync.compared(peer, SyncPhase.COMPLETE, false, Map.of());
        sync.update(facts, HOUR);
        assertThat(sync.isSynced()).isTrue();
    }

    @Test
    void namesASourceThatIsBehindOnlyWhileNoOtherSourceHasMissingVersions() {
        ActorId away = new ActorId(new UUID(1, 1));
        ActorId current = new ActorId(new UUID(2, 2));
        RangeSet versions = RangeSet.EMPTY.plus(1, 2);
        InitialSync.Facts facts = new InitialSync.Facts(
                Set.of(away, current),
                true,
                false,
                false,
                false,
                ReadyNodes.NOT_CONFIGURED,
                false,
                false,
                SeedAnswers.UNKNOWN);
        InitialSync sync = new InitialSync(InitialSync.Start.JOINING, null, 0);
        sync.compared(away, SyncPhase.COMPLETE, true, Map.of(away, versions));
        sync.compared(current, SyncPhase.COMPLETE, true, Map.of(current, versions));
        sync.mismatched(away, true);
        assertThat(sync.blockedBy()).isEmpty();

        sync.received(actor -> actor.equals(current) ? versions : RangeSet.EMPTY);
        sync.update(facts, HOUR);
        assertThat(sync.blockedBy()).contains(away);
        assertThat(sync.isAvailable()).isFalse();

        sync.mismatched(away, false);
        assertThat(sync.blockedBy()).isEmpty();

        sync.mismatched(away, true);
        sync.compared(away, SyncPhase.COMPLETE, true, Map.of(away, versions));
        assertThat(sync.blockedBy()).isEmpty();
    }

    @Test
    void emptyNodeIsNotTheOnlySource() {
        ActorId empty = new ActorId(new UUID(1, 1));
        ActorId full = new ActorId(new UUID(2, 2));
        RangeSet versions = RangeSet.EMPTY.plus(1, 9);
        InitialSync.Facts facts = new InitialSync.Facts(
                Set.of(empty, full),
                true,
                false,
                false,
                false,
                ReadyNodes.NOT_CONFIGURED,
                false,
                false,
                SeedAnswers.UNKNOWN);
        InitialSync sync = new InitialSync(InitialSync.Start.JOINING, null, 0);
        sync.compared(empty, SyncPhase.COMPLETE, false, Map.of());
        sync.update(facts, 1);
        sync.compared(full, SyncPhase.COMPLETE, false, Map.of(full, versions));
        sync.update(facts, HOUR);
        assertThat(sync.isAvailable()).isFalse();

        sync.received(actor -> versions);
        sync.update(facts, HOUR);
        assertThat(sync.isSynced()).isTrue();
    }
}
