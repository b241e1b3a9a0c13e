package dev.corrosion.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Sends events to the state machine of one instance, and checks its effects. */
class DeliveryStateTest {

    private static final int QUERY = 7;
    private static final ActorId SELF = new ActorId(new UUID(1, 1));
    private static final ActorId OTHER = new ActorId(new UUID(2, 2));
    private static final InetSocketAddress ADDRESS = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private DeliveryState state = machine(QUERY);

    private static DeliveryState machine(int query) {
        return new DeliveryState(
                new DeliveryOptions(
                        "mailer",
                        Statement.of("SELECT id, total FROM orders"),
                        List.of("id"),
                        1,
                        3,
                        Duration.ofSeconds(1),
                        Duration.ofMinutes(1),
                        Duration.ZERO,
                        "",
                        DeliveryOptions.Kind.ALL_ROWS),
                SELF,
                instance("me", query, 1000, Set.of(), Set.of(), false));
    }

    private final List<Work> calls = new ArrayList<>();
    private final List<Batch> writes = new ArrayList<>();
    private final List<DeliveryEffect> others = new ArrayList<>();
    private long now = SECOND;
    private boolean writing;

    private static Instance instance(
            String run, int query, long started, Set<String> accepted, Set<String> busy, boolean leaving) {
        return new Instance(run, started, query, 0, accepted, busy, leaving, List.of());
    }

    private static Member member(ActorId id, Member.State state) {
        return new Member(id, "node", "", ADDRESS, state, 0, Instant.ofEpochMilli(500), null);
    }

    private static Row row(String id, long total) {
        return Row.of(List.of("id", "total"), id, total);
    }

    private static long stateOf(String id, long total) {
        return RowState.of(QUERY, row(id, total));
    }

    private void send(DeliveryEvent event) {
        writing &= !(event instanceof DeliveryEvent.Written);
        for (DeliveryEffect effect : state.on(event, now)) {
            if (effect instanceof DeliveryEffect.Call call) {
                calls.add(call.work());
            } else if (effect instanceof DeliveryEffect.Write write) {
                writes.add(write.batch());
                writing = true;
            } else {
                others.add(effect);
            }
        }
    }

    private void start(Map<String, Long> marks, Map<String, Long> totals, List<Member> members) {
        send(new DeliveryEvent.Members(members));
        send(new DeliveryEvent.OtherInstances(true, new HashMap<>()));
        send(new DeliveryEvent.Marks(true, marks));
        Map<String, ChangedRow> rows = new HashMap<>();
        totals.forEach((id, total) -> rows.put(id, new ChangedRow(row(id, total), false, null, 0)));
        send(new DeliveryEvent.Rows(true, rows));
        send(new DeliveryEvent.Written(1));
        passes(Duration.ofSeconds(1));
    }

    /** Lets time pass, in which a transaction succeeds that is under way. */
    private void passes(Duration time) {
        if (writing) {
            send(new DeliveryEvent.Written(1));
        }
        now += time.toNanos();
        send(new DeliveryEvent.TimerFired());
    }

    private void put(String id, long total) {
        send(new DeliveryEvent.Rows(false, Map.of(id, new ChangedRow(row(id, total), false, OTHER, 3))));
    }

    private void delete(String id, long total) {
        send(new DeliveryEvent.Rows(false, Map.of(id, new ChangedRow(row(id, total), true, OTHER, 4))));
    }

    private void succeed(String id) {
        send(new DeliveryEvent.Called(id, null, false));
    }

    private void fail(String id) {
        send(new DeliveryEvent.Called(id, "no mail server", false));
    }

    private void other(Instance instance) {
        Map<ActorId, @Nullable Instance> rows = new HashMap<>();
        rows.put(OTHER, instance);
        send(new DeliveryEvent.OtherInstances(false, rows));
    }

    private Batch lastWrite() {
        return writes.get(writes.size() - 1);
    }

    @Test
    void deliversARowOnceAndStoresItsState() {
        start(Map.of("old", stateOf("old", 5)), Map.of("old", 5L, "new", 6L), List.of());

        assertThat(calls).extracting(Work::key).containsExactly("new");
        assertThat(calls.get(0).type()).isEqualTo(SubscriptionEvent.Type.INSERT);
        succeed("new");
        passes(Duration.ofSeconds(1));

        assertThat(lastWrite().marks()).isEqualTo(Map.of("new", stateOf("new", 6)));
        assertThat(calls).hasSize(1);
    }

    @Test
    void deliversUpdatesWithTheRowThatWasHandledAndDeletions() {
        start(Map.of("a", stateOf("a", 5)), Map.of("a", 5L), List.of());
        put("a", 6);

        Work update = calls.get(0);
        assertThat(update.type()).isEqualTo(SubscriptionEvent.Type.UPDATE);
        ChangedRow old = update.old();
        assertThat(old == null ? null : old.row()).isEqualTo(row("a", 5));
        succeed("a");
        passes(Duration.ofMillis(1));
        delete("a", 6);
        assertThat(calls.get(1).type()).isEqualTo(SubscriptionEvent.Type.DELETE);
        succeed("a");
        passes(Duration.ofSeconds(1));

        assertThat(lastWrite().marks()).isEqualTo(Map.of("a", RowState.NONE));
    }

    @Test
    void handlesTheLatestStateAfterARunningCall() {
        start(Map.of(), Map.of("a", 1L), List.of());
        put("a", 2);
        put("a", 3);
        assertThat(calls).hasSize(1);
        succeed("a");
        passes(Duration.ofMillis(1));

        assertThat(calls).hasSize(2);
        assertThat(calls.get(1).state()).isEqualTo(stateOf("a", 3));
    }

    @Test
    void repeatsFailuresLaterWithoutDelayingOtherRows() {
        start(Map.of(), Map.of("a", 1L), List.of());
        fail("a");
        put("b", 1);
        assertThat(calls).extracting(Work::key).containsExactly("a", "b");
        succeed("b");
        passes(Duration.ofSeconds(1));
        fail("a");
        passes(Duration.ofSeconds(1));
        assertThat(calls).hasSize(3);
        passes(Duration.ofSeconds(1));

        assertThat(calls).extracting(Work::attempt).containsExactly(1, 1, 2, 3);
    }

    @Test
    void givesUpAndDeliversAgainOnRequest() {
        start(Map.of(), Map.of("a", 1L), List.of());
        for (int i = 0; i < 3; i++) {
            fail("a");
            passes(Duration.ofSeconds(4));
        }
        assertThat(calls).hasSize(3);
        Batch givenUp = writes.get(writes.size() - 1);
        assertThat(givenUp.failures()).extracting(Batch.Failure::error).containsExactly("no mail server");
        assertThat(givenUp.marks()).isEqualTo(Map.of("a", stateOf("a", 1)));

        send(new DeliveryEvent.Written(2));
        send(new DeliveryEvent.Retries(false, Map.of("a", new Request("INSERT", null, null, null))));

        assertThat(calls).hasSize(4);
        assertThat(calls.get(3).type()).isEqualTo(SubscriptionEvent.Type.INSERT);
        passes(Duration.ofSeconds(1));
        assertThat(lastWrite().retried()).isEmpty();
        succeed("a");
        assertThat(lastWrite().retried()).containsExactly("a");
    }

    @Test
    void keepsRowsWhileTheAnswerOfAnotherInstanceIsLate() {
        state = machine(QUERY | Instance.KEEPS);
        start(Map.of(), Map.of(), List.of(member(OTHER, Member.State.ALIVE)));
        other(instance("other", QUERY, 500, Set.of(), Set.of(), false));
        put("a", 1);
        delete("a", 1);
        other(instance("other", QUERY, 500, Set.of("me"), Set.of(), false));
        assertThat(calls).extracting(Work::key).containsExactly("a");
    }

    @Test
    void holdsABoundedNumberOfRowsThatItCannotStore() {
        state = machine(QUERY | Instance.KEEPS);
        start(Map.of(), Map.of("a", 1L), List.of());
        succeed("a");
        send(new DeliveryEvent.Written(-1));
        for (int i = 0; i < Departures.MAX_UNSTORED + 10; i++) {
            put("row" + i, 1);
            delete("row" + i, 1);
        }
        assertThat(state.backlog()).isEqualTo(Departures.MAX_UNSTORED);
        assertThat(others).containsOnlyOnce(new DeliveryEffect.Overflow());
    }

    @Test
    void keepsMarksThatCouldNotBeWritten() {
        start(Map.of(), Map.of("a", 1L), List.of());
        succeed("a");
        int attempts = writes.size();
        send(new DeliveryEvent.Written(-1));
        assertThat(writes).hasSize(attempts);
        passes(Duration.ofSeconds(1));

        assertThat(writes).hasSize(attempts + 1);
        assertThat(lastWrite().marks()).containsOnlyKeys("a");
        assertThat(calls).hasSize(1);
    }

    @Test
    void waitsForTheRowThatBelongsToANewerMark() {
        start(Map.of(), Map.of(), List.of());
        send(new DeliveryEvent.Marks(false, Map.of("a", stateOf("a", 1))));
        passes(Duration.ofSeconds(5));
        put("a", 1);
        passes(Duration.ofSeconds(20));
        assertThat(calls).isEmpty();

        send(new DeliveryEvent.Marks(false, Map.of("b", stateOf("b", 1))));
        passes(Duration.ofSeconds(11));
        assertThat(calls).extracting(Work::type).containsExactly(SubscriptionEvent.Type.DELETE);
    }

    /** Lets all calls succeed, and adds their keys. */
    private void succeedAll(Set<String> handled) {
        while (calls.size() > handled.size()) {
            handled.add(calls.get(calls.size() - 1).key());
            succeed(calls.get(calls.size() - 1).key());
            passes(Duration.ofMillis(1));
        }
    }

    @Test
    void nextRowWaitsForTheMarkOfTheLastOneWhileThereIsLittleToDo() {
        start(Map.of(), Map.of("a", 1L, "b", 1L, "c", 1L, "d", 1L, "e", 1L), List.of());
        succeed(calls.get(0).key());
        assertThat(calls).hasSize(1);
        send(new DeliveryEvent.Written(2));
        assertThat(calls).hasSize(2);

        for (int i = 0; i < 30; i++) {
            put("further" + i, 1);
        }
        succeed(calls.get(1).key());
        assertThat(calls).hasSize(3);
    }

    @Test
    void beginsNothingUntilAllOthersHaveAcceptedIt() {
        send(new DeliveryEvent.Members(List.of(member(OTHER, Member.State.ALIVE))));
        other(instance("other", QUERY, 500, Set.of(), Set.of(), false));
        Map<String, Long> rows = new HashMap<>();
        for (long i = 0; i < 20; i++) {
            rows.put("row" + i, i);
        }
        start(Map.of(), Map.of(), List.of(member(OTHER, Member.State.ALIVE)));
        other(instance("other", QUERY, 500, Set.of(), Set.of(), false));
        rows.forEach(this::put);
        passes(Duration.ofSeconds(20));
        assertThat(calls).isEmpty();

        other(instance("other", QUERY, 500, Set.of("me"), Set.of(), false));
        Set<String> mine = new HashSet<>();
        succeedAll(mine);
        assertThat(mine).hasSizeBetween(3, 17);

        send(new DeliveryEvent.Members(List.of(member(OTHER, Member.State.DOWN))));
        succeedAll(mine);
        assertThat(mine).hasSize(20);
    }

    @Test
    void namesRunningRowsOfAnInstanceThatJoins() {
        start(Map.of(), Map.of("a", 1L), List.of(member(OTHER, Member.State.ALIVE)));
        assertThat(calls).hasSize(1);
        send(new DeliveryEvent.Members(List.of(
                new Member(OTHER, "node", "", ADDRESS, Member.State.ALIVE, 0, Instant.ofEpochMilli(500_000), null))));
        other(instance("other", QUERY + 1, 500_000, Set.of("me"), Set.of(), false)); // has a later query, and takes all

        Instance told = lastWrite().instance();
        assertThat(told == null ? null : told.accepted()).isEqualTo(Set.of("other"));
        assertThat(told == null ? null : told.busy()).isEqualTo(Set.of("a"));
        send(new DeliveryEvent.Written(2));
        succeed("a");

        Instance done = lastWrite().instance();
        assertThat(done == null ? null : done.busy()).isEmpty();
        assertThat(lastWrite().marks()).containsOnlyKeys("a");
        put("b", 1);
        assertThat(calls).hasSize(1);
    }

    @Test
    void stopsWhenOthersHaveTakenOver() {
        start(Map.of(), Map.of("a", 1L), List.of(member(OTHER, Member.State.ALIVE)));
        other(instance("other", QUERY, 500, Set.of("me"), Set.of(), false));
        send(new DeliveryEvent.Written(2));
        send(new DeliveryEvent.Stop());
        send(new DeliveryEvent.Written(3));
        put("b", 1);
        assertThat(others).doesNotContain(new DeliveryEffect.Stopped());
        succeed("a");
        send(new DeliveryEvent.Written(4));
        assertThat(others).doesNotContain(new DeliveryEffect.Stopped());
        assertThat(calls).hasSize(1);

        other(instance("other", QUERY, 500, Set.of(), Set.of(), false));
        assertThat(others).contains(new DeliveryEffect.Stopped());
    }

    @Test
    void anotherQueryDoesNotDeliverHandledRowsAgain() {
        int earlier = QUERY + 1;
        Map<String, Long> marks = new HashMap<>();
        for (String id : List.of("same", "changed", "left out", "deleted")) {
            marks.put(id, RowState.of(earlier, Row.of(List.of("id"), id)));
        }
        start(marks, Map.of("same", 1L, "changed", 1L), List.of());
        assertThat(others).contains(new DeliveryEffect.Compare(earlier));
        assertThat(calls).isEmpty();

        Map<String, Long> states = new HashMap<>(marks);
        states.put("changed", 12L);
        states.remove("deleted");
        send(new DeliveryEvent.Compared(earlier, states, null, false, false, Set.of()));
        Map<String, SubscriptionEvent.@Nullable Type> seen = new HashMap<>();
        while (calls.size() > seen.size()) {
            Work call = calls.get(calls.size() - 1);
            seen.put(call.key(), call.type());
            succeed(call.key());
            passes(Duration.ofMillis(1)); // for the transaction that is under way
            passes(Duration.ofMillis(1));
        }
        passes(Duration.ofSeconds(1));

        assertThat(seen)
                .isEqualTo(Map.of("changed", SubscriptionEvent.Type.UPDATE, "deleted", SubscriptionEvent.Type.DELETE));
        assertThat(writes.stream().flatMap(batch -> batch.marks().keySet().stream()))
                .containsExactlyInAnyOrder("changed", "deleted", "same");
    }

    private static long earlier(String id) {
        return RowState.of(QUERY + 1, Row.of(List.of("id"), id));
    }

    /** Otherwise a change that the earlier query does not show would be lost if all instances stopped now. */
    @Test
    void replacesMarksThatWereMadeForAnotherQuery() {
        start(Map.of("a", earlier("a")), Map.of("a", 1L), List.of());
        send(new DeliveryEvent.Compared(QUERY + 1, Map.of("a", earlier("a")), null, false, false, Set.of()));
        passes(Duration.ofSeconds(1));

        assertThat(lastWrite().marks()).isEqualTo(Map.of("a", stateOf("a", 1)));
        assertThat(calls).isEmpty();
    }

    @Test
    void deliversWhatChangesWhileItComparesWithAnotherQuery() {
        start(Map.of("a", earlier("a")), Map.of("a", 1L), List.of());
        put("a", 2);
        send(new DeliveryEvent.Compared(QUERY + 1, Map.of("a", earlier("a")), null, false, false, Set.of()));

        assertThat(calls).extracting(Work::type).containsExactly(SubscriptionEvent.Type.UPDATE);
    }

    @Test
    void insertsARowThatOnlyAnotherQueryHadUntilNow() {
        start(Map.of("a", earlier("a")), Map.of(), List.of());
        send(new DeliveryEvent.Compared(QUERY + 1, Map.of("a", earlier("a")), null, false, false, Set.of()));
        passes(Duration.ofSeconds(20));
        assertThat(calls).isEmpty();
        put("a", 2);

        assertThat(calls).extracting(Work::type).containsExactly(SubscriptionEvent.Type.INSERT);
    }

    @Test
    void forgetsRowsThatAreGoneIfTheOtherQueryCannotBeExecuted() {
        start(Map.of("a", earlier("a"), "b", earlier("b")), Map.of("b", 1L), List.of());
        send(new DeliveryEvent.Compared(QUERY + 1, null, null, false, false, Set.of()));
        passes(Duration.ofSeconds(1));

        assertThat(calls).isEmpty();
        assertThat(writes.stream().flatMap(batch -> batch.marks().entrySet().stream()))
                .containsExactlyInAnyOrder(Map.entry("a", RowState.NONE), Map.entry("b", stateOf("b", 1)));
    }

    /** Both sides of a partition may write a mark for a row, and the other one may hold. */
    @Test
    void believesTheMarkThatHoldsAfterItsOwnWasWritten() {
        start(Map.of(), Map.of("a", 1L), List.of());
        succeed("a");
        send(new DeliveryEvent.Marks(false, Map.of("a", stateOf("a", 7))));
        send(new DeliveryEvent.Written(3));
        passes(Duration.ofSeconds(11));

        assertThat(calls)
                .extracting(Work::type)
                .containsExactly(SubscriptionEvent.Type.INSERT, SubscriptionEvent.Type.UPDATE);
    }

    @Test
    void namesInstancesThatDoNotAnswerAndGoesOn() {
        start(Map.of(), Map.of("a", 1L), List.of());
        calls.clear();
        Member member = new Member(OTHER, "node", "", ADDRESS, Member.State.ALIVE, 0, Instant.ofEpochMilli(500), null);
        send(new DeliveryEvent.Members(List.of(member)));
        other(instance("other", QUERY, 500, Set.of(), Set.of(), false));
        passes(Duration.ofSeconds(29));
        assertThat(others).doesNotHaveAnyElementsOfTypes(DeliveryEffect.Wait.class);
        passes(Duration.ofSeconds(1));
        passes(Duration.ofSeconds(20));

        assertThat(others)
                .filteredOn(DeliveryEffect.Wait.class::isInstance)
                .containsExactly(new DeliveryEffect.Wait(List.of(OTHER)));
        other(instance("other", QUERY, 500, Set.of("me"), Set.of(), false));
        assertThat(others).contains(new DeliveryEffect.GoOn(List.of()));
    }

    @Test
    void goesOnWithoutAnAnswerAfterTwoMinutesAndLeavesTheOtherItsRows() {
        start(Map.of(), Map.of(), List.of(member(OTHER, Member.State.ALIVE)));
        other(instance("other", QUERY, 500, Set.of(), Set.of(), false));
        for (long i = 0; i < 20; i++) {
            put("row" + i, i);
        }
        passes(Duration.ofSeconds(119));
        assertThat(calls).isEmpty();
        passes(Duration.ofSeconds(1));
        succeedAll(new HashSet<>());

        assertThat(calls).hasSizeBetween(3, 17);
        assertThat(others).contains(new DeliveryEffect.GoOn(List.of(OTHER)));
    }

    @Test
    void saysThatAnotherInstanceHasALaterQuery() {
        start(Map.of(), Map.of("a", 1L), List.of());
        send(new DeliveryEvent.Members(List.of(
                new Member(OTHER, "node", "", ADDRESS, Member.State.ALIVE, 0, Instant.ofEpochMilli(500_000), null))));
        other(instance("other", QUERY + 1, 500_000, Set.of("me"), Set.of(), false));
        passes(Duration.ofSeconds(30));
        passes(Duration.ofSeconds(30));

        assertThat(others)
                .filteredOn(DeliveryEffect.Outdated.class::isInstance)
                .containsExactly(new DeliveryEffect.Outdated(OTHER));
    }

    @Test
    void namesCallsThatDoNotReturnOnce() {
        start(Map.of(), Map.of(), List.of());
        put("a", 1);
        passes(Duration.ofMinutes(4));
        assertThat(others).doesNotHaveAnyElementsOfTypes(DeliveryEffect.Hang.class);
        passes(Duration.ofMinutes(1));
        passes(Duration.ofMinutes(10));
        succeed("a");

        Work work = calls.get(0);
        assertThat(others)
                .filteredOn(
                        effect -> effect instanceof DeliveryEffect.Hang || effect instanceof DeliveryEffect.Returned)
                .containsExactly(
                        new DeliveryEffect.Hang(work, Duration.ofMinutes(5)),
                        new DeliveryEffect.Returned(work, Duration.ofMinutes(15)));
    }

    /** Starts beside another instance, and returns a row that belongs to this one. */
    private String startBesideOther(String... accepted) {
        start(Map.of(), Map.of(), List.of(member(OTHER, Member.State.ALIVE)));
        other(instance("other", QUERY, 500, Set.of(accepted), Set.of(), false));
        for (int i = 0; calls.isEmpty(); i++) {
            put("row" + i, 1);
        }
        String own = calls.remove(0).key();
        succeed(own);
        passes(Duration.ofSeconds(1));
        passes(Duration.ofSeconds(1));
        return own;
    }

    @Test
    void beginsNothingWhileOnlyOthersCanWriteAndCatchesUpFirst() {
        String own = startBesideOther("me");
        send(new DeliveryEvent.Unwritable(Set.of(SELF)));
        put(own, 2);
        send(new DeliveryEvent.Unwritable(Set.of()));
        assertThat(calls).isEmpty();
        assertThat(others).contains(new DeliveryEffect.AwaitSync());

        send(new DeliveryEvent.Synced());
        assertThat(calls).extracting(Work::key).containsExactly(own);
    }

    @Test
    void staysRelievedOnlyWhileTheOtherInstanceMayHaveASuccessor() {
        String own = startBesideOther("me");
        send(new DeliveryEvent.Unwritable(Set.of(SELF)));
        put(own, 2);
        Member left = member(OTHER, Member.State.LEFT);
        send(new DeliveryEvent.Members(List.of(left, member(new ActorId(new UUID(7, 7)), Member.State.ALIVE))));
        assertThat(calls).isEmpty();

        send(new DeliveryEvent.Members(List.of(left)));
        assertThat(calls).hasSize(1);
    }

    @Test
    void keepsItsShareIfNoInstanceCanWrite() {
        String own = startBesideOther("me");
        send(new DeliveryEvent.Unwritable(Set.of(SELF)));
        put(own, 2);
        send(new DeliveryEvent.Unwritable(Set.of(SELF, OTHER)));
        assertThat(calls).extracting(Work::key).containsExactly(own);
    }

    @Test
    void singleNodeNeitherStopsNorWaitsForItsDisk() {
        start(Map.of(), Map.of(), List.of());
        send(new DeliveryEvent.Unwritable(Set.of(SELF)));
        put("a", 1);
        assertThat(calls).hasSize(1);
        send(new DeliveryEvent.Unwritable(Set.of()));
        assertThat(others).doesNotContain(new DeliveryEffect.AwaitSync());
    }
}
