package dev.corrosion.postgres.sql.routines;

import dev.corrosion.postgres.type.PgException;

/** Errors that all stages report. */
public final class Errors {
    private Errors() {}

    /** Refuses something that is not known to give the result of PostgreSQL. */
    public static PgException unsupported(String what, String advice) {
        return new PgException("0A000", what + " is not supported; " + advice);
    }

    public static void refuse(boolean found, String what, String advice) {
        if (found) {
            throw unsupported(what, advice);
        }
    }

    public static void require(boolean condition, String sqlState, String message) {
        if (!condition) {
            throw new PgException(sqlState, message);
        }
    }
}
