package dev.corrosion.crdt.replica;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * State of a database that other nodes can see.
 *
 * @param version last version of its own actor
 * @param heads last known version of each actor
 * @param tables sorted rows of each table as text
 * @param changes all changes by record
 */
record SiteState(
        long version, Map<ActorId, Long> heads, Map<String, List<String>> tables, Map<String, Change> changes) {

    static SiteState of(JsonNode expected) {
        expected.propertyNames().forEach(name -> {
            if (!List.of("db_version", "db_versions", "tables", "changes").contains(name)) {
                throw new IllegalArgumentException("a state of the format has no field " + name);
            }
        });
        Map<ActorId, Long> heads = new TreeMap<>();
        expected.get("db_versions")
                .properties()
                .forEach(head ->
                        heads.put(Vectors.actor(head.getKey()), head.getValue().longValue()));
        Map<String, List<String>> tables = new TreeMap<>();
        expected.get("tables").properties().forEach(table -> {
            List<String> rows = new ArrayList<>();
            table.getValue().forEach(row -> rows.add(row(Vectors.values(row))));
            rows.sort(null);
            tables.put(table.getKey(), rows);
        });
        return new SiteState(
                expected.get("db_version").longValue(),
                heads,
                tables,
                byRecord(Vectors.changes(expected.get("changes"))));
    }

    static Map<String, Change> byRecord(List<Change> changes) {
        Map<String, Change> byRecord = new TreeMap<>();
        for (Change change : changes) {
            Change other = byRecord.put(Vectors.recordId(change), change);
            if (other != null) {
                throw new AssertionError("two changes of one record: " + other + ", " + change);
            }
        }
        return byRecord;
    }

    /** Returns a row as text that shows exact types. */
    static String row(List<? extends @Nullable Object> values) {
        return values.stream().map(Vectors::show).toList().toString();
    }
}
