package dev.corrosion.internal.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.Capability;
import dev.corrosion.build.Needs;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.nio.ByteOrder;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullUnmarked
class SocketOwnersTest {

    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    @TempDir
    Path directory;

    private OptionalLong thisUser() throws IOException {
        return OptionalLong.of((int) Files.getAttribute(directory, "unix:uid"));
    }

    private static CompletableFuture<OptionalLong> clientOf(Socket accepted) {
        return SocketOwners.SYSTEM.ofClient((InetSocketAddress) accepted.getRemoteSocketAddress(), (InetSocketAddress)
                accepted.getLocalSocketAddress());
    }

    private void findsBothEnds(InetAddress address, StandardProtocolFamily family) throws IOException {
        try (ServerSocket listener = new ServerSocket(0, 1, address);
                SocketChannel client = SocketChannel.open(family)) {
            client.connect(listener.getLocalSocketAddress());
            try (Socket accepted = listener.accept()) {
                assertThat(SocketOwners.SYSTEM.ofListener((InetSocketAddress) listener.getLocalSocketAddress()))
                        .isEqualTo(thisUser());
                assertThat(clientOf(accepted).join()).isEqualTo(thisUser());
            }
        }
    }

    @Test
    @Needs(Capability.SOCKET_TABLES)
    void findsClientsOfIpv4() throws IOException {
        findsBothEnds(LOOPBACK, StandardProtocolFamily.INET);
    }

    @Test
    @Needs({Capability.SOCKET_TABLES, Capability.IPV6})
    void findsClientsOfIpv6() throws IOException {
        findsBothEnds(LOOPBACK, StandardProtocolFamily.INET6);
        findsBothEnds(InetAddress.getAllByName("::1")[0], StandardProtocolFamily.INET6);
    }

    @Test
    @Needs(Capability.SOCKET_TABLES)
    void clientThatHasClosedItsSocketIsNotTakenForRoot() throws IOException {
        try (ServerSocket listener = new ServerSocket(0, 1, LOOPBACK)) {
            new Socket(LOOPBACK, listener.getLocalPort()).close();
            try (Socket accepted = listener.accept()) {
                assertThat(clientOf(accepted).join()).isEmpty();
            }
        }
    }

    @Test
    @Needs(Capability.SOCKET_TABLES)
    void answersManyLookupsAtOnce() throws IOException {
        List<Socket> sockets = new ArrayList<>();
        List<CompletableFuture<OptionalLong>> users = new ArrayList<>();
        try (ServerSocket listener = new ServerSocket(0, 1, LOOPBACK)) {
            for (int i = 0; i < 200; i++) {
                sockets.add(new Socket(LOOPBACK, listener.getLocalPort()));
                sockets.add(listener.accept());
                users.add(clientOf(sockets.get(sockets.size() - 1)));
            }
            assertThat(users.stream().map(CompletableFuture::join)).containsOnly(thisUser());
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    @Test
    void userThatStandsForAllUnmappedOnesIsUnknown() throws IOException {
        String address = ByteOrder.nativeOrder().equals(ByteOrder.LITTLE_ENDIAN) ? "0100007F" : "7F000001";
        Files.writeString(
                Files.createDirectory(directory.resolve("net")).resolve("tcp"),
                "0: " + address + ":2254 00000000:0000 0A 00000000:00000000 00:00000000 00000000 65534 0 156 1\n");
        InetSocketAddress port = new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 8788);

        Files.writeString(directory.resolve("uid_map"), "0 0 4294967295\n");
        assertThat(new SocketOwners(directory).ofListener(port)).hasValue(65_534);
        Files.writeString(directory.resolve("uid_map"), "0 1000 1\n");
        assertThat(new SocketOwners(directory).ofListener(port)).isEmpty();
    }
}
