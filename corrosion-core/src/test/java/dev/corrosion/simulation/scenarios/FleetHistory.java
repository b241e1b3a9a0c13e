package dev.corrosion.simulation.scenarios;

import dev.corrosion.ActorId;
import dev.corrosion.NodeStatus;
import dev.corrosion.Row;
import dev.corrosion.simulation.simulator.NodeRun;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What the applications of a fleet have written, as their own statements returned it.
 *
 * <p>A value is {@link #STEP} times the time at which its write counts (W1), plus the number of its transaction. So each value
 * names its writer, and the conflict rules come down to this: the largest value wins, and a deletion wins over all.
 */
final class FleetHistory {

    static final long STEP = 1_000_000;

    record Key(String table, long id) {
        @Override
        public String toString() {
            return table + "[" + id + "]";
        }
    }

    enum Kind {
        INSERT,
        UPDATE,
        DELETE
    }

    /** Effect of a statement on one row. */
    record Effect(Kind kind, Key key, Map<String, Long> values) {}

    /** Acknowledged transaction. */
    record Write(long number, NodeRun process, ActorId actor, long version, List<Effect> effects) {

        boolean isIn(Map<ActorId, NodeStatus.Versions> versions) {
            NodeStatus.Versions held = versions.get(actor);
            return held != null
                    && held.head() >= version
                    && held.gaps().stream().noneMatch(gap -> gap.first() <= version && version <= gap.last());
        }

        @Override
        public String toString() {
            return "write " + number + " (version " + version + " of " + actor.shortId() + ", " + process.machine()
                    + ")";
        }
    }

    private final Map<Long, Write> writes = new LinkedHashMap<>();
    private final Map<Key, List<String>> inserted = new HashMap<>();
    private final Set<Key> deleted = new HashSet<>();
    private final Set<Key> uncertain = new HashSet<>();

    /** Records a statement before it runs, since its effect is visible before it is acknowledged. */
    void submitted(Kind kind, Key key, List<String> columns) {
        if (kind == Kind.INSERT) {
            inserted.put(key, columns);
        } else if (kind == Kind.DELETE) {
            deleted.add(key);
        }
    }

    void acknowledged(Write write) {
        writes.put(write.number(), write);
    }

    /** Records that a write to this row may be lost by the documented rules. The row must still be whole. */
    void mayBeLost(Key key) {
        uncertain.add(key);
    }

    boolean isCertain(Key key) {
        return !uncertain.contains(key);
    }

    int uncertainRows() {
        return uncertain.size();
    }

    int rows() {
        return inserted.size();
    }

    Collection<Write> writes() {
        return writes.values();
    }

    /** Returns the transaction that wrote a value or created a key; null if it is not acknowledged. */
    @Nullable Write writerOf(long value) {
        return writes.get(value % STEP);
    }

    /** Returns whether a row has a value in each of its columns that its insert wrote. */
    boolean isWhole(String table, Row row) {
        List<String> columns = inserted.get(new Key(table, row.getLong("id")));
        return columns != null
                && columns.stream().allMatch(column -> !row.columns().contains(column) || row.get(column) != null);
    }

    /** Returns whether a view lacks an effect, and also whatever may have overwritten it. */
    boolean isMissing(Effect effect, FleetView view) {
        Key key = effect.key();
        if (!view.tables().contains(key.table())
                || !isCertain(key)
                || key.table().equals(FleetTable.SLOTS.name())) {
            return false;
        }
        Row row = view.rows().get(key);
        if (row == null) {
            return !deleted.contains(key);
        }
        return effect.kind() == Kind.DELETE
                || effect.values().entrySet().stream()
                        .anyMatch(cell -> row.columns().contains(cell.getKey())
                                && !(row.get(cell.getKey()) instanceof Long value && value >= cell.getValue()));
    }

    /** Passes on each effect of these writes that a view lacks, with a description. */
    void forEachMissing(FleetView view, Predicate<Write> due, BiConsumer<Effect, String> missing) {
        for (Write write : writes.values()) {
            if (due.test(write)) {
                for (Effect effect : write.effects()) {
                    if (isMissing(effect, view)) {
                        missing.accept(
                                effect, "has " + view.rows().get(effect.key()) + " despite " + effect + " of " + write);
                    }
                }
            }
        }
    }
}
