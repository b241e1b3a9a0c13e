package dev.corrosion.spring.autoconfigure.lifecycle;

import dev.corrosion.Corrosion;
import dev.corrosion.internal.NodeInternals;
import org.springframework.boot.ExitCodeGenerator;
import org.springframework.core.Ordered;

/**
 * Fails a job whose transactions may be lost with its disk. {@code SpringApplication.exit} asks for the code before it closes the
 * context, so the hand-over begins here. {@link ExitAfterMain} covers the jobs that do not call it.
 */
public final class HandOverExitCode implements ExitCodeGenerator, Ordered {

    private final Corrosion global;

    public HandOverExitCode(Corrosion global) {
        this.global = global;
    }

    @Override
    public int getExitCode() {
        return NodeInternals.of(global).handOverBeforeClose() ? 0 : 1;
    }

    /** The first code other than 0 counts, and that of the application says more. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }
}
