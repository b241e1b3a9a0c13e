package dev.corrosion.subscription;

import dev.corrosion.query.plan.ReadSet;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Counts the queries that read each table, so that only those tables are looked up after a commit. Thread-safe. */
final class TableReadCounts {

    private final Map<String, Integer> tables = new ConcurrentHashMap<>();
    private final AtomicInteger everything = new AtomicInteger();

    void add(ReadSet readSet) {
        readSet.tables().forEach(table -> tables.merge(table, 1, Integer::sum));
        everything.addAndGet(readSet.everything() ? 1 : 0);
    }

    void remove(ReadSet readSet) {
        readSet.tables()
                .forEach(table -> tables.computeIfPresent(table, (name, count) -> count == 1 ? null : count - 1));
        everything.addAndGet(readSet.everything() ? -1 : 0);
    }

    /** @param table name in lower case */
    boolean read(String table) {
        return everything.get() > 0 || tables.containsKey(table) || table.equals(ReadSet.SCHEMA);
    }
}
