package dev.corrosion.query.plan;

/**
 * A query can only be executed again; the message completes "because ...". Used as control flow by the planners, never
 * visible outside.
 */
public final class NotFollowed extends RuntimeException {

    public NotFollowed(String because) {
        super(because, null, false, false);
    }
}
