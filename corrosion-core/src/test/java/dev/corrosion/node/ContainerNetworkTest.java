package dev.corrosion.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.MembershipOptions;
import dev.corrosion.internal.AddressText;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes form one cluster behind virtual addresses and published ports. */
class ContainerNetworkTest {

    private final VirtualAddress virtual = new VirtualAddress();
    private final TestCluster cluster;

    ContainerNetworkTest(@TempDir Path directory) {
        cluster = new TestCluster(directory);
    }

    @AfterEach
    void stop() {
        cluster.close();
        virtual.close();
    }

    /** Without tables, about which a new node would inquire in flows of their own. */
    private CorrosionOptions.Builder options(String name, String... seeds) {
        return cluster.withoutSchema(name, TestCluster.NO_SECRET).bootstrap(List.of(seeds));
    }

    /** Sends one flow to the first address, and all later ones to the second. */
    private static Supplier<InetSocketAddress> firstThen(InetSocketAddress first, InetSocketAddress later) {
        AtomicInteger flows = new AtomicInteger();
        return () -> flows.getAndIncrement() == 0 ? first : later;
    }

    @Test
    void meetsOtherNodeAfterSeedAddressLedToItself() {
        Corrosion other = cluster.start(options("other"));
        Corrosion node = cluster.start(options("node", virtual.address()));
        virtual.sendNewFlowsTo(firstThen(node.status().address(), other.status().address()));
        TestCluster.awaitCluster(node, other);
    }

    @Test
    @Tag("medium")
    void meetsOtherNodeAfterSeedAddressLedNowhere() throws IOException {
        Corrosion other = cluster.start(options("other"));
        try (DatagramSocket silent = new DatagramSocket(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            virtual.sendNewFlowsTo(firstThen(
                    (InetSocketAddress) silent.getLocalSocketAddress(),
                    other.status().address()));
            TestCluster.awaitCluster(cluster.start(options("node", virtual.address())), other);
        }
    }

    @Test
    @Tag("medium")
    void joinsPartsThatHaveFormedBehindOneSeedAddress() {
        Corrosion met = cluster.start(options("met"));
        Corrosion apart = cluster.start(options("apart"));
        virtual.sendNewFlowsTo(firstThen(met.status().address(), apart.status().address()));
        MembershipOptions eager = MembershipOptions.builder()
                .compareInterval(Duration.ofSeconds(1))
                .build();
        TestCluster.awaitCluster(
                cluster.start(options("node", virtual.address()).membership(eager)), met, apart);
    }

    @Test
    @Tag("long")
    void namesAMemberAtWhoseAddressNothingAnswers() throws IOException {
        Corrosion seed = cluster.start(options("seed"));
        try (DatagramSocket silent = new DatagramSocket(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            String address = AddressText.numeric((InetSocketAddress) silent.getLocalSocketAddress());
            cluster.start(options("wrong", TestCluster.address(seed)).advertisedHost(address));

            await().untilAsserted(() -> assertThat(seed.status().warnings())
                    .anyMatch(warning -> warning.contains("advertises the address " + address)));
        }
    }

    @Test
    void advertisesItsPublishedPort() {
        Corrosion seed = cluster.start(options("seed"));
        Corrosion published =
                cluster.start(options("published", TestCluster.address(seed)).advertisedHost(virtual.address()));
        TestCluster.awaitCluster(seed, published);
        assertThat(seed.status().members())
                .extracting(member -> AddressText.numeric(member.address()))
                .containsExactly(virtual.address());
    }
}
