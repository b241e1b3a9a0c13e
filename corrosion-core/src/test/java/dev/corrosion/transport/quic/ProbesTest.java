package dev.corrosion.transport.quic;

import static dev.corrosion.transport.network.DescribedNetwork.ip;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.feature.Payloads;
import dev.corrosion.transport.Contact;
import dev.corrosion.transport.identity.ClusterAuthority;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("medium")
class ProbesTest {

    @Test
    void getsAnswerWithoutOpeningLink() {
        ClusterAuthority stranger = ClusterAuthority.fromSecret("the secret of another cluster");
        try (TestNode a = TestNode.open();
                TestNode b = TestNode.open();
                TestNode c = TestNode.open(stranger, UnaryOperator.identity())) {
            assertThat(a.transport().probe(b.address()).join()).isEqualTo(Contact.ANSWERED);
            assertThat(a.transport().probe(c.address()).join()).isEqualTo(Contact.ANSWERED);
            assertThat(a.stats().connectionsOpened() + a.stats().handshakesFailed())
                    .isZero();
            assertThat(b.stats().connectionsOpened() + b.stats().handshakesFailed())
                    .isZero();
        }
    }

    @Test
    void distinguishesMissingAnswerFromOwnAddress() throws IOException {
        try (TestNode a = TestNode.open();
                DatagramSocket silent = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            InetSocketAddress there = new InetSocketAddress(InetAddress.getLoopbackAddress(), silent.getLocalPort());
            assertThat(a.transport().probe(there).join()).isEqualTo(Contact.SILENT);
            assertThat(a.transport().probe(a.address()).join()).isEqualTo(Contact.SELF);
            // Without a secret nothing may be sent to other machines.
            assertThat(a.transport()
                            .probe(new InetSocketAddress(ip("192.0.2.1"), 8787))
                            .join())
                    .isEqualTo(Contact.SILENT);
        }
    }

    @Test
    void doesNotTakeItsOwnAnswerForThatOfAnotherNode() throws InterruptedException {
        try (TestNode a = TestNode.open();
                Relay back = new Relay(a.address())) {
            a.transport().sendFrame(back.address(), Payloads.raw(new byte[1]));
            await().until(() -> !a.listener().shed.isEmpty());
            await().until(() -> a.transport().probe(back.address()).join() == Contact.SELF);
        }
    }

    @Test
    void reportsOpenedLinks() {
        try (TestNode a = TestNode.open();
                TestNode b = TestNode.open()) {
            a.transport().sendDatagram(b.address(), Payloads.raw(new byte[1]));
            await().until(() -> !b.listener().datagrams.isEmpty());
            assertThat(a.listener().links).containsExactly(b.address());
            assertThat(b.listener().links).hasSize(1).doesNotContain(a.address());
        }
    }
}
