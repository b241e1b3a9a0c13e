package dev.corrosion.discovery;

import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Lets the catalogue connect to the instances of lost nodes, for a test that owns their ports. */
public final class PortChecks implements BeforeEachCallback, AfterEachCallback {

    private static final String OFF = "dev.corrosion.test.no-port-checks";

    @Override
    public void beforeEach(ExtensionContext context) {
        System.setProperty(OFF, "false");
    }

    @Override
    public void afterEach(ExtensionContext context) {
        System.setProperty(OFF, "true");
    }
}
