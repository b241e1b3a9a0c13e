package dev.corrosion.discovery.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SnapshotMapTests {

    @Tag("long")
    @Test
    void behavesLikeCopiesOfHashMapWithManyKeys() {
        behavesLikeCopiesOfHashMap(20_000);
    }

    /** "Aa" and "BB" have the same hash code. */
    @ParameterizedTest(name = "{0} keys")
    @ValueSource(ints = {3, 300, 2000})
    void behavesLikeCopiesOfHashMap(int keys) {
        Random random = new Random(keys);
        SnapshotMap<Object> map = SnapshotMap.empty();
        Map<String, Object> expected = new HashMap<>();
        for (int round = 0; round < 20; round++) {
            SnapshotMap<Object> before = map;
            Map<String, Object> expectedBefore = new HashMap<>(expected);
            for (int changes = random.nextInt(keys); changes > 0; changes--) {
                String key = (random.nextBoolean() ? "Aa" : "BB") + random.nextInt(keys);
                Object value = random.nextInt(3) == 0 ? null : new Object();
                map = map.with(key, value);
                expected.compute(key, (same, replaced) -> value);
            }

            assertThat(expected.equals(map) && map.equals(expected)).isTrue();
            assertThat(before.equals(expectedBefore)).isTrue();
            assertThat(SnapshotMap.changedKeys(before, map))
                    .isEqualTo(SnapshotMap.changedKeys(expectedBefore, expected))
                    .allMatch(key -> expected.get(key) != expectedBefore.get(key));
        }
    }
}
