package dev.corrosion.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BoundedMapTest {

    @Test
    void fifoDropsTheFirstKeyEvenIfItWasRead() {
        assertThat(overfill(BoundedMap.fifo(2))).containsOnlyKeys("b", "c");
    }

    @Test
    void lruReleasesTheValueThatWasNotRead() {
        List<Integer> dropped = new ArrayList<>();
        assertThat(overfill(BoundedMap.lru(2, dropped::add))).containsOnlyKeys("a", "c");
        assertThat(dropped).containsExactly(2);
    }

    private static Map<String, Integer> overfill(Map<String, Integer> map) {
        map.put("a", 1);
        map.put("b", 2);
        assertThat(map.get("a")).isEqualTo(1);
        map.put("c", 3);
        return map;
    }
}
