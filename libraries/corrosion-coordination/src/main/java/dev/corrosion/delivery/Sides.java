package dev.corrosion.delivery;

import java.util.Set;

/**
 * Knows which rows belong to running instances that pass other parameters to the same query. The instances with the same
 * parameters are a <em>side</em>. All sides share the listener's marks and requests:
 *
 * <ul>
 *   <li>A row with a mark belongs to the side whose query the mark names, until it leaves that side's result.
 *   <li>A row without one belongs to the side with the highest weight among those that select it. Only the database can tell
 *       that, so {@link SideCheck} asks it before each call.
 *   <li>Of a row that has left before its call, nobody can tell any more who selected it. So each side that saw it stores it as a
 *       request that names its query. The table has one place for each key, and the side that is named there makes the call.
 * </ul>
 *
 * <p>A side that does not run is treated like the query of an earlier release, so the others take over the rows that they select.
 * But the deletions of its other rows wait for it, if a {@link Note#SIDE} shows that it has run beside another side.
 */
final class Sides {

    private final int query;
    private Set<Integer> running = Set.of();

    /** @param query number of this instance's query */
    Sides(int query) {
        this.query = query;
    }

    /** Sets the queries of the other sides that are running, and returns the earlier ones. */
    Set<Integer> set(Set<Integer> now) {
        Set<Integer> before = running;
        running = now;
        return before;
    }

    /** Returns whether another side is running. */
    boolean exist() {
        return !running.isEmpty();
    }

    boolean hasMarked(BacklogRow entry) {
        return exist() && running.contains(RowState.query(entry.mark));
    }

    boolean haveRequested(BacklogRow entry) {
        return exist() && entry.request != null && running.contains(entry.request.query());
    }

    /** Returns whether no other side can take a row. */
    boolean isSure(BacklogRow entry) {
        return !exist() || RowState.query(entry.mark) == query;
    }

    /** Returns whether an open row must wait, for the deletion of another side's mark or until it is stored as a request. */
    boolean holdBack(BacklogRow entry) {
        if (isSure(entry) || entry.isRequested()) {
            return false;
        }
        Arrival arrival = entry.arrival;
        return hasMarked(entry) || (entry.state == RowState.NONE && arrival != null && !arrival.isOwn);
    }

    /** Withdraws what was concluded about a row before the sides changed. */
    void adjust(BacklogRow entry) {
        if (running.contains(RowState.query(entry.original)) && !entry.isRunning()) {
            entry.mark = entry.original;
            entry.original = RowState.NONE;
            entry.isStale = false;
        }
        if (entry.arrival != null) {
            entry.arrival.isOwn &= isSure(entry);
        }
        if (entry.wasDeferred && entry.isInGracePeriod) {
            entry.wasDeferred = false;
            entry.isInGracePeriod = false;
            entry.notBefore = 0;
        }
    }
}
