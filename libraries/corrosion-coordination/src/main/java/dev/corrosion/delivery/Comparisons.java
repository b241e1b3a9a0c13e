package dev.corrosion.delivery;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the rows that were handled under another query, while that query is executed to see whether they have changed
 * since. Rows that are added meanwhile wait for the next execution, since the running one may have read older data.
 */
final class Comparisons {

    private final Map<Integer, Set<String>> wanted = new HashMap<>();
    private final Map<Integer, Set<String>> running = new HashMap<>();

    void want(int query, String key) {
        running.values().forEach(keys -> keys.remove(key));
        wanted.computeIfAbsent(query, number -> new HashSet<>()).add(key);
    }

    /** Gives up the comparison with a query. */
    void cancel(int query) {
        wanted.remove(query);
        running.computeIfPresent(query, (same, keys) -> new HashSet<>());
    }

    /** Returns the numbers of the queries to execute. */
    Set<Integer> begin() {
        Set<Integer> next = new HashSet<>(wanted.keySet());
        next.removeAll(running.keySet());
        next.forEach(query -> running.put(query, wanted.remove(query)));
        return next;
    }

    /** Ends the execution of a query, and returns the keys of the rows that waited for it. */
    Set<String> end(int query) {
        Set<String> keys = running.remove(query);
        return keys == null ? Set.of() : keys;
    }

    /** Returns whether a query is being executed. */
    boolean isRunning() {
        return !running.isEmpty();
    }
}
