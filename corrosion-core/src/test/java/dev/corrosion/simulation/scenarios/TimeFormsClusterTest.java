package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.MembershipOptions;
import dev.corrosion.Statement;
import dev.corrosion.feature.Feature;
import dev.corrosion.feature.Software;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@ExtendWith(LogsDisabled.class)
class TimeFormsClusterTest {

    private static final String SCHEMA =
            "CREATE TABLE t (at TEXT PRIMARY KEY, n INTEGER, created TEXT DEFAULT CURRENT_TIMESTAMP, day DATE, ends DATE)";

    @Test
    void writesSortableFormsWhileAMemberOfAnotherReleaseIsCutOff(@TempDir Path directory) {
        try (ScriptedCluster cluster = new ScriptedCluster(directory)) {
            cluster.world.membership = MembershipOptions.builder().build(); // which remembers a member for long
            cluster.c.software = new Software("next", Feature.SUPPORTED);
            cluster.start(SCHEMA, cluster.a, cluster.b, cluster.c);
            cluster.world.run(Duration.ofSeconds(10));

            cluster.world.cutOff(cluster.b);
            cluster.start(SCHEMA, cluster.b);
            cluster.world.run(Duration.ofSeconds(10));
            upsert(cluster, cluster.a, 1);
            upsert(cluster, cluster.b, 1);
            cluster.healAndAgree();

            cluster.assertEverywhere(
                    "SELECT at, n, length(created), day, ends FROM t",
                    "[1970-01-01T00:00:01.000000000Z, 1, 30, 1970-01-01, Y0999999999-12-31]");
        }
    }

    private static void upsert(ScriptedCluster cluster, Machine machine, int second) {
        Statement upsert = Statement.of(
                "INSERT INTO t (at, n, day, ends) VALUES (?, 1, ?, ?) ON CONFLICT DO UPDATE SET n = n + 1",
                Instant.ofEpochSecond(second),
                LocalDate.EPOCH.atTime(1, 0),
                LocalDate.MAX);
        var written = machine.process().node().write(List.of(upsert));
        cluster.world.run(Duration.ofSeconds(2));
        assertThat(written).isCompleted();
    }
}
