package dev.corrosion.node.snapshot;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.ChangePage;
import dev.corrosion.crdt.MergeException;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.replica.ChangeReader;
import dev.corrosion.crdt.replica.RowLookup;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Ledger;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.ledger.VersionRange;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers the local versions that a peer's snapshot lacks into that snapshot.
 *
 * <p>A node that has missed no deletion transfers every version unchanged. A node that may have missed some transfers
 * its own versions only, and of these what cannot undo a deletion: changes of rows that the snapshot knows, or that
 * lie above its floors, are merged by their causal lengths;
 * other rows created in these versions are recorded again, above the floors, in one
 * transaction of this node. Changes of older rows that the snapshot does not contain are dropped, because the rows were
 * deleted.
 */
public final class LocalChangesTransfer {

    private static final Logger log = LoggerFactory.getLogger(LocalChangesTransfer.class);

    private static final int PAGE_BYTES = 1 << 20;

    private final Connection live;
    private final List<ReplicatedTable> tables;
    private final ActorId self;
    private final SnapshotDatabase copy;

    /** Rows with own changes that the snapshot does not know, and whose tombstones it may have collected. */
    private final Set<Row> unknown = new LinkedHashSet<>();

    /** Rows without a sentinel whose own updates were merged into the snapshot. */
    private final Set<Row> updated = new LinkedHashSet<>();

    private long leftOut;

    private record Row(String table, PackedPk pk) {}

    /** Packed primary key with equality. */
    private record PackedPk(String hex) {
        static PackedPk of(byte[] pk) {
            return new PackedPk(HexFormat.of().formatHex(pk));
        }

        byte[] bytes() {
            return HexFormat.of().parseHex(hex);
        }
    }

    /**
     * Result of a transfer.
     *
     * @param leftOut rows and changes that did not fit and were dropped
     * @param recorded version in which rows were recorded again; 0 if there are none
     */
    public record Result(long leftOut, long recorded) {}

    /** @param live connection that reads this node's database */
    LocalChangesTransfer(Connection live, List<ReplicatedTable> tables, ActorId self, SnapshotDatabase copy) {
        this.live = live;
        this.tables = tables;
        this.self = self;
        this.copy = copy;
    }

    /** Transfers everything that the snapshot lacks, inside a transaction of the snapshot. */
    void all(Connection connection, Map<ActorId, ActorVersions> here) throws SQLException {
        Ledger.Update update = copy.ledger().update();
        for (Map.Entry<ActorId, ActorVersions> mine : here.entrySet()) {
            ActorId actor = mine.getKey();
            boolean own = actor.equals(self);
            RangeSet lacking = mine.getValue().missingAt(own ? copy.own() : update.of(actor));
            for (VersionRange range : lacking.ranges()) {
                RangeSet brought = eachVersion(actor, range, changes -> merge(connection, changes));
                if (!own) {
                    brought.ranges().forEach(done -> update.applied(actor, done.first(), done.last()));
                }
            }
        }
        keepCreations(connection);
        update.store(connection);
        update.publish();
    }

    /**
     * Transfers own versions of a node that has missed deletions, inside a transaction of the snapshot.
     *
     * @param stranger whether this node and the peer's cluster have never exchanged anything, so that all its rows are new
     */
    Result ownOnly(Connection connection, long ownHead, boolean stranger, Instant now) throws SQLException {
        RangeSet unsent = new ActorVersions(ownHead, RangeSet.EMPTY).missingAt(copy.own());
        try (RowLookup there = new RowLookup(connection, copy.replica().tables())) {
            for (VersionRange range : unsent.ranges()) {
                eachVersion(self, range, changes -> merge(connection, admissible(changes, there)));
            }
        }
        keepCreations(connection);
        long version = ownHead + 1;
        long seq = 0;
        try (RowLookup here = new RowLookup(live, tables)) {
            for (Row row : unknown) {
                RowLookup.Found found = here.find(row.table(), row.pk().bytes());
                if (!found.lives()) {
                    continue; // deleted on both sides
                }
                if (stranger || isNew(found)) {
                    if (seq == 0) {
                        copy.replica().own().advanceTo(connection, version);
                    }
                    List<Change> changes = insertion(row, found, version, seq, now);
                    merge(connection, changes);
                    seq += changes.size();
                } else {
                    leaveOut(row);
                }
            }
        }
        return new Result(leftOut, seq == 0 ? 0 : version);
    }

    /** Returns the number of rows and changes dropped so far. */
    long leftOut() {
        return leftOut;
    }

    private interface Versions {
        /** Returns whether the changes fit. */
        boolean accept(List<Change> changes) throws SQLException;
    }

    /** Returns the range without the versions that do not fit or are incomplete here. */
    private RangeSet eachVersion(ActorId actor, VersionRange range, Versions versions) throws SQLException {
        RangeSet brought = RangeSet.EMPTY.plus(range.first(), range.last());
        try (ChangeReader reader = ChangeReader.of(live, tables)) {
            long version = reader.nextSurviving(actor, range.first(), range.last());
            while (version != 0) {
                long seq = 0;
                ChangePage page;
                do {
                    page = reader.read(actor, version, seq, PAGE_BYTES);
                    List<Change> changes = page.changes();
                    if (!versions.accept(changes) || !page.complete()) {
                        brought = brought.minus(version, version);
                    }
                    seq = changes.isEmpty()
                            ? 0
                            : changes.get(changes.size() - 1).seq() + 1;
                } while (!page.last());
                version = version == range.last() ? 0 : reader.nextSurviving(actor, version + 1, range.last());
            }
        }
        return brought;
    }

    private boolean merge(Connection connection, List<Change> changes) throws SQLException {
        if (changes.isEmpty()) {
            return true;
        }
        changes.stream()
                .filter(change -> change.site().equals(self) && change.cl() == 1 && change.colVersion() > 1)
                .forEach(change -> updated.add(new Row(change.table(), PackedPk.of(change.pk()))));
        try {
            copy.replica().merges().mergeVersions(connection, live, changes);
            return true;
        } catch (MergeException e) {
            leftOut += changes.size();
            log.warn("Dropped a version that does not fit the snapshot of a peer: {}", e.toString());
            return false;
        }
    }

    /** Returns the changes that cannot undo a deletion, and notes the rows of the others. */
    private List<Change> admissible(List<Change> changes, RowLookup there) throws SQLException {
        Map<Row, Boolean> known = new HashMap<>();
        List<Change> admissible = new ArrayList<>();
        for (Change change : changes) {
            Row row = new Row(change.table(), PackedPk.of(change.pk()));
            if (!known.containsKey(row)) {
                known.put(
                        row,
                        change.cl() > floor(row)
                                || there.find(change.table(), change.pk()).cl() > 0);
            }
            if (known.getOrDefault(row, false)) {
                admissible.add(change);
            } else {
                unknown.add(row);
            }
        }
        return admissible;
    }

    /** Keeps new rows recognizable, since another snapshot may follow before any peer has them. */
    private void keepCreations(Connection connection) throws SQLException {
        try (RowLookup here = new RowLookup(live, tables);
                RowLookup there = new RowLookup(connection, copy.replica().tables())) {
            for (Row row : updated) {
                RowLookup.Found found = here.find(row.table(), row.pk().bytes());
                if (isNew(found)) {
                    there.restoreCreation(row.table(), row.pk().bytes(), Objects.requireNonNull(found.creation()));
                }
            }
        }
    }

    private long floor(Row row) {
        return copy.horizon().floors().getOrDefault(row.table(), 0L);
    }

    /** Returns whether this node has created the row, and the peer has never seen it and so cannot have deleted it. */
    private boolean isNew(RowLookup.Found row) {
        RowLookup.Origin creation = row.creation();
        return creation != null
                && creation.actor().equals(self)
                && !isInCopy(creation)
                && row.writers().stream().noneMatch(this::isInCopy);
    }

    private boolean isInCopy(RowLookup.Origin origin) {
        return (origin.actor().equals(self) ? copy.own() : copy.ledger().of(origin.actor())).contains(origin.version());
    }

    /**
     * Returns the changes that insert a row above the floor (G2). Unlike an INSERT, they include parked columns and fire no
     * trigger of the application, whose writes are transferred themselves.
     */
    private List<Change> insertion(Row row, RowLookup.Found found, long version, long firstSeq, Instant now) {
        long cl = (floor(row) + 1) | 1;
        byte[] pk = row.pk().bytes();
        String ts = Long.toString(now.toEpochMilli());
        List<Change> changes = new ArrayList<>();
        changes.add(new Change(row.table(), pk, Change.SENTINEL, null, cl, version, self, cl, firstSeq, ts));
        found.values()
                .forEach((column, value) -> changes.add(new Change(
                        row.table(),
                        pk,
                        column,
                        value,
                        found.firstColVersion(),
                        version,
                        self,
                        cl,
                        firstSeq + changes.size(),
                        ts)));
        return changes;
    }

    private void leaveOut(Row row) {
        leftOut++;
        log.warn(
                "Dropped a row of table {} that was changed here while this node was away: it was deleted"
                        + " meanwhile, or nobody can tell (key {})",
                row.table(),
                row.pk().hex());
    }
}
