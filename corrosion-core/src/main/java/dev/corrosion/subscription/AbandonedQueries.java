package dev.corrosion.subscription;

import dev.corrosion.query.plan.ReadSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Queries that nobody follows or can resume. The result of such a query serves a new subscriber, as after the reload of a page, until one
 * of its tables is written. Not thread-safe.
 */
final class AbandonedQueries {

    private final Map<String, Set<SharedQuery>> byTable = new HashMap<>();

    void add(SharedQuery query) {
        tables(query).forEach(table -> byTable.computeIfAbsent(table, first -> new LinkedHashSet<>())
                .add(query));
    }

    void remove(SharedQuery query) {
        byTable.values().removeIf(queries -> queries.remove(query) && queries.isEmpty());
    }

    /** Removes and returns the queries that read one of these tables. */
    Set<SharedQuery> take(Set<String> tables) {
        Set<SharedQuery> taken = new LinkedHashSet<>();
        tables.forEach(table -> taken.addAll(byTable.getOrDefault(table, Set.of())));
        taken.forEach(this::remove);
        return taken;
    }

    private static Stream<String> tables(SharedQuery query) {
        return Stream.concat(query.readSet().tables().stream(), Stream.of(ReadSet.SCHEMA));
    }
}
