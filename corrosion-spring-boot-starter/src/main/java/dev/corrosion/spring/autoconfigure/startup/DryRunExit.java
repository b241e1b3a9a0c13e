package dev.corrosion.spring.autoconfigure.startup;

import dev.corrosion.spring.autoconfigure.lifecycle.ExitAfterMain;
import dev.corrosion.spring.autoconfigure.lifecycle.SchemaDryRunException;
import dev.corrosion.spring.autoconfigure.opening.DevelopmentMode;
import java.util.Set;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringBootExceptionReporter;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.LoggingFailureAnalysisReporter;
import org.springframework.core.annotation.Order;

/**
 * Reports the verdict of a dry run, and ends the process with its exit code. An {@code ExitCodeGenerator} would not do: Spring Boot
 * ignores the code 0, and announces any other to the listeners, which creates their beans again.
 */
@Order(0) // before the failure analysis
final class DryRunExit implements SpringBootExceptionReporter {

    /** Those on which Spring Boot would exit, too. */
    private static final Set<String> MAIN_THREADS = Set.of("main", "restartedMain");

    @Override
    public boolean reportException(Throwable failure) {
        SchemaDryRunException end =
                CorrosionFailureAnalyzer.first(CorrosionFailureAnalyzer.causes(failure), SchemaDryRunException.class);
        if (end == null) {
            return false;
        }
        if (end.exitCode() == 0) {
            LoggerFactory.getLogger(DryRunExit.class).info("{} {}", end.getMessage(), end.action());
        } else {
            new LoggingFailureAnalysisReporter().report(new FailureAnalysis(end.getMessage(), end.action(), end));
        }
        if (MAIN_THREADS.contains(Thread.currentThread().getName())
                && !DevelopmentMode.isCalledByTest()
                && !ExitAfterMain.isInServletContainer()) {
            System.exit(end.exitCode());
        }
        return true;
    }
}
