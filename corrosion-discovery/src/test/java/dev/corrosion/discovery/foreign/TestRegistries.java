package dev.corrosion.discovery.foreign;

import dev.corrosion.Corrosion;
import java.time.Clock;
import java.util.Random;
import reactor.core.scheduler.Scheduler;

/** Creates registries for tests in other packages. */
public final class TestRegistries {

    private TestRegistries() {}

    /** Returns a registry that runs its timers and writes on the scheduler. */
    public static ForeignRegistry on(Corrosion node, Scheduler scheduler) {
        Clock clock = Clock.systemUTC();
        return new ForeignRegistry(
                node, new RunningChecks(new CheckExecutor(), scheduler, clock, new Random(1)), scheduler, clock);
    }
}
