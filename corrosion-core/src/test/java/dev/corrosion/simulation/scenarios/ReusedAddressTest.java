package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.MembershipOptions;
import dev.corrosion.simulation.simulator.Delivery;
import dev.corrosion.simulation.simulator.Invariant;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.World;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node of another cluster with the same secret gets the address of a member. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class ReusedAddressTest {

    private static final String SCHEMA = "CREATE TABLE t (k INTEGER PRIMARY KEY NOT NULL, v);";

    @AutoClose
    private final ScriptedCluster cluster;

    private final World world;
    private final Machine staging;

    ReusedAddressTest(@TempDir Path directory) {
        cluster = new ScriptedCluster(directory);
        world = cluster.world;
        world.membership = MembershipOptions.builder().build();
        staging = world.add();
        staging.seeds = List.of();
        cluster.start(SCHEMA, cluster.a, cluster.b, cluster.c, staging);
        cluster.write(cluster.a, "INSERT INTO t VALUES (1, 'production')");
        cluster.write(staging, "INSERT INTO t VALUES (1, 'staging')");
    }

    private static void lose(Machine machine) {
        machine.crash(1);
        machine.wipe();
    }

    private static List<String> values(Machine machine) {
        return machine.process().node().query("SELECT v FROM t ORDER BY k").stream()
                .map(row -> row.getString("v"))
                .toList();
    }

    @ParameterizedTest(name = "after {0} s, with a restart of production: {1}")
    @CsvSource({"0, false", "2, false", "30, false", "0, true"})
    void strangerIsToldNothingAndTheMemberHasLeft(int seconds, boolean restart) {
        Machine pod = cluster.c;
        ActorId lost = pod.process().node().actorId();
        lose(pod);
        world.run(Duration.ofSeconds(seconds));
        pod.seeds = List.of("127.0.0.1:" + staging.address.getPort());
        pod.start();
        Set<InetSocketAddress> senders = new HashSet<>();
        world.watch(new Invariant() {
            @Override
            public void delivered(Delivery delivery) {
                if (delivery.to().equals(pod.address)) {
                    senders.add(delivery.from());
                }
            }
        });
        if (restart) {
            cluster.start(SCHEMA, cluster.a, cluster.b);
        }

        cluster.write(cluster.a, "INSERT INTO t VALUES (2, 'secret')");
        world.run(Duration.ofMinutes(2));

        assertThat(values(cluster.b)).containsExactly("production", "secret");
        assertThat(values(pod)).containsExactly("staging");
        assertThat(senders).containsOnly(staging.address);
        assertThat(cluster.b.process().node().members())
                .filteredOn(member -> member.address().equals(pod.address))
                .extracting(Member::id, Member::state)
                .containsExactly(tuple(lost, Member.State.LEFT));
    }

    @Test
    void seedNodeWithoutSeedsThatHasLostItsDiskIsFoundAtOnce() {
        lose(cluster.a);
        cluster.a.seeds = List.of();

        cluster.start(SCHEMA, cluster.a);

        assertThat(values(cluster.a)).containsExactly("production");
    }

    @Test
    void partitionHealsAfterEachNodeHasGotANewIdentity() {
        world.cutOff(cluster.a);
        for (Machine machine : List.of(cluster.a, cluster.b, cluster.c)) {
            lose(machine);
            machine.start();
            world.run(Duration.ofSeconds(10));
        }
        cluster.write(cluster.a, "INSERT INTO t VALUES (2, 'apart')");

        world.links.heal();
        world.run(Duration.ofSeconds(20));

        assertThat(List.of(cluster.a, cluster.b, cluster.c))
                .map(ReusedAddressTest::values)
                .containsOnly(List.of("production", "apart"));
    }
}
