package dev.corrosion.delivery;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the rows whose marks were made for another query, while that query is executed to translate them. Marks that
 * arrive meanwhile wait for the next execution, since the running one may be older than they are.
 */
final class Comparisons {

    private final Map<Integer, Set<String>> wanted = new HashMap<>();
    private final Map<Integer, Set<String>> running = new HashMap<>();

    void want(int query, String key) {
        running.values().forEach(keys -> keys.remove(key));
        wanted.computeIfAbsent(query, number -> new HashSet<>()).add(key);
    }

    /** Returns the numbers of the queries to execute. */
    Set<Integer> begin() {
        Set<Integer> next = new HashSet<>(wanted.keySet());
        next.removeAll(running.keySet());
        next.forEach(query -> running.put(query, wanted.remove(query)));
        return next;
    }

    /** Returns the keys of the rows for which the result of a query holds. */
    Set<String> end(int query) {
        Set<String> keys = running.remove(query);
        return keys == null ? Set.of() : keys;
    }

    /** Returns whether a query is being executed. */
    boolean isRunning() {
        return !running.isEmpty();
    }
}
