package dev.corrosion.console.autoconfigure;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Explains at the start of an application why it cannot have the console. */
final class ConsoleFailureAnalyzer extends AbstractFailureAnalyzer<ConsoleUnavailableException> {

    @Override
    protected FailureAnalysis analyze(Throwable failure, ConsoleUnavailableException cause) {
        return new FailureAnalysis(
                "The console of Corrosion cannot be served: " + cause.getMessage(),
                "Correct the settings named above, or remove corrosion.console.enabled.",
                cause);
    }
}
