package dev.corrosion.internal.access;

import org.jspecify.annotations.Nullable;

/** A request or statement of a client is refused. Each protocol has its own code for the reason. */
public final class RefusedException extends RuntimeException {

    /** Why it is refused: the client lacks a permission, its SQL is wrong, the node is busy or closed, or the database failed. */
    public enum Reason {
        FORBIDDEN,
        INVALID,
        UNAVAILABLE,
        FAILED
    }

    private final Reason reason;
    private @Nullable Scope lacked;

    RefusedException(Reason reason, String message, @Nullable Throwable cause) {
        // without a stack trace, which would be costly: clients can cause this exception at any rate
        super(message, cause, false, false);
        this.reason = reason;
    }

    static RefusedException forbidden(String message) {
        return new RefusedException(Reason.FORBIDDEN, message, null);
    }

    static RefusedException lacking(Scope scope, String message) {
        RefusedException refusal = forbidden(message);
        refusal.lacked = scope;
        return refusal;
    }

    static RefusedException invalid(String message) {
        return new RefusedException(Reason.INVALID, message, null);
    }

    public boolean lacks(Scope scope) {
        return lacked == scope;
    }

    public Reason reason() {
        return reason;
    }
}
