package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.CorrosionOptions;
import dev.corrosion.NodeMetric;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.node.SimulatedNode;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.broadcast.Announcement;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.simulation.simulator.Delivery;
import dev.corrosion.simulation.simulator.Invariant;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.PlantedBug;
import dev.corrosion.simulation.simulator.Settings;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Limits for the work of a node, in events and transactions, since processor time differs between machines. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
@SuppressWarnings("FutureReturnValueIgnored") // the test waits for virtual time to pass
class WorkTest {

    private static final int MACHINES = 5;
    private static final int WRITES = 1000;

    /** One event per probe, its reply and its timeout, in both directions, twice a second, and anti-entropy. */
    private static final double MAX_IDLE_EVENTS_PER_SECOND = 10.5;

    private static final Settings SETTINGS = new Settings(
            MACHINES,
            1,
            Duration.ZERO,
            Duration.ZERO,
            Duration.ofHours(24),
            Duration.ofSeconds(10),
            Duration.ofHours(1),
            Long.MAX_VALUE - 1,
            SimulatedNode.SNAPSHOT_BYTES,
            0,
            CorrosionOptions.DEFAULT_MAX_BYTES_PER_SECOND,
            0);

    private final World world;
    private int written;
    private final Machine writer;
    private final Machine receiver;

    WorkTest(@TempDir Path directory) {
        this.world = new World(1, SETTINGS, directory, PlantedBug.NONE, null);
        this.writer = world.machines.get(0);
        this.receiver = world.machines.get(1);
        world.machines.forEach(Machine::start);
        world.run(Duration.ofSeconds(30));
        write(); // the first versions of an actor are compared
        world.run(Duration.ofSeconds(30));
    }

    @AfterEach
    void close() {
        world.close();
    }

    private void write() {
        writer.process()
                .node()
                .write(List.of(Statement.of("INSERT INTO tag (name) VALUES (printf('%016d', ?))", ++written)));
    }

    private static double tasks(Machine machine, String thread) {
        String id = NodeMetric.id("corrosion.thread.tasks", Map.of("thread", thread));
        return machine.process().node().metrics().stream()
                .filter(metric -> metric.id().equals(id))
                .mapToDouble(NodeMetric::value)
                .sum();
    }

    /** Writes rows at this interval, and returns the tasks of a receiving node for each. */
    private double perWrite(String thread, Duration interval) {
        double before = tasks(receiver, thread);
        for (int i = 0; i < WRITES; i++) {
            write();
            world.run(interval);
        }
        return (tasks(receiver, thread) - before) / WRITES;
    }

    /** Counts for one write, without those of an idle node. Nothing shares a transaction at this rate. */
    @Test
    void writeReachesADurableSubscriberInFewSteps() {
        NodeRun from = writer.process();
        NodeRun to = receiver.process();
        List<SubscriptionEvent> events = new ArrayList<>();
        from.node().subscribe("SELECT id FROM account").subscribe(); // like the service catalogue
        to.node()
                .subscribe(Statement.of("SELECT name FROM tag"), SubscriptionOptions.DEFAULT.durable())
                .subscribe(events::add);
        world.run(Duration.ofSeconds(1));
        events.clear();
        int writes = 200;
        Duration interval = Duration.ofMillis(50);
        List<Message> frames = new ArrayList<>();
        world.watch(new Invariant() {
            @Override
            public void sent(Delivery delivery) {
                if (delivery.kind() == Delivery.Kind.FRAME) {
                    frames.add(Wire.decode(delivery.payload()));
                }
            }
        });

        long snapshots = to.database().snapshots;
        Steps[] start = {Steps.of(from), Steps.of(to)};
        world.run(interval.multipliedBy(writes));
        Steps[] idle = {Steps.of(from), Steps.of(to)};
        for (int i = 0; i < writes; i++) {
            write();
            world.run(interval);
        }

        assertThat(events).hasSize(writes);
        assertThat(to.database().snapshots).isEqualTo(snapshots);
        assertThat(frames).filteredOn(Changes.class::isInstance).hasSize(writes * (MACHINES - 1));
        // Receivers announce several versions in one frame, and nobody needs to request one.
        assertThat(frames)
                .filteredOn(frame -> !(frame instanceof Changes))
                .hasOnlyElementsOfType(Announcement.class)
                .hasSizeLessThan(writes * (MACHINES - 1));
        // writer, flush, event loop
        assertThat(Steps.of(from).each(start[0], idle[0], writes)).isEqualTo(new Steps(3, 1, 1));
        // transport, event loop (one thread with QUIC), writer, subscriptions, writer of the journal, its flush,
        // subscriber; afterwards two for the announcements that it sends and receives
        assertThat(Steps.of(to).each(start[1], idle[1], writes)).isEqualTo(new Steps(9, 2, 1));
    }

    @Test
    void remoteWriteThatConcernsNoQueryIsNotRead() {
        NodeRun to = receiver.process();
        to.node().subscribe("SELECT name FROM tag WHERE name = 'other'").subscribe();
        world.run(Duration.ofSeconds(1));
        long snapshots = to.database().snapshots;
        long transactions = to.transactions;

        write();
        world.run(Duration.ofSeconds(1));

        assertThat(to.transactions).isGreaterThan(transactions);
        assertThat(to.database().snapshots).isEqualTo(snapshots);
    }

    private record Steps(long handOvers, long transactions, long flushes) {

        static Steps of(NodeRun process) {
            return new Steps(process.handOvers, process.transactions, process.flushes);
        }

        /** Returns the steps since the end of an idle time of the same length, less those of that time. */
        Steps each(Steps start, Steps idle, double writes) {
            return new Steps(
                    Math.round((handOvers - 2 * idle.handOvers + start.handOvers) / writes),
                    Math.round((transactions - 2 * idle.transactions + start.transactions) / writes),
                    Math.round((flushes - 2 * idle.flushes + start.flushes) / writes));
        }
    }

    @Test
    void idleNodeHandlesFewEvents() {
        Duration time = Duration.ofMinutes(2);
        double events = tasks(receiver, "node");
        double transactions = tasks(receiver, "writer");

        world.run(time);

        assertThat((tasks(receiver, "node") - events) / time.toSeconds()).isBetween(1.0, MAX_IDLE_EVENTS_PER_SECOND);
        assertThat((tasks(receiver, "writer") - transactions) / time.toSeconds())
                .isLessThan(0.2);
    }

    @Test
    void frequentWritesShareTransactionsOfTheReceiver() {
        assertThat(perWrite("writer", Duration.ofMillis(5))).isBetween(0.2, 0.3);
    }

    @Test
    void writeIsOneTransactionAndFewEventsForTheReceiver() {
        assertThat(perWrite("writer", Duration.ofMillis(50))).isBetween(0.9, 1.1);
        assertThat(perWrite("node", Duration.ofMillis(50))).isBetween(1.0, 3.3);
    }
}
