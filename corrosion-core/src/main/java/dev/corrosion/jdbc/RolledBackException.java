package dev.corrosion.jdbc;

/** The owner of a transaction has rolled it back, which is no failure. Created without a stack trace, since nobody logs it. */
public final class RolledBackException extends RuntimeException {

    public RolledBackException() {
        super("rolled back", null, false, false);
    }
}
