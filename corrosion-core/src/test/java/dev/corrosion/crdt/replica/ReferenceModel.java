package dev.corrosion.crdt.replica;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.PackedKey;
import dev.corrosion.crdt.replica.ModelOp.RowKey;
import dev.corrosion.crdt.replica.ModelTable.Column;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Implements the conflict rules of docs/internals/crdt.md with plain maps, without SQLite, to predict the state of a store after
 * each step. It shares only the type of changes and the packing of keys with the code under test.
 */
final class ReferenceModel {

    private static final String SENTINEL = "-1";

    /** Thrown if the rules reject a statement or a merge, which then has no effect. */
    static final class RejectedException extends Exception {
        RejectedException(String why) {
            super(why);
        }
    }

    record Stamp(long colVersion, long version, ActorId site, long seq, String ts) {
        boolean isBefore(Stamp other) {
            if (site.equals(other.site)) {
                return version == other.version ? seq < other.seq : version < other.version;
            }
            return (ts + " " + other.ts).matches("(0|-?[1-9]\\d{0,17}) (0|-?[1-9]\\d{0,17})")
                    && Long.parseLong(ts) < Long.parseLong(other.ts);
        }
    }

    /** Existing or deleted row. The values of a deleted row are null. */
    static final class Row {
        final RowKey key;
        long rowid;

        @Nullable Map<String, @Nullable Object> values;

        final Map<String, Stamp> records = new TreeMap<>();

        Row(RowKey key) {
            this.key = key;
        }

        Row copy() {
            Row copy = new Row(key);
            copy.rowid = rowid;
            Map<String, @Nullable Object> have = values;
            copy.values = have == null ? null : new HashMap<>(have);
            copy.records.putAll(records);
            return copy;
        }

        /** Returns the causal length. */
        long cl() {
            Stamp sentinel = records.get(SENTINEL);
            return sentinel != null ? sentinel.colVersion() : records.isEmpty() ? 0 : 1;
        }
    }

    static final class TableState {
        ModelTable table;
        final Map<String, Row> rows = new TreeMap<>();

        TableState(ModelTable table) {
            this.table = table;
        }

        Row row(RowKey key) {
            return rows.computeIfAbsent(HexFormat.of().formatHex(key.packed()), packed -> new Row(key));
        }

        List<Row> live() {
            return rows.values().stream().filter(row -> row.values != null).toList();
        }
    }

    final ActorId self;
    private final boolean wholeVersions;
    final Map<String, TableState> tables = new LinkedHashMap<>();
    private final ModelParkedChanges parked = new ModelParkedChanges();
    long version;
    long seq;
    private String ts = "";

    /** @param wholeVersions whether to merge like nodes (rules D9 and A2) or like cr-sqlite (M12 and rejections) */
    ReferenceModel(ActorId self, boolean wholeVersions) {
        this.self = self;
        this.wholeVersions = wholeVersions;
    }

    /** Returns a copy of the state for this or another actor. */
    ReferenceModel copy(ActorId actor) {
        ReferenceModel copy = new ReferenceModel(actor, wholeVersions);
        copy.version = version;
        tables.forEach((name, state) -> copy.tables.put(name, new TableState(state.table)));
        copy.restore(snapshot());
        return copy;
    }

    void create(ModelTable table) {
        tables.put(table.name(), new TableState(table));
        mergeParked(table.name());
    }

    /** Adds a column. Existing rows get the default without a record (A1). */
    void addColumn(String table) {
        TableState state = state(table);
        Column added = state.table.later().get(0);
        state.table = state.table.withNextColumn();
        for (Row row : state.live()) {
            values(row).put(added.name(), added.type().store(added.defaultValue()));
        }
        mergeParked(table);
    }

    /** Merges the parked changes of a table whose columns are known now (A2). */
    private void mergeParked(String table) {
        try {
            for (Change change : parked.take(table, this::isKnown)) {
                merge(change);
            }
            createRows(List.copyOf(parked.snapshot().values()));
        } catch (RejectedException e) {
            throw new AssertionError(table, e);
        }
    }

    /** A cell of an unknown column says that its row exists (A2). */
    private void createRows(List<Change> changes) throws RejectedException {
        for (Change c : changes) {
            if (tables.containsKey(c.table())
                    && !isKnown(c)
                    && state(c.table()).row(key(c)).cl() != c.cl()) {
                merge(new Change(
                        c.table(), c.pk(), SENTINEL, null, c.cl(), c.dbVersion(), c.site(), c.cl(), c.seq(), c.ts()));
            }
        }
    }

    private static RowKey key(Change c) {
        List<Object> key = new ArrayList<>();
        PackedKey.unpack(c.pk()).forEach(value -> key.add(Objects.requireNonNull(value)));
        return new RowKey(key);
    }

    private boolean isKnown(Change c) {
        TableState state = tables.get(c.table());
        return state != null
                && (c.cid().equals(SENTINEL)
                        || state.table.columns().stream()
                                .anyMatch(column -> column.name().equals(c.cid())));
    }

    TableState state(String table) {
        TableState state = tables.get(table);
        if (state == null) {
            throw new AssertionError("no table " + table);
        }
        return state;
    }

    static Map<String, @Nullable Object> values(Row row) {
        Map<String, @Nullable Object> values = row.values;
        if (values == null) {
            throw new AssertionError("the table does not have " + row.key);
        }
        return values;
    }

    // local transactions

    void begin(String timestamp) {
        seq = 0;
        ts = timestamp;
    }

    /** Returns the next seq (V2, V3). */
    long nextSeq() {
        return seq++;
    }

    Stamp stamp(long colVersion) {
        return new Stamp(colVersion, version + 1, self, nextSeq(), ts);
    }

    /** Records one more write of a cell (L1, L2). */
    void record(Row row, String column) {
        Stamp old = row.records.get(column);
        row.records.put(column, stamp(old == null ? 1 : old.colVersion() + 1));
    }

    /** Moves the parked cells of a row's present life to another row (L10). */
    void moveParked(String table, Row from, long life, Row to) {
        for (Change c : parked.snapshot().values()) {
            if (c.table().equals(table) && Arrays.equals(c.pk(), from.key.packed()) && c.cl() == life) {
                parked.keep(new Change(
                        table,
                        to.key.packed(),
                        c.cid(),
                        c.val(),
                        c.colVersion() + 1,
                        version + 1,
                        self,
                        to.cl(),
                        nextSeq(),
                        ts));
            }
        }
    }

    record Saved(Map<String, Map<String, Row>> rows, Map<String, Change> parked) {}

    /** Returns the state that a rollback restores, which is everything but the seqs (V5). */
    Saved snapshot() {
        Map<String, Map<String, Row>> copy = new HashMap<>();
        tables.forEach((name, state) -> {
            Map<String, Row> rows = new TreeMap<>();
            state.rows.forEach((key, row) -> rows.put(key, row.copy()));
            copy.put(name, rows);
        });
        return new Saved(copy, parked.snapshot());
    }

    void restore(Saved snapshot) {
        parked.restore(snapshot.parked());
        tables.forEach((name, state) -> {
            state.rows.clear();
            snapshot.rows().getOrDefault(name, Map.of()).forEach((key, row) -> state.rows.put(key, row.copy()));
        });
    }

    /** Replaces the seqs in an own version by those of the store. */
    void renumber(long of, Map<Long, Long> seqs) {
        parked.renumber(self, of, seqs);
        tables.values().forEach(state -> state.rows
                .values()
                .forEach(row -> row.records.replaceAll(
                        (column, old) -> old.version() == of && old.site().equals(self) && seqs.containsKey(old.seq())
                                ? new Stamp(
                                        old.colVersion(), of, self, seqs.getOrDefault(old.seq(), old.seq()), old.ts())
                                : old)));
    }

    // merging

    /**
     * Merges the changes one by one and returns for each whether it had an effect. If one is rejected, none has an
     * effect.
     */
    List<Boolean> merge(List<Change> changes) throws RejectedException {
        Saved before = snapshot();
        List<Boolean> impact = new ArrayList<>();
        try {
            for (Change change : changes) {
                impact.add(merge(change));
            }
            createRows(changes);
            return impact;
        } catch (RejectedException e) {
            restore(before);
            throw e;
        }
    }

    private boolean merge(Change c) throws RejectedException {
        if (wholeVersions && !isKnown(c)) {
            return parked.keep(c); // A2
        }
        TableState state = tables.get(c.table());
        if (state == null) {
            throw new RejectedException("no table " + c.table());
        }
        Row row = state.row(key(c));
        long local = row.cl();
        Stamp delivered = new Stamp(c.colVersion(), c.dbVersion(), c.site(), c.seq(), c.ts());
        if (c.cl() < local) {
            return false; // M5
        }
        if (c.cl() % 2 == 0) {
            return mergeDeletion(row, c, local, delivered);
        }
        if (c.cid().equals(SENTINEL)) {
            if (c.cl() == local) {
                if (wholeVersions
                        && (hasLostInsert(row) || row.records.values().stream().allMatch(delivered::isBefore))) {
                    row.records.put(SENTINEL, delivered); // R8
                }
                return false; // M13
            }
            recreate(state, row);
            row.records.put(SENTINEL, delivered);
            return true;
        }
        Column column = state.table.columns().stream()
                .filter(one -> one.name().equals(c.cid()))
                .findFirst()
                .orElseThrow(() -> new RejectedException("no column " + c.cid())); // A2
        boolean newLife = c.cl() > local;
        if (newLife && (local > 0 || c.cl() > 1)) { // M11
            recreate(state, row);
            row.records.put(SENTINEL, new Stamp(c.cl(), c.dbVersion(), c.site(), c.seq(), c.ts()));
        }
        if (!newLife && !wins(row, c)) {
            return false;
        }
        if (!column.accepts(c.val())) {
            throw new RejectedException("the column does not take the value"); // M16
        }
        insertIfAbsent(state, row);
        values(row).put(c.cid(), c.val());
        row.records.put(c.cid(), delivered);
        Stamp sentinel = row.records.get(SENTINEL);
        if (wholeVersions
                && c.cl() == 1
                && c.colVersion() == 1
                && sentinel != null
                && delivered.isBefore(sentinel)
                && !(sentinel.site().equals(c.site()) && sentinel.version() == c.dbVersion())) {
            row.records.remove(SENTINEL); // R8
        }
        return true;
    }

    private static boolean hasLostInsert(Row row) {
        Map<String, Stamp> cells = new TreeMap<>(row.records);
        Stamp sentinel = cells.remove(SENTINEL);
        return cells.values().stream().noneMatch(cell -> cell.colVersion() == 1)
                && (sentinel == null
                        || cells.values().stream()
                                .anyMatch(cell -> sentinel.equals(new Stamp(
                                        sentinel.colVersion(), cell.version(), cell.site(), cell.seq(), cell.ts()))));
    }

    /** Merges a deletion (M6 to M9). */
    private static boolean mergeDeletion(Row row, Change c, long local, Stamp delivered) {
        if (c.cl() == local) {
            Stamp mine = Objects.requireNonNull(row.records.get(SENTINEL));
            if (Arrays.compareUnsigned(c.site().bytes(), mine.site().bytes()) > 0) {
                row.records.put(SENTINEL, delivered);
            }
            return false;
        }
        row.values = null;
        row.records.clear();
        row.records.put(SENTINEL, delivered);
        return true;
    }

    /**
     * Creates a row again. Cells from before the deletion keep their values, but lose to any change (M10, M12); with
     * whole versions, they are removed (D9).
     */
    private void recreate(TableState state, Row row) {
        if (wholeVersions) {
            row.values = null;
            row.records.clear();
        }
        insertIfAbsent(state, row);
        row.records.replaceAll((column, old) ->
                column.equals(SENTINEL) ? old : new Stamp(0, old.version(), old.site(), old.seq(), old.ts()));
    }

    /** Inserts a row with default values if it does not exist (M1). */
    static void insertIfAbsent(TableState state, Row row) {
        if (row.values == null) {
            row.rowid = nextRowid(state);
            row.values = state.table.defaults();
        }
    }

    static long nextRowid(TableState state) {
        return state.live().stream().mapToLong(row -> row.rowid).max().orElse(0) + 1;
    }

    /** Returns whether a change wins against the present cell (M2, M3, M4). */
    private static boolean wins(Row row, Change c) {
        Stamp mine = row.records.get(c.cid());
        if (mine == null) {
            return true;
        }
        if (c.colVersion() != mine.colVersion()) {
            return c.colVersion() > mine.colVersion();
        }
        int order = compare(c.val(), values(row).get(c.cid()));
        return order != 0
                ? order > 0
                : Arrays.compareUnsigned(c.site().bytes(), mine.site().bytes()) > 0;
    }

    /** Compares values to resolve a conflict: first by type, in the order NULL, BLOB, TEXT, REAL, INTEGER. */
    static int compare(@Nullable Object a, @Nullable Object b) {
        List<Class<?>> order = List.of(Void.class, byte[].class, String.class, Double.class, Long.class);
        int types = Integer.compare(
                order.indexOf(a == null ? Void.class : a.getClass()),
                order.indexOf(b == null ? Void.class : b.getClass()));
        if (types != 0 || a == null || b == null) {
            return types;
        }
        if (a instanceof Long x) {
            return x.compareTo((Long) b);
        }
        if (a instanceof Double x) {
            return x.compareTo((Double) b);
        }
        return Arrays.compareUnsigned(bytes(a), bytes(b));
    }

    private static byte[] bytes(Object value) {
        return value instanceof String text ? text.getBytes(StandardCharsets.UTF_8) : (byte[]) value;
    }

    // state visible to other nodes

    /** Returns one change per record, with the present value of the table (R1, R2). */
    List<Change> changes() {
        List<Change> changes = new ArrayList<>();
        tables.forEach((name, state) -> state.rows
                .values()
                .forEach(row -> row.records.forEach((column, record) -> {
                    Map<String, @Nullable Object> values = row.values;
                    changes.add(new Change(
                            name,
                            row.key.packed(),
                            column,
                            values == null ? null : values.get(column),
                            record.colVersion(),
                            record.version(),
                            record.site(),
                            row.cl(),
                            record.seq(),
                            record.ts()));
                })));
        changes.addAll(parked.relayed(this::causalLength));
        return changes;
    }

    private long causalLength(Change c) {
        TableState state = tables.get(c.table());
        Row row = state == null ? null : state.rows.get(HexFormat.of().formatHex(c.pk()));
        return row == null ? 0 : row.cl();
    }

    /** Returns the sorted rows of all tables as text. */
    Map<String, List<String>> rows() {
        Map<String, List<String>> all = new TreeMap<>();
        tables.forEach((name, state) -> all.put(
                name,
                state.live().stream()
                        .map(row -> row(state.table, row))
                        .sorted(Comparator.naturalOrder())
                        .toList()));
        return all;
    }

    private static String row(ModelTable table, Row row) {
        List<@Nullable Object> shown = new ArrayList<>(row.key.values());
        table.columns().forEach(column -> shown.add(values(row).get(column.name())));
        if (table.generated()) {
            shown.add(typeof(values(row).get(table.columns().get(0).name())));
        }
        return SiteState.row(shown);
    }

    private static String typeof(@Nullable Object value) {
        if (value == null) {
            return "null";
        }
        if (value instanceof byte[]) {
            return "blob";
        }
        return value instanceof String ? "text" : value instanceof Long ? "integer" : "real";
    }
}
