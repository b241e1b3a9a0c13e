package dev.corrosion.jdbc;

import dev.corrosion.Row;
import dev.corrosion.WriteResult;
import dev.corrosion.memory.Heap;
import dev.corrosion.memory.HeapMeter;
import dev.corrosion.store.sqlite.SqlErrors;
import dev.corrosion.store.sqlite.ValueHash;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The statements of a transaction with hashes of their results, for a replay after the transaction was suspended. Used
 * under the permit of its connection.
 */
final class StatementLog {

    /** A larger transaction is not logged, and cannot be suspended. */
    static final long MAX_BYTES = Heap.MAX / 16;

    /** Log of connections that are never suspended. */
    static final StatementLog NONE = new StatementLog(new RepeatableFunctions(), 0);

    private static final int ENTRY_BYTES = 200;
    private static final long[] NO_KEYS = {};

    enum Kind {
        WRITE,
        SAVEPOINT,

        /** A query, or a write that has failed and was undone. */
        READ
    }

    /** Runs a statement again, and reports its result to the entry. */
    interface Rerun {
        void run(Connection connection, Entry result) throws SQLException;
    }

    private final RepeatableFunctions functions;
    private final List<Entry> entries = new ArrayList<>();
    private long bytesLeft;
    private volatile boolean writes;
    private volatile boolean interleaved;
    private volatile boolean repeatable = true;
    private int entriesAtLastWrite;

    StatementLog(RepeatableFunctions functions, long maxBytes) {
        this.functions = functions;
        this.bytesLeft = maxBytes;
    }

    boolean isComplete() {
        return bytesLeft > 0;
    }

    /** Returns whether a commit has something to store. */
    boolean hasWrites() {
        return writes;
    }

    /** Returns whether a result was read after a later write. A replay reads it before that write, and may see other rows. */
    boolean isInterleaved() {
        return interleaved;
    }

    /** Returns false if a function may give another value in a replay, although no row has changed. */
    boolean isRepeatable() {
        return repeatable;
    }

    void noteUnrepeatable() {
        repeatable = false;
    }

    /** Returns a value that the application cannot change before the replay. */
    static @Nullable Object copy(@Nullable Object value) {
        return value instanceof byte[] bytes ? bytes.clone() : value;
    }

    /** Returns the memory that a statement takes. */
    static long sizeOf(String sql, Collection<? extends @Nullable Object> values) {
        long bytes = sql.length();
        for (Object value : values) {
            bytes += HeapMeter.sizeOf(value);
        }
        return bytes;
    }

    /** Adds a statement that is about to run. */
    Entry add(Kind kind, String sql, long bytes, Rerun rerun) {
        Entry entry = new Entry(kind, sql, rerun);
        if (kind == Kind.WRITE) {
            writes = true;
            entriesAtLastWrite = entries.size();
        }
        if (isComplete()) {
            entries.add(entry);
            functions.serve(entry);
            spend(ENTRY_BYTES + bytes);
        }
        return entry;
    }

    private void spend(long bytes) {
        bytesLeft -= bytes;
        if (!isComplete()) {
            entries.clear();
            functions.serve(null);
        }
    }

    /** Notes that the writes since a savepoint are undone, so that only their results matter. */
    void rolledBackTo(String savepointSql) {
        for (int i = entries.size() - 1; i >= 0 && !entries.get(i).sql.equals(savepointSql); i--) {
            if (entries.get(i).kind == Kind.WRITE) {
                entries.get(i).kind = Kind.READ;
            }
        }
    }

    /**
     * Runs all statements again.
     *
     * @param acceptReads whether reads may give other results, which then replace the logged ones
     * @return whether a read has given another result
     * @throws SQLException if any other result differs
     */
    boolean replay(BorrowedConnection borrowed, Connection connection, boolean acceptReads) throws SQLException {
        boolean changed = false;
        for (Entry entry : List.copyOf(entries)) {
            borrowed.requireOpen();
            boolean accepted = acceptReads && entry.kind == Kind.READ;
            if (!entry.repeats(connection, accepted)) {
                // After OR ROLLBACK, each further statement would be committed on its own.
                if (!accepted || connection.getAutoCommit()) {
                    throw SqlExceptions.conflict("the result of " + SqlExceptions.shown(entry.sql));
                }
                changed = true;
            }
        }
        return changed;
    }

    /** One statement, and what the application has seen of its result. */
    final class Entry {

        private final String sql;
        private final List<byte[]> drawn = new ArrayList<>(0);
        private final int index = entries.size();
        private Kind kind;
        private Rerun rerun;
        private long hash = ValueHash.EMPTY;
        private long rowsRead;
        private int draws;
        private long[] keys = NO_KEYS;
        private int keysKept;
        private int keysUsed;
        private @Nullable String now;

        /** Primary result code of SQLite if the statement has failed, else 0. */
        private int failure;

        private Entry(Kind kind, String sql, Rerun rerun) {
            this.kind = kind;
            this.sql = sql;
            this.rerun = rerun;
        }

        StatementLog log() {
            return StatementLog.this;
        }

        void count(long rows) {
            hash = ValueHash.add(hash, rows);
        }

        void row(Row row) {
            for (int i = 0; isComplete() && i < row.columns().size(); i++) {
                hash = ValueHash.add(hash, row.get(i));
            }
        }

        void written(WriteResult result) {
            result.rowsAffectedBy().forEach(this::count);
            result.returned().forEach(rows -> rows.forEach(this::row));
        }

        /** Moves a result to its next row, and notes that row. */
        boolean next(ResultSet rows) throws SQLException {
            if (isComplete()) {
                functions.serve(this);
                if (entriesAtLastWrite > index) {
                    interleaved = true;
                }
            }
            return read(rows);
        }

        private boolean read(ResultSet rows) throws SQLException {
            boolean found = rows.next();
            rowsRead = found ? rowsRead + 1 : Long.MAX_VALUE;
            int columns = found && isComplete() ? rows.getMetaData().getColumnCount() : 0;
            for (int i = 1; i <= columns; i++) {
                hash = ValueHash.add(hash, rows.getObject(i));
            }
            return found;
        }

        /** Reads as much of the result of a rerun as the application has read. */
        void readAgain(ResultSet rows) throws SQLException {
            long wanted = rowsRead;
            rowsRead = 0;
            boolean more = true;
            while (more && rowsRead < wanted) {
                more = read(rows);
            }
        }

        /** Notes a failure. A write may still have changed rows, whereas a query has shown nothing to rely on. */
        void failed(SQLException cause) {
            if (kind == Kind.READ) {
                forget();
            } else {
                failure = SqlErrors.code(cause);
            }
        }

        /** Excludes a statement without effects from replays. */
        void forget() {
            undone((connection, result) -> {});
        }

        /** Notes that a write was undone. The rerun must not leave changes either. */
        void undone(Rerun withoutEffect) {
            kind = Kind.READ;
            rerun = withoutEffect;
            hash = ValueHash.EMPTY;
        }

        /** Returns the time of the first run, as SQLite reads it. */
        String now() {
            if (now == null) {
                now = RepeatableFunctions.readClock();
            }
            return now;
        }

        /** Returns the next random value of the first run, or a new one. */
        byte[] random(int length, IntFunction<byte[]> source) {
            if (draws == drawn.size()) {
                byte[] bytes = source.apply(length);
                drawn.add(bytes);
                spend(HeapMeter.sizeOf(bytes));
            }
            byte[] first = drawn.get(draws++);
            return first.length == length ? first : source.apply(length);
        }

        /** Returns the next generated key of the first run, or a new one. */
        long key(LongSupplier generator) {
            if (keysUsed == keysKept) {
                if (keysKept == keys.length) {
                    keys = Arrays.copyOf(keys, 2 * keysKept + 1);
                    spend((keys.length - keysKept) * (long) Long.BYTES);
                }
                keys[keysKept] = generator.getAsLong();
                keysKept++;
            }
            return keys[keysUsed++];
        }

        /** Runs the statement again. Another result replaces the logged one only if it is {@code accepted}. */
        private boolean repeats(Connection connection, boolean accepted) throws SQLException {
            long seenHash = hash;
            long seenRows = rowsRead;
            int failed = 0;
            hash = ValueHash.EMPTY;
            draws = 0;
            keysUsed = 0;
            functions.serve(this);
            try {
                try {
                    rerun.run(connection, this);
                } catch (SQLException e) {
                    failed = SqlErrors.code(e);
                    if (failed == 0 || (failed != failure && failed != SqlErrors.CONSTRAINT)) {
                        throw e;
                    }
                }
                return hash == seenHash && failed == failure;
            } finally {
                if (accepted) {
                    failure = failed;
                } else {
                    hash = seenHash;
                    rowsRead = seenRows;
                }
            }
        }
    }
}
