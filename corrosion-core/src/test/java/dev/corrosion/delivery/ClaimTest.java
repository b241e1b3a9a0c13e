package dev.corrosion.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Member.State;
import dev.corrosion.NodeStatus;
import dev.corrosion.SyncState;
import dev.corrosion.SyncState.Phase;
import dev.corrosion.delivery.Claim.Action;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests when the instance {@code b} of the application {@code shop} runs a one-time job. */
class ClaimTest {

    private static final long DAY = 86_400_000;
    private static final long PATIENCE = Claim.PATIENCE.toMillis();

    private final Claim claim = new Claim("shop");
    private final Map<String, Claim.Peer> peers = new HashMap<>();
    private final List<RunRecord> notes = new ArrayList<>();
    private final Map<String, NodeStatus.Versions> versions = new HashMap<>();
    private String ownName = "shop";
    private Phase phase = Phase.CURRENT;
    private long now = 2 * DAY;

    private void peer(String id, String name, State state) {
        peers.put(id, new Claim.Peer(id, name, "host-" + id, state, 1, now, true));
    }

    private RunRecord note(String kind, String node) {
        RunRecord note = new RunRecord(
                -1 - notes.size(),
                kind,
                "job",
                new JobOrigin("shop", "Job", Set.of()),
                10,
                now,
                new RunRecord.Author(node, 1, "shop", "host-" + node));
        notes.add(note);
        return note;
    }

    private Claim.Step step() {
        return claim.next(new Claim.View(
                new RunRecord.Author("b", 1, ownName, "host-b"),
                new SyncState(phase, true, false, "it is " + phase, false, false, false),
                List.copyOf(peers.values()),
                List.copyOf(notes),
                false,
                false,
                versions,
                now,
                now * 1_000_000));
    }

    private Action after(long millis) {
        now += millis;
        return step().action();
    }

    private void claimWithConfirmationsOf(String... members) {
        Claim.Step step = step();
        assertThat(step.action()).isEqualTo(Action.CLAIM);
        notes.removeAll(step.obsolete());
        claim.confirmed(note(Note.RUNS, "b").id(), List.of(members), now * 1_000_000);
    }

    @Test
    void onlyNodeBeginsAtOnceAlsoAfterItsOwnCrash() {
        note(Note.RUNS, "b");
        claimWithConfirmationsOf();

        assertThat(after(0)).isEqualTo(Action.BEGIN);
        assertThat(notes).hasSize(1);
    }

    @Test
    void waitsForEachInstanceButNotForOtherApplications() {
        peer("a", "shop", State.ALIVE);
        peer("c", "shop", State.SUSPECT);
        peer("x", "billing", State.ALIVE);
        peer("y", "billing", State.DOWN);
        claimWithConfirmationsOf("a");
        now += DAY;
        assertThat(step().reason()).contains("host-c").doesNotContain("host-a", "host-x");

        claimWithConfirmationsOf("c");

        assertThat(after(0)).isEqualTo(Action.WAIT);
        assertThat(after(1000)).isEqualTo(Action.BEGIN);
    }

    @Test
    void withItsOwnNodeNameItWaitsForAnyMemberForAWhile() {
        ownName = "pod-1";
        peer("a", "pod-2", State.ALIVE);
        claimWithConfirmationsOf();

        assertThat(after(0)).isEqualTo(Action.CLAIM);
        assertThat(after(PATIENCE - 1)).isEqualTo(Action.CLAIM);
        assertThat(after(1)).isEqualTo(Action.BEGIN);
    }

    @Test
    void ofTwoClaimsTheOneWithTheGreaterIdIsWithdrawn() {
        peer("a", "shop", State.ALIVE);
        peer("c", "shop", State.ALIVE);
        claimWithConfirmationsOf("a", "c");

        note(Note.RUNS, "c");
        assertThat(after(DAY)).as("c may have begun").isEqualTo(Action.WAIT);

        note(Note.RUNS, "a");
        assertThat(step().action()).isEqualTo(Action.WITHDRAW);
        assertThat(step().obsolete()).containsExactly(notes.get(0));
    }

    @Test
    void takesOverWhenTheClaimantHasBeenLostForTheStatedTimeWithoutABreak() {
        peer("a", "shop", State.ALIVE);
        note(Note.RUNS, "a");
        assertThat(after(DAY)).isEqualTo(Action.WAIT);
        peer("a", "shop", State.DOWN);
        assertThat(after(PATIENCE - 1)).isEqualTo(Action.WAIT);
        peer("a", "shop", State.ALIVE);
        assertThat(after(0)).isEqualTo(Action.WAIT);
        peer("a", "shop", State.DOWN);
        phase = Phase.ISOLATED;

        assertThat(after(20_500)).isEqualTo(Action.WAIT);
        assertThat(step().reason()).contains("host-a", "takes over at 1970-01-04T00:01:59Z, in 40 s");
        assertThat(after(39_499)).isEqualTo(Action.WAIT);
        assertThat(after(1)).isEqualTo(Action.CLAIM);
        assertThat(step().obsolete()).isEqualTo(notes);
    }

    @Test
    void takesOverAtOnceFromAnInstanceThatHasLeft() {
        peer("a", "shop", State.LEFT);
        note(Note.RUNS, "a");

        assertThat(after(0)).isEqualTo(Action.CLAIM);
    }

    /** Otherwise both sides of a short partition would run the job. */
    @Test
    void instanceThatIsDownBeforeItHasConfirmedCountsForTheStatedTime() {
        peer("a", "shop", State.ALIVE);
        claimWithConfirmationsOf();
        peer("a", "shop", State.DOWN);

        assertThat(after(PATIENCE - 1)).isEqualTo(Action.WAIT);
        assertThat(after(1)).isEqualTo(Action.BEGIN);
    }

    @Test
    void claimsAgainIfAnotherInstanceHasDeletedItsClaim() {
        claimWithConfirmationsOf();
        notes.clear();

        assertThat(after(0)).isEqualTo(Action.CLAIM);
    }

    @Test
    void nodeWithoutTheDataNeverBeginsAndOneWithOldDataBeginsLate() {
        for (Phase without : List.of(Phase.JOINING, Phase.UNCONNECTED, Phase.UNFIT, Phase.UNWRITABLE)) {
            phase = without;
            assertThat(List.of(after(0), after(DAY))).containsOnly(Action.WAIT);
        }
        phase = Phase.STALE;
        assertThat(List.of(after(0), after(PATIENCE - 1), after(1)))
                .containsExactly(Action.WAIT, Action.WAIT, Action.CLAIM);
    }

    private void lacks(long head, long... missing) {
        List<NodeStatus.Range> gaps = new ArrayList<>();
        for (long version : missing) {
            gaps.add(new NodeStatus.Range(version, version));
        }
        versions.put("a", new NodeStatus.Versions(head, gaps, List.of()));
    }

    @Test
    void recordCountsWhenAllWritesBetweenTheClaimAndItsDeletionHaveArrived() {
        peer("a", "shop", State.ALIVE);
        RunRecord running = note(Note.RUNS, "a");
        note(Note.RAN, "a");
        lacks(12);
        assertThat(after(0)).isEqualTo(Action.WAIT);

        notes.remove(running);
        lacks(14, 13);
        assertThat(after(DAY)).isEqualTo(Action.WAIT);

        lacks(20, 3, 19);
        assertThat(after(0)).isEqualTo(Action.SKIP);
    }

    @Test
    void claimThatCannotBeDeletedDoesNotHoldUpTheOthers() {
        peers.put("a", new Claim.Peer("a", "shop", "host-a", State.ALIVE, 1, now, false));
        note(Note.RUNS, "a");
        note(Note.RAN, "a");

        assertThat(after(0)).isEqualTo(Action.SKIP);
    }

    @Test
    void memberThatWasLostLongAgoDoesNotEndTheWaitForOneThatHasReturned() {
        peer("c", "mail", State.DOWN);
        now += DAY;
        peer("a", "shop", State.ALIVE);
        phase = Phase.ISOLATED;

        assertThat(List.of(after(0), after(PATIENCE))).containsExactly(Action.WAIT, Action.CLAIM);
    }

    /** The transaction 11 has the record, and 12 has deleted the claim. */
    @Test
    void doesNotBeginWhileTheRecordOfALiveInstanceMayBeOnItsWay() {
        peer("a", "shop", State.ALIVE);
        lacks(12, 11);
        claimWithConfirmationsOf("a");
        assertThat(List.of(after(1000), after(DAY))).containsOnly(Action.WAIT);
        assertThat(step().reason()).contains("host-a");

        lacks(20, 19);
        assertThat(after(0)).as("later writes do not count").isEqualTo(Action.BEGIN);
    }

    @Test
    void waitsOnlyForAWhileForTheWritesOfAnInstanceThatHasLeft() {
        peer("a", "shop", State.LEFT);
        note(Note.RUNS, "a");
        lacks(11, 11);
        claimWithConfirmationsOf();

        assertThat(List.of(after(0), after(PATIENCE - 1), after(1)))
                .containsExactly(Action.WAIT, Action.WAIT, Action.BEGIN);
    }

    @Test
    void writesThatAreLostWithTheirNodeDelayAStartOnlyForAWhile() {
        note(Note.RAN, "a");
        lacks(14, 13);

        assertThat(List.of(after(0), after(PATIENCE))).containsExactly(Action.WAIT, Action.SKIP);
    }
}
