package dev.corrosion.postgres.sql;

import dev.corrosion.postgres.type.PgException;

/** Errors that all stages report. */
final class Errors {
    private Errors() {}

    /** Refuses something that is not known to give the result of PostgreSQL. */
    static PgException unsupported(String what, String advice) {
        return new PgException("0A000", what + " is not supported; " + advice);
    }

    static void refuse(boolean found, String what, String advice) {
        if (found) {
            throw unsupported(what, advice);
        }
    }

    static void require(boolean condition, String sqlState, String message) {
        if (!condition) {
            throw new PgException(sqlState, message);
        }
    }
}
