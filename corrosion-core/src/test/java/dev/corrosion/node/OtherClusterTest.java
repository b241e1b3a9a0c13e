package dev.corrosion.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Member;
import dev.corrosion.MembershipPreset;
import dev.corrosion.Statement;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node of another cluster gets the address of a member, over QUIC. */
@Tag("medium")
class OtherClusterTest {

    @ParameterizedTest(name = "with a cluster ID of its own: {0}")
    @ValueSource(booleans = {false, true})
    void clustersStayApart(boolean hasId, @TempDir Path directory) {
        try (Corrosion production =
                Corrosion.open(options(directory.resolve("production.db")).build())) {
            production.write(Statement.of("INSERT INTO t VALUES (1)"));
            CorrosionNode pod = (CorrosionNode) Corrosion.open(options(directory.resolve("pod.db"))
                    .bootstrap(List.of(TestCluster.address(production)))
                    .build());
            TestCluster.awaitCluster(production, pod);
            CorrosionOptions.Builder samePort = options(directory.resolve("staging.db"))
                    .port(pod.status().address().getPort());
            pod.release();

            try (Corrosion staging = Corrosion.open((hasId ? samePort.clusterId("staging") : samePort).build())) {
                await().untilAsserted(() -> assertThat(production.status().members())
                        .extracting(Member::state)
                        .containsExactly(Member.State.LEFT));

                assertThat(staging.status().members()).isEmpty();
                assertThat(staging.query(Statement.of("SELECT k FROM t"))).isEmpty();
            }
        }
    }

    private static CorrosionOptions.Builder options(Path database) {
        return CorrosionOptions.builder()
                .database(database)
                .port(0)
                .membership(MembershipPreset.LOCAL.options())
                .schema("CREATE TABLE t (k INTEGER PRIMARY KEY);");
    }
}
