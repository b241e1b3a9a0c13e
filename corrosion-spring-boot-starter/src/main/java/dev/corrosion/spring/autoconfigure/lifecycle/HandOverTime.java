package dev.corrosion.spring.autoconfigure.lifecycle;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.context.LifecycleProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * The time that the nodes of a context have together to hand over their transactions. They are closed one after the other, after the
 * phases of the shutdown, to which Spring applies its timeout. Thread-safe.
 */
public final class HandOverTime {

    /** Lets a node confirm that it has nothing to hand over, even if another has used up the time. */
    private static final Duration MINIMUM = Duration.ofSeconds(1);

    private final Duration timeout;
    private final LongSupplier nanoTime;
    private @Nullable Long begun;

    HandOverTime(Duration timeout, LongSupplier nanoTime) {
        this.timeout = timeout;
        this.nanoTime = nanoTime;
    }

    public static HandOverTime of(Environment environment) {
        LifecycleProperties lifecycle =
                Binder.get(environment).bindOrCreate("spring.lifecycle", LifecycleProperties.class);
        return new HandOverTime(lifecycle.getTimeoutPerShutdownPhase(), System::nanoTime);
    }

    /** Returns the time that is left since the first call. */
    synchronized Duration left() {
        long now = nanoTime.getAsLong();
        if (begun == null) {
            begun = now;
        }
        return Collections.max(List.of(MINIMUM, timeout.minusNanos(now - begun)));
    }

    synchronized void reset() {
        begun = null;
    }
}
