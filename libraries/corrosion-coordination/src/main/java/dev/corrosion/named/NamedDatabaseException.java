package dev.corrosion.named;

import dev.corrosion.CorrosionException;

/** Thrown when a named database cannot be used, because it might lack data. */
public final class NamedDatabaseException extends CorrosionException {

    private static final long serialVersionUID = 1L;

    private final String problem;
    private final String action;

    public NamedDatabaseException(String database, String problem, String action) {
        super("The database " + database + " " + problem + ". " + action);
        this.problem = "The database " + database + " " + problem + ".";
        this.action = action;
    }

    public String problem() {
        return problem;
    }

    public String action() {
        return action;
    }
}
