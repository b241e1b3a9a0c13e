package dev.corrosion.spring.autoconfigure.lifecycle;

import dev.corrosion.CorrosionException;
import org.jspecify.annotations.Nullable;

/** Ends the start of the application after a dry run of the schema, with the verdict as the exit code. */
public final class SchemaDryRunException extends CorrosionException {

    private static final long serialVersionUID = 1L;

    private static final String ENDED = "The application does not start because corrosion.schema.dry-run is set. ";

    private final int exitCode;
    private final String action;

    private SchemaDryRunException(int exitCode, String verdict, String action, @Nullable Throwable cause) {
        super(ENDED + verdict, cause);
        this.exitCode = exitCode;
        this.action = action;
    }

    public static SchemaDryRunException admitted() {
        return new SchemaDryRunException(
                0, "The schema would be admitted.", "Remove corrosion.schema.dry-run to apply it and start.", null);
    }

    public static SchemaDryRunException refused(CorrosionException refusal) {
        return new SchemaDryRunException(
                1,
                "The start would be refused: " + refusal.getMessage(),
                "Correct what is described above, and repeat the dry run. Nothing was changed.",
                refusal);
    }

    /**
     * Returns the end of a dry run without a verdict.
     *
     * @param reason continues a sentence
     */
    public static SchemaDryRunException undecided(String reason) {
        return new SchemaDryRunException(
                2,
                "It could not compare the schema with the cluster: " + reason,
                "Run it where UDP packets reach the running nodes, with their corrosion.cluster.bootstrap,"
                        + " corrosion.cluster.id and corrosion.security.",
                null);
    }

    public int exitCode() {
        return exitCode;
    }

    /** Returns the action for the failure analysis. */
    public String action() {
        return action;
    }
}
