package dev.corrosion.transport.network;

import static dev.corrosion.transport.network.DescribedNetwork.ip;
import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.IpNetwork;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A container with an overlay network, and a network of its host that has the default route. */
class AddressChoiceTest {

    private static final String OVERLAY = "10.0.1.5";
    private static final String HOST_LOCAL = "10.18.0.2";
    private static final String OVERLAY_SEED = "10.0.1.6";
    private static final String OUTSIDE_SEED = "192.0.2.7";
    private static final InetAddress ALL = ip("0.0.0.0");

    private final DescribedNetwork network = new DescribedNetwork()
            .with("eth0", OVERLAY + "/24")
            .with("eth1", HOST_LOCAL + "/16")
            .route("10.0.1.0/24", OVERLAY)
            .route("0.0.0.0/0", HOST_LOCAL);

    private List<InetAddress> answer = List.of();
    private int lookups;

    private final class Node {
        private final AddressChoice choice;
        private InetAddress used;

        Node(@Nullable String name, IpNetwork... networks) {
            AdvertisedHost host = new AdvertisedHost(name, List.of(), List::of, network, List.of(networks))
                    .among(() -> {
                        lookups++;
                        return answer;
                    });
            used = host.find(ALL);
            choice = new AddressChoice(host, ALL);
        }

        /** Returns the address after a check. */
        String check(String... peers) {
            used = choice.next(used, network.addresses(), Set.copyOf(ips(peers)))
                    .address();
            return used.getHostAddress();
        }
    }

    @Test
    void movesWhenTheNameResolves() {
        Node node = new Node(null);
        assertThat(node.check()).isEqualTo(HOST_LOCAL);

        answer = ips(OVERLAY_SEED);

        assertThat(node.check()).isEqualTo(OVERLAY);
    }

    @Test
    void firstNodeMovesToItsListedAddressAndStaysWhenOthersFollow() {
        Node node = new Node(null);

        answer = ips(OVERLAY);
        assertThat(node.check()).isEqualTo(OVERLAY);

        answer = ips(OVERLAY_SEED, OVERLAY);
        assertThat(node.check(OVERLAY_SEED)).isEqualTo(OVERLAY);
    }

    @Test
    void movesWhenTheNameLeadsToANodeAfterAWrongAnswer() {
        answer = ips(OUTSIDE_SEED);
        Node node = new Node(null);
        assertThat(node.check()).isEqualTo(HOST_LOCAL);

        answer = ips(OVERLAY_SEED);

        assertThat(node.check(OVERLAY_SEED)).isEqualTo(OVERLAY);
    }

    @Test
    void movesWhenTheNetworkOfTheSeedIsAttachedLater() {
        answer = ips("10.0.2.6");
        Node node = new Node(null);
        assertThat(node.check()).isEqualTo(HOST_LOCAL);

        network.with("eth2", "10.0.2.5/24").route("10.0.2.0/24", "10.0.2.5");

        assertThat(node.check()).isEqualTo("10.0.2.5");
    }

    @Test
    void movesWithinAConfiguredNetworkButNotOutOfIt() {
        Node wide = new Node(null, IpNetwork.parse("10.0.0.0/8"));
        Node narrow = new Node(null, IpNetwork.parse("10.18.0.0/16"));
        assertThat(wide.check()).isEqualTo(HOST_LOCAL);

        answer = ips(OVERLAY_SEED);

        assertThat(wide.check()).isEqualTo(OVERLAY);
        assertThat(narrow.check(OVERLAY_SEED)).isEqualTo(HOST_LOCAL);
    }

    @Test
    void configuredAddressNeverMoves() {
        Node node = new Node(HOST_LOCAL);

        answer = ips(OVERLAY_SEED);

        assertThat(node.check(OVERLAY_SEED)).isEqualTo(HOST_LOCAL);
    }

    @Test
    void staysWhileSeedsAreInSeveralNetworks() {
        answer = ips(OVERLAY_SEED, OUTSIDE_SEED);
        Node node = new Node(null);

        answer = ips(OUTSIDE_SEED, OVERLAY_SEED);

        assertThat(node.check()).isEqualTo(OVERLAY);
        assertThat(node.check(OUTSIDE_SEED)).isEqualTo(OVERLAY);
    }

    @Test
    void staysWhenDnsFails() {
        answer = ips(OVERLAY_SEED);
        Node node = new Node(null);

        answer = ips();

        assertThat(node.check()).isEqualTo(OVERLAY);
    }

    @Test
    void confirmedAddressNeedsNoLookupAndOutlastsOtherAnswers() {
        answer = ips(OVERLAY_SEED);
        Node node = new Node(null);
        node.check(OVERLAY_SEED);

        answer = ips(OUTSIDE_SEED);

        assertThat(node.check()).isEqualTo(OVERLAY);
        assertThat(node.check(OUTSIDE_SEED)).isEqualTo(OVERLAY);
        assertThat(lookups).as("the lookup of the start").isEqualTo(1);
    }

    @Test
    void nodeWithPeersIgnoresASeedThatItHasNotReached() {
        Node node = new Node(null);

        answer = ips(OVERLAY_SEED);

        assertThat(node.check(OUTSIDE_SEED)).isEqualTo(HOST_LOCAL);
    }

    @Test
    void machineWithOneAddressLooksNothingUp() {
        network.without("eth0");
        new Node(null).check();

        assertThat(lookups).as("the lookup of the start").isEqualTo(1);
    }

    private static List<InetAddress> ips(String... literals) {
        return Stream.of(literals).map(DescribedNetwork::ip).toList();
    }
}
