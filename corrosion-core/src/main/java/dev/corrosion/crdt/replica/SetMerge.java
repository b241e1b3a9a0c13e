package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.TouchedRow;
import dev.corrosion.crdt.replica.PlainRow.Operation;
import dev.corrosion.store.sqlite.PreparedStatements;
import dev.corrosion.store.sqlite.SqlErrors;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Merges one large version. It finds the sequences of rows that one statement may have written, and merges each as a {@link RowSet}.
 * All other changes go to the ordinary merge, and so do all conflicts. On the writer thread, within one transaction.
 */
public final class SetMerge {

    /** Rows from which a set is faster than their single statements. */
    public static final int MIN_ROWS = 256;

    /** Estimated size of a set, which SQLite holds in memory up to three times. */
    private static final long MAX_SET_BYTES = 14L << 20;

    /** A copy of such a key for each column does no harm. */
    private static final int SMALL_KEY_BYTES = 64;

    /** Receives the work that is left, and the results. */
    public interface Target {

        /** Merges changes row by row. */
        void merge(List<Change> changes) throws SQLException;

        /** Returns the number of rows of a set up to which they are reported one by one. */
        int maxTouchedRows();

        void touched(TouchedRow row);

        void touchedMany(String table);
    }

    private final Merges merges;
    private final PreparedStatements statements;
    private final ReplicatedTables catalog;
    private final Actors actors;
    private final LocalWrites local;
    private final OwnActor own;
    private final IncompleteRows incomplete;
    private final CollectedTombstones collected;
    private final Target target;
    private final int minRows;

    // The changes that are not merged yet, oldest first. Either the set or the two lists before it are empty.
    private List<Change> singles = new ArrayList<>();
    private final List<PlainRow> alike = new ArrayList<>();
    private @Nullable RowSet set;

    /** Whether the set deletes or replaces rows that may have parked values, which go with them. */
    private boolean endsParked;

    private final List<Change> ending = new ArrayList<>();
    private List<Change> row = new ArrayList<>();

    SetMerge(
            Merges merges,
            WriterConnection writer,
            ReplicatedTables catalog,
            LocalWrites local,
            OwnActor own,
            IncompleteRows incomplete,
            Target target,
            int minRows) {
        this.merges = merges;
        this.statements = writer.statements();
        this.actors = writer.actors();
        this.catalog = catalog;
        this.local = local;
        this.own = own;
        this.incomplete = incomplete;
        this.collected = new CollectedTombstones(statements, catalog, own);
        this.target = target;
        this.minRows = minRows;
    }

    /**
     * Takes the next changes of the version, which is of another actor.
     *
     * @param last whether the version ends with them, so that all must be merged now
     * @throws SetMergeException if a table refuses a row of a set, or there is no room for temporary files
     */
    public void add(List<Change> changes, boolean last) throws SQLException {
        try {
            for (Change change : changes) {
                if (!row.isEmpty() && !row.get(0).isOfSameRow(change)) {
                    endRow();
                }
                boolean repeatsMuch = !row.isEmpty() && change.pk().length > SMALL_KEY_BYTES;
                row.add(repeatsMuch ? change.sharingKeyWith(row.get(0)) : change);
            }
            if (last) {
                endRow();
                endSequence();
            }
            mergeSingles();
        } catch (SQLException e) {
            if (SqlErrors.isBadRead(e)) {
                throw e;
            }
            // Without the cause, which would make a full temporary directory count as the disk of the database.
            throw new SetMergeException(SqlErrors.reason(e));
        }
    }

    private void endRow() throws SQLException {
        List<Change> changes = row;
        row = new ArrayList<>(changes.size());
        UserTable table = changes.isEmpty()
                ? null
                : catalog.writable(statements, changes.get(0).table());
        PlainRow plain = table == null || collected.isCollected(changes.get(0)) ? null : PlainRow.of(table, changes);
        if (plain != null && set != null && set.bytes() < MAX_SET_BYTES && set.add(plain)) {
            if (endsParked) {
                ending.add(plain.first());
            }
            return;
        }
        if (plain == null || set != null || (!alike.isEmpty() && !alike.get(0).isLike(plain))) {
            endSequence();
        }
        if (plain == null) {
            singles.addAll(changes);
            return;
        }
        alike.add(plain);
        if (alike.size() == minRows) {
            beginSet(plain);
        }
    }

    private void beginSet(PlainRow sample) throws SQLException {
        mergeSingles(); // first, since they may leave incomplete rows
        String table = sample.table().name();
        // A timestamp that is no number may raise its row (G2). If the table has parked changes, others may have more
        // columns, so that an update looks like an insert.
        if (Timestamp.of(sample.first().ts()).number() == null
                || incomplete.mayExistIn(table)
                || (sample.operation() == Operation.INSERT && ParkedChanges.existBesideShares(statements, table))
                || !RowSet.suits(alike)) {
            endSequence();
        } else {
            set = new RowSet(statements, alike, target);
            endsParked = sample.operation() != Operation.UPDATE
                    && sample.operation() != Operation.INSERT
                    && ParkedChanges.exist(statements, table);
            if (endsParked) {
                alike.forEach(plain -> ending.add(plain.first()));
            }
            alike.clear();
        }
    }

    private void endSequence() throws SQLException {
        alike.forEach(plain -> singles.addAll(plain.changes()));
        alike.clear();
        RowSet ended = set;
        if (ended != null) {
            set = null;
            Change sample = ended.sample();
            long seen = merges.unseen().lastSeenBy(sample);
            if (seen < own.version()) {
                ended.leaveOut(own.number(), seen);
            }
            ended.merge(actors, collected, local);
            merges.merged().addMany(sample);
            merges.broken().reviewVersion(sample.table(), actors.number(sample.site()), sample.dbVersion());
            own.noteVersion(); // its last records may have been replaced
            for (Change sentinel : ending) {
                ParkedChanges.dropRow(statements, sentinel.table(), sentinel.pk(), sentinel.cl() - 1);
            }
            ending.clear();
        }
    }

    private void mergeSingles() throws SQLException {
        if (!singles.isEmpty()) {
            target.merge(singles);
            singles = new ArrayList<>();
        }
    }
}
