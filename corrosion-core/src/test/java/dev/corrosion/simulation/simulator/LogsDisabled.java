package dev.corrosion.simulation.simulator;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/**
 * Disables logs, since hundreds of nodes report faults all the time. To see the logs of one seed, remove this extension
 * from the test.
 */
public final class LogsDisabled implements BeforeAllCallback, AfterAllCallback {

    private static Logger nodes() {
        return (Logger) LoggerFactory.getLogger("dev.corrosion");
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        nodes().setLevel(Level.OFF);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        nodes().setLevel(null);
    }
}
