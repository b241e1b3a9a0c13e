package dev.corrosion.spring.autoconfigure;

import dev.corrosion.CorrosionException;

/** Thrown when a named database cannot be used, because it might lack data. */
final class NamedDatabaseException extends CorrosionException {

    private static final long serialVersionUID = 1L;

    private final String problem;
    private final String action;

    NamedDatabaseException(String database, String problem, String action) {
        super("The database " + database + " " + problem + ". " + action);
        this.problem = "The database " + database + " " + problem + ".";
        this.action = action;
    }

    String problem() {
        return problem;
    }

    String action() {
        return action;
    }
}
