package dev.corrosion.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.spring.LiveStreams;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

class ServiceEntryTests {

    /** The warning about invalid tags shows when a row is parsed. */
    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void instancesAreDerivedOnlyForServicesThatAreAskedFor(CapturedOutput output) throws Exception {
        try (FakeCluster cluster = new FakeCluster()) {
            Corrosion node = cluster.join(1, Instant.EPOCH);
            node.write(
                    ServiceRows.instance(node, "web", "web-1", 80),
                    ServiceRows.instance(node, "db", "db-1", 81),
                    Statement.of("UPDATE services SET tags = 'invalid', host = '127.0.0.1'"));
            try (CorrosionDiscovery discovery =
                    new CorrosionDiscovery(node, new LiveStreams(), DiscoveryOptions.DEFAULT)) {
                assertThat(discovery.currentCatalog().orElseThrow().values())
                        .hasSize(2)
                        .allMatch(CatalogService::hasOnlyIpAddresses);
                assertThat(output).doesNotContain("web-1", "db-1");

                assertThat(discovery.instances("web")).hasSize(1);
                assertThat(output).contains("web-1").doesNotContain("db-1");
            }
        }
    }
}
