package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.feature.Software;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.protocol.broadcast.VersionPart;
import dev.corrosion.simulation.invariants.NoDivergence;
import dev.corrosion.simulation.simulator.Delivery;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.PlantedBug;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A version is lost with its disk after it has overwritten parts of an earlier one, which another node has fetched without these parts. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class LostVersionTest {

    @ParameterizedTest
    @ValueSource(strings = {"DELETE FROM note", "UPDATE note SET text = 'lost'"})
    void verificationSuppliesWhatTheLostVersionHadOverwritten(String lost, @TempDir Path directory) {
        PlantedBug withholdsLostVersion = new PlantedBug() {
            @Override
            public byte[] payload(Delivery delivery) {
                if (!(Wire.decode(delivery.payload()) instanceof Changes changes)) {
                    return delivery.payload();
                }
                List<VersionPart> parts = new ArrayList<>(changes.parts());
                parts.removeIf(part ->
                        part.changes().stream().anyMatch(change -> change.cl() == 2 || "lost".equals(change.val())));
                return Wire.encode(new Changes(parts), Software.current());
            }
        };
        try (ScriptedCluster cluster = new ScriptedCluster(directory, Duration.ofSeconds(5), withholdsLostVersion)) {
            String schema = "CREATE TABLE note (id INTEGER PRIMARY KEY, text TEXT, state TEXT);";
            cluster.start(schema, cluster.a, cluster.b);
            cluster.write(cluster.a, "INSERT INTO note VALUES (1, 'kept', 'new')");
            cluster.world.cutOff(cluster.a);
            cluster.write(cluster.b, lost);
            cluster.start(schema, cluster.c);
            cluster.world.run(Duration.ofSeconds(16));
            cluster.b.crash(1);
            cluster.write(cluster.a, "UPDATE note SET state = 'read'");

            cluster.world.links.heal();
            cluster.world.run(Duration.ofMinutes(1));

            cluster.assertEverywhere("SELECT * FROM note", "[1, kept, read]");
            new NoDivergence().check(cluster.world);
            assertThat(cluster.c.process().node().status().warnings())
                    .singleElement()
                    .asString()
                    .contains("did not arrive in time");
        }
    }
}
