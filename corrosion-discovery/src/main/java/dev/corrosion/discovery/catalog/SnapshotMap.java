package dev.corrosion.discovery.catalog;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Immutable map whose versions share all but one of 4096 buckets with their predecessor. So a change, and finding the
 * changes between two versions, cost about the same with ten keys as with tens of thousands.
 */
@SuppressWarnings("ReferenceEquality") // shared parts are found by identity
public final class SnapshotMap<V> extends AbstractMap<String, V> {

    private static final int BITS = 6;
    private static final int WIDTH = 1 << BITS;

    private static final SnapshotMap<?> EMPTY = new SnapshotMap<>(
            List.copyOf(Collections.nCopies(WIDTH, List.copyOf(Collections.nCopies(WIDTH, Map.of())))), 0);

    private final List<List<Map<String, V>>> groups;
    private final int size;

    private SnapshotMap(List<List<Map<String, V>>> groups, int size) {
        this.groups = groups;
        this.size = size;
    }

    @SuppressWarnings("unchecked") // has no values
    public static <V> SnapshotMap<V> empty() {
        return (SnapshotMap<V>) EMPTY;
    }

    /** Returns a version in which a key has another value, or none if that is null. */
    public SnapshotMap<V> with(String key, @Nullable V value) {
        int index = index(key);
        List<Map<String, V>> group = groups.get(index / WIDTH);
        Map<String, V> before = group.get(index % WIDTH);
        if (before.get(key) == value) {
            return this;
        }
        Map<String, V> bucket = new HashMap<>(before);
        bucket.compute(key, (same, replaced) -> value);
        return new SnapshotMap<>(
                replace(groups, index / WIDTH, replace(group, index % WIDTH, Map.copyOf(bucket))),
                size + bucket.size() - before.size());
    }

    private static <T> List<T> replace(List<T> list, int index, T element) {
        List<T> copy = new ArrayList<>(list);
        copy.set(index, element);
        return copy;
    }

    /** Returns the keys whose values are not the same objects in both maps. Compares all keys of other kinds of maps. */
    public static Set<String> changedKeys(Map<String, ?> before, Map<String, ?> now) {
        Set<String> changed = new HashSet<>();
        if (before instanceof SnapshotMap<?> one && now instanceof SnapshotMap<?> other) {
            for (int i = 0; i < WIDTH; i++) {
                List<? extends Map<String, ?>> group = one.groups.get(i);
                List<? extends Map<String, ?>> otherGroup = other.groups.get(i);
                for (int j = 0; j < WIDTH && group != otherGroup; j++) {
                    compare(group.get(j), otherGroup.get(j), changed);
                }
            }
        } else {
            compare(before, now, changed);
        }
        return changed;
    }

    private static void compare(Map<String, ?> one, Map<String, ?> other, Set<String> changed) {
        if (one != other) {
            for (Map<String, ?> map : List.of(one, other)) {
                for (String key : map.keySet()) {
                    if (one.get(key) != other.get(key)) {
                        changed.add(key);
                    }
                }
            }
        }
    }

    /** Takes the upper bits of a product, since the buckets choose their slots by the lower ones of the hash. */
    private static int index(Object key) {
        return (key.hashCode() * 0x9E3779B9) >>> (Integer.SIZE - 2 * BITS);
    }

    @Override
    public @Nullable V get(@Nullable Object key) {
        if (key == null) {
            return null;
        }
        int index = index(key);
        return groups.get(index / WIDTH).get(index % WIDTH).get(key);
    }

    @Override
    public V getOrDefault(@Nullable Object key, V fallback) {
        V value = get(key);
        return value == null ? fallback : value;
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
        return get(key) != null;
    }

    @Override
    public Set<Entry<String, V>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Entry<String, V>> iterator() {
                List<Entry<String, V>> entries = new ArrayList<>(size);
                groups.forEach(group ->
                        group.forEach(bucket -> bucket.forEach((key, value) -> entries.add(Map.entry(key, value)))));
                return Collections.unmodifiableList(entries).iterator();
            }

            @Override
            public int size() {
                return size;
            }
        };
    }
}
