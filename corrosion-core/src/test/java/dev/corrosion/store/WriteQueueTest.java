package dev.corrosion.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.OverloadedException;
import dev.corrosion.store.sqlite.DatabaseClosedException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class WriteQueueTest {

    private final Watchdog watchdog = new Watchdog();
    private final WriteQueue queue = new WriteQueue();

    @AfterEach
    void close() {
        watchdog.close();
    }

    private PendingWrite<Integer> add(WriteLane lane) {
        PendingWrite<Integer> write = new PendingWrite<>(c -> 0, lane, null, queue, watchdog);
        queue.add(write);
        return write;
    }

    private PendingWrite<?> next() {
        return Objects.requireNonNull(queue.next());
    }

    /**
     * Refills each lane after each turn, and returns how often each lane was served.
     *
     * @param nanos duration of a turn by lane
     */
    private Map<WriteLane, Integer> serve(int turns, Map<WriteLane, Long> nanos) {
        nanos.keySet().forEach(this::add);
        Map<WriteLane, Integer> served = new EnumMap<>(WriteLane.class);
        for (int i = 0; i < turns; i++) {
            WriteLane lane = next().lane();
            served.merge(lane, 1, Integer::sum);
            queue.recordUsage(lane, Objects.requireNonNull(nanos.get(lane)));
            add(lane);
        }
        return served;
    }

    @Test
    void lanesShareTimeNotTurnsUnderFullLoad() {
        Map<WriteLane, Integer> served =
                serve(1300, Map.of(WriteLane.LOCAL, 1_000L, WriteLane.APPLY, 10_000L, WriteLane.MAINTENANCE, 5_000L));

        assertThat(served.get(WriteLane.LOCAL)).isBetween(990, 1010);
        assertThat(served.get(WriteLane.APPLY)).isBetween(98, 102);
        assertThat(served.get(WriteLane.MAINTENANCE)).isBetween(196, 204);
    }

    @Test
    void oneLongTransactionDoesNotBlockItsLane() {
        long minute = TimeUnit.MINUTES.toNanos(1);
        long milli = TimeUnit.MILLISECONDS.toNanos(1);
        long turns = WriteQueue.MAX_CHARGE_NANOS / milli;

        Map<WriteLane, Integer> served =
                serve((int) (10 * turns), Map.of(WriteLane.LOCAL, minute, WriteLane.APPLY, milli));

        assertThat(served.get(WriteLane.LOCAL)).isBetween(9, 11);
    }

    @Test
    void idleLaneAccumulatesNoCredit() {
        serve(1000, Map.of(WriteLane.APPLY, 1_000L));
        Collections.nCopies(100, WriteLane.LOCAL).forEach(this::add);

        List<WriteLane> order = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            order.add(next().lane());
            queue.recordUsage(order.get(i), 1_000);
            add(WriteLane.APPLY);
        }
        assertThat(Collections.frequency(order, WriteLane.LOCAL)).isBetween(10, 11);
    }

    @Test
    void lanesAreFifoAndRequeuedTasksComeFirst() {
        List<PendingWrite<Integer>> writes = List.of(add(WriteLane.LOCAL), add(WriteLane.LOCAL), add(WriteLane.LOCAL));
        List<PendingWrite<?>> taken = List.of(next(), next());
        assertThat(taken).isEqualTo(writes.subList(0, 2));

        queue.requeue(taken);

        assertThat(List.of(next(), next(), next())).isEqualTo(writes);
    }

    @Test
    void fullLanesRejectTasks() {
        for (WriteLane lane : List.of(WriteLane.LOCAL, WriteLane.MAINTENANCE)) {
            Collections.nCopies(lane.maxWaiting, lane).forEach(this::add);
            assertThatThrownBy(() -> add(lane))
                    .isInstanceOf(OverloadedException.class)
                    .hasMessageContaining(lane.maxWaiting + " writes are waiting");
        }
        Collections.nCopies(2 * WriteLane.LOCAL.maxWaiting, WriteLane.APPLY).forEach(this::add);
        queue.close();
        assertThatThrownBy(() -> add(WriteLane.APPLY)).isInstanceOf(DatabaseClosedException.class);
    }
}
