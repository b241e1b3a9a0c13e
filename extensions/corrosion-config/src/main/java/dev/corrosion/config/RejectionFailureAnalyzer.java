package dev.corrosion.config;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** Explains a start that fails because of a row. */
@Order(Ordered.HIGHEST_PRECEDENCE) // Spring Boot would blame the bean that gets the value
final class RejectionFailureAnalyzer extends AbstractFailureAnalyzer<Rejection> {

    @Override
    protected FailureAnalysis analyze(Throwable failure, Rejection cause) {
        return new FailureAnalysis(
                "The value of " + cause.keys + " in table config is refused: " + cause.reason + ".",
                "Correct the row with 'corrosion config set', or remove it with 'corrosion config rm'.",
                cause);
    }
}
