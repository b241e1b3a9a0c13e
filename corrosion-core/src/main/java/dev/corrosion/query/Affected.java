package dev.corrosion.query;

import dev.corrosion.query.rows.Cause;
import dev.corrosion.query.rows.ChangedRows;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Groups affected by changes, each with all its current rows. Not thread-safe. */
final class Affected {

    /** Current rows of a group, and its last change. */
    record Group(List<@Nullable Object[]> rows, ChangedRows.Key last) {}

    private final Map<Object, Group> groups = new LinkedHashMap<>();

    Map<Object, Group> groups() {
        return groups;
    }

    boolean contains(Object group) {
        return groups.containsKey(group);
    }

    /**
     * Adds a change to a group.
     *
     * @param rows all current rows; ignored if they are already known
     */
    void add(Object group, List<@Nullable Object[]> rows, ChangedRows.Key change) {
        Group known = groups.putIfAbsent(group, new Group(rows, change));
        if (known != null && change.order() >= known.last().order()) {
            groups.put(group, new Group(known.rows(), change));
        }
    }

    /** Returns all groups, built from all rows, with one cause. */
    static Affected all(Map<Object, List<@Nullable Object[]>> rows, Iterable<Object> before, @Nullable Cause cause) {
        Affected all = new Affected();
        ChangedRows.Key change = new ChangedRows.Key(List.of(), cause, 0);
        before.forEach(group -> {
            if (!rows.containsKey(group)) {
                all.add(group, new ArrayList<>(), change);
            }
        });
        rows.forEach((group, now) -> all.add(group, now, change));
        return all;
    }
}
