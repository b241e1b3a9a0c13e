package dev.corrosion.internal;

import dev.corrosion.CorrosionException;
import org.jspecify.annotations.Nullable;

/** No agent answers at the addresses of a client. */
public final class NoAgentException extends CorrosionException {

    private static final String ADVICE = ": start one with 'corrosion agent', or correct ";

    private final String problem;

    public NoAgentException(String problem, @Nullable Throwable cause) {
        super(problem + ADVICE + "corrosion.agent", cause);
        this.problem = problem;
    }

    /** Returns the message for a program that takes the addresses from another setting than applications do. */
    public String messageFor(String setting) {
        return problem + ADVICE + setting;
    }
}
