package dev.corrosion.internal;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Maps that drop an entry when a new one exceeds their capacity. They are not thread-safe, even for reading. */
public final class BoundedMap {

    private BoundedMap() {}

    /** Returns a map that drops the key that was added first. Replacing a value does not renew its key. */
    public static <K, V> Map<K, V> fifo(int capacity) {
        return create(capacity, false, dropped -> {});
    }

    /** Returns a map that drops the entry that was least recently read or written. */
    public static <K, V> Map<K, V> lru(int capacity) {
        return lru(capacity, dropped -> {});
    }

    /** Like {@link #lru(int)}, for values that must be released when the map drops them. */
    public static <K, V> Map<K, V> lru(int capacity, Consumer<V> onDrop) {
        return create(capacity, true, onDrop);
    }

    private static <K, V> Map<K, V> create(int capacity, boolean accessOrder, Consumer<V> onDrop) {
        return new LinkedHashMap<>(16, 0.75f, accessOrder) {
            @Override
            protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
                if (size() <= capacity) {
                    return false;
                }
                onDrop.accept(eldest.getValue());
                return true;
            }
        };
    }
}
