package dev.corrosion.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.spring.LiveStreams;
import java.sql.SQLException;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.util.StringUtils;

/** Handling of invalid rows, which any program may write. */
@ExtendWith(OutputCaptureExtension.class)
class InvalidRowLoggerTests {

    private static final String WARNING = "Ignoring invalid values in the table services";

    @Test
    void ignoresRowsWithInvalidAddressAndOtherInvalidValues(CapturedOutput output) throws SQLException {
        try (FakeCluster cluster = new FakeCluster()) {
            Corrosion node = cluster.join(1, Instant.EPOCH);
            for (String id : new String[] {"a", "b", "c", "d", "e", "f"}) {
                cluster.write(ServiceRows.instance(node, "orders", id, 80));
            }
            cluster.write(
                    ServiceRows.set("a", "host = 'no host'"),
                    ServiceRows.set("b", "host = '1:2:x'"),
                    ServiceRows.set("c", "port = 70000"),
                    ServiceRows.set("d", "metadata = 'none', zone = 'north'"),
                    ServiceRows.set("e", "tags = '{', scheme = 'ht tp'"),
                    ServiceRows.set("f", "port = 'web'"));
            try (CorrosionDiscovery discovery =
                    new CorrosionDiscovery(node, new LiveStreams(), DiscoveryOptions.DEFAULT)) {
                cluster.write(ServiceRows.set("a", "updated_at = 1"));

                assertThat(discovery.instances("orders"))
                        .extracting(ServiceInstance::getInstanceId)
                        .containsExactly("d", "e");
                assertThat(discovery.instances("orders"))
                        .extracting(instance -> instance.getUri().toString())
                        .containsOnly("http://10.0.0.1:80");
                assertThat(StringUtils.countOccurrencesOf(output.getOut(), WARNING))
                        .isEqualTo(6);
            }
        }
    }

    @Test
    void limitsNumberOfWarnings(CapturedOutput output) throws SQLException {
        try (FakeCluster cluster = new FakeCluster()) {
            Corrosion node = cluster.join(1, Instant.EPOCH);
            for (int i = 0; i < InvalidRowLogger.MAX_WARNINGS + 5; i++) {
                cluster.write(ServiceRows.instance(node, "orders", "i" + i, -1));
            }
            new CorrosionDiscovery(node, new LiveStreams(), DiscoveryOptions.DEFAULT).close();

            assertThat(StringUtils.countOccurrencesOf(output.getOut(), WARNING))
                    .isEqualTo(InvalidRowLogger.MAX_WARNINGS);
            assertThat(output.getOut()).contains("Further invalid rows are not logged");
        }
    }
}
