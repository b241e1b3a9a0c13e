package dev.corrosion.node.replication;

/** State of the {@link ApplyQueue}. Each method is an event and returns the next state, or fails if the event cannot occur. */
enum ApplyState {
    /** No batch runs, and no queued message is urgent. */
    IDLE,
    /** Queued messages wait for others. */
    GATHERING,
    /** No batch runs, and the next one must not wait. */
    DUE,
    /** A batch runs. */
    APPLYING,
    /** A batch runs, and the next one must not wait. */
    HURRYING,
    /** A batch of versions with priority runs ahead of the backlog. */
    OVERTAKING,
    /** Such a batch has ended. The next one neither waits nor overtakes, so that the backlog moves. */
    OVERTAKEN;

    boolean isBusy() {
        return this == APPLYING || this == HURRYING || this == OVERTAKING;
    }

    boolean mayGather() {
        return this == IDLE || this == GATHERING;
    }

    ApplyState gather() {
        return checked(mayGather(), GATHERING);
    }

    /** A queued message must not wait for others. */
    ApplyState hurry() {
        return mayGather() ? DUE : this == APPLYING ? HURRYING : this;
    }

    /** @param more whether the batch leaves messages in the queue, among which the urgent one may be */
    ApplyState apply(boolean more) {
        return checked(!isBusy(), more && !mayGather() ? HURRYING : APPLYING);
    }

    ApplyState overtake() {
        return checked(!isBusy() && this != OVERTAKEN, OVERTAKING);
    }

    ApplyState endBatch() {
        return checked(isBusy(), this == OVERTAKING ? OVERTAKEN : this == HURRYING ? DUE : IDLE);
    }

    private ApplyState checked(boolean allowed, ApplyState next) {
        if (!allowed) {
            throw new IllegalStateException("the apply queue cannot go from " + this + " to " + next);
        }
        return next;
    }
}
