package dev.corrosion.docs;

import reactor.test.scheduler.VirtualTimeScheduler;

/** Time for the timers of an example. It is public, since examples are compiled in packages of their own. */
public final class ExampleClock {

    public static final VirtualTimeScheduler TIME = VirtualTimeScheduler.create();

    private ExampleClock() {}
}
