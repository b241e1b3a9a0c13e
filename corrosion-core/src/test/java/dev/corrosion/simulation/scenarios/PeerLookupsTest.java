package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.WriteRule;
import dev.corrosion.simulation.simulator.Crowd;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Lookups of whole nodes whose own copy is behind. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class PeerLookupsTest {

    enum Trouble {
        STALL,
        FULL,
        LONG_STATEMENT;

        void begin(Machine machine) {
            switch (this) {
                case STALL -> machine.stallDisk();
                case FULL -> machine.diskFull = true;
                case LONG_STATEMENT -> machine.process().occupyWriter(Duration.ofSeconds(15));
            }
        }
    }

    private final Crowd crowd;
    private final World world;
    private final Lookups lookups;
    private final Machine caller;
    private final Machine author;

    PeerLookupsTest(@TempDir Path directory) {
        crowd = new Crowd(directory, 4, 1);
        world = crowd.world;
        lookups = new Lookups(world);
        caller = world.machines.get(3);
        author = world.machines.get(0);
    }

    @AfterEach
    void close() {
        crowd.close();
    }

    private void start() {
        crowd.form();
        lookups.put(author, 1);
        world.run(Duration.ofSeconds(40));
        lookups.messages = 0;
        lookups.copies = 0;
    }

    private void awaitShown(int seconds, Long... ids) {
        world.runUntil(() -> lookups.shown(caller).keySet().equals(Set.of(ids)), Duration.ofSeconds(seconds));
        assertThat(lookups.shown(caller)).containsOnlyKeys(ids);
    }

    private void follow(Trouble trouble) {
        start();
        trouble.begin(caller);
        lookups.put(author, 2);
        awaitShown(2, 1L, 2L);
    }

    private void recover() {
        caller.resumeDisk();
        caller.diskFull = false;
        assertThat(world.runUntil(() -> !lookups.followsPeer(caller), Duration.ofSeconds(40)))
                .isTrue();
    }

    private Machine source() {
        String warnings = caller.process().node().status().warnings().toString();
        return crowd.running().stream()
                .filter(machine -> warnings.contains("lookups follow member " + machine + " "))
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest
    @EnumSource
    void followsASourceAndReturns(Trouble trouble) {
        follow(trouble);
        lookups.delete(author, 1);
        awaitShown(1, 2L);
        assertThat(Lookups.stored(caller)).containsOnlyKeys(1L);

        recover();
        assertThat(Lookups.stored(caller)).containsOnlyKeys(2L);
        assertThat(lookups.copies).isEqualTo(1);
        assertThat(caller.process().node().status().warnings()).noneMatch(line -> line.contains("lookups"));

        world.run(Duration.ofSeconds(2));
        lookups.messages = 0;
        lookups.put(author, 3);
        world.run(Duration.ofSeconds(40));
        awaitShown(0, 2L, 3L);
        assertThat(lookups.messages).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"crash", "leave", "stall", "full"})
    void turnsToAnotherSource(String fault) {
        follow(Trouble.STALL);
        Machine first = source();
        switch (fault) {
            case "crash" -> first.crash(1);
            case "leave" -> first.leave();
            case "stall" -> first.stallDisk();
            default -> first.diskFull = true;
        }
        lookups.put(crowd.runningExcept(List.of(caller, first)).get(0), 3);
        awaitShown(4, 1L, 2L, 3L);
        assertThat(source()).isNotEqualTo(first);
    }

    @ParameterizedTest
    @EnumSource
    void noticesAChangeThatIsTooLargeToBePushed(Trouble trouble) {
        start();
        trouble.begin(caller);
        world.write(author, "INSERT INTO instance VALUES (2, 1, zeroblob(300000))");
        awaitShown(2, 1L, 2L);
    }

    @Test
    void showsNoWriteThatAPowerCutOfTheSourceWouldUndo() {
        follow(Trouble.STALL);
        Machine first = source();
        first.hangDisk();
        lookups.put(first, 3);
        lookups.put(crowd.runningExcept(List.of(caller, first)).get(0), 4);
        world.run(Duration.ofSeconds(4));
        awaitShown(0, 1L, 2L, 4L);
    }

    @Test
    void noticesAChangeWhosePushWasLost() {
        start();
        Trouble.LONG_STATEMENT.begin(caller);
        world.cutOff(caller);
        lookups.put(author, 2);
        world.run(Duration.ofMillis(300));
        world.links.heal();
        awaitShown(8, 1L, 2L);
    }

    @Test
    void keepsTheLastRowsWithoutASource() {
        follow(Trouble.FULL);
        world.cutOff(caller);
        world.run(Duration.ofSeconds(30));
        caller.diskFull = false;
        world.run(Duration.ofSeconds(30));
        awaitShown(0, 1L, 2L);
        assertThat(caller.process().node().status().warnings())
                .anyMatch(line -> line.startsWith("lookups keep their last rows"));

        lookups.excuse(2);
        lookups.put(caller, 3);
        awaitShown(6, 1L, 3L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void givesUpRowsThatNoMemberHas(boolean recovers) {
        start();
        List<Machine> others = crowd.runningExcept(List.of(author));
        others.forEach(Trouble.FULL::begin);
        lookups.put(author, 2);
        awaitShown(3, 1L, 2L);
        author.crash(1);
        world.run(Duration.ofSeconds(60));
        awaitShown(0, 1L, 2L);

        lookups.excuse(2);
        others.forEach(machine -> machine.diskFull = !recovers && machine.equals(caller));
        lookups.put(others.get(0), 3);
        awaitShown(20, 1L, 3L);
        recover();
    }

    @Test
    void returnsBeforeTheBacklogOfOtherTablesIsApplied() {
        start();
        caller.commitTime = Duration.ofMillis(400);
        caller.process().occupyWriter(Duration.ofSeconds(5));
        for (int id = 0; id < 400; id++) {
            world.write(author, "INSERT INTO note VALUES (" + id + ", zeroblob(30000))");
            world.run(Duration.ofMillis(5));
        }
        lookups.put(author, 2);
        assertThat(world.runUntil(() -> lookups.followsPeer(caller), Duration.ofSeconds(2)))
                .isTrue();

        recover();
        awaitShown(1, 1L, 2L);
        assertThat(Crowd.count(caller, "note")).isLessThan(200);
    }

    /** A transaction with these details is too large to keep its values in memory. */
    @ParameterizedTest
    @ValueSource(ints = {1, 300_000})
    void showsOwnChangesThatTheSourceLacks(int details) {
        start();
        lookups.put(caller, 5);
        lookups.put(caller, 6);
        awaitShown(1, 1L, 5L, 6L);
        world.run(Duration.ofSeconds(1));
        crowd.runningExcept(List.of(caller, author)).forEach(Machine::leave);
        caller.hangDisk();
        lookups.delete(caller, 5);
        awaitShown(1, 1L, 6L);
        caller.process().occupyWriter(Duration.ofSeconds(3));
        lookups.put(author, 2);
        awaitShown(2, 1L, 2L, 6L);
        assertThat(lookups.followsPeer(caller)).isTrue();
        world.cutOff(caller);

        caller.process().occupyWriter(Duration.ZERO);
        world.write(caller, "INSERT INTO instance VALUES (7, 1, zeroblob(" + details + "))");
        awaitShown(1, 1L, 2L, 6L, 7L);
    }

    @Test
    void followsASourceThatHasRefusedAWriteToAnotherTable() {
        start();
        world.writeRules = List.of(new WriteRule(List.of("note"), Set.of(Crowd.id(author)), Set.of()));
        crowd.runningExcept(List.of(caller)).forEach(this::restart);
        world.writeRules = List.of();
        crowd.insert(caller);
        world.run(Duration.ofSeconds(5));
        assertThat(Crowd.count(author, "note")).isZero();
        restart(caller);

        Trouble.LONG_STATEMENT.begin(caller);
        lookups.put(author, 2);
        awaitShown(2, 1L, 2L);
    }

    private void restart(Machine machine) {
        machine.crash(1);
        machine.start();
        world.run(Duration.ofSeconds(10));
    }

    @Test
    void seriesOfLongStatementsCostsOneCopy() {
        start();
        for (long id = 2; id < 8; id++) {
            caller.process().occupyWriter(Duration.ofSeconds(3));
            lookups.put(author, id);
            world.run(Duration.ofSeconds(2));
            assertThat(lookups.shown(caller)).containsKey(id);
            world.run(Duration.ofSeconds(5));
            assertThat(lookups.followsPeer(caller)).isFalse();
        }
        assertThat(lookups.copies).isEqualTo(1);
    }

    @Test
    void trustsOnlyTheSourcesOfSnapshots() {
        start();
        world.writeRules = List.of(new WriteRule(List.of("note"), Set.of(Crowd.id(author)), Set.of()));
        caller.crash(1);
        caller.start();
        world.run(Duration.ofSeconds(10));
        caller.diskFull = true;
        lookups.put(author, 2);
        awaitShown(3, 1L, 2L);
        assertThat(source()).isEqualTo(author);

        author.leave();
        world.run(Duration.ofSeconds(5));
        lookups.put(world.machines.get(1), 3);
        world.run(Duration.ofSeconds(20));
        awaitShown(0, 1L, 2L);
    }

    @Test
    void joiningNodeAnswersLookupsBeforeItHasTheData() {
        start();
        Machine joining = crowd.add();
        joining.schema = Lookups.SCHEMA;
        joining.start();
        joining.process().occupyWriter(Duration.ofSeconds(20));
        world.run(Duration.ofSeconds(2));
        assertThat(lookups.shown(joining)).containsOnlyKeys(1L);
        assertThat(joining.process().node().unavailable()).isPresent();
    }
}
