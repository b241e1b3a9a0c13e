package dev.corrosion.named;

import dev.corrosion.CorrosionException;
import java.util.List;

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

    /**
     * Returns the refusal of tables that would begin empty.
     *
     * @param tables those that are new in the named database, and have rows in the global one
     */
    public static NamedDatabaseException withoutRows(String database, List<String> tables) {
        return new NamedDatabaseException(
                database,
                "would begin without the rows that the global database has in " + tables,
                "Set corrosion.database.existing-tables=move to copy them, or ignore if they belong to another application.");
    }

    public String problem() {
        return problem;
    }

    public String action() {
        return action;
    }
}
