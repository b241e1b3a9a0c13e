package dev.corrosion.transport.quic;

import static dev.corrosion.transport.network.DescribedNetwork.ip;
import static dev.corrosion.transport.quic.QuicTransportTest.numbered;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.ActorId;
import dev.corrosion.IpNetwork;
import dev.corrosion.build.Capability;
import dev.corrosion.build.Needs;
import dev.corrosion.feature.Payloads;
import dev.corrosion.transport.Contact;
import dev.corrosion.transport.identity.ClusterAuthority;
import dev.corrosion.transport.network.AdvertisedHost;
import dev.corrosion.transport.network.DescribedNetwork;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Nodes that listen on all addresses. On Linux all of 127.0.0.0/8 is local, and a socket bound to all addresses answers
 * from 127.0.0.1, as with a second address of a network card.
 */
@Needs(Capability.LOOPBACK_NETWORK)
class AddressSocketsTest {

    private static final ClusterAuthority SECRET =
            ClusterAuthority.fromSecret("random-key:AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=");

    private final DescribedNetwork network = new DescribedNetwork();

    @Test
    @Needs(Capability.SHARED_UDP_PORTS)
    void answersFromRequestedAddress() {
        network.with("eth0", "127.0.0.2/8", "127.0.0.3/8");
        try (TestNode all = openOnAllAddresses("127.0.0.1");
                TestNode a = TestNode.open(SECRET, options -> options);
                TestNode b = TestNode.open(SECRET, options -> options)) {
            send(a, all, "127.0.0.1", 1);
            send(a, all, "127.0.0.2", 2);
            send(b, all, "127.0.0.3", 3);
            send(b, all, "127.0.0.2", 4);
            await().until(() -> all.listener().frames.size() == 4);
            assertThat(all.listener().frames.stream().map(frame -> frame.payload()[3] + 0))
                    .containsExactlyInAnyOrder(1, 2, 3, 4);
        }
    }

    @Test
    @Tag("medium")
    @Needs(Capability.SHARED_UDP_PORTS)
    void followsAddedAndRemovedAddresses() {
        try (TestNode all = openOnAllAddresses("127.0.0.1");
                TestNode a = TestNode.open(
                        SECRET, options -> options.withTimeouts(TestNode.NEVER_IDLE, Duration.ofMillis(500)))) {
            send(a, all, "127.0.0.2", 1);
            await().until(() -> !a.listener().shed.isEmpty());
            assertThat(all.listener().frames).isEmpty();

            network.with("eth0", "127.0.0.2/8");
            all.transport().checkAddresses();
            await().until(() -> {
                send(a, all, "127.0.0.2", 2);
                return !all.listener().frames.isEmpty();
            });

            network.without("eth0");
            all.transport().checkAddresses();
            assertThat(all.stats().connections()).isEqualTo(1); // the interface may only be down for a moment
            IntStream.range(0, 3).forEach(i -> all.transport().checkAddresses());
            await().until(() -> all.stats().connections() == 0);
        }
    }

    @Test
    void advertisesChangedAddress() {
        network.with("eth0", "10.0.0.2/24").route("0.0.0.0/0", "10.0.0.2");
        try (TestNode all = openOnAllAddresses(null);
                TestNode a = TestNode.open(SECRET, options -> options)) {
            int port = all.address().getPort();
            assertThat(all.address()).isEqualTo(new InetSocketAddress(ip("10.0.0.2"), port));
            network.without("eth0").with("eth0", "10.1.0.2/24").route("0.0.0.0/1", "10.1.0.2");
            network.route("128.0.0.0/1", "10.1.0.2");
            all.transport().checkAddresses();
            assertThat(all.address().getAddress()).isEqualTo(ip("10.0.0.2"));
            all.transport().checkAddresses();
            InetSocketAddress moved = new InetSocketAddress(ip("10.1.0.2"), port);
            assertThat(all.address()).isEqualTo(moved);
            assertThat(all.listener().moves).containsExactly(moved);

            all.transport().sendFrame(a.address(), Payloads.raw(numbered(1, 8)));
            await().until(() -> !a.listener().frames.isEmpty());
            assertThat(a.listener().frames.get(0).from().address()).isEqualTo(moved);

            network.without("eth0");
            IntStream.range(0, 3).forEach(i -> all.transport().checkAddresses());
            assertThat(all.address()).isEqualTo(moved); // the old address may return if there is no network at all
        }
    }

    @Test
    void advertisesAddressOfLaterNetwork() {
        try (TestNode all = openOnAllAddresses(null)) {
            assertThat(all.address().getAddress()).isEqualTo(ip("127.0.0.1"));
            network.with("eth0", "10.0.0.2/24").route("0.0.0.0/0", "10.0.0.2");
            all.transport().checkAddresses();
            assertThat(all.address().getAddress()).isEqualTo(ip("10.0.0.2"));
        }
    }

    @Test
    void advertisesAddressTowardsSeedWhoseNameResolvesLater() {
        network.with("eth0", "10.0.1.5/24").with("eth1", "172.18.0.2/16");
        network.route("0.0.0.0/0", "172.18.0.2").route("127.0.0.9/32", "10.0.1.5");
        List<InetAddress> answer = new CopyOnWriteArrayList<>();
        AdvertisedHost host = new AdvertisedHost(null, List.of(), () -> answer, network, List.of());
        try (TestNode all = TestNode.open(SECRET, options -> options.withBind(new InetSocketAddress(0))
                        .withAdvertisedHost(host));
                TestNode seed =
                        TestNode.open(SECRET, options -> options.withBind(new InetSocketAddress(ip("127.0.0.9"), 0)))) {
            send(all, seed, "127.0.0.9", 1);
            await().until(() -> !seed.listener().frames.isEmpty());
            all.transport().checkAddresses();
            assertThat(all.address().getAddress()).isEqualTo(ip("172.18.0.2"));

            answer.add(ip("127.0.0.9"));
            all.transport().checkAddresses();

            assertThat(all.listener().moves)
                    .containsExactly(
                            new InetSocketAddress(ip("10.0.1.5"), all.address().getPort()));
        }
    }

    @Test
    void listensAtAndAdvertisesAnAssignedAddress() {
        network.with("eth0", "127.1.0.2/16").with("eth1", "127.1.0.3/16");
        AdvertisedHost host =
                new AdvertisedHost("127.1.0.2", List.of(), List::of, network, List.of(IpNetwork.parse("127.1.0.0/16")));
        try (TestNode named =
                        TestNode.open(SECRET, options -> options.withBind(new InetSocketAddress(ip("127.1.0.2"), 0))
                                .withAdvertisedHost(host));
                TestNode a = TestNode.open(SECRET, options -> options)) {
            named.transport().moveTo(ip("127.1.0.3"));
            named.transport().checkAddresses();

            assertThat(named.address().getAddress()).isEqualTo(ip("127.1.0.3"));
            send(a, named, "127.1.0.3", 1);
            await().until(() -> !named.listener().frames.isEmpty());
        }
    }

    /** Of two links that open shortly after each other, the smaller actor ID usually decides which one is used. */
    @ParameterizedTest
    @CsvSource({"1, 2", "2, 1"})
    @Needs(Capability.SHARED_UDP_PORTS)
    void sendsWithItsNewAddressAfterAMove(long moverId, long peerId) {
        network.with("eth0", "127.0.0.2/8", "127.0.0.9/8");
        AdvertisedHost host = new AdvertisedHost("127.0.0.2", List.of(), List::of, network, List.of());
        try (TestNode peer =
                        TestNode.open(new ActorId(new UUID(0, peerId)), SECRET, options -> options, hello -> hello);
                TestNode mover = TestNode.open(
                        new ActorId(new UUID(0, moverId)),
                        SECRET,
                        options -> options.withBind(new InetSocketAddress(0)).withAdvertisedHost(host),
                        hello -> hello)) {
            send(mover, peer, "127.0.0.1", 1);
            await().until(() -> !peer.listener().frames.isEmpty());

            mover.transport().moveTo(ip("127.0.0.9"));
            await().until(() -> !mover.listener().moves.isEmpty());
            send(peer, mover, "127.0.0.9", 2);
            await().until(() -> !mover.listener().frames.isEmpty());
            send(mover, peer, "127.0.0.1", 3);

            await().until(() -> peer.listener().frames.size() == 2);
            assertThat(peer.listener().frames.get(1).from().address()).isEqualTo(mover.address());
        }
    }

    @Test
    void preventsOthersFromBindingThePort() {
        network.with("eth0", "127.0.0.2/8");
        try (TestNode all = openOnAllAddresses("127.0.0.1")) {
            for (String address : List.of("0.0.0.0", "127.0.0.1", "127.0.0.2", "127.0.0.9")) {
                InetSocketAddress taken =
                        new InetSocketAddress(ip(address), all.address().getPort());
                assertThatThrownBy(() -> TestNode.open(SECRET, options -> options.withBind(taken)))
                        .hasRootCauseInstanceOf(BindException.class);
            }
        }
    }

    @Test
    @Needs(Capability.SHARED_UDP_PORTS)
    void listensAtLimitedNumberOfAddresses() {
        network.with(
                "eth0",
                IntStream.rangeClosed(2, 200)
                        .mapToObj(i -> "127.0.0." + i + "/8")
                        .toArray(String[]::new));
        try (TestNode all = openOnAllAddresses("127.0.0.1");
                TestNode a = TestNode.open(SECRET, options -> options)) {
            send(a, all, "127.0.0.2", 1);
            send(a, all, "127.0.0.60", 2);
            await().until(() -> all.listener().frames.size() == 2);
        }
    }

    @Test
    void movesToNewAddressInNetworkOnceItsPortIsFree() throws Exception {
        network.with("eth0", "127.1.0.2/16");
        try (TestNode moving = openInNetworks("127.1.0.2");
                TestNode a = TestNode.open(SECRET, options -> options);
                TestNode b = TestNode.open(SECRET, options -> options)) {
            InetSocketAddress old = moving.address();
            InetSocketAddress moved = new InetSocketAddress(ip("127.1.0.3"), old.getPort());
            send(moving, a, "127.0.0.1", 1);
            await().until(() -> a.listener().frames.size() == 1);

            try (DatagramSocket taken = new DatagramSocket(moved)) {
                network.without("eth0").with("eth0", taken.getLocalAddress().getHostAddress() + "/16");
                assertThatThrownBy(moving.transport()::checkAddresses).hasRootCauseInstanceOf(BindException.class);
                assertThat(moving.address()).isEqualTo(old);
            }
            await().ignoreExceptions().until(() -> {
                moving.transport().checkAddresses();
                return moving.stats().connections() == 0;
            });

            assertThat(moving.listener().moves).containsExactly(moved);
            send(moving, a, "127.0.0.1", 2);
            send(b, moving, "127.1.0.3", 3);
            await().until(() ->
                    a.listener().frames.size() == 2 && moving.listener().frames.size() == 1);
            assertThat(a.listener().frames.get(1).from().address()).isEqualTo(moved);
            await().until(() -> moving.transport().probe(a.address()).join() == Contact.ANSWERED);
            new DatagramSocket(old).close();
        }
    }

    @Test
    void advertisesAddressInBestNetwork() {
        network.with("eth0", "127.1.0.2/16").with("other", "127.9.0.2/16");
        try (TestNode all = openInNetworks("0.0.0.0")) {
            network.without("eth0");
            all.transport().checkAddresses();
            network.with("eth1", "127.2.0.2/16");
            all.transport().checkAddresses();
            network.with("eth0", "127.1.0.3/16");
            all.transport().checkAddresses();

            assertThat(all.listener().moves)
                    .extracting(InetSocketAddress::getAddress)
                    .containsSubsequence(ip("127.2.0.2"), ip("127.1.0.3"))
                    .doesNotContain(ip("127.9.0.2"));
        }
    }

    private TestNode openInNetworks(String bound) {
        AdvertisedHost host = new AdvertisedHost(
                null,
                List.of(),
                List::of,
                network,
                List.of(IpNetwork.parse("127.1.0.0/16"), IpNetwork.parse("127.2.0.0/16")));
        return TestNode.open(SECRET, options -> options.withBind(new InetSocketAddress(ip(bound), 0))
                .withAdvertisedHost(host));
    }

    private TestNode openOnAllAddresses(@Nullable String advertised) {
        AdvertisedHost host = new AdvertisedHost(advertised, List.of(), List::of, network, List.of());
        return TestNode.open(
                SECRET, options -> options.withBind(new InetSocketAddress(0)).withAdvertisedHost(host));
    }

    private static void send(TestNode from, TestNode to, String address, int number) {
        from.transport()
                .sendFrame(
                        new InetSocketAddress(ip(address), to.address().getPort()), Payloads.raw(numbered(number, 8)));
    }
}
