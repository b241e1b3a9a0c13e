package dev.corrosion.console;

import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Value that is computed again only after some time, however many pages are open. */
final class Recent<T> implements Supplier<T> {

    private final Supplier<T> source;
    private final long maxAgeNanos;
    private @Nullable T value;
    private long readyAt;

    Recent(Duration maxAge, Supplier<T> source) {
        this.maxAgeNanos = maxAge.toNanos();
        this.source = source;
    }

    @Override
    public synchronized T get() {
        T known = value;
        if (known == null || System.nanoTime() - readyAt > maxAgeNanos) {
            known = source.get();
            value = known;
            readyAt = System.nanoTime();
        }
        return known;
    }
}
