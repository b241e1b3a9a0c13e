package dev.corrosion.node.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.replica.IncompleteRows.Evidence;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.protocol.broadcast.VersionPart;
import dev.corrosion.sync.SyncEvent;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Decisions of the queue, by events. Versions are named by actor and number, such as {@code a1}. */
class HoldBackQueueTest implements HoldBackQueue.Target {

    private static final ActorId PEER = actor("p");

    private final HoldBackQueue queue = new HoldBackQueue(0);
    private final Map<ActorId, ActorVersions> ledger = new HashMap<>();
    private final List<String> transaction = new ArrayList<>();
    private long nanos;

    @Test
    void appliesPushedVersionsInOrderHoweverTheyArrive() throws SQLException {
        List<String> versions =
                IntStream.rangeClosed(1, 100).mapToObj(i -> "a" + i).toList();
        List<String> arriving = new ArrayList<>(versions);
        arriving.addAll(versions);
        Collections.shuffle(arriving, new Random(1));
        List<String> applied = new ArrayList<>();
        for (String version : arriving) {
            push(version);
            applied.addAll(commit());
        }

        assertThat(applied).isEqualTo(versions);
        assertThat(queue.isEmpty()).isTrue();
        assertThat(queue.bytes()).isZero();
    }

    @Test
    void appliesFetchesThatNeedEachOtherTogether() throws SQLException {
        fetch(1, "a1");
        compared(1, true, "a1", "b1");
        fetch(2, "b1");
        assertThat(commit()).isEmpty();
        compared(2, true, "a1", "a2", "b1");
        assertThat(commit()).isEmpty();

        push("a2");
        assertThat(commit()).containsExactly("a1", "a2", "b1");
    }

    @Test
    void checksTheRowsOfAnInconsistentPeer() throws SQLException {
        fetch(1, "a1");
        compared(1, false, "a1");

        assertThat(commit()).containsExactly("a1 checked");
    }

    @Test
    void checksRowsWhileSkippedVersionsAreMissing() throws SQLException {
        fetch(1, "a1");
        compared(1, true, "a1", "b1");
        assertThat(pass(HoldBackQueue.MAX_DELAY.minusMillis(100))).isEmpty();
        assertThat(pass(Duration.ofMillis(100))).containsExactly("a1 checked early");
        assertThat(queue.inconsistentFor()).isPositive();

        fetch(2, "a2"); // from a peer that lacks b1, which may have overwritten a part of a1
        compared(2, true, "a2");
        assertThat(commit()).containsExactly("a2 checked");

        fetch(3, "b1");
        compared(3, true, "b1");
        assertThat(commit()).containsExactly("b1");
        assertThat(queue.inconsistentFor()).isZero();
        assertThat(queue.overdue()).isEmpty();
    }

    @Test
    void dropsWhatCannotBeCompletedOrMerged() {
        fetch(1, "a1");
        queue.failed(1);
        fetch(2, "a2");
        compared(2, true, "a1", "a2");
        queue.gone(PEER);
        assertThat(queue.numbers()).isEmpty();

        push("a3");
        assertThat(queue.retain(received -> false)).containsExactly(PEER);
        assertThat(queue.numbers()).isEmpty();
    }

    @Test
    void releasesAgainAfterARollback() throws SQLException {
        push("a2");
        fetch(1, "a1");
        compared(1, true, "a1");
        queue.release(this);
        ledger.clear();

        assertThat(commit()).containsExactly("a1", "a2");
    }

    @Test
    void boundsTheNumberOfFetches() throws SQLException {
        for (int task = 1; task <= HoldBackQueue.MAX_FETCHES + 1; task++) {
            assertThat(commit()).isEmpty();
            fetch(task, "a" + task);
            compared(task, true, "b1");
        }

        assertThat(commit()).hasSize(HoldBackQueue.MAX_FETCHES + 1);
        assertThat(queue.isEmpty()).isTrue();
    }

    @Test
    void waitBeginsWhenTheCopyNoLongerAdvances() throws SQLException {
        push("a2");
        for (int i = 0; i < 3; i++) {
            queue.copyAdvanced();
            assertThat(queue.longestWait()).isZero();
            assertThat(pass(HoldBackQueue.MAX_DELAY.minusMillis(100))).isEmpty();
        }
        assertThat(pass(Duration.ofMillis(100))).containsExactly("a2 early");
    }

    @Test
    void dropsPushedVersionsThatFillItDuringACopy() throws SQLException {
        queue.joining(true);
        queue.copyAdvanced();
        for (long version = 2; queue.bytes() <= HoldBackQueue.MAX_BYTES; version++) {
            VersionPart large = new VersionPart(actor("a"), version, 100_000, 100_000, true, List.of());
            queue.add(
                    new PendingVersion(new ReceivedVersions(PEER, new Changes(List.of(large)), null), large, false, 0));
        }
        push("b1");

        assertThat(commit()).containsExactly("b1");
        assertThat(queue.isEmpty()).isTrue();
        assertThat(queue.overdue()).isEmpty();
    }

    @Test
    void namesTheActorsThatHeldVersionsWaitFor() throws SQLException {
        push("a2");
        fetch(1, "c1");
        compared(1, true, "b1");
        commit();

        assertThat(queue.awaited(this)).extracting(SyncEvent.Awaited::actor).containsExactly(actor("a"), actor("b"));
    }

    private static ActorId actor(String version) {
        return new ActorId(new UUID(0, version.charAt(0)));
    }

    private static long number(String version) {
        return Long.parseLong(version.substring(1));
    }

    private void push(String version) {
        add(version, null, 0);
    }

    private void fetch(long task, String version) {
        add(version, Horizon.NONE, task);
    }

    private void add(String version, @Nullable Horizon horizon, long task) {
        VersionPart part = new VersionPart(actor(version), number(version), 0, 0, true, List.of());
        queue.add(new PendingVersion(
                new ReceivedVersions(PEER, new Changes(List.of(part)), horizon, task),
                part,
                false,
                queue.advance(nanos)));
    }

    private void compared(long task, boolean consistent, String... versions) {
        Map<ActorId, RangeSet> needed = new HashMap<>();
        for (String version : versions) {
            needed.merge(actor(version), RangeSet.EMPTY.plus(number(version), number(version)), RangeSet::plus);
        }
        queue.compared(new ApplyEvent.Compared(task, PEER, needed, consistent));
    }

    private List<String> pass(Duration time) throws SQLException {
        List<String> applied = new ArrayList<>();
        for (long end = nanos + time.toNanos(); nanos < end; ) {
            nanos += Duration.ofMillis(100).toNanos();
            queue.advance(nanos);
            applied.addAll(commit());
        }
        return applied;
    }

    private List<String> commit() throws SQLException {
        transaction.clear();
        queue.release(this);
        queue.committed(this);
        return List.copyOf(transaction);
    }

    @Override
    public ActorVersions applied(ActorId actor) {
        return ledger.getOrDefault(actor, ActorVersions.NONE);
    }

    @Override
    public RangeSet rejected(ActorId actor) {
        return RangeSet.EMPTY;
    }

    @Override
    public boolean lacksInsert(PendingVersion version) {
        return false;
    }

    @Override
    public void apply(PendingVersion version, Evidence evidence, boolean inOrder) {
        long number = version.range.first();
        if (!applied(version.actor).contains(number)) {
            ledger.put(version.actor, applied(version.actor).applied(number, number));
            transaction.add(Character.toString((int) version.actor.value().getLeastSignificantBits())
                    + number
                    + (evidence == Evidence.NONE ? " checked" : "")
                    + (inOrder ? "" : " early"));
        }
    }
}
