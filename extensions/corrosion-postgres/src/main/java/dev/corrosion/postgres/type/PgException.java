package dev.corrosion.postgres.type;

/** An error for the client, with the SQLSTATE that PostgreSQL has for it. */
public final class PgException extends RuntimeException {

    private final String sqlState;

    public PgException(String sqlState, String message) {
        // without a stack trace, which would be costly: clients can cause this exception at any rate
        super(message, null, false, false);
        this.sqlState = sqlState;
    }

    public String sqlState() {
        return sqlState;
    }
}
