package dev.corrosion.crdt.replica;

import dev.corrosion.CorrosionException;
import dev.corrosion.crdt.PackedKey;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.sql.SqlConsumer;
import dev.corrosion.sql.UnicodeText;
import dev.corrosion.store.sqlite.ConnectionFactory;
import dev.corrosion.store.sqlite.IncrementNotes;
import dev.corrosion.store.sqlite.SizeLimits;
import dev.corrosion.store.sqlite.UserSql;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.sqlite.Function;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteLimits;
import org.sqlite.core.Codes;

/**
 * The running local transaction, and the SQL functions through which the triggers read its version, seq and timestamp.
 * Writer thread only.
 */
final class LocalWrites {

    /** Timestamp of rows that existed before their table was replicated. */
    static final String NO_TIMESTAMP = "0";

    /**
     * Largest row that may be written. A change is sent in one piece, so its value and the key of its row must fit into
     * a message; the rest is reserved for what SQLite itself adds to a row.
     */
    private static final int MAX_ROW_BYTES = SizeLimits.MAX_VALUE_BYTES + (64 << 10);

    /** SQL function that is true, and lets the further writes of its transaction count as old ones (W5). */
    private static final String BACKDATE = "corrosion_backdate";

    /** Records from which a transaction gets a larger cache. */
    private static final int MANY_RECORDS = 10_000;

    private static final NodeLog log = new NodeLog(LocalWrites.class);

    private final ReplicatedTables catalog;
    private final HiddenRows hidden;
    private final Set<Long> tables = new HashSet<>();
    private final Set<Integer> justIncremented = new HashSet<>();
    private @Nullable SQLiteConnection limits;
    private boolean active;
    private boolean merging;
    private boolean skipsTriggers;
    private boolean hasMoved;
    private boolean hasOverwritten;
    private boolean hasDeleted;
    private boolean hasIncremented;
    private boolean continuesLife;
    private Timestamp ts = Timestamp.of(NO_TIMESTAMP);
    private long micros;
    private long lastTable = -1;
    private long version;
    private long seq;
    private long records;
    private long ownRecords;
    private long maxOwnRecords;

    LocalWrites(ReplicatedTables catalog, HiddenRows hidden) {
        this.hidden = hidden;
        this.catalog = catalog;
    }

    void register(Connection connection) throws SQLException {
        limits = (SQLiteConnection) connection;
        int perStatement = Function.FLAG_DETERMINISTIC;
        Function.create(connection, Triggers.RECORDING, new Call(f -> f.number(skipsTriggers ? 0 : recording())), 0, 0);
        Function.create(connection, Triggers.RECORDING, new Call(f -> f.number(recording(f))), 3, 0);
        IncrementNotes notes = UserSql.increments(connection);
        Function.create(connection, Triggers.LOCAL, new Call(f -> f.number(beginRow(notes))), 0, 0);
        Function.create(connection, Triggers.ADDING, new Call(f -> f.number(notes.isEmpty() ? 0 : 1)), 0, 0);
        Function.create(connection, Triggers.WRITTEN, new Call(f -> f.number(written(f))), 2, 0);
        Function.create(connection, Triggers.VERSION, new Call(f -> f.number(version)), 0, perStatement);
        Function.create(connection, Triggers.NOW, new Call(f -> f.number(micros)), 0, perStatement);
        Function.create(connection, Triggers.REPLACED, new Call(this::replaced), -1, 0);
        Function.create(connection, Triggers.MOVED, new Call(this::moved), -1, Function.FLAG_DETERMINISTIC);
        Function.create(connection, Triggers.PACKED, new Call(f -> f.blob(PackedKey.pack(f.values()))), -1, 0);
        Function.create(connection, Triggers.CONTINUED, new Call(this::continued), 1, 0);
        Function.create(connection, BACKDATE, new Call(this::backdate), 0, 0);
        Function.create(connection, Triggers.TS, new Call(f -> f.timestamp(ts)), 0, perStatement);
        Function.create(connection, Triggers.SEQ, new Call(f -> f.number(nextSeq(f.argument(0), f.argument(1)))), 2, 0);
    }

    /** Begins a transaction whose timestamp is the time in milliseconds since 1970, in decimal. */
    void begin(Instant now, long version) {
        begin(Long.toString(now.toEpochMilli()), version);
        this.micros = TimeUnit.SECONDS.toMicros(now.getEpochSecond()) + now.get(ChronoField.MICRO_OF_SECOND);
    }

    /** @param version version that the transaction becomes if it records something */
    void begin(String ts, long version) {
        this.micros = 0;
        limit(MAX_ROW_BYTES);
        this.active = true;
        this.skipsTriggers = false;
        this.hasMoved = false;
        this.hasOverwritten = false;
        this.hasDeleted = false;
        this.hasIncremented = false;
        this.ts = Timestamp.of(ts);
        this.version = version;
        this.seq = 0;
        this.ownRecords = 0;
        this.maxOwnRecords = Long.MAX_VALUE;
        this.lastTable = -1;
        tables.clear();
    }

    void end() {
        if (active) {
            limit(SizeLimits.MAX_ROW_BYTES);
        }
        active = false;
        merging = false;
        skipsTriggers = false;
    }

    void skipTriggers() {
        skipsTriggers = true;
    }

    boolean skipsTriggers() {
        return skipsTriggers;
    }

    private void limit(int bytes) {
        try {
            Objects.requireNonNull(limits).setLimit(SQLiteLimits.SQLITE_LIMIT_LENGTH, bytes);
        } catch (SQLException e) {
            throw new CorrosionException("the connection is not open: " + e, e);
        }
    }

    void merging(boolean merging) {
        this.merging = merging;
    }

    boolean isActive() {
        return active;
    }

    long version() {
        return version;
    }

    /** Returns whether a seq was assigned, even if its use was rolled back since. */
    boolean recorded() {
        return seq > 0;
    }

    /** Returns the number of assigned seqs. */
    long seqs() {
        return seq;
    }

    /** Returns the number of records that this transaction has begun to write, even if they were rolled back since. */
    long ownRecords() {
        return ownRecords;
    }

    void limitOwnRecords(long max) {
        maxOwnRecords = max;
    }

    Set<Long> tables() {
        return tables;
    }

    private void replaced(Call key) throws SQLException {
        hidden.changed();
        hasDeleted = true;
        key.blob(PackedKey.pack(key.values()));
    }

    /** Returns whether a key was changed, which is the only local write that adds {@link ParkedChanges}. */
    boolean hasMoved() {
        return hasMoved;
    }

    /** Returns whether a row was updated or deleted. A change of its key need not count. */
    boolean hasOverwritten() {
        return hasOverwritten;
    }

    /** Returns whether a row was deleted, replaced or given another key. */
    boolean hasDeleted() {
        return hasDeleted;
    }

    boolean hasIncremented() {
        return hasIncremented;
    }

    /** Returns the numbers of the columns whose increments are already recorded for the row of the running trigger. */
    Set<Integer> justIncremented() {
        return justIncremented;
    }

    /** Returns the first of the two seqs of an increment. */
    long increment(long table) throws SQLException {
        hasIncremented = true;
        hasOverwritten = true;
        return nextSeq(table, 2);
    }

    String timestamp() {
        return ts.text();
    }

    long micros() {
        return micros;
    }

    private long beginRow(IncrementNotes notes) throws SQLException {
        continuesLife = false;
        if (!justIncremented.isEmpty()) {
            justIncremented.clear();
        }
        return recording() == 0 ? 0 : notes.isEmpty() ? 1 : Triggers.WITH_INCREMENTS;
    }

    private void moved(Call key) throws SQLException {
        hasMoved = true;
        key.blob(PackedKey.pack(key.values()));
    }

    /** Returns whether the row of the running trigger continues a life that its transaction has ended (W2). */
    boolean continuesLife() {
        return continuesLife;
    }

    private void continued(Call call) throws SQLException {
        continuesLife = true;
        call.number(call.argument(0));
    }

    private void backdate(Call call) throws SQLException {
        micros = 0;
        call.number(1);
    }

    private long recording() throws SQLException {
        if (merging) {
            return 0;
        }
        if (!active) {
            throw new SQLException("a replicated table can only be written in a transaction of the node");
        }
        return 1;
    }

    /** Checks the written texts, too. */
    private long recording(Call texts) throws SQLException {
        long recording = recording();
        if (recording == 1) {
            note(texts.bytes(0), texts.argument(1), (int) texts.argument(2));
        }
        return recording;
    }

    private long written(Call call) throws SQLException {
        long fields = call.argument(1);
        long mask = (1L << Triggers.FIELD_BITS) - 1;
        long table = fields >> (2 * Triggers.FIELD_BITS);
        note(call.bytes(0), table, (int) (fields & mask) - 2);
        return nextSeq(table, (fields >> Triggers.FIELD_BITS) & mask);
    }

    private void note(byte[] texts, long table, int column) throws SQLException {
        hasOverwritten = hasOverwritten || column != WrittenText.ALL;
        hasDeleted = hasDeleted || column == WrittenText.KEY;
        if (!UnicodeText.isValid(texts)) {
            throw new SQLException(WrittenText.problem(texts, catalog.get(table), column));
        }
    }

    /** Counts a record of the SQLite transaction. With random keys, each is on another page of the clocks. */
    private void countRecord() throws SQLException {
        if (++records == MANY_RECORDS) {
            ConnectionFactory.enlargeCache(Objects.requireNonNull(limits));
        }
    }

    /** Called after a COMMIT or ROLLBACK. */
    void transactionEnded() {
        end();
        try {
            if (records >= MANY_RECORDS) {
                ConnectionFactory.shrinkCache(Objects.requireNonNull(limits));
            }
            records = 0;
        } catch (SQLException e) {
            log.debug("Failed to shrink the cache; the next transaction tries again: {}", e.toString());
        }
    }

    private long nextSeq(long table, long count) throws SQLException {
        if (++ownRecords > maxOwnRecords) {
            throw new SQLException("the transaction changes more than " + maxOwnRecords + " rows");
        }
        countRecord();
        if (table != lastTable) {
            tables.add(table);
            lastTable = table;
        }
        long first = seq;
        seq += count;
        return first;
    }

    /** Adapts a lambda to a function of SQLite. */
    private static final class Call extends Function {

        private final SqlConsumer<Call> body;

        Call(SqlConsumer<Call> body) {
            this.body = body;
        }

        @Override
        protected void xFunc() throws SQLException {
            body.accept(this);
        }

        void number(long value) throws SQLException {
            result(value);
        }

        void timestamp(Timestamp ts) throws SQLException {
            if (ts.number() != null) {
                result(ts.number());
            } else {
                result(ts.text());
            }
        }

        void blob(byte[] value) throws SQLException {
            result(value);
        }

        /** Returns all arguments, none of which is NULL. */
        List<Object> values() throws SQLException {
            List<Object> values = new ArrayList<>();
            for (int i = 0; i < args(); i++) {
                values.add(
                        switch (value_type(i)) {
                            case Codes.SQLITE_INTEGER -> value_long(i);
                            case Codes.SQLITE_FLOAT -> value_double(i);
                            case Codes.SQLITE_TEXT -> new String(bytes(i), StandardCharsets.UTF_8);
                            default -> bytes(i);
                        });
            }
            return values;
        }

        long argument(int index) throws SQLException {
            return value_long(index);
        }

        /** The driver returns null for an empty text. */
        byte[] bytes(int index) throws SQLException {
            byte[] bytes = value_blob(index);
            return bytes == null ? new byte[0] : bytes;
        }
    }
}
