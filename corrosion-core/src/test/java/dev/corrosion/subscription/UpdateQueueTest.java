package dev.corrosion.subscription;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.query.rows.ChangedRows;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UpdateQueueTest {

    private static final long SECOND = 1_000_000_000;
    private static final ChangedRows CHANGE =
            new ChangedRows.Builder().all("t", null).build();

    private final UpdateQueue<String> queue = new UpdateQueue<>();
    private long now;
    private long step;

    @Test
    void textsTakeTurns() {
        change(List.of(started("a1"), started("a2"), started("a3"), started("b")));

        assertThat(List.of(run(0), run(0), run(0), run(0))).containsExactly("a1", "b", "a2", "a3");
    }

    @Test
    void costlyQueriesLeaveThreadsToOthers() {
        var cheap = started("a2");
        var costly = List.of(started("a1"), started("b"), started("c"));
        change(costly);
        costly.forEach(entry -> run(SECOND));

        change(costly);
        change(List.of(cheap));

        assertThat(beginAll()).containsExactly("a1", "b", "a2");
    }

    @Test
    void queriesOfATextThatWasCostlyTwiceAreExpectedToBeCostly() {
        change(Stream.of("a1", "a2", "a3", "a4", "b1", "b2", "b3", "b4")
                .map(this::started)
                .toList());
        for (int i = 0; i < 4; i++) {
            run(SECOND);
        }

        assertThat(beginAll()).containsExactly("a3", "b3");
    }

    @Test
    void queriesInLockstepRunTogetherWhenAllOtherThreadsAreBusy() {
        change(Stream.of("a", "b", "c", "d", "e", "f", "g", "X", "Y")
                .map(this::started)
                .toList());

        assertThat(beginAll()).containsExactly("a", "b", "c", "d", "e", "f", "XY");
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 6", "1, 0, 3", "1, 1, 3"})
    void queriesThatRunAgainLeaveAThreadToOthers(long firstRunSeconds, long importSeconds, int turns) {
        var cheap = started("a");
        change(List.of(cheap));
        run(importSeconds * SECOND);
        var reruns = IntStream.range(0, 8)
                .mapToObj(text -> queue.entry("rerun", text, UpdateQueue.Kind.RERUN))
                .toList();
        change(reruns);
        reruns.forEach(entry -> run(firstRunSeconds * SECOND));

        change(reruns);
        change(List.of(cheap));

        assertThat(beginAll()).hasSize(turns).endsWith("a");
    }

    @Test
    void firstRunOfATextThatWasCheapDoesNotWaitForSlowQueries() {
        started("a1");
        beginThreeSlowQueries();

        change(List.of(
                queue.entry("unknown", 'u', UpdateQueue.Kind.INCREMENTAL),
                queue.entry("a2", 'a', UpdateQueue.Kind.INCREMENTAL)));

        assertThat(beginAll()).containsExactly("a2");
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 0"})
    void onePauseOfItsThreadDoesNotMakeAQueryCostly(int pauses, int turns) {
        var entry = queue.entry("a", 'a', UpdateQueue.Kind.RERUN);
        for (int i = 0; i <= pauses; i++) {
            change(List.of(entry));
            run(i == 0 ? 0 : SECOND / 20);
        }
        beginThreeSlowQueries();

        change(List.of(entry));

        assertThat(beginAll()).hasSize(turns);
    }

    private void beginThreeSlowQueries() {
        for (int text = 0; text < 3; text++) {
            change(List.of(queue.entry("slow", text, UpdateQueue.Kind.RERUN)));
            assertThat(beginAll()).containsExactly("slow");
            now += SECOND;
        }
    }

    @Test
    void snapshotServesNoLaterChange() {
        change(List.of(started("a")));

        assertThat(queue.next(step - 1, null, now)).isNull();
        assertThat(run(0)).isEqualTo("a");
    }

    @Test
    void changeDuringATurnWaitsForItsEnd() {
        var entry = started("a");
        change(List.of(entry));
        var turn = Objects.requireNonNull(queue.next(step, null, now));
        change(List.of(entry));
        assertThat(beginAll()).isEmpty();

        entry.work().clearChanges();
        queue.finish(turn, step - 1, now);

        assertThat(queue.next(step - 1, null, now)).isNull();
        assertThat(run(0)).isEqualTo("a");
    }

    @Test
    void writtenRowsDoNotServeAQueryThatLacksEarlierOnes() {
        var entry = started("a");
        change(List.of(entry));
        change(List.of(entry));

        assertThat(queue.next(step, query -> true, now)).isNull();
    }

    /** The first letter stands for the text, and a capital one for lockstep. */
    private UpdateQueue<String>.Entry started(String name) {
        var entry = queue.entry(
                name,
                name.charAt(0),
                Character.isUpperCase(name.charAt(0)) ? UpdateQueue.Kind.LOCKSTEP : UpdateQueue.Kind.INCREMENTAL);
        change(List.of(entry));
        run(0);
        return entry;
    }

    private void change(List<UpdateQueue<String>.Entry> entries) {
        step++;
        entries.forEach(
                entry -> queue.add(entry, step, now, work -> work.add(List.of(CHANGE), 0, new Backlog(1, now))));
    }

    private String run(long nanos) {
        var turn = Objects.requireNonNull(queue.next(step, null, now));
        turn.entries.forEach(entry -> entry.work().clearChanges());
        now += nanos;
        queue.finish(turn, step, now);
        return names(turn);
    }

    private List<String> beginAll() {
        return Stream.generate(() -> queue.next(step, null, now))
                .takeWhile(Objects::nonNull)
                .map(UpdateQueueTest::names)
                .toList();
    }

    private static String names(UpdateQueue<String>.Turn turn) {
        return turn.entries.stream().map(entry -> entry.query).collect(Collectors.joining());
    }
}
