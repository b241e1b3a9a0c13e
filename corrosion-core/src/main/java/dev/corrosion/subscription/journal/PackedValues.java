package dev.corrosion.subscription.journal;

import dev.corrosion.crdt.PackedKey;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Packs any number of values: like a key, or, beyond the maximum number of key columns, as a key of keys. */
public final class PackedValues {

    private PackedValues() {}

    public static byte[] pack(List<? extends @Nullable Object> values) {
        if (values.size() <= PackedKey.MAX_COLUMNS) {
            return PackedKey.pack(values);
        }
        List<byte[]> parts = new ArrayList<>();
        for (int from = 0; from < values.size(); from += PackedKey.MAX_COLUMNS) {
            parts.add(PackedKey.pack(values.subList(from, Math.min(values.size(), from + PackedKey.MAX_COLUMNS))));
        }
        return pack(parts);
    }

    /**
     * Returns the packed values.
     *
     * @param size number of values
     */
    public static List<@Nullable Object> unpack(byte[] packed, int size) {
        if (size <= PackedKey.MAX_COLUMNS) {
            return PackedKey.unpack(packed);
        }
        List<@Nullable Object> all = new ArrayList<>(size);
        for (Object part : unpack(packed, (size + PackedKey.MAX_COLUMNS - 1) / PackedKey.MAX_COLUMNS)) {
            if (part instanceof byte[] bytes) {
                all.addAll(PackedKey.unpack(bytes));
            }
        }
        return all;
    }
}
