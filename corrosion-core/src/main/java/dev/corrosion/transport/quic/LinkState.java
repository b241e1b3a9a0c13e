package dev.corrosion.transport.quic;

/** State of a {@link QuicLink}. It never returns to an earlier one. */
enum LinkState {
    /** The handshake or a greeting is missing. */
    OPENING,
    /** Both sides have greeted, and messages may be sent. */
    READY,
    /** This side has ended its frame stream, and waits for the peer to close the link. */
    LEAVING,
    /** Another link replaces this one, which stays open for its exchanges. */
    RETIRING,
    /** Closed or about to be, after it was ready. */
    CLOSED,
    /** Closed or about to be, without ever having been ready. */
    FAILED;

    /** Returns the next state, or fails if it cannot follow this one. */
    LinkState to(LinkState next) {
        boolean allowed =
                switch (next) {
                    case OPENING -> false;
                    case READY, FAILED -> this == OPENING;
                    case LEAVING, RETIRING -> this == READY;
                    case CLOSED -> wasReady() && !isClosed();
                };
        if (!allowed) {
            throw new IllegalStateException("a link cannot go from " + this + " to " + next);
        }
        return next;
    }

    /** Either side, a timer and the channel may close a link at any time, also one after the other. */
    LinkState close() {
        return isClosed() ? this : to(wasReady() ? CLOSED : FAILED);
    }

    boolean wasReady() {
        return this != OPENING && this != FAILED;
    }

    boolean isClosed() {
        return this == CLOSED || this == FAILED;
    }
}
