package dev.corrosion.build;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/** Sets the defaults of every test JVM. The parent pom adds this class to the tests of each module. */
public final class TestDefaults implements LauncherSessionListener {

    /** Only a test that fails waits this long, so it can suit the busiest machine. */
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /** Has each thread write its log lines itself, so that a test finds them at once. See {@code LogQueue}. */
    static final String DIRECT_LOG = "dev.corrosion.test.direct-log";

    /** Most instances of tests have invented addresses, to which nothing may connect. See {@code Refusals}. */
    static final String NO_PORT_CHECKS = "dev.corrosion.test.no-port-checks";

    /** One for all sessions of the JVM. */
    private static final TestProgress PROGRESS = new TestProgress();

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        Awaitility.setDefaultTimeout(PATIENCE);
        Awaitility.setDefaultPollDelay(Duration.ZERO);
        // Most conditions hold within milliseconds. One that takes longer is asked for less often, since that costs
        // too.
        Awaitility.setDefaultPollInterval((polls, previous) -> Duration.ofMillis(Math.min(10L * polls, 50)));
        // Otherwise each application with WebFlux takes two seconds to stop.
        System.setProperty("reactor.netty.ioShutdownQuietPeriod", "0");
        System.setProperty(DIRECT_LOG, "true");
        System.setProperty(NO_PORT_CHECKS, "true");
        if (Boolean.parseBoolean(System.getProperty("test.quiet", "true"))) {
            session.getLauncher().registerTestExecutionListeners(PROGRESS);
        }
    }
}
