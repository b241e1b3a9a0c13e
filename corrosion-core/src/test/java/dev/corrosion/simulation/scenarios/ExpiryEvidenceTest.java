package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.MembershipOptions;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rows expire when, and only when, a node has evidence that it is current and that its clock is right. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class ExpiryEvidenceTest {
    private static final String SCHEMA = "CREATE TABLE t (k TEXT PRIMARY KEY, until -- @corrosion expires-at until\n);";
    private static final Duration RETENTION = Duration.ofMinutes(5);

    private final ScriptedCluster cluster;
    private final World world;
    private final Machine a;
    private final Machine b;
    private final Machine c;

    ExpiryEvidenceTest(@TempDir Path directory) {
        cluster = new ScriptedCluster(directory);
        world = cluster.world;
        world.membership = MembershipOptions.builder().retention(RETENTION).build();
        a = cluster.a;
        b = cluster.b;
        c = cluster.c;
        a.seeds = List.of();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void put(Machine machine, String key, int seconds) {
        long until = world.time.clock(Duration.ofSeconds(seconds)).millis();
        cluster.write(
                machine,
                "INSERT INTO t VALUES ('" + key + "', " + until + ") ON CONFLICT DO UPDATE SET until = excluded.until");
    }

    private void run(int seconds) {
        world.run(Duration.ofSeconds(seconds));
    }

    private void replace(Machine machine, int secondsDown) {
        machine.crash(1);
        machine.wipe();
        run(secondsDown);
        cluster.start(SCHEMA, machine);
    }

    private boolean expires(Machine machine) {
        put(machine, "brief", 0);
        run(30);
        return machine.process()
                .node()
                .query("SELECT 1 FROM t WHERE k = 'brief'")
                .isEmpty();
    }

    private static List<String> warnings(Machine machine) {
        return machine.process().node().status().warnings();
    }

    @Test
    void restoredFirstNodeDoesNotExpireWhatALaterMemberHasRenewed() {
        cluster.start(SCHEMA, a);
        put(a, "lease", 30);
        cluster.stop(a);
        List<Machine.Backup> backup = a.backUp();
        cluster.start(SCHEMA, a, b);
        put(a, "lease", 86_400);
        cluster.stop(a);
        // A restore brings the database only.
        a.restore(backup.stream().filter(copy -> copy.file().equals(a.file())).toList());
        world.cutOff(a);
        cluster.start(SCHEMA, a);
        run(60);
        cluster.start(SCHEMA, a);
        run(90);
        List<String> warnings = warnings(a);

        world.links.heal();
        run(40);
        cluster.assertEverywhere("SELECT k FROM t", "[lease]");
        assertThat(warnings).anyMatch(line -> line.contains("are not deleted: this node was restored"));
    }

    @Test
    void nodeThatSawItsPeerLeaveHasNoEvidenceAfterARestart() {
        cluster.start(SCHEMA, a, b);
        put(a, "lease", 30);
        cluster.stop(b);
        run(1);
        cluster.stop(a);
        cluster.start(SCHEMA, b);
        put(b, "lease", 86_400);
        world.cutOff(a);
        cluster.start(SCHEMA, a);
        run(60);

        world.links.heal();
        run(40);
        cluster.assertEverywhere("SELECT k FROM t", "[lease]");
    }

    @Test
    void timeAloneAddsUpOverRestarts() {
        cluster.start(SCHEMA, a, b);
        cluster.stop(b);
        assertThat(expires(a)).as("the last member").isTrue();
        cluster.start(SCHEMA, a);
        assertThat(expires(a)).as("after a restart").isFalse();

        for (int i = 0; i < 3; i++) {
            world.run(RETENTION.dividedBy(3));
            cluster.start(SCHEMA, a);
        }

        assertThat(expires(a)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shortRetentionEndsTheWaitOfARestoredNodeForGood(boolean hadMembers) {
        cluster.start(SCHEMA, hadMembers ? new Machine[] {a, b, c} : new Machine[] {a});
        world.machines.forEach(machine -> machine.crash(1));
        a.restore(a.backUp().stream()
                .filter(copy -> !copy.file().toString().endsWith(".actor"))
                .toList());
        cluster.start(SCHEMA, a);
        assertThat(expires(a)).isFalse();

        world.membership =
                MembershipOptions.builder().retention(Duration.ofSeconds(1)).build();
        cluster.start(SCHEMA, a);
        run(60);
        world.membership = MembershipOptions.builder().build();
        cluster.start(SCHEMA, a);

        assertThat(expires(a)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"before", "after"})
    void clockThatIsAheadDeletesNothingWhenThePeerHasLeft(String setWrong) {
        a.skew = Duration.ofHours(setWrong.equals("before") ? 2 : 0);
        cluster.start(SCHEMA, a, b);
        put(b, "session", 1800);
        run(20);
        cluster.stop(b);
        a.skew = Duration.ofHours(2);
        a.process().adjustClock();
        run(90);

        cluster.assertEverywhere("SELECT k FROM t", "[session]");
        assertThat(warnings(a)).anyMatch(line -> line.contains("are not deleted: the clock of this node differs"));
        a.skew = Duration.ZERO;
        a.process().adjustClock();
        assertThat(expires(a)).as("with the clock corrected").isTrue();
    }

    @Test
    void measurementsFromBeforeTheClockWasSetDoNotVouchForIt() {
        cluster.start(SCHEMA, a, b, c);
        put(b, "session", 1800);
        run(20);
        a.skew = Duration.ofHours(2);
        a.process().adjustClock();
        run(9); // it has asked one of the two since
        b.leave();
        c.leave();
        run(30);

        cluster.assertEverywhere("SELECT k FROM t", "[session]");
    }

    @Test
    void membersWhoseAddressesAreAllTakenLoseTheirVotes() {
        a.seeds = null;
        cluster.start(SCHEMA, a, b);
        for (Machine machine : List.of(b, a)) {
            machine.crash(1);
            machine.wipe();
            machine.start();
            world.run(Duration.ofMillis(100));
        }

        assertThat(expires(a)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 20})
    void replacedMembersDoNotStopExpiry(int secondsDown) {
        cluster.start(SCHEMA, a, b);
        for (int i = 0; i < 3; i++) {
            replace(b, secondsDown);
            run(3);
        }
        assertThat(expires(a)).isTrue();

        a.seeds = null;
        replace(a, secondsDown);
        assertThat(expires(a)).as("when none of the first members is left").isTrue();

        a.crash(1);
        b.crash(1);
        cluster.start(SCHEMA, a, b);
        assertThat(expires(a)).as("after a restart of both").isTrue();
    }

    @Test
    void newNodeDoesNotMakeAMinorityAMajority() {
        a.seeds = null;
        cluster.start(SCHEMA, a, b, c);
        b.crash(1);
        c.crash(1);
        world.run(RETENTION.dividedBy(2).plusSeconds(20)); // a new node no longer hears of them
        c.wipe();
        cluster.start(SCHEMA, c);

        assertThat(expires(c)).as("two of four").isFalse();
        cluster.start(SCHEMA, b);
        assertThat(expires(c)).as("three of four").isTrue();
    }
}
