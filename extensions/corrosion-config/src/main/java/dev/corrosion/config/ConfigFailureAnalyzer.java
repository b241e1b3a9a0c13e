package dev.corrosion.config;

import dev.corrosion.CorrosionException;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** Explains a start that fails because of a row, or for lack of the table. */
@Order(Ordered.HIGHEST_PRECEDENCE) // Spring Boot would blame the bean that gets the value
final class ConfigFailureAnalyzer extends AbstractFailureAnalyzer<CorrosionException> {

    @Override
    protected @Nullable FailureAnalysis analyze(Throwable failure, CorrosionException cause) {
        if (cause instanceof NoFirstCopyException lack) {
            return new FailureAnalysis(String.valueOf(cause.getMessage()), lack.action(), cause);
        }
        return Rejection.find(cause, Rejection.class)
                .map(row -> new FailureAnalysis(
                        "The value of " + row.keys + " in table config is refused: " + row.reason + ".",
                        "Correct the row with 'corrosion config set', or remove it with 'corrosion config rm'.",
                        row))
                .orElse(null);
    }
}
