package dev.corrosion.postgres.protocol;

/** An error after which the connection is closed. The client receives it as FATAL. */
public final class FatalException extends RuntimeException {

    private final String sqlState;

    public FatalException(String sqlState, String message) {
        super(message, null, false, false); // clients can cause this exception at any rate
        this.sqlState = sqlState;
    }

    public String sqlState() {
        return sqlState;
    }
}
