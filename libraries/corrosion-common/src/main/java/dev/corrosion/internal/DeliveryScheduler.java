package dev.corrosion.internal;

import reactor.core.scheduler.Scheduler;
import reactor.util.context.Context;

/** In the context of a subscriber that never blocks, under this class. The node delivers its events there, which saves a hand-over. */
public record DeliveryScheduler(Scheduler scheduler) {

    /** Returns the context that asks for this scheduler. */
    public static Context context(Scheduler scheduler) {
        return Context.of(DeliveryScheduler.class, new DeliveryScheduler(scheduler));
    }
}
