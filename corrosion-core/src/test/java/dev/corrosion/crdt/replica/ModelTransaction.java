package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.replica.ModelOp.Delete;
import dev.corrosion.crdt.replica.ModelOp.Insert;
import dev.corrosion.crdt.replica.ModelOp.Move;
import dev.corrosion.crdt.replica.ModelOp.OnConflict;
import dev.corrosion.crdt.replica.ModelOp.RollbackTo;
import dev.corrosion.crdt.replica.ModelOp.RowKey;
import dev.corrosion.crdt.replica.ModelOp.Savepoint;
import dev.corrosion.crdt.replica.ModelOp.Update;
import dev.corrosion.crdt.replica.ModelOp.Where;
import dev.corrosion.crdt.replica.ModelTable.Column;
import dev.corrosion.crdt.replica.ReferenceModel.RejectedException;
import dev.corrosion.crdt.replica.ReferenceModel.Row;
import dev.corrosion.crdt.replica.ReferenceModel.Saved;
import dev.corrosion.crdt.replica.ReferenceModel.Stamp;
import dev.corrosion.crdt.replica.ReferenceModel.TableState;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Executes local writes in the reference model, by the rules L1 to L21. */
final class ModelTransaction {

    private final ReferenceModel model;
    private final Saved start;
    private @Nullable Saved savepoint;
    private boolean undone;

    ModelTransaction(ReferenceModel model, String ts) {
        this.model = model;
        this.start = model.snapshot();
        model.begin(ts);
    }

    /** Returns whether the transaction went on after a failed statement or a rollback to a savepoint. */
    boolean undone() {
        return undone;
    }

    void rollBack() {
        model.restore(start);
    }

    /** Executes a statement and returns whether it succeeded. A failed statement only uses up seqs. */
    boolean execute(ModelOp op) {
        if (op instanceof Savepoint) {
            savepoint = model.snapshot();
            return true;
        }
        if (op instanceof RollbackTo) {
            model.restore(Objects.requireNonNull(savepoint));
            undone = true;
            return true;
        }
        Saved before = model.snapshot();
        try {
            apply(op);
            return true;
        } catch (RejectedException e) {
            model.restore(before);
            undone = true;
            return false;
        }
    }

    private void apply(ModelOp op) throws RejectedException {
        if (op instanceof Insert insert) {
            TableState state = model.state(insert.table());
            for (int i = 0; i < insert.keys().size(); i++) {
                insert(state, insert.keys().get(i), insert.rows().get(i).of(), insert);
            }
        } else if (op instanceof Update update) {
            TableState state = model.state(update.table());
            for (Row row : matching(state, update.where())) {
                update(state, row, update.set().of());
            }
        } else if (op instanceof Delete delete) {
            for (Row row : matching(model.state(delete.table()), delete.where())) {
                delete(row);
            }
        } else if (op instanceof Move move) {
            move(model.state(move.table()), move);
        }
    }

    private void insert(TableState state, RowKey key, Map<String, @Nullable Object> named, Insert how)
            throws RejectedException {
        Map<String, @Nullable Object> values = state.table.defaults();
        named.forEach((column, value) ->
                values.put(column, state.table.column(column).type().store(value)));
        if (how.onConflict() == OnConflict.REPLACE) {
            defaultForNull(state, values);
        }
        Row row = state.row(key);
        boolean exists = row.values != null;
        long rowid = ReferenceModel.nextRowid(state); // chosen before a conflicting row is deleted
        if (how.onConflict() == OnConflict.IGNORE && (exists || !fits(state, values))) {
            return;
        }
        require(state, values);
        if (exists) {
            switch (how.onConflict()) {
                case REPLACE -> delete(row); // L5
                case UPSERT -> {
                    update(state, row, how.upsert().of()); // L4
                    return;
                }
                case ABORT, IGNORE -> throw new RejectedException("the key is taken");
            }
        }
        row.rowid = rowid;
        row.values = values;
        if (state.table.columns().isEmpty()) {
            raiseToOdd(row); // L12
            return;
        }
        if (row.records.containsKey("-1")) {
            raiseToOdd(row); // L8
        }
        state.table.columns().forEach(column -> model.record(row, column.name())); // L1
    }

    /** Deletes a row (L7). */
    private void delete(Row row) {
        Stamp sentinel = row.records.get("-1");
        Stamp dead = model.stamp(sentinel == null ? 2 : sentinel.colVersion() + 1);
        row.records.clear();
        row.records.put("-1", dead);
        row.values = null;
    }

    private void raiseToOdd(Row row) {
        Stamp old = row.records.get("-1");
        long cl = old == null ? 0 : old.colVersion();
        row.records.put("-1", model.stamp(cl % 2 == 0 ? cl + 1 : cl + 2));
    }

    /** Updates a row (L2, L3, L17). */
    private void update(TableState state, Row row, Map<String, @Nullable Object> set) throws RejectedException {
        Map<String, @Nullable Object> old = present(row);
        set(state, row, set, false);
        recordChanged(state, row, old);
    }

    private static Map<String, @Nullable Object> present(Row row) {
        return new HashMap<>(ReferenceModel.values(row));
    }

    private void recordChanged(TableState state, Row row, Map<String, @Nullable Object> old) {
        for (Column column : state.table.columns()) {
            Object now = ReferenceModel.values(row).get(column.name());
            if (ReferenceModel.compare(now, old.get(column.name())) != 0) {
                model.record(row, column.name());
            }
        }
    }

    private static void set(TableState state, Row row, Map<String, @Nullable Object> set, boolean replace)
            throws RejectedException {
        Map<String, @Nullable Object> values = ReferenceModel.values(row);
        set.forEach((column, value) ->
                values.put(column, state.table.column(column).type().store(value)));
        if (replace) {
            defaultForNull(state, values);
        }
        require(state, values);
    }

    /** Changes the key of a row (L10, L11). */
    private void move(TableState state, Move move) throws RejectedException {
        Row from = state.row(move.from());
        if (from.values == null) {
            return;
        }
        Row to = state.row(move.to());
        Map<String, @Nullable Object> old = present(from);
        set(state, from, move.set().of(), move.replace());
        if (to == from) {
            recordChanged(state, from, old);
            return;
        }
        if (to.values != null) {
            if (!move.replace()) {
                throw new RejectedException("the key is taken");
            }
            delete(to);
        }
        to.values = from.values;
        to.rowid = from.rowid;
        from.values = null;
        long life = from.cl();
        Stamp sentinel = from.records.get("-1");
        from.records.put("-1", model.stamp(sentinel == null ? 2 : sentinel.colVersion() + 1));
        raiseToOdd(to);
        for (Column column : state.table.columns()) {
            Stamp moved = from.records.remove(column.name());
            Stamp stamp = model.stamp(moved == null ? 0 : moved.colVersion() + 1);
            if (moved != null) {
                to.records.put(column.name(), stamp);
            }
        }
        model.moveParked(state.table.name(), from, life, to);
        recordChanged(state, to, old);
    }

    /** Replaces each forbidden NULL by the default, like INSERT OR REPLACE and UPDATE OR REPLACE. */
    private static void defaultForNull(TableState state, Map<String, @Nullable Object> values) {
        for (Column column : state.table.columns()) {
            if (column.notNull() && values.get(column.name()) == null) {
                values.put(column.name(), column.type().store(column.defaultValue()));
            }
        }
    }

    private static boolean fits(TableState state, Map<String, @Nullable Object> values) {
        return state.table.columns().stream().allMatch(column -> column.accepts(values.get(column.name())));
    }

    private static void require(TableState state, Map<String, @Nullable Object> values) throws RejectedException {
        if (!fits(state, values)) {
            throw new RejectedException("the row violates a constraint");
        }
    }

    /** Returns the selected rows in the order in which SQLite visits them (L21). */
    private static List<Row> matching(TableState state, Where where) {
        Comparator<Row> order = state.table.withoutRowid() || state.table.keyIsRowid()
                ? (a, b) -> compareKeys(a.key, b.key)
                : Comparator.comparingLong(row -> row.rowid);
        Predicate<Row> matches = row -> {
            if (where.key() != null) {
                return row == state.row(where.key());
            }
            String column = where.column();
            return column == null || sameInSqlite(ReferenceModel.values(row).get(column), where.value());
        };
        return state.live().stream().filter(matches).sorted(order).toList();
    }

    private static boolean sameInSqlite(@Nullable Object a, @Nullable Object b) {
        if (a instanceof Number x && b instanceof Number y) {
            boolean finite = !Double.isInfinite(x.doubleValue()) && !Double.isInfinite(y.doubleValue());
            return finite ? exact(x).compareTo(exact(y)) == 0 : x.doubleValue() == y.doubleValue();
        }
        return ReferenceModel.compare(a, b) == 0;
    }

    private static BigDecimal exact(Number number) {
        return number instanceof Double real ? new BigDecimal(real) : BigDecimal.valueOf(number.longValue());
    }

    private static int compareKeys(RowKey a, RowKey b) {
        for (int i = 0; i < a.values().size(); i++) {
            int order = ReferenceModel.compare(a.values().get(i), b.values().get(i));
            if (order != 0) {
                return order;
            }
        }
        return 0;
    }
}
