package dev.corrosion.node.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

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
        UncachedLookup lookup = new UncachedLookup(this::cached);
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

        assertThat(new UncachedLookup(this::cached).resolve("Seed", 7)).hasSize(1);
    }

    /** Fails if a later JDK lets spellings share an entry. */
    @Test
    void cacheOfThisJvmTellsSpellingsApart() throws UnknownHostException {
        assertThat(InetAddress.getAllByName("Localhost")[0]).isNotSameAs(InetAddress.getAllByName("LOcalhost")[0]);
    }
}
