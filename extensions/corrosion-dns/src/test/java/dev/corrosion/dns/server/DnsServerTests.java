package dev.corrosion.dns.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.CorrosionException;
import dev.corrosion.dns.Catalogue;
import dev.corrosion.dns.DnsClient;
import dev.corrosion.dns.DnsClient.Result;
import dev.corrosion.dns.zone.ZoneOptions;
import dev.corrosion.test.TestCluster;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.resolver.dns.DnsNameResolver;
import io.netty.resolver.dns.DnsNameResolverBuilder;
import io.netty.resolver.dns.SingletonDnsServerAddressStreamProvider;
import io.netty.util.internal.InternalThreadLocalMap;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The server with clients on the loopback interface. */
@NullUnmarked
class DnsServerTests {

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private static TestCluster cluster;
    private static Catalogue catalogue;
    private final List<AutoCloseable> open = new ArrayList<>();

    @BeforeAll
    static void startCluster() {
        cluster = Catalogue.cluster(3);
        Catalogue.registerMany(cluster.node(1).corrosion(), 100);
        cluster.awaitConverged(PATIENCE);
        catalogue = new Catalogue(cluster.node(0).corrosion(), Catalogue.options());
    }

    @AfterAll
    static void stopCluster() {
        catalogue.close();
        cluster.close();
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable closeable : open) {
            closeable.close();
        }
    }

    private DnsServer start(InetSocketAddress... forward) {
        return opened(TestServers.start(catalogue.follower::zone, forward));
    }

    private <T extends AutoCloseable> T opened(T closeable) {
        open.add(closeable);
        return closeable;
    }

    private static DnsClient client(DnsServer server) {
        return new DnsClient(server.address().getPort());
    }

    @Test
    void resolverFindsInstancesUntilTheyEnd() throws Exception {
        EventLoopGroup eventLoop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        opened(() -> eventLoop.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync());
        DnsNameResolver resolver = opened(new DnsNameResolverBuilder(eventLoop.next())
                .datagramChannelType(NioDatagramChannel.class)
                .queryTimeoutMillis(PATIENCE.toMillis())
                .socketChannelType(NioSocketChannel.class)
                .nameServerProvider(new SingletonDnsServerAddressStreamProvider(start().address()))
                .build());

        for (int i = 0; i < 3; i++) {
            Catalogue.register(cluster.node(i).corrosion(), "web-" + i, "web", "10.1.0." + i, 80);
        }
        await().ignoreExceptionsInstanceOf(ExecutionException.class) // the name is unknown at first
                .untilAsserted(() -> assertThat(addresses(resolver, "web.service.consul"))
                        .containsExactlyInAnyOrder("10.1.0.0", "10.1.0.1", "10.1.0.2"));

        cluster.node(1).write("DELETE FROM services WHERE instance_id = 'web-1'");
        await().untilAsserted(() -> assertThat(addresses(resolver, "web.service.consul"))
                .containsExactlyInAnyOrder("10.1.0.0", "10.1.0.2"));

        cluster.stop(cluster.node(2));
        await().untilAsserted(() ->
                assertThat(addresses(resolver, "web.service.consul")).containsExactly("10.1.0.0"));
        cluster.start(cluster.node(2));
    }

    private static List<String> addresses(DnsNameResolver resolver, String name) throws Exception {
        return resolver.resolveAll(name).get().stream()
                .map(InetAddress::getHostAddress)
                .toList();
    }

    @Test
    void largeAnswersAreCompleteByTcp() throws Exception {
        DnsClient client = client(start());
        assertThat(client.ask("A", "many.service.consul").answers()).hasSize(3);
        Result truncated = client.udp("A", "many.service.consul", 1232);
        assertThat(truncated.truncated()).isTrue();
        assertThat(truncated.answers()).hasSize(74); // 1232 bytes without header, question and options, by 16 for each
        List<Result> complete = client.tcp("A", "many.service.consul", "unknown.service.consul", "many.service.consul");
        assertThat(complete).extracting(result -> result.answers().size()).containsExactly(100, 0, 100);
        assertThat(complete).noneMatch(Result::truncated);
    }

    @Test
    void answersMalformedQueries() throws Exception {
        DnsClient client = client(start());
        assertThat(client.udp(ByteBufUtil.decodeHexDump("abcd01000001000000000000c00c00010001")))
                .asHexString()
                .isEqualTo("ABCD81010000000000000000");
        assertThat(client.udp(
                        ByteBufUtil.decodeHexDump("abcd010000010000000000010000010001000029020000010000" + "0000")))
                .asHexString()
                .isEqualTo("ABCD8100000100000000000100000100010000" + "2904D00100" + "00000000");
    }

    @Test
    void limitsConnections() throws Exception {
        DnsServer server = start();
        Socket first = opened(connect(server));
        Socket second = opened(connect(server));
        // Closed at once, by an orderly end or a reset.
        await().until(() -> {
            try (Socket third = connect(server)) {
                return third.getInputStream().read() < 0;
            } catch (SocketException reset) {
                return true;
            }
        });
        assertThat(first.isConnected() && second.isConnected()).isTrue();
    }

    @Test
    void closesConnectionsWithoutQueries() throws Exception {
        DnsServer server = opened(TestServers.start(
                catalogue.follower::zone, TestServers.options(0, Duration.ofMillis(100), "127.0.0.0/8")));
        Socket socket = opened(connect(server));
        socket.getOutputStream().write(0); // half of a length
        assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }

    @Test
    void namesPortThatIsInUse() {
        int port = start().address().getPort();
        assertThatThrownBy(() -> TestServers.start(
                        catalogue.follower::zone, TestServers.options(port, TestServers.NEVER, "127.0.0.0/8")))
                .isInstanceOf(CorrosionException.class)
                .hasMessageContaining("cannot bind DNS to 127.0.0.1:" + port)
                .hasMessageContaining("corrosion.dns.port");
    }

    private static Socket connect(DnsServer server) throws IOException {
        Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), server.address().getPort());
        socket.setSoTimeout((int) PATIENCE.toMillis());
        return socket;
    }

    @Test
    void forwardsOtherNamesToTheFirstServerThatAnswers() throws Exception {
        Catalogue other = opened(
                new Catalogue(cluster.node(0).corrosion(), new ZoneOptions("corp.example", "dc1", 0, List.of())));
        DnsServer upstream = opened(TestServers.start(other.follower::zone));
        DatagramSocket silent = opened(new DatagramSocket(0, InetAddress.getLoopbackAddress()));
        DnsServer server = start((InetSocketAddress) silent.getLocalSocketAddress(), upstream.address());
        DnsClient client = client(server);

        // On a busy machine, the second server may miss the short timeout as well.
        await().untilAsserted(() -> {
            assertThat(client.ask("A", "node-0.node.corp.example").answers())
                    .containsExactly("node-0.node.corp.example. A 127.0.0.1");
            assertThat(client.ask("A", "unknown.corp.example").code()).isEqualTo("NXDomain");
            Result truncated = client.udp("A", "many.service.corp.example", 1232);
            assertThat(truncated.truncated()).isTrue();
            assertThat(client.tcp("A", "many.service.corp.example", "node-0.node.consul"))
                    .extracting(result -> result.answers().size())
                    .containsExactlyInAnyOrder(100, 1);
        });
        assertThat(client.ask("A", "node-0.node.consul").answers()).hasSize(1);
    }

    @Test
    void failsIfNoServerAnswers() throws Exception {
        DatagramSocket silent = opened(new DatagramSocket(0, InetAddress.getLoopbackAddress()));
        DnsClient client = client(start((InetSocketAddress) silent.getLocalSocketAddress()));
        assertThat(client.ask("A", "example.com").code()).isEqualTo("ServFail");
    }

    @Test
    void forwardsForConfiguredClientsOnly() throws Exception {
        DatagramSocket upstream = opened(new DatagramSocket(0, InetAddress.getLoopbackAddress()));
        DnsServerOptions options = TestServers.options(
                0, TestServers.NEVER, "10.0.0.0/8", (InetSocketAddress) upstream.getLocalSocketAddress());
        DnsServer server = opened(TestServers.start(catalogue.follower::zone, options));
        assertThat(client(server).ask("A", "example.com").code()).isEqualTo("Refused");
        assertThat(client(server).tcp("A", "example.com").get(0).code()).isEqualTo("Refused");
    }

    /** For port 0, the system selects a free TCP port, which may be taken for UDP. */
    @Test
    void triesAnotherPortIfUdpIsTaken() throws Exception {
        DatagramSocket taken = opened(new DatagramSocket(0, InetAddress.getLoopbackAddress()));
        List<Integer> ports = List.of(taken.getLocalPort(), 0, 0, 0, 0, 0);
        DnsServerOptions options = TestServers.options(0, TestServers.NEVER, "127.0.0.0/8");

        DnsServer server = opened(
                DnsServer.bind(ports, catalogue.follower::zone, () -> true, () -> true, options, new ResponseCounts()));

        assertThat(server.address().getPort()).isNotEqualTo(taken.getLocalPort());
        assertThat(client(server).ask("A", "node-0.node.consul").answers()).hasSize(1);
        assertThat(client(server).tcp("A", "node-0.node.consul").get(0).answers())
                .hasSize(1);
    }

    /** On a thread of a servlet container, it would keep the classes of a WAR after its end. */
    @Test
    void serverLeavesNoThreadLocalOfNetty() throws Exception {
        FutureTask<InternalThreadLocalMap> left = new FutureTask<>(() -> {
            start().close();
            return InternalThreadLocalMap.getIfSet();
        });
        new Thread(left).start();

        assertThat(left.get()).isNull();
    }
}
