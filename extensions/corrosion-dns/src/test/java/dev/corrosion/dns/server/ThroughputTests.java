package dev.corrosion.dns.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.dns.Catalogue;
import dev.corrosion.dns.DnsClient;
import dev.corrosion.test.TestCluster;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.Arrays;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Prints how much of a core an answer by UDP takes, with everything that the operating system does for it. Checks the answers only,
 * since the speed depends on the machine.
 */
@NullUnmarked
class ThroughputTests {

    private static final int INSTANCES = 10;
    private static final int BATCH = 32;
    private static final int WARM_UP = 200_000;
    private static final int MEASURED = 200_000;

    /** Last four bits of the flags, which are 0 if there is no error. */
    private static final int CODE = 0xF;

    private static final int FLAGS_OFFSET = 2;
    private static final int ANSWERS_OFFSET = 6;

    @ParameterizedTest
    @CsvSource({"A, 0", "SRV, 0", "A, 1232"})
    void answersEveryQueryOfABurst(String type, int payloadBytes) throws Exception {
        withServer(type, payloadBytes, (client, query) -> assertThat(ask(client, query, BATCH))
                .isEqualTo(BATCH));
    }

    @Tag("benchmark")
    @ParameterizedTest
    @CsvSource({"A, 0", "SRV, 0", "A, 1232"})
    void answersPerSecondOfOneCore(String type, int payloadBytes) throws Exception {
        withServer(type, payloadBytes, (client, query) -> {
            ask(client, query, WARM_UP);
            long cpu = cpuNanos();
            long time = System.nanoTime();
            int answered = ask(client, query, MEASURED);
            double cpuRate = answered * 1e9 / (cpuNanos() - cpu);
            double rate = answered * 1e9 / (System.nanoTime() - time);
            System.out.printf(
                    "%s, %d bytes: %.0f answers per second of one core, %.0f in fact%n",
                    type, payloadBytes, cpuRate, rate);
            assertThat(answered).isEqualTo(MEASURED);
        });
    }

    private interface Queries {
        void send(DatagramChannel client, byte[] query) throws IOException;
    }

    private static void withServer(String type, int payloadBytes, Queries queries) throws Exception {
        try (TestCluster cluster = Catalogue.cluster(1)) {
            for (int i = 0; i < INSTANCES; i++) {
                Catalogue.register(cluster.node(0).corrosion(), "db-" + i, "db", "10.0.0." + i, 80);
            }
            try (Catalogue catalogue = new Catalogue(cluster.node(0).corrosion(), Catalogue.options());
                    DnsServer server = TestServers.start(catalogue.follower::zone);
                    DatagramChannel client = DatagramChannel.open()) {
                client.connect(server.address());
                byte[] query = DnsClient.query(type, "db.service.consul", payloadBytes);
                await().until(() -> ask(client, query, BATCH) > 0); // the zone is loaded
                queries.send(client, query);
            }
        }
    }

    /** Returns how many responses had addresses. */
    private static int ask(DatagramChannel client, byte[] query, int count) throws IOException {
        ByteBuffer out = ByteBuffer.allocateDirect(query.length).put(query);
        ByteBuffer in = ByteBuffer.allocateDirect(2048);
        int answered = 0;
        for (int sent = 0; sent < count; sent += BATCH) {
            for (int i = 0; i < BATCH; i++) {
                client.write(out.rewind());
            }
            for (int i = 0; i < BATCH; i++) {
                client.read(in.clear());
                boolean right = (in.getShort(FLAGS_OFFSET) & CODE) == 0 && in.getShort(ANSWERS_OFFSET) > 0;
                answered += right ? 1 : 0;
            }
        }
        return answered;
    }

    /** Returns the processor time of the server's thread. */
    private static long cpuNanos() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        return Arrays.stream(threads.getThreadInfo(threads.getAllThreadIds()))
                .filter(thread -> thread != null && thread.getThreadName().startsWith("corrosion-dns-"))
                .filter(thread -> !thread.getThreadName().startsWith("corrosion-dns-hosts"))
                .mapToLong(thread -> threads.getThreadCpuTime(thread.getThreadId()))
                .sum();
    }
}
