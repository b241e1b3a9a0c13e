package dev.corrosion.node.tombstones;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.ScanPosition;
import dev.corrosion.crdt.TombstoneBatch;
import dev.corrosion.crdt.replica.Tombstones;
import dev.corrosion.ledger.Horizon;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One collection, divided into short steps between which other transactions run. It reads all row records twice. The
 * first pass finds out how far the horizon must reach; then the horizon moves once, because it is exchanged with peers;
 * the second pass deletes what the horizon covers. Then the next epoch begins.
 *
 * <p>Changes between two steps are safe. A row that is deleted meanwhile, or again, has a version beyond the point, and
 * a row that exists again is no tombstone. What the first pass has not seen is not covered by its result and stays
 * until the next epoch.
 */
final class TombstoneSweep {

    /** Row records read, and tombstones deleted, by one step at most. */
    static final int RECORDS = 500;

    /** A step, which runs on the writer thread in its own transaction. If it fails, the collection fails. */
    interface Step {
        Done run(Tombstones tombstones) throws SQLException;
    }

    /**
     * Result of a step.
     *
     * @param dropped number of deleted tombstones
     * @param next next step; null at the end, or if the rule no longer allows the collection
     */
    record Done(int dropped, @Nullable Step next) {}

    private final Map<ActorId, Long> point;
    private final Supplier<@Nullable Map<ActorId, Long>> collectable;
    private final TombstoneRule rule;
    private final Supplier<TombstoneEpoch> beginEpoch;
    private final int records;

    /**
     * Creates the collection of one epoch.
     *
     * @param point point of the epoch
     * @param collectable returns the point up to which may be collected now, or null
     * @param rule receives the new horizon
     * @param beginEpoch begins the next epoch
     */
    TombstoneSweep(
            Map<ActorId, Long> point,
            Supplier<@Nullable Map<ActorId, Long>> collectable,
            TombstoneRule rule,
            Supplier<TombstoneEpoch> beginEpoch) {
        this(point, collectable, rule, beginEpoch, RECORDS);
    }

    /** Creates a collection with another number of records per step. */
    TombstoneSweep(
            Map<ActorId, Long> point,
            Supplier<@Nullable Map<ActorId, Long>> collectable,
            TombstoneRule rule,
            Supplier<TombstoneEpoch> beginEpoch,
            int records) {
        this.point = Collections.unmodifiableMap(new TreeMap<>(point));
        this.collectable = collectable;
        this.rule = rule;
        this.beginEpoch = beginEpoch;
        this.records = records;
    }

    Step first() {
        return reach(Horizon.NONE, ScanPosition.START);
    }

    private Step reach(Horizon before, ScanPosition from) {
        return tombstones -> {
            TombstoneBatch<Horizon> batch = tombstones.reach(point, from, records);
            Horizon reach = before.join(batch.found());
            ScanPosition next = batch.next();
            return new Done(0, next == null ? extend(reach) : reach(reach, next));
        };
    }

    /** The rule is asked again on this thread, which also merges the changes of peers. */
    private Step extend(Horizon reach) {
        return tombstones -> {
            if (!point.equals(collectable.get())) {
                return new Done(0, null);
            }
            Horizon dated = rule.horizon().dated(reach);
            tombstones.extend(dated);
            rule.extended(dated, false);
            return new Done(0, drop(reach, ScanPosition.START));
        };
    }

    private Step drop(Horizon covered, ScanPosition from) {
        return tombstones -> {
            TombstoneBatch<Integer> batch = tombstones.drop(covered, from, records);
            ScanPosition next = batch.next();
            return new Done(batch.found(), next == null ? this::begin : drop(covered, next));
        };
    }

    private Done begin(Tombstones tombstones) throws SQLException {
        TombstoneEpoch begun = beginEpoch.get();
        tombstones.keep(new Tombstones.Epoch(begun.point(), begun.startedAt()));
        return new Done(0, null);
    }
}
