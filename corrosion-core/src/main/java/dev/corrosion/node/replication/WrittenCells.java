package dev.corrosion.node.replication;

import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.ChangePage;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.Share;
import dev.corrosion.crdt.replica.ChangeReader;
import dev.corrosion.crdt.replica.Replica;
import dev.corrosion.jdbc.RunningTransaction;
import dev.corrosion.store.sqlite.ValueHash;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Hashes of the cells that a transaction had written when it was suspended.
 *
 * <p>The replay stores the transaction after the writes that have passed it, although its statements ran first. That is
 * harmless if a statement builds on the stored value, as an increment does. But a statement that writes its first value
 * again would undo the later write, and one that copies a changed value would store what the method has not seen. The
 * number of changed rows shows neither.
 */
final class WrittenCells implements RunningTransaction.Draft {

    private static final int PAGE_BYTES = 1 << 20;

    /** Three hashes, and their copy for sorting. */
    private static final int BYTES_PER_CHANGE = 48;

    private final Replica replica;

    /** The version that the transaction would have become, and that the first passing write has taken. */
    private final long version;

    /** The tables that it has written. What others write elsewhere cannot conflict. */
    private final List<ReplicatedTable> tables;

    /** Sorted hashes of rows, cells and cells with their values. */
    private final long[] written;

    /** Tells by its hash whether a value differs from the one that the rehearsal of a passing write has left. */
    private LongPredicate unexpected = value -> false;

    private WrittenCells(Replica replica, long version, long[] written) {
        this.replica = replica;
        this.version = version;
        this.written = written;
        this.tables = replica.recorder().runningTables();
    }

    /** See {@link RunningTransaction#draft}. */
    static @Nullable WrittenCells of(Replica replica, Connection connection, long maxBytes) throws SQLException {
        long version = replica.recorder().pendingVersion();
        long[] written = hashes(replica, connection, version, maxBytes / BYTES_PER_CHANGE);
        return written == null ? null : new WrittenCells(replica, version, written);
    }

    @Override
    public void noteRehearsal(Connection connection, BooleanSupplier succeeded) throws SQLException {
        LongStream.Builder values = LongStream.builder();
        forEach(replica, tables, connection, version, version, change -> {
            if (has(written, cell(change))) {
                values.add(value(change));
            }
            return true;
        });
        long[] expected = values.build().sorted().toArray();
        unexpected = value -> succeeded.getAsBoolean() && !has(expected, value);
    }

    @Override
    public boolean hasSameValues(RunningTransaction.@Nullable Draft other) {
        return other instanceof WrittenCells cells && Arrays.equals(written, cells.written);
    }

    @Override
    public @Nullable String findLostWrite(Connection connection, RunningTransaction.Replay replay) throws SQLException {
        long own = replica.recorder().runningVersion();
        PassingWrites passing = new PassingWrites();
        forEach(replica, tables, connection, version, own - 1, change -> {
            passing.add(change);
            return true;
        });
        boolean readsChanged = replay.run();
        Change lost = forEach(
                replica,
                replica.recorder().runningTables(),
                connection,
                own,
                own,
                change -> !passing.conflictsWith(change));
        if (lost != null) {
            return lost.table();
        }
        // The method may have computed a shared cell from the outdated read, or read a key that has moved.
        return readsChanged ? passing.sharedCells.values().stream().findFirst().orElse(null) : null;
    }

    /** What the local writes that have passed the transaction have done to its rows. */
    private final class PassingWrites {

        private final Set<Long> deletedRows = new HashSet<>();
        private final Set<Long> updatedRows = new HashSet<>();

        /** Cells to which the transaction had given another value. */
        private final Set<Long> differingCells = new HashSet<>();

        /** Tables by the cells that the transaction had written too, except those on whose new value the replay builds. */
        private final Map<Long, String> sharedCells = new HashMap<>();

        /** Tables in which a write has taken the key of a new row of the transaction, as when keys count from 1. */
        private final Set<String> movedKeys = new HashSet<>();

        void add(Change change) {
            boolean shared = !change.isSentinel() && has(written, cell(change));
            if (shared) {
                sharedCells.put(cell(change), change.table());
                if (change.colVersion() == 1) {
                    movedKeys.add(change.table());
                }
            }
            if (has(written, row(change)) && !has(written, value(change))) {
                (isDeletion(change) ? deletedRows : updatedRows).add(row(change));
                if (shared) {
                    differingCells.add(cell(change));
                }
            }
        }

        boolean conflictsWith(Change replayed) {
            if (!has(written, cell(replayed))) {
                // The first run had set this cell to the value that it had, as an update of all columns does.
                return !replayed.isSentinel() && replayed.colVersion() > 1;
            }
            if (has(written, value(replayed))) {
                return unexpected.test(value(replayed))
                        || (isDeletion(replayed)
                                ? updatedRows.contains(row(replayed))
                                : differingCells.contains(cell(replayed)) || deletedRows.contains(row(replayed)));
            }
            // Another value is right only if it builds on what a passing write has stored in the same cell.
            return !movedKeys.contains(replayed.table())
                    && (sharedCells.remove(cell(replayed)) == null || unexpected.test(value(replayed)));
        }
    }

    private static long @Nullable [] hashes(Replica replica, Connection connection, long version, long maxChanges)
            throws SQLException {
        LongStream.Builder hashes = LongStream.builder();
        long[] left = {maxChanges};
        Change beyond = forEach(replica, replica.recorder().runningTables(), connection, version, version, change -> {
            hashes.add(row(change)).add(cell(change)).add(value(change));
            return left[0]-- > 0;
        });
        return beyond == null ? hashes.build().sorted().toArray() : null;
    }

    /** Passes on the surviving changes of own versions, and returns the first for which the visitor returns false. */
    private static @Nullable Change forEach(
            Replica replica,
            List<ReplicatedTable> tables,
            Connection connection,
            long from,
            long to,
            Predicate<Change> visitor)
            throws SQLException {
        if (from == 0 || from > to) {
            return null;
        }
        try (ChangeReader reader = ChangeReader.ofSome(connection, tables)) {
            long version = reader.nextSurviving(replica.own().id(), from, to);
            long seq = 0;
            while (version != 0) {
                ChangePage page = reader.read(replica.own().id(), version, seq, PAGE_BYTES);
                for (Change change : page.changes()) {
                    if (!Share.isShare(change.cid()) && !visitor.test(change)) {
                        return change;
                    }
                    seq = change.seq() + 1;
                }
                if (page.last()) {
                    version = reader.nextSurviving(replica.own().id(), version + 1, to);
                    seq = 0;
                }
            }
        }
        return null;
    }

    private static boolean has(long[] hashes, long hash) {
        return Arrays.binarySearch(hashes, hash) >= 0;
    }

    private static boolean isDeletion(Change change) {
        return change.cl() % 2 == 0;
    }

    private static long row(Change change) {
        return ValueHash.add(ValueHash.add(ValueHash.EMPTY, change.table()), change.pk());
    }

    private static long cell(Change change) {
        return ValueHash.add(row(change), change.cid());
    }

    private static long value(Change change) {
        return ValueHash.add(cell(change), change.isSentinel() ? (Object) (change.cl() % 2) : change.val());
    }
}
