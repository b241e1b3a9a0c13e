package dev.corrosion.dns.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.dns.Catalogue;
import dev.corrosion.dns.DnsClient;
import dev.corrosion.test.TestCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Queries that arrive by UDP faster than the server reads them. */
@NullUnmarked
class BurstTests {

    private static final int INSTANCES = 10;
    private static final int BATCH = 32;

    /** Last four bits of the flags, which are 0 if there is no error. */
    private static final int CODE = 0xF;

    private static final int FLAGS_OFFSET = 2;
    private static final int ANSWERS_OFFSET = 6;

    @ParameterizedTest
    @CsvSource({"A, 0", "SRV, 0", "A, 1232"})
    void answersEveryQueryOfABurst(String type, int payloadBytes) throws Exception {
        try (TestCluster cluster = Catalogue.cluster(1)) {
            for (int i = 0; i < INSTANCES; i++) {
                Catalogue.register(cluster.node(0).corrosion(), "db-" + i, "db", "10.0.0." + i, 80);
            }
            try (Catalogue catalogue = new Catalogue(cluster.node(0).corrosion(), Catalogue.options());
                    DnsServer server = TestServers.start(catalogue.follower::zone);
                    DatagramChannel client = DatagramChannel.open()) {
                client.connect(server.address());
                byte[] query = DnsClient.query(type, "db.service.consul", payloadBytes);
                await().until(() -> ask(client, query) > 0); // the zone is loaded
                assertThat(ask(client, query)).isEqualTo(BATCH);
            }
        }
    }

    /** Returns how many responses had addresses. */
    private static int ask(DatagramChannel client, byte[] query) throws IOException {
        ByteBuffer out = ByteBuffer.allocateDirect(query.length).put(query);
        ByteBuffer in = ByteBuffer.allocateDirect(2048);
        int answered = 0;
        for (int i = 0; i < BATCH; i++) {
            client.write(out.rewind());
        }
        for (int i = 0; i < BATCH; i++) {
            client.read(in.clear());
            boolean right = (in.getShort(FLAGS_OFFSET) & CODE) == 0 && in.getShort(ANSWERS_OFFSET) > 0;
            answered += right ? 1 : 0;
        }
        return answered;
    }
}
