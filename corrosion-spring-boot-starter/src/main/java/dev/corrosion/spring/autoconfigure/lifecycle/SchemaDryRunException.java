package dev.corrosion.spring.autoconfigure.lifecycle;

import dev.corrosion.CorrosionException;
import dev.corrosion.SchemaPlan;

/** Thrown to end the start of the application after a dry run of the schema. */
public final class SchemaDryRunException extends CorrosionException {

    private static final long serialVersionUID = 1L;

    private final String action;

    public SchemaDryRunException(SchemaPlan plan, boolean destructiveAllowed) {
        super("The application does not start because corrosion.schema.dry-run is set. Schema changes (not applied):\n"
                + plan);
        this.action = plan.isDestructive() && !destructiveAllowed
                ? "Remove corrosion.schema.dry-run to start. To accept the destructive changes, also set"
                        + " corrosion.schema.allow-destructive=true; otherwise the application will not start."
                : "Remove corrosion.schema.dry-run to apply these changes and start.";
    }

    /** Returns the action for the failure analysis. */
    public String action() {
        return action;
    }
}
