package dev.corrosion.query;

import dev.corrosion.query.GroupMembership.Member;
import dev.corrosion.query.plan.FromTable;
import dev.corrosion.query.plan.KeyedPlan;
import dev.corrosion.query.rows.Cause;
import dev.corrosion.query.rows.ChangedRows;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Groups of a query whose rows are identified by the keys of its tables, and the lookup of groups affected by a changed
 * row. A group consists of the rows with one combination of keys of the required tables. It depends on those rows and
 * on the optional rows joined to them, before or after the change.
 *
 * <p>Not thread-safe.
 *
 * @param <E> what is stored for a row
 */
final class KeyedRows<E> {

    /** Number of changed keys that are looked up individually, however long that takes. */
    private static final int ALWAYS_BY_KEY = 4;

    /** Rows that cost as much as starting a statement. */
    private static final int STATEMENT_ROWS = 50;

    /** No lookup of a key is faster. */
    private static final long MIN_LOOKUP_NANOS = 2000;

    private static final int PART = 4;

    private final KeyedPlan plan;
    private final QueryRun run;
    private final KeyLayout layout;
    private final KeyLayout joinedLayout;
    private final Map<Object, List<E>> groups = new HashMap<>();

    /** Null for a query of one table, where the key of a row is its group. */
    private final @Nullable GroupMembership joined;

    /** Duration of the last complete query, divided by its rows. */
    private long nanosPerRow;

    KeyedRows(KeyedPlan plan, QueryRun run) {
        this.plan = plan;
        this.run = run;
        this.layout = KeyLayout.of(plan, plan.columns());
        this.joinedLayout = KeyLayout.of(plan, 0);
        this.joined = plan.sources().size() > 1 ? new GroupMembership() : null;
    }

    KeyLayout layout() {
        return layout;
    }

    Map<Object, List<E>> groups() {
        return groups;
    }

    /** Returns the complete current state, including groups that no longer exist. */
    Changes all(Connection snapshot, @Nullable Cause cause) throws SQLException {
        long begun = run.clock().getAsLong();
        Map<Object, List<@Nullable Object[]>> rows = new LinkedHashMap<>();
        run.each(
                snapshot, plan.all(), List.of(), row -> rows.computeIfAbsent(layout.group(row), g -> new ArrayList<>(1))
                        .add(row));
        Affected affected = Affected.all(rows, groups.keySet(), cause);
        Map<Object, Set<Member>> members = new HashMap<>();
        if (joined != null) {
            joined.all().forEach(group -> members.put(group, new LinkedHashSet<>()));
            if (plan.joinedSeparately()) {
                run.each(snapshot, plan.allJoined(), List.of(), row -> addMembers(joinedLayout, row, members));
            } else {
                rows.values().forEach(group -> group.forEach(row -> addMembers(layout, row, members)));
            }
        }
        nanosPerRow = (run.clock().getAsLong() - begun) / (rows.size() + STATEMENT_ROWS);
        return new Changes(affected, members);
    }

    /** Returns the state of what the changes affect. Nothing is stored before {@link #keep}. */
    Changes after(Connection snapshot, ChangedRows changed) throws SQLException {
        Changes changes = affected(snapshot, changed);
        if (changes != null) {
            return changes;
        }
        return all(
                snapshot,
                changed.last(plan.sources().stream().map(FromTable::tableName).toList()));
    }

    /** Returns what the changes affect; null if that is everything, or so much that a complete query is cheaper. */
    private @Nullable Changes affected(Connection snapshot, ChangedRows changed) throws SQLException {
        int count = 0;
        for (FromTable source : plan.sources()) {
            ChangedRows.Table table = changed.table(source.tableName());
            count += table == null ? 0 : table.keys().size();
            if (count > maxKeys() || (table != null && table.all())) {
                return null;
            }
        }
        if (count > ALWAYS_BY_KEY && completeNanos() > 0 && completeNanos() < count * MIN_LOOKUP_NANOS) {
            return ofKeys(all(snapshot, null), changed);
        }
        // Either way can lack an index. So keys are looked up until that has cost as much as the complete query.
        long deadline = run.clock().getAsLong() + completeNanos();
        Affected affected = new Affected();
        int done = 0;
        for (int source : sources()) {
            List<ChangedKey> keys = ChangedKey.of(plan.sources().get(source), changed, key -> true);
            if (keys == null) {
                return null;
            }
            for (ChangedKey key : keys) {
                if (isLate(++done, deadline)) {
                    return ofKeys(all(snapshot, null), changed);
                }
                if (!plan.sources().get(source).optional()) {
                    addRequired(snapshot, source, key, affected);
                } else if (!addOptional(snapshot, source, key, affected, deadline)) {
                    return isLate(affected.groups().size(), deadline) ? ofKeys(all(snapshot, null), changed) : null;
                }
            }
        }
        Map<Object, Set<Member>> members = members(snapshot, affected);
        return members == null ? null : new Changes(affected, members);
    }

    /** Returns whether single lookups should give way to the complete query. */
    boolean isLate(int lookups, long deadline) {
        return lookups > ALWAYS_BY_KEY && run.clock().getAsLong() - deadline > 0;
    }

    long completeNanos() {
        return nanosPerRow * (groups.size() + STATEMENT_ROWS);
    }

    int maxKeys() {
        return Math.max(ChangedRows.MAX_TRACED, groups.size() / PART);
    }

    /** Returns the positions of the tables, the required ones first. */
    private List<Integer> sources() {
        List<Integer> sources = new ArrayList<>(layout.required());
        sources.addAll(layout.optional());
        return sources;
    }

    /** Picks from the complete state what looking up the keys would have found, with the same order and causes. */
    private @Nullable Changes ofKeys(Changes all, ChangedRows changed) {
        GroupMembership now = new GroupMembership();
        all.members().forEach(now::set);
        Affected affected = new Affected();
        Map<Object, Set<Member>> members = new HashMap<>();
        for (int source : sources()) {
            List<ChangedKey> keys = ChangedKey.of(
                    plan.sources().get(source),
                    changed,
                    key -> joined == null
                            ? all.affected().contains(key)
                            : joined.contains(source, key) || now.contains(source, key));
            if (keys == null) {
                return null;
            }
            for (ChangedKey key : keys) {
                List<Object> found = new ArrayList<>(
                        joined == null ? List.of(key.canonical()) : joined.groupsOf(source, key.canonical()));
                found.addAll(now.groupsOf(source, key.canonical()));
                for (Object group : found) {
                    Affected.Group read = all.affected().groups().get(group);
                    affected.add(group, read == null ? List.of() : read.rows(), key.change());
                    Set<Member> rows = new LinkedHashSet<>();
                    all.members().getOrDefault(group, Set.of()).forEach(member -> rows.add(member.copy()));
                    members.put(group, rows);
                }
            }
        }
        return new Changes(affected, members);
    }

    /** Stores the changes, with the entries that the owner has made of the rows of each affected group. */
    void keep(Changes changes, Map<Object, List<E>> entries) {
        entries.forEach((group, now) -> {
            if (now.isEmpty()) {
                groups.remove(group);
            } else {
                groups.put(group, List.copyOf(now));
            }
        });
        if (joined != null) {
            changes.members().forEach(joined::set);
        }
    }

    /**
     * Effect of changes.
     *
     * @param members table rows of each group
     */
    record Changes(Affected affected, Map<Object, Set<Member>> members) {}

    private void addRequired(Connection snapshot, int source, ChangedKey key, Affected affected) throws SQLException {
        Map<Object, List<@Nullable Object[]>> now = new LinkedHashMap<>();
        if (joined == null) {
            now.put(key.canonical(), new ArrayList<>(1));
        } else {
            joined.groupsOf(source, key.canonical()).forEach(group -> now.put(group, new ArrayList<>(1)));
        }
        List<Integer> restricted = List.of(source);
        run.each(snapshot, plan.of(restricted), key.values(), row -> now.computeIfAbsent(
                        layout.group(row), g -> new ArrayList<>(1))
                .add(row));
        if (plan.joinedSeparately()) {
            run.each(
                    snapshot,
                    plan.joinedOf(restricted),
                    key.values(),
                    row -> now.computeIfAbsent(joinedLayout.group(row), g -> new ArrayList<>(1)));
        }
        now.forEach((group, rows) -> affected.add(group, rows, key.change()));
    }

    /** @return false if a group cannot be looked up, or not in time */
    private boolean addOptional(Connection snapshot, int source, ChangedKey key, Affected affected, long deadline)
            throws SQLException {
        GroupMembership joined = Objects.requireNonNull(this.joined);
        Set<Object> found = new LinkedHashSet<>(joined.groupsOf(source, key.canonical()));
        List<Integer> restricted = List.of(source);
        if (plan.joinedSeparately()) {
            run.each(snapshot, plan.joinedOf(restricted), key.values(), row -> found.add(joinedLayout.group(row)));
        } else {
            run.each(snapshot, plan.of(restricted), key.values(), row -> found.add(layout.group(row)));
        }
        for (Object group : found) {
            List<@Nullable Object[]> rows = new ArrayList<>();
            if (!affected.contains(group)) {
                List<?> values = layout.values(group);
                if (values == null || isLate(affected.groups().size(), deadline)) {
                    return false;
                }
                run.each(snapshot, plan.of(layout.required()), values, rows::add);
            }
            affected.add(group, rows, key.change());
        }
        return true;
    }

    /** Returns the current table rows of the affected groups; null if one cannot be looked up. */
    private @Nullable Map<Object, Set<Member>> members(Connection snapshot, Affected affected) throws SQLException {
        Map<Object, Set<Member>> members = new HashMap<>();
        if (joined == null) {
            return members;
        }
        for (Map.Entry<Object, Affected.Group> group : affected.groups().entrySet()) {
            members.put(group.getKey(), new LinkedHashSet<>());
            if (plan.joinedSeparately()) {
                List<?> values = layout.values(group.getKey());
                if (values == null) {
                    return null;
                }
                run.each(
                        snapshot,
                        plan.joinedOf(layout.required()),
                        values,
                        row -> addMembers(joinedLayout, row, members));
            } else {
                group.getValue().rows().forEach(row -> addMembers(layout, row, members));
            }
        }
        return members;
    }

    private static void addMembers(KeyLayout layout, @Nullable Object[] row, Map<Object, Set<Member>> members) {
        Set<Member> group = members.computeIfAbsent(layout.group(row), g -> new LinkedHashSet<>());
        for (int source = 0; source < layout.sources().size(); source++) {
            if (layout.has(source, row)) {
                group.add(new Member(source, layout.key(source, row)));
            }
        }
    }
}
