package dev.corrosion.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Member;
import dev.corrosion.build.Capability;
import dev.corrosion.build.Needs;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes find each other at their advertised addresses, and warn about wrong ones. */
class AddressTest {

    private final Path directory;

    AddressTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    @Needs({Capability.LOOPBACK_NETWORK, Capability.SHARED_UDP_PORTS})
    void findsNodeOnAllAddressesByHostName() {
        try (TestCluster cluster = new TestCluster(directory)) {
            Corrosion all = cluster.start(
                    cluster.options("all", TestCluster.SECRET).host(null).advertisedHost("127.0.0.1"));
            // Debian's /etc/hosts maps the host name to this address.
            String byName = "127.0.1.1:" + all.status().address().getPort();
            Corrosion other =
                    cluster.start(cluster.options("other", TestCluster.SECRET).bootstrap(List.of(byName)));
            TestCluster.awaitMembers(other, 1);
            TestCluster.add(all, "a");
            TestCluster.awaitSame(all, other);
        }
    }

    @Tag("medium")
    @Test
    void warnsAboutMemberThatAdvertisesWrongAddress() {
        try (TestCluster cluster = new TestCluster(directory)) {
            Corrosion right = cluster.start("right", TestCluster.SECRET);
            Corrosion wrong =
                    cluster.start(cluster.options("wrong", TestCluster.SECRET).advertisedHost("127.9.9.9"));
            String advertised = "127.9.9.9:" + wrong.status().address().getPort();
            await().until(() -> right.status().warnings().stream()
                    .anyMatch(warning -> warning.startsWith("wrong (")
                            && warning.contains(advertised)
                            && warning.contains("corrosion.cluster.advertised-host")));
            // Both use the link that the other node has opened.
            assertThat(right.status().members()).extracting(Member::state).containsExactly(Member.State.ALIVE);
            await().until(() -> wrong.status().activity().sync().synced());
            assertThat(wrong.status().warnings()).isEmpty();
        }
    }
}
