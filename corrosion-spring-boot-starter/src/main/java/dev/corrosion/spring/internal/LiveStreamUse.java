package dev.corrosion.spring.internal;

import reactor.util.context.ContextView;

/** In the context of a subscriber, under this class, if it wants to know whether it gets a live stream. */
public final class LiveStreamUse {

    private volatile boolean used;

    /** Tells the subscriber with this context, if it wants to know. */
    public static void report(ContextView context) {
        context.<LiveStreamUse>getOrEmpty(LiveStreamUse.class).ifPresent(use -> use.used = true);
    }

    public boolean isUsed() {
        return used;
    }
}
