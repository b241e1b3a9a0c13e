package dev.corrosion.store;

/** Queue of the writer. Each one is served in order of arrival, and none is delayed by a backlog in another. */
enum WriteLane {

    /** Transactions of the application. Rejected when the queue is full. */
    LOCAL(4096),

    /** Local transactions that must not wait behind the others. */
    URGENT(4096),

    /** Changes of peers. Limited by the caller, since rejecting them would discard received data. */
    APPLY(Integer.MAX_VALUE),

    /** Maintenance tasks, which can be retried later. */
    MAINTENANCE(256);

    final int maxWaiting;

    WriteLane(int maxWaiting) {
        this.maxWaiting = maxWaiting;
    }
}
