package dev.corrosion.store.sqlite;

import org.jspecify.annotations.Nullable;

/** Passes on the errors of all connections of a database after which its file must be checked. Thread-safe. */
public final class DamageSigns {

    private volatile @Nullable Runnable listener;

    /** Sets the listener, which must not block. */
    public void listen(Runnable listener) {
        this.listener = listener;
    }

    /** Takes a failure of any kind. */
    public void report(Throwable failure) {
        Runnable checker = listener;
        if (checker != null && SqlErrors.isBadRead(failure)) {
            checker.run();
        }
    }

    /** Returns whether a failure ends the writer at once. After a bad read the listener decides that, if there is one. */
    public boolean endsWrites(Throwable failure) {
        return SqlErrors.isFatal(failure) && (listener == null || !SqlErrors.isBadRead(failure));
    }
}
