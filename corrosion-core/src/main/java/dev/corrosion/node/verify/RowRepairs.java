package dev.corrosion.node.verify;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.MergeException;
import dev.corrosion.crdt.RowKey;
import dev.corrosion.crdt.RowState;
import dev.corrosion.crdt.compare.ComparedTable;
import dev.corrosion.crdt.compare.RowComparison;
import dev.corrosion.crdt.compare.RowReader;
import dev.corrosion.crdt.compare.RowView;
import dev.corrosion.crdt.replica.Merges;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.node.runtime.RateLimitedLog;
import dev.corrosion.node.tombstones.HorizonFingerprint;
import dev.corrosion.protocol.sync.TableScope;
import dev.corrosion.store.WriteTask;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.function.Supplier;

/**
 * Repairs diverged rows with those of a peer. Each row is read again inside the transaction, and skipped if it is equal
 * by now or a version explains the difference.
 */
final class RowRepairs implements WriteTask<RowRepairs.Result> {

    /** Bytes of this node's rows to read, beyond the first, before the rest must be requested again. */
    static final long MAX_BYTES = 1 << 20;

    private final Merges merges;
    private final Supplier<Map<ActorId, ActorVersions>> committedVersions;
    private final Supplier<HorizonFingerprint> horizon;
    private final HorizonFingerprint expected;
    private final TableScope scope;
    private final Map<ActorId, ActorVersions> theirHolds;
    private final List<RowState> theirRows;
    private final boolean admitted;
    private final RateLimitedLog warnings;

    /**
     * Result of a repair.
     *
     * @param holds versions applied here
     * @param rows current rows, for the first of the peer's rows
     * @param diverged rows whose difference nothing explained
     * @param repaired number of diverged rows that are equal on both nodes once the peer has applied the result
     * @param touched whether the table has changed
     */
    record Result(
            Map<ActorId, ActorVersions> holds,
            List<RowState> rows,
            List<RowKey> diverged,
            int repaired,
            boolean touched) {}

    /**
     * Creates the repair of one table.
     *
     * @param expected horizon under which the peer's rows were read
     * @param admitted whether the peer may change the table; if not, differences are only reported
     * @param warnings log for rows that do not fit
     */
    RowRepairs(
            Merges merges,
            Supplier<Map<ActorId, ActorVersions>> committedVersions,
            Supplier<HorizonFingerprint> horizon,
            HorizonFingerprint expected,
            TableScope scope,
            Map<ActorId, ActorVersions> theirHolds,
            List<RowState> theirRows,
            boolean admitted,
            RateLimitedLog warnings) {
        this.merges = merges;
        this.committedVersions = committedVersions;
        this.horizon = horizon;
        this.expected = expected;
        this.scope = scope;
        this.theirHolds = theirHolds;
        this.theirRows = theirRows;
        this.admitted = admitted;
        this.warnings = warnings;
    }

    @Override
    public Result run(Connection connection) throws SQLException {
        if (!horizon.get().fingerprint().equals(expected.fingerprint())) {
            throw new CancellationException("tombstones were collected meanwhile");
        }
        ComparedTable table = VerifyScopes.require(connection, scope);
        RowReader reader = new RowReader(connection, table);
        Map<ActorId, ActorVersions> holds = committedVersions.get();
        long floor = expected.horizon().floor(scope.table());
        List<RowState> rows = new ArrayList<>();
        List<RowKey> diverged = new ArrayList<>();
        int repaired = 0;
        boolean touched = false;
        long bytes = 0;
        for (RowState theirs : theirRows) {
            if (bytes > MAX_BYTES) {
                break;
            }
            RowView there = new RowView(theirs, theirHolds);
            RowView here = new RowView(reader.row(theirs.key()), holds);
            if (differ(here, there)) {
                diverged.add(theirs.key());
                merges.disputed().add(scope.table(), here.row(), theirs);
                // A collected tombstone must not delete a new row with its key (G6).
                RowState wanted = theirs.isCollected(scope.table(), expected.horizon())
                        ? here.row()
                        : RowComparison.merged(here, there, floor);
                if (admitted && !wanted.equals(here.row()) && repair(connection, here.row(), wanted)) {
                    touched = true;
                    here = new RowView(reader.row(theirs.key()), holds);
                }
                RowState agreed = RowComparison.merged(there, here, floor);
                boolean same = RowComparison.differences(scope.table(), here.row(), agreed)
                        .isEmpty();
                repaired += same ? 1 : 0;
            }
            bytes += here.row().estimatedBytes();
            rows.add(here.row());
        }
        return new Result(holds, rows, diverged, repaired, touched);
    }

    private boolean differ(RowView here, RowView there) {
        return !RowComparison.unexplained(
                        RowComparison.differences(scope.table(), here.row(), there.row()), here, there)
                .isEmpty();
    }

    private boolean repair(Connection connection, RowState from, RowState to) throws SQLException {
        try {
            merges.repair(connection, scope.table(), from, to);
            return true;
        } catch (MergeException e) {
            warnings.warn("Failed to repair a row of table {}: {}", scope.table(), e.toString());
            return false;
        }
    }
}
