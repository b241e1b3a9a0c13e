package dev.corrosion.node.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UncachedLookupTest {

    private final Map<String, InetAddress[]> cache = new HashMap<>();
    private byte last = 1;

    private InetAddress[] cached(String host) throws UnknownHostException {
        if (last != 0) {
            cache.putIfAbsent(host, new InetAddress[] {InetAddress.getByAddress(host, new byte[] {127, 0, 0, last})});
        }
        return Optional.ofNullable(cache.get(host)).orElseThrow(() -> new UnknownHostException(host));
    }

    @Test
    void seesEachChangeAndTheEndOfAName() throws UnknownHostException {
        UncachedLookup lookup = new UncachedLookup(this::cached, List::of);
        for (last = 1; last < 100; last++) {
            assertThat(lookup.resolve("corrosion", 7)).hasToString("[corrosion/127.0.0." + last + ":7]");
        }
        last = 0;

        assertThatThrownBy(() -> lookup.resolve("corrosion", 7)).isInstanceOf(UnknownHostException.class);
        assertThat(cache.keySet()).allMatch("corrosion"::equalsIgnoreCase);
    }

    @Test
    void worksWithAResolverThatNeedsTheExactSpelling() throws UnknownHostException {
        cached("Seed");
        last = 0;

        assertThat(new UncachedLookup(this::cached, List::of).resolve("Seed", 7))
                .hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "shop.svc.k8s svc.k8s k8s lan.test, ready, ready.shop.svc.k8s. ready.svc.k8s. ready.k8s.",
        "shop.svc.k8s. svc.k8s. k8s. lan.k8s. db.svc.k8s., ready, ready.shop.svc.k8s. ready.svc.k8s. ready.k8s. ready.db.svc.k8s.",
        "shop.svc.k8s svc.k8s k8s lan.test, ready.db, ready.db.shop.svc.k8s. ready.db.svc.k8s. ready.db.k8s. ready.db.",
        "shop.svc.k8s svc.k8s k8s lan.test, ready.db.svc, ready.db.svc.shop.svc.k8s. ready.db.svc.svc.k8s. ready.db.svc.k8s.",
        "shop.svc.k8s svc.k8s k8s lan.test, ready.db.svc.k8s, ready.db.svc.k8s.",
        "shop.svc.k8s svc.k8s k8s lan.test, ready.test., ready.test.",
        "a.lan.test lan.test test, ready, ready",
        "'', ready, ready"
    })
    void missingServiceIsNotSearchedInTheDomainsOfTheMachine(String domains, String name, String expected) {
        Set<String> asked = new LinkedHashSet<>();
        UncachedLookup lookup = new UncachedLookup(
                host -> {
                    asked.add(host.toLowerCase(Locale.ROOT));
                    throw new UnknownHostException(host);
                },
                () -> List.of("# generated", "", "search " + domains, "options ndots:5"));

        assertThatThrownBy(() -> lookup.resolveService(name, 7)).isInstanceOf(UnknownHostException.class);
        assertThat(String.join(" ", asked)).isEqualTo(expected);
    }

    @Test
    void serviceKeepsItsConfiguredNameInMessages() throws UnknownHostException {
        cached("ready.db.svc.k8s.");
        last = 0;
        UncachedLookup lookup = new UncachedLookup(this::cached, () -> List.of("search shop.svc.k8s svc.k8s k8s"));

        assertThat(lookup.resolveService("ready.db", 7)).hasToString("[ready.db/127.0.0.1:7]");
    }

    /** Fails if a later JDK lets spellings share an entry. */
    @Test
    void cacheOfThisJvmTellsSpellingsApart() throws UnknownHostException {
        assertThat(InetAddress.getAllByName("Localhost")[0]).isNotSameAs(InetAddress.getAllByName("LOcalhost")[0]);
    }
}
