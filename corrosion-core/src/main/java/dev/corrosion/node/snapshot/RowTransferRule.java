package dev.corrosion.node.snapshot;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.ValueOrder;
import dev.corrosion.crdt.replica.RowLookup.Cell;
import dev.corrosion.crdt.replica.RowLookup.Found;
import dev.corrosion.crdt.replica.RowLookup.Origin;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a local row is merged, dropped or raised when a node that may have missed deletions installs a
 * snapshot (G5). To <em>raise</em> a row is to record it again with a causal length above that of all collected
 * tombstones, so that no old deletion applies to it. Free of SQLite; docs/internals/sync.md explains the reasons.
 *
 * <p>Several nodes may bring the same versions, and decide differently about a row. They converge nevertheless, because a
 * node changes a causal length only in a new version of its own.
 */
final class RowTransferRule {

    /** The changes of the row are merged as they are. */
    static final long UNCHANGED = 0;

    /** The changes of the row are not merged. */
    static final long DROPPED = -1;

    /**
     * Timestamp of a raised row: the time, the causal length that the row had at first, and the actor and version that had created
     * it, if these were known. A timestamp may be any text (T1).
     */
    private static final Pattern RAISED = Pattern.compile(
            "(-?[0-9]+)/([0-9]{1,18})(?:/([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})/([0-9]{1,18}))?");

    private final ActorId self;
    private final TransferSide here;
    private final TransferSide there;
    private final Duration retention;
    private final boolean strangers;
    private final boolean shared;

    /** @param shared whether other nodes may have received versions that this one brings */
    RowTransferRule(ActorId self, TransferSide here, TransferSide there, Duration retention, boolean shared) {
        this.self = self;
        this.here = here;
        this.there = there;
        this.retention = retention;
        this.strangers = here.sharesNothingWith(there);
        this.shared = shared;
    }

    /**
     * Decides about a row with changes that the snapshot lacks.
     *
     * @return {@link #UNCHANGED}, {@link #DROPPED}, or the causal length with which the row is recorded anew
     */
    long decide(String table, Found mine, Found theirs) {
        if (here.isCollectable(table, mine)) {
            return DROPPED; // as on the nodes that have dropped it; see isDeletedHere
        }
        if (continuesRaisedRow(table, mine, theirs)) {
            return theirs.cl() + firstLength(mine) - raisedFrom(theirs);
        }
        if (theirs.lives()) {
            return UNCHANGED;
        }
        // A tombstone does not say who created its row, so it cannot be recognized as new. It is raised only if another
        // node may raise a live copy of the row, which the tombstone must still delete.
        if (mine.lives() ? isNewTo(there, mine) : strangers && shared) {
            long deleted = 1 - mine.cl() % 2;
            long shifted = mine.cl() - deleted + Math.max(0, there.floor(table) - here.floor(table));
            long raised = (Math.max(shifted, Math.max(there.floor(table), theirs.cl())) | 1) + deleted;
            return raised == mine.cl() ? UNCHANGED : raised;
        }
        if (hasSeenFirstLife(there, mine) && firstLength(mine) <= Math.max(there.floor(table), theirs.cl())) {
            return DROPPED; // it was raised in a third cluster, which did not know of the deletion
        }
        return mine.cl() > there.floor(table) || (!mine.lives() && theirs.cl() > 0) ? UNCHANGED : DROPPED;
    }

    /**
     * Returns whether another node has raised the row, and this node has updated, deleted or reinserted that same row.
     */
    private boolean continuesRaisedRow(String table, Found mine, Found theirs) {
        long from = raisedFrom(theirs);
        if (from == 0 || firstLength(mine) < from) {
            return false;
        }
        return mine.cl() < theirs.cl()
                || (raisedFrom(mine) == 0
                        && here.floor(table) < theirs.cl() - 1
                        && !here.holds(Objects.requireNonNull(theirs.creation())));
    }

    /** Returns the causal length that a live row had before it was raised; 0 if it was not. */
    private static long raisedFrom(Found row) {
        Matcher raised = raised(row);
        return raised == null ? 0 : Long.parseLong(raised.group(2));
    }

    private static @Nullable Matcher raised(Found row) {
        Origin creation = row.creation();
        Matcher raised = creation == null || !row.lives() ? null : RAISED.matcher(creation.ts());
        return raised != null && raised.matches() ? raised : null;
    }

    /** Returns the transaction that had created a row before it was raised, if it was; null if that is unknown. */
    private static @Nullable Origin firstCreation(Found row) {
        Matcher raised = raised(row);
        if (raised == null) {
            return row.creation();
        }
        return raised.group(3) == null
                ? null
                : new Origin(ActorId.parse(raised.group(3)), Long.parseLong(raised.group(4)), raised.group(1));
    }

    /** Returns whether the row was raised, and this database has the version that first inserted it. */
    private static boolean hasSeenFirstLife(TransferSide side, Found row) {
        Origin first = firstCreation(row);
        return raisedFrom(row) > 0 && first != null && side.holds(first);
    }

    /** Returns whether this node's cluster may have deleted the row that a change in the snapshot belongs to. */
    boolean mayBeDeletedHere(Change change) {
        return change.cl() <= here.floor(change.table())
                || RAISED.matcher(change.ts()).matches();
    }

    private static long firstLength(Found row) {
        long from = raisedFrom(row);
        return from == 0 ? row.cl() : from;
    }

    /** Returns whether this node's cluster may have deleted a row of the snapshot, and collected its tombstone. */
    boolean isDeletedHere(String table, Found mine, Found theirs) {
        return theirs.lives()
                && (hasSeenFirstLife(here, theirs) ? firstLength(theirs) : theirs.cl()) <= here.floor(table)
                && (mine.cl() == 0 || here.isCollectable(table, mine))
                && !isNewTo(here, theirs);
    }

    /** Returns whether {@link #isDeletedHere} can be true of any row. */
    boolean mayHaveDeletedRowsOfSnapshot() {
        return !strangers || here.horizon().mayHaveForgottenActors();
    }

    /** Returns whether the snapshot's cluster has never seen the row, and so cannot have deleted it. */
    boolean isNewToSnapshot(Found mine) {
        return isNewTo(there, mine);
    }

    private boolean isNewTo(TransferSide side, Found row) {
        Origin creation = row.creation();
        return (creation == null ? strangers : !mayHaveSeen(side, creation))
                && !hasSeenFirstLife(side, row)
                && row.writers().stream().noneMatch(writer -> mayHaveSeen(side, writer));
    }

    /**
     * Returns whether a database may have applied this transaction. If its ledger lacks the author, it may have
     * forgotten the author, but only three generations after the author's last write or later (G4).
     */
    private boolean mayHaveSeen(TransferSide side, Origin origin) {
        if (side.holds().containsKey(origin.actor()) || origin.actor().equals(self)) {
            return side.holds(origin);
        }
        int separator = origin.ts().indexOf('/');
        return side.horizon().mayHaveForgottenActors()
                && number(separator < 0 ? origin.ts() : origin.ts().substring(0, separator))
                        < side.horizon().generationStart() - 2 * retention.toMillis();
    }

    /** A timestamp may be any text (T1). */
    private static long number(String text) {
        return text.matches("[0-9]{1,18}") ? Long.parseLong(text) : 0;
    }

    /** Returns whether merging a row unchanged destroys values of the snapshot's row that its writers never saw. */
    boolean overwritesUnseen(Found mine, Found theirs) {
        if (!strangers || !theirs.lives() || mine.cl() < theirs.cl()) {
            return false;
        }
        return !mine.lives()
                || theirs.cells().entrySet().stream().anyMatch(cell -> {
                    Cell own = mine.cells().get(cell.getKey());
                    return differ(cell.getValue(), own)
                            && (mine.cl() > theirs.cl() || (own != null && beats(own, cell.getValue())));
                });
    }

    /** Returns whether the row, or a value of it that the snapshot lacked, is missing after the transfer. */
    boolean isLost(Found mine, Found result) {
        return mine.lives()
                && (!result.lives()
                        || mine.cells().entrySet().stream()
                                .anyMatch(cell -> !there.holds(cell.getValue().origin())
                                        && differ(
                                                cell.getValue(), result.cells().get(cell.getKey()))));
    }

    private static boolean differ(Cell cell, @Nullable Cell other) {
        return other == null || !Objects.deepEquals(cell.value(), other.value());
    }

    private static boolean beats(Cell cell, @Nullable Cell other) {
        if (other == null) {
            return true;
        }
        return cell.colVersion() == other.colVersion()
                ? ValueOrder.compare(cell.value(), other.value()) > 0
                : cell.colVersion() > other.colVersion();
    }

    /**
     * Returns the changes that record a row anew with a causal length. The cells keep their column versions (W4), so
     * that copies of different age merge as they would have. Unlike an INSERT, the changes include parked columns and
     * fire no trigger of the application, whose writes are transferred themselves.
     */
    List<Change> record(
            String table, byte[] pk, long cl, Found mine, Found theirs, long version, long firstSeq, Instant now) {
        boolean lives = cl % 2 == 1;
        Origin first = firstCreation(mine);
        String former = "/" + firstLength(mine) + (first == null ? "" : "/" + first.actor() + "/" + first.version());
        String ts = now.toEpochMilli() + (lives ? former : "");
        List<Change> changes = new ArrayList<>();
        if (cl > theirs.cl()) {
            changes.add(new Change(table, pk, Change.SENTINEL, null, cl, version, self, cl, firstSeq, ts));
        }
        mine.cells().forEach((column, cell) -> {
            if (lives && (cl > theirs.cl() || beats(cell, theirs.cells().get(column)))) {
                long seq = firstSeq + changes.size();
                changes.add(new Change(table, pk, column, cell.value(), cell.colVersion(), version, self, cl, seq, ts));
            }
        });
        return changes;
    }
}
