package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.Tier;
import dev.corrosion.simulation.invariants.Agreement;
import dev.corrosion.simulation.simulator.Crowd;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** G1 in a cluster in which most members never talk to each other. */
@Tag("medium")
@Tag("nightly")
@ExtendWith(LogsDisabled.class)
class CrowdTombstonesTest {

    private static final int SIZE = Tier.choose(20, 100);
    private static final Duration RETENTION = Duration.ofMinutes(1);

    /** A deletion may just miss an epoch, and all members must report in the next one. */
    private static final Duration COLLECTION = RETENTION.multipliedBy(4);

    private static final Duration REPLACEMENT_INTERVAL = Duration.ofSeconds(90);
    private static final int MAX_REPLACEMENTS = 6;

    private final Crowd crowd;

    CrowdTombstonesTest(@TempDir Path directory) {
        crowd = new Crowd(directory, SIZE, 2, RETENTION);
    }

    @AfterEach
    void close() {
        crowd.close();
    }

    @Test
    void waitsForAMemberThatLacksTheDeletion() {
        formWithTwoNotes();
        Machine absent = Collections.max(crowd.running(), Comparator.comparing(Crowd::id));
        absent.crash(1);
        deleteFirstNote();
        crowd.world.run(COLLECTION);
        crowd.requireAll("keep the tombstone", crowd.running(), CrowdTombstonesTest::hasTombstone);

        absent.start();
        assertThat(Crowd.count(absent, "note")).isEqualTo(2);
        double seconds = crowd.await("collect", crowd.running(), machine -> !hasTombstone(machine), COLLECTION);
        crowd.print("tombstones are gone " + seconds + " s after the return of a member");
        requireDeletionStays();
    }

    /** The member with the smallest ID moves the horizon, so that member is replaced first. */
    @Test
    void collectsWhileNodesAreReplaced() {
        formWithTwoNotes();
        deleteFirstNote();
        Machine replaced = Collections.min(crowd.running(), Comparator.comparing(Crowd::id));
        int replacements = 0;
        while (crowd.running().stream().anyMatch(CrowdTombstonesTest::hasTombstone)) {
            assertThat(++replacements)
                    .as("replacements until no node has the tombstone")
                    .isLessThanOrEqualTo(MAX_REPLACEMENTS);
            crowd.add().start();
            replaced.leave();
            crowd.world.run(REPLACEMENT_INTERVAL);
            replaced = crowd.draw(1).get(0);
        }
        crowd.print("tombstones are gone after " + replacements + " replacements");
        requireDeletionStays();
    }

    private void formWithTwoNotes() {
        crowd.form();
        crowd.draw(2).forEach(crowd::insert);
        crowd.awaitNotes(RETENTION);
    }

    private void deleteFirstNote() {
        crowd.world.write(crowd.draw(1).get(0), "DELETE FROM note WHERE id = 1");
        crowd.await("have the tombstone", crowd.running(), CrowdTombstonesTest::hasTombstone, RETENTION);
    }

    /** A later write shows that changes still pass between all nodes under the new horizon (G3). */
    private void requireDeletionStays() {
        crowd.insert(crowd.draw(1).get(0));
        crowd.world.run(Duration.ofSeconds(20));
        crowd.awaitWhole(Duration.ZERO);
        assertThat(crowd.world.running()).hasSize(SIZE).allSatisfy(process -> assertThat(
                        process.node().query("SELECT id FROM note"))
                .map(row -> row.getLong("id"))
                .containsExactly(2L, 3L));
        assertThat(Agreement.among(crowd.world.running())).isEmpty();
    }

    private static boolean hasTombstone(Machine machine) {
        return Crowd.count(machine, "corrosion_changes WHERE cl % 2 = 0") > 0;
    }
}
