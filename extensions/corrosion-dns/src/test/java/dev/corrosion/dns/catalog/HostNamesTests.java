package dev.corrosion.dns.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;

@NullUnmarked
class HostNamesTests {

    private final Map<String, String> known = new ConcurrentHashMap<>(Map.of("a", "10.0.0.1"));
    private final List<String> lookups = new CopyOnWriteArrayList<>();
    private final List<String> changes = new CopyOnWriteArrayList<>();

    private InetAddress[] resolve(String host) throws UnknownHostException {
        lookups.add(host);
        if (!known.containsKey(host)) {
            throw new UnknownHostException(host);
        }
        return new InetAddress[] {InetAddress.getByName(known.get(host))};
    }

    /** A refresh is dropped while a lookup runs. The start of a second lookup shows that the first has ended. */
    private void refreshUntilLookedUp(HostNames hosts) {
        int before = lookups.size();
        await().until(() -> {
            hosts.refresh(Set.of("a"));
            return lookups.size() >= before + 2;
        });
    }

    @Test
    void keepsAddressesUntilTheyChange() {
        try (HostNames hosts = new HostNames(this::resolve, changes::add)) {
            hosts.need("a");
            hosts.need("b");
            await().untilAsserted(() -> assertThat(lookups).containsExactlyInAnyOrder("a", "b"));
            await().untilAsserted(() -> assertThat(hosts.addresses("a")).containsExactly(new byte[] {10, 0, 0, 1}));
            assertThat(hosts.addresses("b")).isEmpty();

            known.put("a", "10.0.0.2");
            refreshUntilLookedUp(hosts);
            assertThat(changes).containsExactly("a", "a");
            assertThat(hosts.addresses("a")).containsExactly(new byte[] {10, 0, 0, 2});

            known.clear();
            refreshUntilLookedUp(hosts);
            assertThat(hosts.addresses("a")).as("while the resolver fails").hasSize(1);

            hosts.release("a");
            assertThat(hosts.addresses("a")).isEmpty();
        }
    }
}
