package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.AcknowledgedWrite;
import dev.corrosion.Acknowledgement;
import dev.corrosion.Statement;
import dev.corrosion.build.LongerAtNight;
import dev.corrosion.build.Tier;
import dev.corrosion.node.LogLines;
import dev.corrosion.node.SimulatedNode;
import dev.corrosion.simulation.simulator.Crowd;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.Processor;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A history without faults logs no warning. Slow machines are no fault. */
@Tag("medium")
class QuietHistoryTest {

    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final LogLines log = new LogLines();
    private final Path directory;

    QuietHistoryTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @AfterEach
    void close() {
        log.close();
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(2, Tier.choose(3, 30));
    }

    @Tag("nightly")
    @ParameterizedTest
    @MethodSource("seeds")
    void nodesThatWrite(long seed) {
        Scenario.withoutFaults(seed).run(directory, null);

        assertThat(log.warnings()).isEmpty();
    }

    @Test
    void slowNodesWithDifferentSchemas() {
        startSlowNodes(8, 8, Duration.ofSeconds(1));
    }

    @LongerAtNight
    @Test
    void fiftySlowNodesWithDifferentSchemas() {
        startSlowNodes(50, Tier.choose(10, 50), Duration.ofMillis(500));
    }

    private void startSlowNodes(int size, int schemas, Duration commitTime) {
        try (Crowd crowd = new Crowd(directory, size, 1)) {
            crowd.share(2);
            for (Machine machine : crowd.world.machines) {
                machine.schema += "CREATE TABLE own" + machine.number % schemas + " (id INTEGER PRIMARY KEY NOT NULL);";
                machine.commitTime = commitTime;
                crowd.world.time.in(Duration.ofMillis(crowd.world.random.nextInt(3000)), machine::start);
            }
            crowd.world.run(MINUTE);

            assertThat(log.warnings()).isEmpty();
            crowd.awaitWhole(MINUTE);
            crowd.await(
                    "have all tables",
                    crowd.running(),
                    machine ->
                            Crowd.count(machine, "sqlite_schema WHERE type = 'table' AND name LIKE 'own%'") == schemas,
                    MINUTE);
            assertThat(log.warnings()).isEmpty();
        }
    }

    /** Each node has less than it would among 300 on two cores. They are right to warn that they did not join in time. */
    @Tag("long")
    @Test
    void overloadBlamesNoAddress() {
        try (Crowd crowd = new Crowd(directory, 50, 1)) {
            Processor processor = crowd.share(0.25);
            crowd.world.machines.forEach(Machine::start);
            crowd.world.run(MINUTE.multipliedBy(2));
            processor.setCores(2);
            crowd.awaitWhole(MINUTE.multipliedBy(5));

            assertThat(log.warnings()).noneMatch(line -> line.contains("advertise"));
        }
    }

    @Test
    void writesThatWaitForABusyMemberKeepToItsLimit() {
        try (Crowd crowd = new Crowd(directory, 2, 1)) {
            crowd.form();
            SimulatedNode writer = crowd.world.machines.get(0).process().node();
            crowd.world.machines.get(1).process().occupyWriter(MINUTE);
            Acknowledgement wanted = Acknowledgement.byNodes(1).within(MINUTE.multipliedBy(5));
            List<CompletableFuture<AcknowledgedWrite>> writes = IntStream.range(0, 50)
                    .mapToObj(id -> writer.write(List.of(Statement.of("INSERT INTO note (id) VALUES (?)", id)))
                            .thenCompose(write -> writer.acknowledged(write, wanted)))
                    .toList();
            crowd.world.run(MINUTE.plusSeconds(10));

            assertThat(writes).allMatch(write -> write.isDone() && write.join().sufficient());
            assertThat(log.warnings()).noneMatch(line -> line.contains("exceeded its limit"));
        }
    }

    @Test
    void nodeThatIsSlowToOpenStillLooksForItsSeedNodes() {
        try (Crowd crowd = new Crowd(directory, 2, 1)) {
            List<Machine> both = crowd.world.machines;
            both.get(0).seeds = List.of();
            both.get(0).start();
            both.get(1).pausedUntil = Duration.ofSeconds(6).toNanos();
            both.get(1).start();
            crowd.awaitWhole(MINUTE);

            assertThat(log.warnings()).isEmpty();
        }
    }

    @Test
    void seedNodeThatAnswersLateIsNotCalledSilent() {
        try (Crowd crowd = new Crowd(directory, 2, 1)) {
            List<Machine> both = crowd.world.machines;
            both.get(0).seeds = List.of();
            both.get(0).start();
            both.get(0).pausedUntil = Duration.ofSeconds(12).toNanos();
            both.get(1).waitForSync = MINUTE;
            both.get(1).start();
            crowd.awaitWhole(MINUTE);

            assertThat(log.warnings()).isEmpty();
        }
    }
}
