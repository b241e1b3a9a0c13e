package dev.corrosion.store.sqlite;

/** Passes on the errors of all connections of a database that say that its file is damaged. Thread-safe. */
public final class DamageSigns {

    private volatile Runnable listener = () -> {};

    /** Sets the listener, which must not block. */
    public void listen(Runnable listener) {
        this.listener = listener;
    }

    /** Takes a failure of any kind. */
    public void report(Throwable failure) {
        if (SqlErrors.isDamaged(failure)) {
            listener.run();
        }
    }
}
