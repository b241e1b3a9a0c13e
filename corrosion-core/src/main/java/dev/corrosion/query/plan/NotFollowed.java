package dev.corrosion.query.plan;

/**
 * A query can only be executed again; the message completes "because ...". Used as control flow by the planners, never
 * visible outside.
 */
public final class NotFollowed extends RuntimeException {

    /** Reason for a query for which the planners, which are recursive, have no time or no stack. */
    public static final String TOO_DEEP = "it is very long or deeply nested";

    public NotFollowed(String because) {
        super(because, null, false, false);
    }
}
