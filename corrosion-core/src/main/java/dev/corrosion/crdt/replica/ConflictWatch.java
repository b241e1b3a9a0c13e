package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.Conflict;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What the rows of one merge share to find their {@link Conflict}s. */
final class ConflictWatch {

    private final MergedWrites merged;
    private final UnseenVersions unseen;
    private final OwnActor own;
    private final @Nullable Consumer<Conflict> found;

    private long nextSeq;

    /** @param found null unless the changes are received for the first time */
    ConflictWatch(MergedWrites merged, UnseenVersions unseen, OwnActor own, @Nullable Consumer<Conflict> found) {
        this.merged = merged;
        this.unseen = unseen;
        this.own = own;
        this.found = found;
    }

    MergedWrites merged() {
        return merged;
    }

    /** Notes that the merge has dealt with a change. */
    void passed(Change change) {
        nextSeq = change.seq() + 1;
    }

    /** Returns whether no seq is missing before the present change. That of a deletion is missing before a REPLACE (W2). */
    boolean followsNoGap(Change change) {
        return change.seq() == 0 || change.seq() == nextSeq;
    }

    /** Returns whether a change may be part of a conflict. One of the previous actor may be a local write (V10). */
    boolean counts(Change change) {
        return found != null
                && RowHistory.parse(change.ts()) == null
                && own.previous()
                        .filter(previous -> previous.actorId().equals(change.site()))
                        .isEmpty();
    }

    boolean isOwn(Stamp record) {
        return record.actor() == own.number();
    }

    /** Returns whether a record is of a local write that the author of a change is known not to have seen. */
    boolean isUnseen(Stamp record, Change change) {
        return isOwn(record) && record.version() > unseen.lastSeenBy(change);
    }

    void report(Conflict conflict) {
        Objects.requireNonNull(found).accept(conflict);
    }
}
