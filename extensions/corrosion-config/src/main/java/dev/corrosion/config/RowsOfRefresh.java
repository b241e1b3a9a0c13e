package dev.corrosion.config;

import dev.corrosion.config.ConfigTable.Entry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Rows that a refresh applies. The refresh loads the configuration again with an environment that lacks some property sources of the
 * application, such as those of tests, so the location of the database may be unknown there.
 */
final class RowsOfRefresh {

    private static final ThreadLocal<Map<String, List<Entry>>> CURRENT = new ThreadLocal<>();

    private RowsOfRefresh() {}

    /**
     * Runs a refresh on this thread.
     *
     * @param rows all rows by namespace
     */
    static <T> T during(Map<String, List<Entry>> rows, Supplier<T> refresh) {
        CURRENT.set(Map.copyOf(rows));
        try {
            return refresh.get();
        } finally {
            CURRENT.remove();
        }
    }

    /** Returns the rows of a namespace if a refresh is running on this thread. */
    static Optional<List<Entry>> find(String namespace) {
        return Optional.ofNullable(CURRENT.get()).map(rows -> rows.get(namespace));
    }
}
